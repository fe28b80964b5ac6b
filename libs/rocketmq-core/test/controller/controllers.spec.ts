import { ClientInstance, type ClientOptions } from '../../src/client/index.js';
import { NameServer, type NamesrvConfig } from '../../src/namesrv/index.js';
import {
  BrokerHeartbeat,
  type Command,
  ControllerAlterSyncStateSet,
  ControllerApplyBrokerId,
  ControllerGetNextBrokerId,
  ControllerGetReplicaInfo,
  ControllerRegisterBroker,
  encodeSyncStateSet,
  GetRouteinfoByTopic,
  type HeaderOf,
  NotifyBrokerRoleChanged,
  RegisterBroker,
  ResponseCode,
} from '../../src/protocol/index.js';
import { Lanes, RemotingClient, RemotingServer, route } from '../../src/remoting/index.js';
import { type FileSystem, NodeFileSystem, silentLogger as logger } from '../../src/runtime/index.js';
import { TestAuthority } from '../../testing/certificates.js';
import { eventually, FakeClock, freeListenPort, MemoryFileSystem, SeededRandom } from '../../testing/index.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const names = { clusterName: 'C', brokerName: 'b' };
const TIMEOUT_MS = 3_600_000;
let clock = new FakeClock();
const ends: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await clock.until(Promise.resolve(end()));
  expect(clock.timerCount).toBe(0);
  clock = new FakeClock();
});

/** Time passes only here. */
const until = (what: string, holds: () => boolean) =>
  eventually(what, () => clock.advance(25).then(holds), Boolean, { pauseMs: 1, timeoutMs: 40_000 });

async function start(config: Partial<NamesrvConfig>, files: FileSystem = new MemoryFileSystem(), log = logger): Promise<NameServer> {
  const usual = { listenPort: 0, enableControllerInNamesrv: true, controllerDLegerPeers: 'n0-127.0.0.1:0', controllerStorePath: '/state' };
  const server = new NameServer({ config: { ...usual, ...config }, clock, files, logger: log, random: new SeededRandom(ends.length) });
  ends.push(() => server.stop(0));
  await clock.until(server.start());
  return server;
}

async function peersOf(count: number): Promise<string> {
  const ports = await Promise.all(Array.from({ length: count }, () => freeListenPort()));
  return ports.map((port, i) => `n${i}-127.0.0.1:${port}`).join(';');
}

const startGroup = (disks: readonly FileSystem[], config: Partial<NamesrvConfig>) =>
  Promise.all(disks.map((files, i) => start({ ...config, controllerDLegerSelfId: `n${i}` }, files)));

async function leaderOf(group: readonly NameServer[]): Promise<NameServer> {
  const inRole = (role: string) => group.filter((one) => one.controllerStatus()?.role === role);
  await until('one leads the others', () => inRole('leader').length === 1 && inRole('candidate').length === 0);
  return inRole('leader')[0] as NameServer;
}

function adminOf(options: Partial<ClientOptions> = {}) {
  const client = new ClientInstance({ namesrvAddr: 'unused:1', ...options });
  ends.push(() => client.shutdown());
  return client.admin().replication;
}

/** The part of a broker that speaks with controllers. */
async function scriptedBroker() {
  const masters: unknown[] = [];
  const notified = route(
    NotifyBrokerRoleChanged,
    ({ header }) => {
      masters.push(header.masterBrokerId);
      return { code: 0 };
    },
    'all',
  );
  const server = new RemotingServer({ host: '127.0.0.1', port: 0, clock, logger, routes: [notified], lanes: new Lanes({ all: 10 }) });
  const address = `127.0.0.1:${(await server.start()).port}`;
  const client = new RemotingClient({ clock, logger });
  const stop = () => clock.until(Promise.all([client.close(0), server.stop(0)]));
  ends.push(stop);
  const ask = <C extends Command>(to: NameServer, command: C, header: HeaderOf<C['request']>, body?: Buffer) =>
    client.invoke(to.controllerAddress, command, header, { timeoutMs: TIMEOUT_MS, body });
  const apply = (to: NameServer, appliedBrokerId?: number) =>
    ask(to, ControllerApplyBrokerId, { ...names, appliedBrokerId, registerCheckCode: `${address};1` });
  const join = async (leader: NameServer, group = [leader], heartbeatTimeoutMills = TIMEOUT_MS) => {
    const brokerId = (await ask(leader, ControllerGetNextBrokerId, names)).header.nextBrokerId;
    await apply(leader, brokerId);
    await ask(leader, ControllerRegisterBroker, { ...names, brokerId, brokerAddress: address });
    for (const one of group) await ask(one, BrokerHeartbeat, { ...names, brokerId, brokerAddr: address, heartbeatTimeoutMills });
  };
  return { address, masters, ask, apply, join, stop };
}

