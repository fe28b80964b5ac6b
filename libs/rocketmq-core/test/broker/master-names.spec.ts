import { Broker, type ReplicaConfig } from '../../src/broker/index.js';
import { registrationBody } from '../../src/broker/registration/register-loop.js';
import { ClientInstance } from '../../src/client/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import {
  ABSENT_BROKERS,
  AbsentBrokers,
  decodeClusterInfo,
  encodeClusterInfo,
  encodeKVTable,
  GetBrokerClusterInfo,
  GetBrokerRuntimeInfo,
  GetMaxOffset,
  initialDataVersion,
  RegisterBroker,
  ResponseCode,
  UnregisterBroker,
} from '../../src/protocol/index.js';
import { type ByteStream, type Network, RemotingClient, RemotingServer, route } from '../../src/remoting/index.js';
import { type Logger, silentLogger, sleep } from '../../src/runtime/index.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import { MemoryNetwork } from '../../testing/memory-network.js';
import { Scheduler, SimulatedProcess } from '../../testing/scheduler.js';
import { SeededRandom } from '../../testing/seeded-random.js';

const [A, B, NS1, NS2, CLIENT] = ['10.0.0.1', '10.0.0.2', '10.0.1.1', '10.0.1.2', '10.0.2.1'] as const;
const NAME_SERVERS = [`${NS1}:9876`, `${NS2}:9876`];
const limits = { timeoutMs: 10_000 };
const withLogin = { authenticationEnabled: true, initAuthenticationUser: '{"username":"admin","password":"a long password"}' };
const refusedFor = (host: string) => ({ status: 'down', reason: expect.stringContaining(`brokerName=b is already used by ${host}:10911`) });

let scheduler: Scheduler;
let network: MemoryNetwork;
let client: RemotingClient;
let restartNameServer: () => Promise<unknown>;

function processOn(host: string, files = new MemoryFileSystem()) {
  const clock = new SimulatedProcess(scheduler);
  files.latency = () => new Promise((resolve) => clock.after(0, resolve));
  return { clock, files, random: network.random, logger: silentLogger, network: network.attach(host, clock) };
}

async function startNameServer(host: string): Promise<SimulatedProcess> {
  const runtime = processOn(host);
  await scheduler.until(new NameServer({ ...runtime, config: { bindAddress: host, listenPort: 9876, allowAnonymous: true } }).start());
  return runtime.clock;
}

function newBroker(host: string, more: Partial<ReplicaConfig> = {}, files?: MemoryFileSystem) {
  const warnings: string[] = [];
  const logger: Logger = { log: (level, text) => void ((level === 'warn' || level === 'error') && warnings.push(text)) };
  const runtime = { ...processOn(host, files), logger };
  const small = { mappedFileSizeCommitLog: 65_536, maxHashSlotNum: 16, maxIndexNum: 64, timerWheelEnable: false, scrubBytesPerSecond: 0 };
  const place = { bindAddress: host, allowAnonymous: true, brokerName: 'b', storePathRootDir: '/store' };
  return {
    ...runtime,
    warnings,
    broker: new Broker({ ...runtime, config: { ...small, ...place, namesrvAddr: NAME_SERVERS.join(';'), ...more } }),
  };
}

async function startBroker(host: string, more?: Partial<ReplicaConfig>, files?: MemoryFileSystem) {
  const started = newBroker(host, more, files);
  await scheduler.until(started.broker.start());
  return started;
}

/** Registers without a claim and without checking for another master, as Apache's broker does. */
async function startPlainBroker(host: string, advertised = host) {
  const runtime = processOn(host);
  const table = new Map([['bootTimestamp', String(runtime.clock.now())]]);
  const routes = [route(GetBrokerRuntimeInfo, () => ({ code: 0, body: encodeKVTable({ table }) }), 'admin')];
  await scheduler.until(new RemotingServer({ ...runtime, host, port: 10_911, routes }).start());
  const link = new RemotingClient(runtime);
  const header = { clusterName: 'DefaultCluster', brokerName: 'b', brokerAddr: `${advertised}:10911`, haServerAddr: '', brokerId: 0 };
  const atEach = <T>(ask: (address: string) => Promise<T>) => scheduler.until(Promise.all(NAME_SERVERS.map(ask)));
  return {
    unregister: () => atEach((address) => link.invoke(address, UnregisterBroker, header, limits)),
    register: ({ epoch = 0, brokerId = 0 } = {}) => {
      const content = { topics: [], dataVersion: { ...initialDataVersion, stateVersion: epoch }, brokerPermission: 6 };
      const options = { ...limits, body: Buffer.concat([...registrationBody(content, false)]) };
      return atEach(async (address) => (await link.invoke(address, RegisterBroker, { ...header, brokerId }, options)).code === 0);
    },
  };
}

