import { bool, int, text, clampedTo } from '../base/index.js';
import { apacheSettings } from './apache-settings.js';
import { reviewConfig, reviewSettings } from './settings-review.js';
import { collectSettings } from './settings-source.js';

const table = { listenPort: int(10_911, 'Port.'), brokerName: text('broker-a', 'Name.') };
const reviewOf = (file: string, env = {}) => reviewSettings(table, collectSettings(table, { file, env, flags: new Map() }));

describe('reviewSettings', () => {
  it.each([
    ...['aclEnable=true', 'storeType=defaultRocksDB', 'enableDLegerCommitLog=true'],
    ...['enableControllerInNamesrv=true', 'readOnlyCommitLogStorePaths=/old'],
  ])('refuses %s, which promises what does not exist', (line) => {
    expect(reviewOf(line)).toEqual({ refusals: [expect.stringContaining(`${line} is not allowed: `)], warnings: [] });
  });

  it('refuses such a variable of the environment as well', () => {
    expect(reviewOf('', { ROCKETMQ_ACL_ENABLE: 'true' }).refusals).toEqual([
      expect.stringMatching(/^aclEnable=true .*\(ROCKETMQ_ACL_ENABLE\)$/),
    ]);
  });

  it('accepts every default of Apache without a word', () => {
    const lines = [...apacheSettings].map(([key, { fallback = 'x' }]) => `${key}=${fallback}`);
    expect(reviewOf(lines.join('\n'))).toEqual({ refusals: [], warnings: [] });
  });

  it('warns of misspelled and quoted variables, and not of those of other programs', () => {
    const others = { ROCKETMQ_HOME: '/opt', ROCKETMQ_SERVICE_HOST: 'mq', ROCKETMQ_PORT: '1', ROCKETMQ_ACCESS_KEY: 'shop' };
    const { warnings } = reviewOf('', { ...others, ROCKETMQ_BROKER_NAME: '"b"', ROCKETMQ_LISTENPORT: '1', ROCKETMQ_ACL_ENABLED: 'false' });
    expect(warnings.map(({ message }) => message)).toEqual([
      'brokerName="b" (ROCKETMQ_BROKER_NAME): the quotes are treated as part of the value. Remove them',
      'the unknown variable ROCKETMQ_LISTENPORT is ignored (did you mean ROCKETMQ_LISTEN_PORT? listenPort=10911 is in effect)',
      'the unknown variable ROCKETMQ_ACL_ENABLED is ignored (did you mean ROCKETMQ_ACL_ENABLE?)',
    ]);
  });

  it('names a missing effect once', () => {
    expect(reviewOf('metricsExporterType=PROM\nmetricsPromExporterPort=5558')).toEqual({
      refusals: [],
      warnings: [
        { message: expect.stringContaining('metrics are served at /metrics'), keys: ['metricsExporterType', 'metricsPromExporterPort'] },
      ],
    });
  });

  it.each([
    ...['authorizationProvider=com.example.Rules', 'authenticationMetadataProvider=com.example.Ldap', 'configBlackList=fileReservedTime'],
    ...['lockInStrictMode=true', 'flushCommitLogTimed=false', 'syncMasterFlushOffsetWhenStartup=true', 'replicasPerDiskPartition=2'],
    ...['storePathEpochFile=/epochs', 'fetchControllerAddrByDnsLookup=true', 'clearRetryTopicWhenDeleteTopic=false'],
  ])('starts with %s and names it', (line) => {
    const warning = { message: expect.stringContaining('these settings have no effect'), keys: [line.split('=')[0]] };
    expect(reviewOf(line)).toEqual({ refusals: [], warnings: [warning] });
  });

  it.each([
    'authenticationMetadataProvider=org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider',
    'configBlackList=configBlackList;brokerConfigPath',
  ])('accepts %s without a word', (line) => {
    expect(reviewOf(line)).toEqual({ refusals: [], warnings: [] });
  });

  it('names the value that another line has set for a misspelled key, unless it is a secret', () => {
    const table = { cluster: text('a', 'Name.'), password: text('', 'Password.', { secret: true }) };
    const file = 'cluster=b\nclustr=c\npassword=first\npasword=second';
    const keys = ['clustr (cluster? cluster=b is in effect)', 'pasword (password?)'];
    expect(reviewSettings(table, collectSettings(table, { file, env: {}, flags: new Map() })).warnings).toMatchObject([{ keys }]);
    expect(reviewConfig(table, { cluster: 'b', clustr: 'c', password: 'first', pasword: 'second' }).warnings).toMatchObject([{ keys }]);
  });

  it('names the nearest key for an unknown word, in one warning', () => {
    expect(reviewOf('brokerNmae=b\nlisten-port=1\nmetricsLabels=true\nsomethingElse=1').warnings).toEqual([
      {
        message: 'unknown settings are ignored',
        keys: [
          'brokerNmae (brokerName? brokerName=broker-a is in effect)',
          'listen-port (listenPort? listenPort=10911 is in effect)',
          'metricsLabels (metricsLabel?)',
          'somethingElse',
        ],
      },
    ]);
  });
});