/** Broker 1 is the master, broker 2 is in sync. */
async function replicaSet(group: NameServer[], masterTimeoutMs?: number) {
  const leader = await leaderOf(group);
  const [first, second] = [await scriptedBroker(), await scriptedBroker()];
  await first.join(leader, group, masterTimeoutMs);
  await second.join(leader, group);
  await adminOf().electMaster(leader.controllerAddress, { ...names, brokerId: 1 });
  const wanted = encodeSyncStateSet({ syncStateSet: [1, 2], syncStateSetEpoch: 1 });
  const { header } = await first.ask(leader, ControllerAlterSyncStateSet, { brokerName: 'b', masterBrokerId: 1, masterEpoch: 1 }, wanted);
  expect(header.newSyncStateSetEpoch).toBe(2);
  return { leader, first, second };
}

describe('three controllers', () => {
  const newDisks = () => [0, 1, 2].map(() => new MemoryFileSystem());

  it('make a name server without a majority disconnect its clients after their lookups, but not its brokers', async () => {
    const group = await startGroup(newDisks(), { controllerDLegerPeers: await peersOf(3) });
    const server = await leaderOf(group);
    const [client, broker] = [new RemotingClient({ clock, logger }), new RemotingClient({ clock, logger })];
    ends.push(() => Promise.all([client.close(0), broker.close(0)]));
    const limits = { timeoutMs: TIMEOUT_MS };
    const place = { brokerId: 0, brokerAddr: '127.0.0.1:1', haServerAddr: '127.0.0.1:2', compressed: false, bodyCrc32: 0 };
    await broker.invoke(server.address, RegisterBroker, { ...names, ...place }, limits);
    const pass = (ms: number, sinceMs = clock.monotonic()) => until('time passes', () => clock.monotonic() - sinceMs >= ms);
    const afterLookups = async () => {
      await pass(400);
      for (const one of [client, broker])
        expect((await one.invoke(server.address, GetRouteinfoByTopic, { topic: 'T' }, limits)).code).toBe(ResponseCode.TOPIC_NOT_EXIST);
      await pass(1500);
      return server.figures();
    };
    expect(await afterLookups()).toMatchObject({ connections: 2, brokers: 1 });
    await clock.until(Promise.all(group.filter((one) => one !== server).map((one) => one.stop(0))));
    await until('the leader resigns', () => server.controllerStatus()?.leaderId === undefined);
    expect(await afterLookups()).toMatchObject({ connections: 1, brokers: 1 });
    expect(await afterLookups()).toMatchObject({ connections: 1, brokers: 1 });
  });

  it('replace a master that is lost together with their leader, and remember it after a power cut of all', async () => {
    const [disks, config] = [newDisks(), { controllerDLegerPeers: await peersOf(3) }];
    const group = await startGroup(disks, config);
    const { leader, first, second } = await replicaSet(group);
    await clock.until(leader.stop(0));
    await first.stop();
    await until('the second broker is notified', () => second.masters.includes(2));

    const afterCut = disks.map((disk) => disk.picture('nothing', new SeededRandom(1)));
    await clock.until(Promise.all(group.map((one) => one.stop(0))));
    const next = await leaderOf(await startGroup(afterCut, config));
    const sets = await adminOf().syncStateSets(next.controllerAddress, ['b', 'unknown']);
    expect([...sets.values()]).toMatchObject([
      { masterAddress: second.address, masterEpoch: 2, inSyncReplicas: [{ brokerId: 2 }], notInSyncReplicas: [{ brokerId: 1 }] },
    ]);
  });

  it('let one with a new disk take part only when both others have answered', async () => {
    const [disks, config] = [newDisks(), { controllerDLegerPeers: await peersOf(3) }];
    const group = await startGroup(disks, config);
    await replicaSet(group);
    await until('all have the set', () => group.every((one) => one.controllerStatus()?.sets.length === 1));
    await clock.until(Promise.all(group.slice(1).map((one) => one.stop(0))));
    const replaced = await start({ ...config, controllerDLegerSelfId: 'n1' });
    await until(
      'it waits',
      () => replaced.controllerStatus()?.problem === 'the controller has no saved state and is waiting to receive it from n2',
    );
    await start({ ...config, controllerDLegerSelfId: 'n2' }, disks[2]);
    await until('it takes part', () => replaced.controllerStatus()?.problem === undefined);
    expect(replaced.controllerStatus()?.sets).toMatchObject([{ brokerName: 'b', inSync: [1, 2] }]);
  });

  it('send brokers to the leader, and acknowledge nothing that a majority cannot save', async () => {
    const disks = newDisks();
    const group = await startGroup(disks, { controllerDLegerPeers: await peersOf(3) });
    const [leader, broker] = [await leaderOf(group), await scriptedBroker()];
    const follower = group.find((one) => one !== leader) as NameServer;
    expect((await broker.apply(follower, 1)).code).toBe(2007);
    expect((await adminOf().controllers(follower.controllerAddress)).leaderAddress).toBe(leader.controllerAddress);

    for (const [i, disk] of disks.entries()) if (group[i] !== leader) disk.fault = () => 'ENOSPC';
    const applying = broker.apply(leader, 1);
    await until('the leader resigns', () => leader.controllerStatus()?.role === 'candidate');
    expect(await applying).toMatchObject({ code: 1, remark: expect.stringContaining('may or may not take effect') });
    expect(follower.controllerStatus()?.problem).toBe('the controller failed to save its state');

    for (const disk of disks) disk.fault = undefined;
    expect((await broker.apply(await leaderOf(group), 1)).code).toBe(0);
  });

  it.each<[Partial<NamesrvConfig>, string]>([
    [{ controllerDLegerSelfId: 'n1' }, 'from n0 to n2: each controllerDLegerSelfId must'],
    [{ controllerDLegerSelfId: 'n2', controllerDLegerGroup: 'other' }, 'check that controllerDLegerGroup'],
  ])('name the setting when the third has %j', async (config, advice) => {
    const [first, second, third] = await Promise.all([freeListenPort(), freeListenPort(), freeListenPort()]);
    const peers = (n1: number, n2: number) => `n0-127.0.0.1:${first};n1-127.0.0.1:${n1};n2-127.0.0.1:${n2}`;
    const reasons: unknown[] = [];
    // Whatever its id, it listens where the first looks for n2.
    await start({ controllerDLegerPeers: config.controllerDLegerSelfId === 'n1' ? peers(third, second) : peers(second, third), ...config });
    await start({ controllerDLegerPeers: peers(second, third) }, undefined, { log: (_, __, fields) => reasons.push(fields?.reason) });
    await until(advice, () => reasons.join().includes(advice));
  });

  it('sign and encrypt their messages, and serve only clients that do', async () => {
    const [authority, home] = [new TestAuthority(), temporaryFolder('controllers')];
    ends.push(() => authority.remove(), home.remove);
    const { cert, key } = authority.issue('IP:127.0.0.1');
    const credentials = { accessKey: 'inner', secretKey: 'secret of the servers' };
    const config = {
      controllerDLegerPeers: await peersOf(3),
      controllerStorePath: home.folder,
      authenticationEnabled: true,
      authenticationWhitelist: '1005',
      innerClientAuthenticationCredentials: JSON.stringify(credentials),
      'tls.server.mode': 'enforcing',
      'tls.server.certPath': cert,
      'tls.server.keyPath': key,
      'tls.client.trustCertPath': authority.cert,
    } as const;
    const { controllerAddress } = await leaderOf(
      await startGroup(
        [0, 1, 2].map(() => new NodeFileSystem()),
        config,
      ),
    );
    const tls = { ca: authority.cert };
    expect((await adminOf({ tls, credentials }).controllers(controllerAddress)).peers.size).toBe(3);
    await expect(adminOf({ tls }).controllers(controllerAddress)).rejects.toThrow('only from super users');
    await expect(adminOf({ credentials }).controllers(controllerAddress)).rejects.toMatchObject({ reason: 'connection' });
  });
});

