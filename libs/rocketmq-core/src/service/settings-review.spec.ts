import { int, text, within } from '../base/index.js';
import { apacheSettings } from './apache-settings.js';
import { reviewSettings } from './settings-review.js';
import { collectSettings } from './settings-source.js';

const table = { listenPort: int(10_911, 'Port.'), brokerName: text('broker-a', 'Name.') };
const reviewOf = (file: string, env = {}) => reviewSettings(table, collectSettings(table, { file, env, flags: new Map() }));

describe('reviewSettings', () => {
  it.each([
    ...['aclEnable=true', 'storeType=defaultRocksDB', 'enableDLegerCommitLog=true'],
    ...['enableControllerInNamesrv=true', 'readOnlyCommitLogStorePaths=/old'],
  ])('refuses %s, which promises what does not exist', (line) => {
    expect(reviewOf(line)).toEqual({ refusals: [expect.stringContaining(`${line} is refused: `)], warnings: [] });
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
    const { warnings } = reviewOf('', { ...others, ROCKETMQ_BROKER_NAME: '"b"', ROCKETMQ_LISTENPORT: '1', ROCKETMQ_ACL_ENABLED: 'true' });
    expect(warnings.map(({ message }) => message)).toEqual([
      'brokerName="b" (ROCKETMQ_BROKER_NAME): the quotes belong to the value. Remove them',
      'the unknown variable ROCKETMQ_LISTENPORT is ignored (ROCKETMQ_LISTEN_PORT?)',
      'the unknown variable ROCKETMQ_ACL_ENABLED is ignored (ROCKETMQ_ACL_ENABLE?)',
    ]);
  });

  it('names a missing effect once', () => {
    expect(reviewOf('metricsExporterType=PROM\nmetricsPromExporterPort=5558')).toEqual({
      refusals: [],
      warnings: [{ message: expect.stringContaining('metrics are at /metrics'), keys: ['metricsExporterType', 'metricsPromExporterPort'] }],
    });
  });

  it('names the nearest key for an unknown word, in one warning', () => {
    expect(reviewOf('brokerNmae=b\nlisten-port=1\nmetricsLabels=true\nsomethingElse=1').warnings).toEqual([
      {
        message: 'unknown settings are ignored',
        keys: ['brokerNmae (brokerName?)', 'listen-port (listenPort?)', 'metricsLabels (metricsLabel?)', 'somethingElse'],
      },
    ]);
  });
});

describe('a number that a setting corrects', () => {
  const ranged = { period: int(30, 'Period.', { correct: within(10, 60) }), limit: int(1, 'Limit.') };
  const warningsOf = (file: string) => reviewSettings(ranged, collectSettings(ranged, { file, env: {}, flags: new Map() })).warnings;

  it('is named with the number in effect', () => {
    expect(warningsOf('period=5')).toEqual([{ message: 'period=5 (line 1 of the file): the value in effect is 10', keys: [] }]);
  });

  it('is not one within the range, nor the largest number of Java', () => {
    expect(warningsOf('period=+010\nlimit=9223372036854775807')).toEqual([]);
  });
});

it('warns of hours in deleteWhen that never come', () => {
  const hours = { deleteWhen: text('04', 'Hours.') };
  const doubtsOf = (value: string) => collectSettings(hours, { file: `deleteWhen=${value}`, env: {}, flags: new Map() }).doubts;
  expect(['04', '0;4; 23;', '', '04:00', '4,5', '24'].map((value) => doubtsOf(value).length)).toEqual([0, 0, 0, 1, 1, 1]);
});