/** Lists `master` until it expires and accepts every registration, as Apache's name server does. */
async function startPlainNameServer(master: string) {
  const set = { cluster: 'C', brokerName: 'b', brokerAddrs: new Map([[0, `${master}:10911`]]), enableActingMaster: false };
  const server = { namesrvAddr: `${CLIENT}:9876`, registrations: 0, expire: () => set.brokerAddrs.clear() };
  const list = () => ({ code: 0, body: encodeClusterInfo({ brokerAddrTable: new Map([['b', set]]), clusterAddrTable: new Map() }) });
  const register = () => ((server.registrations += 1), { code: 0 });
  const routes = [route(GetBrokerClusterInfo, list, 'default'), route(RegisterBroker, register, 'default')];
  await scheduler.until(new RemotingServer({ ...processOn(CLIENT), host: CLIENT, port: 9876, routes }).start());
  return server;
}

/** The host of the master at each name server. */
async function masters(): Promise<(string | undefined)[]> {
  const answers = await scheduler.until(
    Promise.all(NAME_SERVERS.map((address) => client.invoke(address, GetBrokerClusterInfo, {}, limits))),
  );
  return answers.map(({ body }) => decodeClusterInfo(body).brokerAddrTable.get('b')?.brokerAddrs.get(0)?.split(':')[0]);
}

beforeEach(async () => {
  scheduler = new Scheduler();
  network = new MemoryNetwork(scheduler, new SeededRandom(1));
  client = new RemotingClient(processOn(CLIENT));
  await startNameServer(NS1);
  const second = await startNameServer(NS2);
  restartNameServer = async () => {
    network.kill(NS2, second);
    await scheduler.advance(10);
    await startNameServer(NS2);
  };
});