describe('a controller', () => {
  it('replaces a master whose heartbeats stop', async () => {
    const { leader, second } = await replicaSet([await start({})], 2000);
    await clock.advance(1500);
    expect((await second.ask(leader, ControllerGetReplicaInfo, names)).header.masterBrokerId).toBe(1);
    await until('the second broker is notified', () => second.masters.includes(2));
    expect(leader.controllerStatus()).toMatchObject({ elections: 2, sets: [{ masterId: 2, alive: [2] }] });
  });

  it('forgets a live replica only by force', async () => {
    const { leader } = await replicaSet([await start({})]);
    const [admin, address] = [adminOf(), leader.controllerAddress];
    await expect(admin.removeReplicas(address, { ...names, brokerIds: [2] })).rejects.toThrow('broker 2 is still alive');
    await expect(admin.removeReplicas(address, { ...names, brokerIds: [] })).rejects.toThrow('at least one');
    await expect(admin.removeReplicas(address, { ...names, brokerIds: [-1] })).rejects.toThrow('expected a list');
    await expect(admin.removeReplicas(address, { ...names, clusterName: 'D', brokerIds: [2] })).rejects.toThrow('belongs to cluster C');
    await admin.removeReplicas(address, { ...names, brokerIds: [2], force: true });
    expect(leader.controllerStatus()?.sets).toMatchObject([{ masterId: 1, inSync: [1] }]);
    await admin.removeReplicas(address, { ...names, brokerIds: 'all', force: true });
    expect(leader.controllerStatus()?.sets).toEqual([]);
  });

  it('refuses a state that is in use, of another group, or damaged', async () => {
    const disk = new MemoryFileSystem();
    const first = await start({}, disk);
    await expect(start({}, disk)).rejects.toThrow('is in use by another controller');
    await clock.until(first.stop(0));
    await expect(start({ controllerDLegerPeers: await peersOf(3) }, disk)).rejects.toThrow(
      'Only the addresses of the members can be changed',
    );
    const text = String(disk.readFileSync('/state/n0.state'));
    disk.openSync('/state/n0.state', 'write').writeSync(Buffer.from(text.replace('"term":1', '"term":0')), 0);
    await expect(start({}, disk)).rejects.toThrow('checksum mismatch');
  });

  it.each<[Partial<NamesrvConfig>, string]>([
    [{ controllerDLegerPeers: '' }, 'list all controllers'],
    [{ controllerDLegerPeers: '127.0.0.1:9878' }, 'is not in the form id-host:port'],
    [{ controllerDLegerPeers: 'n0-127.0.0.1:1;n1-127.0.0.1:1' }, 'is listed twice'],
    [{ controllerDLegerPeers: 'n0-127.0.0.1:0;n1-127.0.0.1:1' }, 'only in a group with a single controller'],
    [
      { controllerDLegerPeers: 'n0-mq-1.invalid:9878' },
      'cannot be reached at mq-1.invalid:9878, because bindAddress=127.0.0.1 is a loopback address',
    ],
    [{ controllerDLegerSelfId: 'n7' }, 'does not contain controllerDLegerSelfId=n7'],
    [{ controllerStorePath: '' }, 'requires controllerStorePath'],
    [{ authenticationEnabled: true }, 'requires innerClientAuthenticationCredentials'],
  ])('does not start with %j', async (config, reason) => {
    await expect(start(config)).rejects.toThrow(reason);
  });
});
