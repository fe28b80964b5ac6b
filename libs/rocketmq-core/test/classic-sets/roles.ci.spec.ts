import * as protocol from '../../src/protocol/index.js';
import { freeListenPort } from '../../testing/free-ports.js';
import { ClassicSet, logDigests, settled, type Member } from './classic-set.js';
import { LogRelay } from './log-relay.js';

const { ResponseCode } = protocol;
const haAddressOf = async ({ caller }: Member) => (await caller.call(protocol.ExchangeBrokerHaInfo, {})).header.masterHaAddress;

let set: ClassicSet;
let relay: LogRelay;
beforeEach(async () => {
  set = await ClassicSet.start();
  relay = new LogRelay();
});
afterEach(async () => {
  relay.close();
  await set.close();
});

describe('a slave', () => {
  it('catches up over several segments, also after a restart and when it starts before its master', async () => {
    const fill = () => Promise.all(Array.from({ length: 100 }, () => master.caller.send('T', 'x'.repeat(1500))));
    const master = await set.add('ASYNC_MASTER');
    await fill();
    const slave = await set.addSlave(master);
    await slave.stop();
    await fill();
    await master.stop();
    await slave.runAs('SLAVE');
    await settled(() => expect(slave.replication?.master).toMatchObject({ isConnected: false, problem: 'no master of b is registered' }));
    await master.runAs('ASYNC_MASTER');
    const end = master.replication?.maxOffset ?? 0;
    await settled(() => expect(slave.replication).toMatchObject({ role: 'slave', brokerId: 1, maxOffset: end, lagBytes: 0 }));
    expect(logDigests(slave.root, end)).toEqual(logDigests(master.root, end));
    expect(logDigests(slave.root, end).length).toBeGreaterThan(4);
  });

  it('that is too slow does not keep its master from stopping, which warns of it', async () => {
    const master = await set.add('ASYNC_MASTER', { haFlowControlEnable: true, maxHaTransferByteInSecond: 1000 });
    await set.addSlave(master);
    await master.caller.send('T', 'x'.repeat(60_000));
    await master.stop();
    expect(master.logs.join()).toContain('the master is stopping before any slave has replicated its entire commit log');
  });

  it.each([
    [{ mappedFileSizeCommitLog: 131_072 }, 'mappedFileSizeCommitLog=131072 must be 65536, as on the master'],
    [{ messageDelayLevel: '1s 2s' }, 'messageDelayLevel=1s 2s must be 1s 5s 10s'],
  ])('reports %j when its master has another value', async (config, problem) => {
    const slave = await set.addSlave(await set.add('ASYNC_MASTER'), config);
    await settled(() => expect(slave.replication?.master?.problem).toContain(problem));
    expect(slave.logs.filter((line) => line.startsWith('a setting of this slave differs'))).toHaveLength(1);
  });

  it('refuses writes, and pulls without slaveReadEnable', async () => {
    const { caller, replication } = await set.add('SLAVE', { slaveReadEnable: false });
    expect(await caller.send('T', 'm')).toMatchObject({ code: ResponseCode.SYSTEM_BUSY, remark: expect.stringContaining('slave') });
    expect((await caller.call(protocol.DeleteTopicInBroker, { topic: 'T' })).remark).toMatch(/on the master/);
    expect((await caller.call(protocol.GetTopicConfig, { topic: 'T' })).code).toBe(ResponseCode.TOPIC_NOT_EXIST);
    expect((await caller.pull('TBW102', 0)).remark).toMatch(/slaveReadEnable/);
    expect(replication?.role).toBe('slave');
  });

  it('ends no transaction, and says whether a group may read but does not change it', async () => {
    const { caller } = await set.add('SLAVE');
    const commit = { producerGroup: 'P', tranStateTableOffset: 0, commitLogOffset: 0, commitOrRollback: 8, msgId: 'm' };
    expect((await caller.call(protocol.EndTransaction, commit)).code).toBe(ResponseCode.SLAVE_NOT_AVAILABLE);
    const forbidden = (readable?: boolean) =>
      caller.call(protocol.UpdateAndGetGroupForbidden, { group: 'TOOLS_CONSUMER', topic: 'T', readable });
    expect(await forbidden(false)).toMatchObject({ code: ResponseCode.SYSTEM_ERROR, remark: expect.stringMatching(/on the master/) });
    expect(protocol.GroupForbidden.decode((await forbidden()).body)).toMatchObject({ readable: true });
  });

  it('serves a consumer while the master is gone, and hands its offset to the returning master', async () => {
    const master = await set.add('SYNC_MASTER');
    const slave = await set.addSlave(master);
    for (const body of ['a', 'b', 'c']) await master.caller.send('T', body);
    await master.commit('T', 1);
    await settled(async () => expect([await slave.offset('T'), await slave.bodies('T')]).toEqual([1, ['a', 'b', 'c']]));
    await master.stop();

    const received: string[] = [];
    const client = await set.client();
    const subscriptions = new Map([['T', '*']]);
    await client.pushConsumer({ group: 'G', subscriptions, onMessage: ({ body }) => void received.push(body.toString()) }).start();
    await settled(() => expect([...received].sort()).toEqual(['b', 'c']));
    await client.shutdown(5000);
    await settled(async () => expect(await slave.offset('T')).toBe(3));
    await master.runAs('SYNC_MASTER');
    expect(await master.offset('T')).toBe(3);
  });

  it.each(['master', 'slave'] as const)('and its returning master keep a reset that only the %s has seen', async (where) => {
    const master = await set.add('SYNC_MASTER', { inSyncReplicas: 1 });
    const slave = await set.addSlave(master);
    const reset = ({ caller }: Member) =>
      caller.call(protocol.InvokeBrokerToResetOffset, { group: 'G', topic: 'T', queueId: 0, offset: 1, timestamp: -1, isForce: true });
    for (const body of ['a', 'b', 'c']) await master.caller.send('T', body);
    await master.commit('T', 3);
    await settled(async () => expect(await slave.offset('T')).toBe(3));
    await slave.stop();
    if (where === 'master') await reset(master);
    await master.stop();
    await slave.runAs('SLAVE');
    if (where === 'slave') await reset(slave);
    await master.runAs('SYNC_MASTER');
    expect(await master.offset('T')).toBe(1);

    // Once both know of the reset, progress at the slave counts again.
    await master.caller.pull('T', 1);
    await master.commit('T', 2);
    await slave.runAs('SLAVE');
    await settled(async () => expect(await slave.offset('T')).toBe(2));
    await master.stop();
    await slave.runAs('SLAVE');
    await slave.commit('T', 3);
    await master.runAs('SYNC_MASTER');
    expect(await master.offset('T')).toBe(3);
  });

  it('takes over lagging consumers, sends them back when they have caught up, and corrects no offset', async () => {
    const nothingCached = { accessMessageInMemoryMaxRatio: 0 };
    const next = async ({ caller }: Member, from: number) => (await caller.pull('T', from, { maxMsgNums: 1 })).header.suggestWhichBrokerId;
    const master = await set.add('ASYNC_MASTER', nothingCached);
    for (const body of ['a', 'b', 'c']) await master.caller.send('T', body);
    expect(await next(master, 0)).toBe(0);
    const slave = await set.addSlave(master, nothingCached);
    await settled(async () => expect([await next(master, 0), await next(slave, 1), await next(slave, 2)]).toEqual([1, 1, 0]));
    expect(await slave.caller.pull('T', 9)).toMatchObject({ code: ResponseCode.PULL_NOT_FOUND, header: { nextBeginOffset: 9 } });
  });

  it('copies topics and groups in pages, and their deletion with messages and offsets', async () => {
    const master = await set.add('ASYNC_MASTER', { splitMetadataSize: 3 });
    const slave = await set.addSlave(master);
    const tablesOf = async ({ caller }: Member) => [
      protocol.TopicConfigSerializeWrapper.decode((await caller.call(protocol.GetAllTopicConfig, {})).body),
      protocol.SubscriptionGroupWrapper.decode((await caller.call(protocol.GetAllSubscriptiongroupConfig, {})).body),
      protocol.ConsumerOffsetSerializeWrapper.decode((await caller.call(protocol.GetAllConsumerOffset, {})).body),
      (await caller.call(protocol.GetMaxOffset, { topic: 'T', queueId: 0 })).header,
    ];
    const copied = () => settled(async () => expect(await tablesOf(slave)).toEqual(await tablesOf(master)));
    await master.caller.send('T', 'old');
    await master.commit('T', 1);
    await master.caller.call(protocol.UpdateAndGetGroupForbidden, { group: 'G', topic: 'secret', readable: false });
    await copied();
    await master.caller.call(protocol.DeleteTopicInBroker, { topic: 'T' });
    await master.caller.call(protocol.DeleteSubscriptiongroup, { groupName: 'G' });
    await copied();
    await master.caller.send('T', 'new');
    await copied();
    await master.stop();
    await slave.runAs('SLAVE');
    expect([await slave.offset('T'), await slave.bodies('T')]).toEqual([undefined, ['new']]);
  });

  it('keeps log and tables when the master comes back with an empty disk', async () => {
    const master = await set.add('ASYNC_MASTER');
    const slave = await set.addSlave(master);
    await master.caller.send('T', 'kept');
    await settled(async () => expect(await slave.bodies('T')).toEqual(['kept']));
    await master.stop();
    const { broker } = await set.add('ASYNC_MASTER');
    await settled(() =>
      expect(slave.replication?.master).toMatchObject({ address: broker.address, problem: expect.stringMatching(/log/) }),
    );
    expect(await slave.bodies('T')).toEqual(['kept']);
  });
});