describe('a number that a setting corrects', () => {
  const ranged = { period: int(30, 'Period.', { correct: clampedTo(10, 60) }), limit: int(1, 'Limit.') };
  const warningsOf = (file: string) => reviewSettings(ranged, collectSettings(ranged, { file, env: {}, flags: new Map() })).warnings;

  it('is named with the number in effect', () => {
    expect(warningsOf('period=5')).toEqual([{ message: 'period=5 (line 1 of the file): the value in effect is 10', keys: [] }]);
  });

  it('is not one within the range, nor the largest number of Java', () => {
    expect(warningsOf('period=+010\nlimit=9223372036854775807')).toEqual([]);
  });
});

describe('a setting whose promise does not hold', () => {
  const broker = {
    brokerRole: text('ASYNC_MASTER', 'Role.'),
    enableControllerMode: bool(false, 'Mode.'),
    inSyncReplicas: int(2, 'Copies.'),
    minInSyncReplicas: int(2, 'Copies.'),
    diskSpaceCleanForciblyRatio: int(85, 'Limit.'),
    cleanFileForciblyEnable: bool(false, 'Switch.'),
    maxMessageSize: int(1024, 'Size.'),
  };
  const warningsOf = (lines: string) => {
    const collected = collectSettings(broker, { file: lines.replaceAll(' ', '\n'), env: {}, flags: new Map() });
    return reviewSettings(broker, collected).warnings.map(({ message }) => message);
  };

  it.each([
    ['inSyncReplicas=2', 'an ASYNC_MASTER does not wait for slaves'],
    ['diskSpaceCleanForciblyRatio=70', 'only with cleanFileForciblyEnable=true'],
    ['maxMessageSize=33554432', 'limited to 16777216 bytes'],
  ])('is named: %s', (lines, reason) => {
    expect(warningsOf(lines)).toEqual([
      expect.stringMatching(`^${lines.split(' ')[0]} \\(line 1 of the file\\) does not take effect: .*${reason}`),
    ]);
  });

  it.each([
    'inSyncReplicas=3 enableControllerMode=true',
    'minInSyncReplicas=3 brokerRole=SYNC_MASTER',
    'inSyncReplicas=3 minInSyncReplicas=1 brokerRole=SYNC_MASTER',
    'inSyncReplicas=3 brokerRole=SLAVE',
    'inSyncReplicas=1 minInSyncReplicas=1',
    'diskSpaceCleanForciblyRatio=70 cleanFileForciblyEnable=false',
  ])('is not found in %s', (lines) => {
    expect(warningsOf(lines)).toEqual([]);
  });
});

it('warns of a value that its setting doubts', () => {
  const hours = { hour: text('4', 'Hour.', { doubt: (value) => (value === '24' ? 'it never comes' : undefined) }) };
  const doubtsOf = (value: string) => collectSettings(hours, { file: `hour=${value}`, env: {}, flags: new Map() }).doubts;
  expect(['4', '24'].map(doubtsOf)).toEqual([[], ['hour=24 (line 1 of the file): it never comes']]);
});
