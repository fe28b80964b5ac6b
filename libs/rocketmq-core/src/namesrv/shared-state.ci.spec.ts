import { eventually } from '../../testing/eventually.js';
import { freeListenPort } from '../../testing/free-ports.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import {
  AddWritePermOfBroker,
  type Command,
  decodeTopicRouteData,
  DeleteKvConfig,
  encodeRegisterBrokerBody,
  GetKvConfig,
  GetRouteinfoByTopic,
  type HeaderOf,
  initialDataVersion,
  Permission,
  PutKvConfig,
  RegisterBroker,
  type TopicConfig,
  WipeWritePermOfBroker,
} from '../protocol/index.js';
import { RemotingClient } from '../remoting/index.js';
import { silentLogger, SystemClock } from '../runtime/index.js';
import type { NamesrvConfig } from './config.js';
import { NameServer } from './name-server.js';

let client: RemotingClient;
const servers: NameServer[] = [];

beforeEach(() => void (client = new RemotingClient({ clock: new SystemClock(), logger: silentLogger })));
afterEach(async () => {
  await client.close(0);
  await Promise.all(servers.splice(0).map((server) => server.stop(0)));
});

async function start(config: Partial<NamesrvConfig> = {}, files = new MemoryFileSystem()): Promise<NameServer> {
  const server = new NameServer({ config: { listenPort: 0, kvConfigPath: '/namesrv/kvConfig.json', ...config }, files });
  servers.push(server);
  await server.start();
  return server;
}

const ask = <C extends Command>({ address }: NameServer, command: C, header: HeaderOf<C['request']>, body?: Buffer) =>
  client.invoke(address, command, header, { timeoutMs: 10_000, body });

describe('a name server without KV settings', () => {
  const setting = { namespace: 'any', key: 'k' };
  const valueAt = async (server: NameServer) => (await ask(server, GetKvConfig, setting)).header.value;

  it('has those of its peers from its first answer on, although one peer is down', async () => {
    const peer = await start();
    await ask(peer, PutKvConfig, { ...setting, value: 'v' });
    expect(await valueAt(await start({ namesrvPeers: `127.0.0.1:${await freeListenPort()};${peer.address}` }))).toBe('v');
  });

  it('gets them from a peer that starts later', async () => {
    const files = new MemoryFileSystem();
    const peer = await start({}, files);
    await ask(peer, PutKvConfig, { ...setting, value: 'v' });
    await peer.stop(0);
    const listenPort = await freeListenPort();
    const server = await start({ namesrvPeers: `127.0.0.1:${listenPort}` });
    await start({ listenPort }, files);
    await eventually(async () => (await valueAt(server)) === 'v');
  });

  it('copies only once, so that a deleted setting stays deleted', async () => {
    const files = new MemoryFileSystem();
    const peer = await start();
    await ask(peer, PutKvConfig, { ...setting, value: 'v' });
    const server = await start({ namesrvPeers: peer.address }, files);
    await ask(server, DeleteKvConfig, setting);
    await server.stop(0);
    expect(await valueAt(await start({ namesrvPeers: peer.address }, files))).toBeUndefined();
  });
});

describe('a name server that has missed changes of KV settings', () => {
  const put = (server: NameServer, key: string, value: string) => ask(server, PutKvConfig, { namespace: 'any', key, value });
  const valuesAt = (server: NameServer, ...keys: string[]) =>
    Promise.all(keys.map(async (key) => (await ask(server, GetKvConfig, { namespace: 'any', key })).header.value));
  let peer: NameServer;
  let restart: () => Promise<NameServer>;

  beforeEach(async () => {
    const [files, listenPort] = [new MemoryFileSystem(), await freeListenPort()];
    peer = await start({ namesrvPeers: `127.0.0.1:${listenPort}` });
    restart = () => start({ listenPort, namesrvPeers: peer.address }, files);
  });

  it('has them from its first answer on, and does not undo them at its peer', async () => {
    const server = await restart();
    for (const one of [peer, server]) for (const key of ['changed', 'deleted']) await put(one, key, 'old');
    await put(server, 'own', 'kept');
    await server.stop(0);
    // Changes are ordered by the millisecond, and the time of a test can stand still.
    const clock = new SystemClock();
    const stoppedAt = clock.now();
    await eventually(() => clock.now() > stoppedAt);
    await put(peer, 'changed', 'new');
    await put(peer, 'added', 'new');
    await ask(peer, DeleteKvConfig, { namespace: 'any', key: 'deleted' });
    const expected = ['new', 'new', undefined, 'kept'];
    expect(await valuesAt(await restart(), 'changed', 'added', 'deleted', 'own')).toEqual(expected);
    await eventually(async () => (await valuesAt(peer, 'own'))[0] === 'kept');
    expect(await valuesAt(peer, 'changed', 'added', 'deleted', 'own')).toEqual(expected);
  });
});