describe('a SYNC_MASTER', () => {
  it('refuses sends before writing while it has no slave, and producers go to the other master', async () => {
    const master = await set.add('SYNC_MASTER');
    const other = await set.add('ASYNC_MASTER', { brokerName: 'other' });
    expect((await master.caller.send('T', 'm')).code).toBe(ResponseCode.SERVICE_NOT_AVAILABLE);
    await other.caller.send('T', 'm');
    const producer = (await set.client()).producer({ group: 'P' });
    await producer.start();
    for (let i = 0; i < 8; i += 1) await producer.send({ topic: 'T', body: 'm' });
    expect(master.replication).toMatchObject({ role: 'master', brokerId: 0, maxOffset: 0, slaves: [] });

    const slave = await set.addSlave(master);
    expect((await master.caller.send('T', 'm')).code).toBe(ResponseCode.SUCCESS);
    expect(slave.replication?.maxOffset).toBe(master.replication?.maxOffset);
  });

  it('answers FLUSH_SLAVE_TIMEOUT when its slave stalls, and both show the lag', async () => {
    const master = await set.add('SYNC_MASTER', { slaveTimeout: 50 });
    const slave = await set.addSlave(master, { haMasterAddress: await relay.to(master) });
    await settled(() => expect(slave.replication?.master?.isConnected).toBe(true));
    relay.stall();
    expect((await master.caller.send('T', 'm')).code).toBe(ResponseCode.FLUSH_SLAVE_TIMEOUT);
    const metricsOf = async ({ broker }: Member) =>
      Object.fromEntries(
        (await broker.metrics()).map(({ name, samples }) => [name.replace('rocketmq_replication_', ''), samples[0]?.value]),
      );
    const end = master.replication?.maxOffset;
    expect(end).toBeGreaterThan(0);
    expect(await metricsOf(master)).toMatchObject({ role: 1, max_offset: end, lag_bytes: end, in_sync_slaves: 1 });
    await settled(async () => expect(await metricsOf(slave)).toMatchObject({ confirm_offset: 0, lag_bytes: end, master_connected: 1 }));
    expect(await metricsOf(master)).not.toHaveProperty('master_connected');
    expect(await metricsOf(slave)).not.toHaveProperty('in_sync_slaves');
  });
});