describe('a second master with the same name', () => {
  it.each(['can reach', 'cannot reach', 'advertises the address of'])('stays refused across restarts if it %s the first', async (how) => {
    const first = await startBroker(A);
    if (how === 'cannot reach') network.cut(B, A);
    const second = await startBroker(B, how === 'advertises the address of' ? { brokerIP1: A } : {});
    expect(second.broker.readiness()).toEqual(refusedFor(A));
    expect(await masters()).toEqual([A, A]);
    await scheduler.until(first.broker.stop(1000));
    await restartNameServer();
    await scheduler.advance(6000);
    expect(await masters()).toEqual([undefined, undefined]);
    expect((await startBroker(A)).broker.readiness().status).toBe('up');
    await scheduler.until(second.broker.stop(1000));
    expect(await masters()).toEqual([A, A]);
  });

  it('leaves a name server that has accepted it when another one refuses it', async () => {
    const first = await startBroker(A, { namesrvAddr: `${NS1}:9876` });
    first.clock.pause();
    const second = await startBroker(B);
    expect(await masters()).toEqual([A, B]);
    first.clock.resume();
    await scheduler.advance(100);
    expect([second.broker.readiness(), await masters()]).toEqual([refusedFor(A), [A, undefined]]);
  });

  it('does not register with a name server that would accept it', async () => {
    await startBroker(A);
    const server = await startPlainNameServer(A);
    const second = await startBroker(B, { namesrvAddr: server.namesrvAddr });
    expect([second.broker.readiness(), server.registrations]).toEqual([refusedFor(A), 0]);
  });

  it('loses at both name servers if each had accepted another master', async () => {
    network.cut(A, NS2);
    network.cut(B, NS1);
    const [first, second] = [await startBroker(A), await startBroker(B)];
    expect(await masters()).toEqual([A, B]);
    network.heal();
    await scheduler.advance(6000);
    expect([first.broker.readiness().status, second.broker.readiness(), await masters()]).toEqual(['up', refusedFor(A), [A, A]]);
  });

  it('leaves one master if both start at the same time', async () => {
    const brokers = [newBroker(A).broker, newBroker(B).broker];
    await scheduler.until(Promise.all(brokers.map((broker) => broker.start())));
    await scheduler.advance(1000);
    const ready = [A, B].filter((_, at) => brokers[at]?.readiness().status === 'up');
    expect(await masters()).toEqual([...ready, ...ready]);
  });

  it('is refused although its start time is the earlier one', async () => {
    const { broker } = newBroker(B);
    await scheduler.advance(1000);
    await startBroker(A);
    network.cut(B, A);
    await scheduler.until(broker.start());
    expect([broker.readiness(), await masters()]).toEqual([refusedFor(A), [A, A]]);
  });

  it('gains no higher term from a name server that has lost the first', async () => {
    await scheduler.until((await startBroker(A, { namesrvAddr: `${NS1}:9876` })).broker.stop(1000));
    await startBroker(A, { namesrvAddr: `${NS2}:9876` });
    expect([(await startBroker(B)).broker.readiness(), await masters()]).toEqual([refusedFor(A), [undefined, A]]);
  });

  it.each([
    [120_000, { status: 'up' }],
    [145_000, refusedFor(A)],
  ])('waits for a listed master that demands a login, whose entry lasts for %d ms', async (listedMs, readiness) => {
    await startBroker(A, withLogin);
    const server = await startPlainNameServer(A);
    const { broker } = await startBroker(B, { namesrvAddr: server.namesrvAddr });
    await scheduler.advance(listedMs);
    expect(server.registrations).toBe(0);
    server.expire();
    await scheduler.advance(6000);
    expect(broker.readiness()).toEqual(readiness);
  });

  it('is not assumed if a broker lists one name server under two addresses', async () => {
    await startBroker(A, { namesrvAddr: `${NS1}:9876;${NS1}:09876` });
    await scheduler.advance(1000);
    expect(await masters()).toEqual([A, undefined]);
  });
});

describe('a successor', () => {
  it.each(['frozen', 'cut off'])('replaces a master that is %s, which rejects requests when it returns', async (how) => {
    const first = await startBroker(A);
    if (how === 'frozen') first.clock.pause();
    else for (const host of [B, NS1, NS2]) network.cut(A, host);
    const second = await startBroker(B);
    await scheduler.advance(2500);
    expect(await masters()).toEqual([B, B]);
    await restartNameServer();
    first.clock.resume();
    network.heal();
    await scheduler.advance(6000);
    expect([first.broker.readiness(), second.broker.readiness().status, await masters()]).toEqual([refusedFor(B), 'up', [B, B]]);
    const answer = await scheduler.until(client.invoke(first.broker.address, GetMaxOffset, { topic: 'T', queueId: 0 }, limits));
    expect(answer.code).toBe(ResponseCode.SERVICE_NOT_AVAILABLE);
  });

  it.each([A, B])('at %s replaces a master whose machine has lost its power', async (host) => {
    network.kill(A, (await startBroker(A)).clock, true);
    const successor = await startBroker(host);
    await scheduler.advance(2500);
    expect([successor.broker.readiness().status, await masters()]).toEqual(['up', [host, host]]);
  });

  it('keeps its name if the old master returns only to a name server that has restarted', async () => {
    const first = await startBroker(A);
    for (const host of [B, NS1, NS2]) network.cut(A, host);
    await restartNameServer();
    const second = await startBroker(B);
    await scheduler.advance(3000);
    network.heal();
    network.cut(A, NS1);
    await scheduler.advance(6000);
    expect([first.broker.readiness(), second.broker.readiness().status, await masters()]).toEqual([refusedFor(B), 'up', [B, B]]);
  });

  it.each([
    ['another name', { brokerName: 'other' }],
    ['access control', { brokerName: 'other', ...withLogin }],
    ['other name servers', { namesrvAddr: `${CLIENT}:9876` }],
  ])('takes over if a broker with %s has inherited the address of the dead master', async (_, heir) => {
    network.kill(A, (await startBroker(A)).clock, true);
    await startBroker(A, heir);
    await startBroker(B);
    expect(await masters()).toEqual([B, B]);
  });
});