describe('a broker without write permission', () => {
  const topic = (topicName: string): [string, TopicConfig] => [
    topicName,
    {
      topicName,
      perm: Permission.READ_WRITE,
      readQueueNums: 1,
      writeQueueNums: 1,
      topicFilterType: 'SINGLE_TAG',
      topicSysFlag: 0,
      order: false,
      attributes: new Map(),
    },
  ];

  /** @param epoch 0 for a broker without elections */
  function register(server: NameServer, host: string, epoch: number) {
    const topicConfigSerializeWrapper = {
      dataVersion: { ...initialDataVersion, stateVersion: epoch },
      mappingDataVersion: initialDataVersion,
      topicConfigTable: new Map([topic('T'), topic('U')]),
      topicQueueMappingDetailMap: new Map(),
      topicQueueMappingInfoMap: new Map(),
    };
    const header = { brokerName: 'b', brokerAddr: `${host}:10911`, clusterName: 'C', haServerAddr: `${host}:10912`, brokerId: 0 };
    return ask(server, RegisterBroker, header, encodeRegisterBrokerBody({ filterServerList: [], topicConfigSerializeWrapper }));
  }

  const permAt = async (server: NameServer) =>
    decodeTopicRouteData((await ask(server, GetRouteinfoByTopic, { topic: 'T' })).body).queueDatas[0]?.perm;

  it('stays read-only under the next elected master, at a restarted and at a new name server, until it gets the permission back', async () => {
    const files = new MemoryFileSystem();
    const first = await start({}, files);
    await register(first, '10.0.0.1', 1);
    await ask(first, WipeWritePermOfBroker, { brokerName: 'b' });
    await register(first, '10.0.0.2', 2);
    expect(await permAt(first)).toBe(Permission.READ);
    await first.stop(0);
    const restarted = await start({}, files);
    for (const server of [restarted, await start({ namesrvPeers: restarted.address })]) {
      await register(server, '10.0.0.2', 2);
      expect(await permAt(server)).toBe(Permission.READ);
    }
    await ask(restarted, AddWritePermOfBroker, { brokerName: 'b' });
    await register(restarted, '10.0.0.3', 3);
    expect(await permAt(restarted)).toBe(Permission.READ_WRITE);
  });

  it('loses and regains it at a running name server that the tool did not reach', async () => {
    const listenPort = await freeListenPort();
    const reached = await start({ namesrvPeers: `127.0.0.1:${listenPort}` });
    const missed = await start({ listenPort, namesrvPeers: reached.address });
    for (const server of [reached, missed]) await register(server, '10.0.0.1', 1);
    await ask(reached, WipeWritePermOfBroker, { brokerName: 'b' });
    await eventually(async () => (await permAt(missed)) === Permission.READ);
    await ask(reached, AddWritePermOfBroker, { brokerName: 'b' });
    await eventually(async () => (await permAt(missed)) === Permission.READ_WRITE);
  });

  it('is writable again with its next start when it has fixed roles, as at Apache', async () => {
    const server = await start();
    await register(server, '10.0.0.1', 0);
    await ask(server, WipeWritePermOfBroker, { brokerName: 'b' });
    await register(server, '10.0.0.2', 0);
    expect(await permAt(server)).toBe(Permission.READ_WRITE);
  });
});
