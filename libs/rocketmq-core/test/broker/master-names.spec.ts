import { registrationBody } from '../../src/broker/registration/register-loop.js';
import {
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
import { RemotingClient, RemotingServer, route } from '../../src/remoting/index.js';
import {
  A,
  B,
  CLIENT,
  client,
  limits,
  masters,
  NAME_SERVERS,
  network,
  newBroker,
  NS1,
  NS2,
  processOn,
  refusedFor,
  restartNameServer,
  scheduler,
  startBroker,
  startNameServers,
} from './named-brokers.js';

const withLogin = { authenticationEnabled: true, initAuthenticationUser: '{"username":"admin","password":"a long password"}' };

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

beforeEach(startNameServers);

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