describe('a master whose name was used by a broker with an empty store', () => {
  async function startClient(streams: ByteStream[] = []): Promise<ClientInstance> {
    const options = { namesrvAddr: NAME_SERVERS.join(';'), clientIP: CLIENT, pollNameServerIntervalMs: 1000 };
    const runtime = processOn(CLIENT);
    const dial: Network['dial'] = (...args) => runtime.network.dial(...args).then((stream) => (streams.push(stream), stream));
    const instance = new ClientInstance({ ...runtime, network: { ...runtime.network, dial }, ...options });
    await instance.start();
    return instance;
  }

  async function send(prefix: string, length: number): Promise<string[]> {
    const sender = await startClient();
    await sender.admin().topics.createOrUpdate({ topic: 'T', readQueueNums: 1, writeQueueNums: 1 }, 'all');
    const producer = sender.producer({ group: 'P' });
    await producer.start();
    const bodies = Array.from({ length }, (_, at) => `${prefix} ${at}`);
    for (const body of bodies) await producer.send({ topic: 'T', body });
    await sender.shutdown(1000);
    return bodies;
  }

  async function consume(received: string[]): Promise<ClientInstance> {
    const instance = await startClient();
    const onMessage = ({ body }: { body: Buffer }) => void received.push(body.toString());
    await instance.pushConsumer({ group: 'G', subscriptions: new Map([['T', '*']]), onMessage }).start();
    return instance;
  }

  it.each([
    ['at its old address', A, false],
    ['at a new address', '10.0.0.3', false],
    ['at a new address after a refusal', '10.0.0.3', true],
  ])('delivers its whole backlog when it returns %s', async (_, host, isRefused) => {
    const received: string[] = [];
    const { broker, files } = await startBroker(A);
    const early = await scheduler.until(send('early', 2));
    const firstConsumer = await scheduler.until(consume(received));
    await scheduler.advance(1000);
    await scheduler.until(firstConsumer.shutdown(1000));
    const backlog = await scheduler.until(send('backlog', 8));
    await scheduler.until(broker.stop(1000));

    const stray = await startBroker(B);
    const diverted = await scheduler.until(send('diverted', 6));
    const consumer = await scheduler.until(consume(received));
    await scheduler.advance(1000);
    const refused = isRefused ? (await startBroker(host, {}, files)).broker : undefined;
    await scheduler.until(stray.broker.stop(1000));
    await scheduler.advance(6000);
    expect(refused?.readiness()).toEqual(refused && refusedFor(B));
    if (refused !== undefined) await scheduler.until(refused.stop(1000));

    await startBroker(host, {}, files);
    await scheduler.advance(30_000);
    await scheduler.until(consumer.shutdown(1000));
    expect(received).toEqual([...early, ...diverted, ...backlog]);
    expect(files.existsSync('/store/displaced')).toBe(false);
  });

  it('delivers its whole backlog to a consumer that was cut off for minutes', async () => {
    const received: string[] = [];
    const { broker, files } = await startBroker(A);
    const early = await scheduler.until(send('early', 2));
    const firstConsumer = await scheduler.until(consume(received));
    await scheduler.advance(1000);
    await scheduler.until(firstConsumer.shutdown(1000));
    const backlog = await scheduler.until(send('backlog', 8));
    await scheduler.until(broker.stop(1000));
    const stray = await startBroker(B);
    const diverted = await scheduler.until(send('diverted', 6));
    const consumer = await scheduler.until(consume(received));
    await scheduler.advance(1000);
    network.cut(CLIENT, A);
    await scheduler.until(stray.broker.stop(1000));
    await startBroker(A, {}, files);
    await scheduler.advance(400_000);
    network.heal();
    await scheduler.advance(60_000);
    await scheduler.until(consumer.shutdown(1000));
    expect(received).toEqual([...early, ...diverted, ...backlog]);
  });

  it.each([
    ['has only moved and moved back', false, []],
    ['has reported the other store once', true, [expect.stringContaining("another store has served this broker's name")]],
  ])('repeats nothing after a lost connection if it %s', async (_, isStray, expectedWarnings) => {
    const { broker, files } = await startBroker(A);
    await scheduler.until(broker.stop(1000));
    await scheduler.until((await startBroker(B, {}, isStray ? undefined : files)).broker.stop(1000));
    const { clock, warnings } = await startBroker(A, {}, files);
    const sent = await scheduler.until(send('order', 40));
    const received: string[] = [];
    const streams: ByteStream[] = [];
    const instance = await scheduler.until(startClient(streams));
    const onMessage = ({ body }: { body: Buffer }) => sleep(clock, 500).then(() => void received.push(body.toString()));
    await scheduler.until(instance.pushConsumer({ group: 'G', subscriptions: new Map([['T', '*']]), orderly: true, onMessage }).start());
    await scheduler.advance(3000);
    for (const stream of [...streams]) stream.destroy();
    await scheduler.advance(60_000);
    await scheduler.until(instance.shutdown(1000));
    expect([received, warnings]).toEqual([sent, expectedWarnings]);
  });

  it.each(['an offset that its own client has set', 'a time'])('lets a new group start at %s', async (start) => {
    const { broker, files } = await startBroker(A);
    await scheduler.until(send('old', 3));
    await scheduler.until(broker.stop(1000));
    await scheduler.until((await startBroker(B)).broker.stop(1000));
    const { clock } = await startBroker(A, {}, files);
    await scheduler.advance(1000);
    const from = { consumeFromWhere: 'CONSUME_FROM_TIMESTAMP', consumeTimestamp: clock.now() } as const;
    const wanted = await scheduler.until(send('new', 2));

    const instance = await scheduler.until(startClient());
    const { groups, offsets } = instance.admin();
    await scheduler.until(groups.createOrUpdate({ groupName: 'G' }, 'all'));
    if (start !== 'a time') await scheduler.until(offsets.commit('G', { topic: 'T', brokerName: 'b', queueId: 0 }, 3));
    const received: string[] = [];
    const onMessage = ({ body }: { body: Buffer }) => void received.push(body.toString());
    await scheduler.until(instance.pushConsumer({ ...from, group: 'G', subscriptions: new Map([['T', '*']]), onMessage }).start());
    await scheduler.advance(30_000);
    await scheduler.until(instance.shutdown(1000));
    expect(received).toEqual(wanted);
  });
});

