import { int, text } from '../base/index.js';
import { tlsSettings } from '../remoting/index.js';
import { collectSettings, environmentName } from './settings-source.js';

const table = {
  listenPort: int(10_911, 'Port.'),
  brokerIP1: text('', 'Address.'),
  namesrvAddr: text('', 'Name servers.'),
  storePathRootDir: text('store', 'Folder.'),
};

describe('collectSettings', () => {
  it('lets flags win over the environment, the environment over the file, the file over the defaults', () => {
    const { values } = collectSettings(table, {
      file: 'listenPort=1\nbrokerIP1 = 10.0.0.1\nstorePathRootDir=/file',
      env: { ROCKETMQ_LISTEN_PORT: '2', ROCKETMQ_STORE_PATH_ROOT_DIR: '/env' },
      flags: new Map([['listenPort', '3']]),
    });
    expect(values).toEqual({ listenPort: 3, brokerIP1: '10.0.0.1', namesrvAddr: '', storePathRootDir: '/env' });
  });

  it('ignores the variable that Kubernetes sets for a service with the name of a port setting', () => {
    const collect = (value: string) =>
      collectSettings(table, { file: 'listenPort=1', env: { ROCKETMQ_LISTEN_PORT: value }, flags: new Map() });
    for (const link of ['tcp://10.96.0.7:9876', 'tcp://[fd00::7]:9876'])
      expect(collect(link)).toMatchObject({ values: { listenPort: 1 }, problems: [], doubts: [] });
    expect(collect('10.96.0.7:9876').problems).toEqual([expect.stringContaining('ROCKETMQ_LISTEN_PORT')]);
  });

  it('takes NAMESRV_ADDR as Apache does, below its own variable', () => {
    const flags = new Map<string, string>();
    expect(collectSettings(table, { env: { NAMESRV_ADDR: 'a:1' }, flags }).values.namesrvAddr).toBe('a:1');
    const both = { NAMESRV_ADDR: 'a:1', ROCKETMQ_NAMESRV_ADDR: 'b:2' };
    expect(collectSettings(table, { env: both, flags }).values.namesrvAddr).toBe('b:2');
  });

  it('lets the file win over NAMESRV_ADDR, as Apache does', () => {
    const flags = new Map<string, string>();
    const env = { NAMESRV_ADDR: 'a:1' };
    expect(collectSettings(table, { file: 'namesrvAddr=b:2', env, flags }).values.namesrvAddr).toBe('b:2');
    expect(collectSettings(table, { file: 'namesrvAddr=', env, flags }).values.namesrvAddr).toBe('a:1');
  });

  it('takes an empty variable for none, and an empty number, too', () => {
    const env = { ROCKETMQ_LISTEN_PORT: '', ROCKETMQ_STORE_PATH_ROOT_DIR: '', ROCKETMQ_NAMESRV_ADDR: ' ', NAMESRV_ADDR: '' };
    const { values, problems } = collectSettings(table, {
      file: 'listenPort=1\nstorePathRootDir=/file\nnamesrvAddr=b:2',
      env,
      flags: new Map([['listenPort', '']]),
    });
    expect(problems).toEqual([]);
    expect(values).toMatchObject({ listenPort: 1, storePathRootDir: '/file', namesrvAddr: 'b:2' });
  });

  it('says where a wrong value was set', () => {
    const file = '# Ports\nlistenPort=1091 # of the broker';
    expect(collectSettings(table, { file, env: {}, flags: new Map() }).problems).toEqual([
      'listenPort=1091 # of the broker is invalid: expected a whole number (line 2 of the file): the comment is treated as part of the value. Move it to a line of its own',
    ]);
    expect(collectSettings(table, { env: { ROCKETMQ_LISTEN_PORT: 'x' }, flags: new Map() }).problems).toEqual([
      'listenPort=x is invalid: expected a whole number (ROCKETMQ_LISTEN_PORT)',
    ]);
  });

  it.each([
    ['storePathRootDir="/data"', 'the quotes are treated as part of the value'],
    ['storePathRootDir=/data # fast', 'the comment is treated as part of the value'],
    ['storePathRootDir=D:\\data', 'a single backslash is an escape character, not part of the path'],
    ['namesrvAddr=a:1；b:1', 'full-width characters are not separators'],
  ])('doubts %s', (line, doubt) => {
    expect(collectSettings(table, { file: line, env: {}, flags: new Map() }).doubts).toEqual([expect.stringContaining(doubt)]);
  });

  it.each(['tls.server.keyPassword', 'tls.server.keyPasword'])('doubts %s without its value', (key) => {
    const { doubts } = collectSettings(tlsSettings, { file: `${key}="hidden"`, env: {}, flags: new Map() });
    expect(doubts).toEqual([`${key} (line 1 of the file): the quotes are treated as part of the value. Remove them`]);
  });

  it('reports keys of the file that it does not have', () => {
    const parsed = collectSettings(table, { file: 'transientStorePoolEnable=true', env: { ROCKETMQ_HOME: '/x' }, flags: new Map() });
    expect(parsed.unknown).toEqual(['transientStorePoolEnable']);
  });

  it.each([
    ['storePathRootDir', 'ROCKETMQ_STORE_PATH_ROOT_DIR'],
    ['brokerIP1', 'ROCKETMQ_BROKER_IP1'],
    ['tls.server.keyPath', 'ROCKETMQ_TLS_SERVER_KEY_PATH'],
    ['flushIntervalCommitLog', 'ROCKETMQ_FLUSH_INTERVAL_COMMIT_LOG'],
  ])('names %s in the environment', (key, name) => {
    expect(environmentName(key)).toBe(name);
  });
});