describe('the start', () => {
  const everywhere = { bindAddress: '0.0.0.0', brokerIP1: '127.0.0.1', allowAnonymous: true };
  const login = { authenticationEnabled: true, initAuthenticationUser: '{"username":"admin","password":"secret"}' };

  it.each([
    ['SLAVE', { brokerId: 0 }, /brokerId=0 is invalid/],
    ['SLAVE', { namesrvAddr: '' }, /set namesrvAddr/],
    ['SLAVE', { haMasterAddress: 'no-port' }, /is invalid: expected host:port/],
    ['SLAVE', login, /innerClientAuthenticationCredentials/],
    ['SYNC_MASTER', { enableControllerMode: true }, /use createBroker or Replica/],
    ['SYNC_MASTER', everywhere, /haAllowedAddresses[^]*haTlsEnable/],
    ['ASYNC_MASTER', { haAllowedAddresses: 'no-address' }, /haAllowedAddresses/],
  ] as const)('of a %s with %j is refused', async (role, config, reason) => {
    await expect(set.add(role, config)).rejects.toThrow(reason);
  });

  it.each([everywhere, login])('of a single broker with %j leaves the port for slaves closed', async (config) => {
    const { broker, logs } = await set.add('ASYNC_MASTER', config);
    expect(broker.readiness()).toEqual({ status: 'up' });
    expect(logs).toContainEqual(expect.stringMatching(/^slaves cannot connect.*haAllowedAddresses/));
  });

  it('of a single broker leaves listenPort + 1 to the next broker on its machine', async () => {
    const listenPort = await freeListenPort();
    const haAddress = await haAddressOf(await set.add('ASYNC_MASTER', { listenPort }));
    expect(haAddress).toMatch(/^127\.0\.0\.1:\d+$/);
    expect(haAddress).not.toBe(`127.0.0.1:${listenPort + 1}`);
  });

  it('needs a free port for slaves only for a SYNC_MASTER', async () => {
    const listenPort = await freeListenPort();
    const haListenPort = listenPort + 1;
    expect(await haAddressOf(await set.add('SYNC_MASTER', { brokerName: 'first', listenPort }))).toBe(`127.0.0.1:${haListenPort}`);
    await expect(set.add('SYNC_MASTER', { haListenPort })).rejects.toThrow(/cannot listen/);
    await set.add('ASYNC_MASTER', { haListenPort });
    const slave = await set.add('SLAVE');
    await settled(() => expect(slave.replication?.master?.problem).toMatch(/has no open replication port/));
  });
});