describe('a slave that is promoted while its master runs', () => {
  async function promote() {
    const old = await startBroker(A);
    const slave = await startBroker(B, { brokerRole: 'SLAVE', brokerId: 1 });
    await scheduler.until(slave.broker.stop(1000));
    return { old, next: await startBroker(B, {}, slave.files) };
  }

  it.each([0, 1])('takes over once the master has stopped, after %d restarts of its own', async (restarts) => {
    const { old, next: first } = await promote();
    if (restarts > 0) await scheduler.until(first.broker.stop(1000));
    const next = restarts > 0 ? await startBroker(B, {}, first.files) : first;
    await restartNameServer();
    await scheduler.advance(20_000);
    expect([next.broker.readiness(), await masters()]).toEqual([refusedFor(A), [A, A]]);
    expect(next.warnings.filter((text) => /name/.test(text))).toEqual([
      'this broker is out of service because another master has its name',
    ]);
    await scheduler.until(old.broker.stop(1000));
    await scheduler.advance(6000);
    expect([next.broker.readiness().status, await masters()]).toEqual(['up', [B, B]]);
  });

  it('stays out of a name server that has lost the master', async () => {
    await promote();
    network.cut(A, NS2);
    await restartNameServer();
    await scheduler.advance(20_000);
    expect(await masters()).toEqual([A, undefined]);
  });

  it('is refused for good like any other master once it has had the name', async () => {
    const { old, next } = await promote();
    await scheduler.until(old.broker.stop(1000));
    await scheduler.advance(6000);
    await scheduler.until(next.broker.stop(1000));
    const successor = await startBroker(A);
    await startBroker(B, {}, next.files);
    await scheduler.until(successor.broker.stop(1000));
    await scheduler.advance(20_000);
    expect(await masters()).toEqual([undefined, undefined]);
  });
});

describe('a stopped broker', () => {
  async function absentBrokers(): Promise<string[]> {
    await scheduler.advance(2000);
    const options = { ...limits, ext: new Map([[ABSENT_BROKERS, 'true']]) };
    const { ext } = await scheduler.until(client.invoke(`${NS1}:9876`, GetBrokerClusterInfo, {}, options));
    return AbsentBrokers.decode(ext.get(ABSENT_BROKERS) ?? '').brokers.map(({ brokerName }) => brokerName);
  }

  it.each([
    ['is forgotten when its store returns under another name', true, []],
    ['is remembered when another store takes its address', false, ['b']],
  ])('%s', async (_, isSameStore, absent) => {
    await startBroker(B, { brokerName: 'other' });
    const { broker, files } = await startBroker(A);
    await scheduler.until(broker.stop(1000));
    await startBroker(A, { brokerName: 'renamed' }, isSameStore ? files : undefined);
    expect(await absentBrokers()).toEqual(absent);
  });

  it('is remembered if a copy of its store was already running under another name', async () => {
    const { broker, files } = await startBroker(A);
    const copy = new MemoryFileSystem();
    copy.makeFolderSync('/store');
    const file = copy.openSync('/store/storeId', 'create');
    file.writeSync(files.readFileSync('/store/storeId') ?? Buffer.alloc(0), 0);
    file.closeSync();
    await startBroker(B, { brokerName: 'copy' }, copy);
    await scheduler.until(broker.stop(1000));
    await scheduler.advance(40_000);
    expect(await absentBrokers()).toEqual(['b']);
  });
});

describe('a broker that sends no claim', () => {
  it.each([0, 7])('is refused with the state version %d, also while the master restarts', async (epoch) => {
    const first = await startBroker(A);
    const second = await startPlainBroker(B);
    expect(await second.register({ epoch })).toEqual([false, false]);
    await scheduler.until(first.broker.stop(1000));
    expect(await second.register({ epoch })).toEqual([false, false]);
  });

  it('does not remove the master with the same address when it stops', async () => {
    await startBroker(A);
    const second = await startPlainBroker(B, A);
    expect(await second.register()).toEqual([false, false]);
    await second.unregister();
    expect(await masters()).toEqual([A, A]);
  });

  it.each(['with', 'without'])('loses a restarted name server again to an older master %s a claim', async (kind) => {
    if (kind === 'with') await startBroker(A);
    const first = kind === 'with' ? undefined : await startPlainBroker(A);
    await first?.register();
    const second = await startPlainBroker(B);
    await restartNameServer();
    expect(await second.register()).toEqual([false, true]);
    await first?.register();
    await scheduler.advance(1000);
    expect([await second.register(), await masters()]).toEqual([
      [false, false],
      [A, A],
    ]);
  });
});

describe('an elected master', () => {
  it('replaces a live one with an older epoch, whose registration then fails', async () => {
    const [first, second] = [await startPlainBroker(A), await startPlainBroker(B)];
    await first.register({ epoch: 1 });
    expect(await second.register({ epoch: 2 })).toEqual([true, true]);
    expect(await first.register({ epoch: 1 })).toEqual([false, false]);
    expect(await first.register({ epoch: 3 })).toEqual([true, true]);
  });

  it('needs no epoch if it was registered as a slave until then', async () => {
    const [first, second] = [await startPlainBroker(A), await startPlainBroker(B)];
    await first.register();
    await second.register({ brokerId: 1 });
    expect(await second.register()).toEqual([true, true]);
    expect(await first.register()).toEqual([false, false]);
    await first.register({ brokerId: 2 });
    expect(await first.register()).toEqual([true, true]);
  });

  it('is no longer refused once its predecessor has become a slave', async () => {
    const [first, second] = [await startPlainBroker(A), await startPlainBroker(B)];
    await first.register();
    expect(await second.register()).toEqual([false, false]);
    await first.register({ brokerId: 1 });
    expect(await second.register()).toEqual([true, true]);
  });

  it('replaces a member of its set that runs without the controllers', async () => {
    const { broker, files } = newBroker(A);
    files.makeFolderSync('/store');
    files.openSync('/store/epochFileCheckpoint', 'create').closeSync();
    await scheduler.until(broker.start());
    expect(await (await startPlainBroker(B)).register({ epoch: 2 })).toEqual([true, true]);
    await scheduler.advance(36_000);
    expect(broker.readiness()).toEqual(refusedFor(B));
  });
});
