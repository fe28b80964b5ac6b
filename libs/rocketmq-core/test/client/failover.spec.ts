import { ClientInstance } from '../../src/client/index.js';
import { HANDOVER_REMARK, ResponseCode } from '../../src/protocol/index.js';
import { eventually, FakeClock } from '../../testing/index.js';
import { ScriptedBroker } from './scripted-broker.js';
import { OutageLog } from '../kit/outage-log.js';

const HOUR_MS = 3_600_000;
const message = { topic: 'T', body: 'm' };
const ends: (() => Promise<unknown>)[] = [];
afterEach(() => Promise.all(ends.splice(0).map((end) => end())));

const count = (broker: ScriptedBroker, name: string) => broker.requests.filter((one) => one === name).length;

/** A client whose periodic route refresh and heartbeats never come. It begins with the first name server. */
async function replicaSet({ hasSent = true } = {}) {
  const start = () => ScriptedBroker.start();
  const servers = await Promise.all([start(), start(), start(), start()]);
  const [names, otherNames, master, slave] = servers;
  names.replicas = otherNames.replicas = { 0: master, 2: slave };
  const clock = new FakeClock();
  const client = new ClientInstance({
    namesrvAddr: `${names.namesrvAddr};${otherNames.namesrvAddr}`,
    clock,
    logger: new OutageLog(),
    random: { below: () => 0, bytes: (size) => Buffer.alloc(size) },
    pollNameServerIntervalMs: HOUR_MS,
    heartbeatBrokerIntervalMs: HOUR_MS,
  });
  ends.push(() => Promise.all(servers.map((one) => one.stop())).then(() => clock.until(client.shutdown(0))));
  await client.start();
  const producer = client.producer({ group: 'P', sendMsgTimeoutMs: 60_000 });
  await producer.start();
  if (hasSent) await producer.send(message);
  const until = (holds: () => boolean) =>
    eventually(String(holds), () => clock.advance(50).then(holds), Boolean, { pauseMs: 1, timeoutMs: 20_000 });
  const settled = async <T>(work: Promise<T>) => {
    let isSettled = false;
    void Promise.allSettled([work]).then(() => (isSettled = true));
    await until(() => isSettled);
    return work;
  };
  const consume = async () => {
    await settled(client.pushConsumer({ group: 'G', subscriptions: new Map([['T', '*']]), onMessage: () => undefined }).start());
    await until(() => count(master, 'PULL_MESSAGE') > 0);
  };
  const killMaster = async () => {
    await master.stop();
    await until(() => client.unreachableBrokers.length > 0);
  };
  const route = (replicas: ScriptedBroker['replicas']) => (names.replicas = otherNames.replicas = replicas);
  return { names, otherNames, master, slave, clock, producer, until, settled, consume, killMaster, route };
}

describe('a send to a replica set', () => {
  it.each([{}, { shardingKey: 'k' }])('with %j waits for the next master and for its second replica', async (options) => {
    const { names, slave, producer, until, settled, killMaster, route } = await replicaSet();
    await killMaster();
    route({ 2: slave });
    const sending = producer.send(message, options);
    const lookups = names.requests.length;
    await until(() => names.requests.length > lookups + 2);
    const { send } = slave;
    slave.send = (request) => (count(slave, 'SEND_MESSAGE_V2') < 5 ? { code: ResponseCode.SERVICE_NOT_AVAILABLE } : send(request));
    route({ 0: slave });
    expect((await settled(sending)).status).toBe('SEND_OK');
    // Without it the new master could not check transactions.
    expect(slave.requests).toContain('HEART_BEAT');
  });

  it.each([
    ['no master', {}],
    ['no master', { shardingKey: 'k' }],
    ['a dead master', {}],
    ['a dead master', { shardingKey: 'k' }],
  ])('whose first route names %s waits for the next one, with %j', async (named, options) => {
    const { names, master, slave, producer, until, settled, route } = await replicaSet({ hasSent: false });
    await master.stop();
    if (named === 'no master') route({ 2: slave });
    const sending = Promise.allSettled([producer.send(message, options)]);
    await until(() => names.requests.length > 4);
    route({ 0: slave });
    expect(await settled(sending)).toMatchObject([{ value: { status: 'SEND_OK' } }]);
  });

  it('leaves a frozen master, but does not repeat a keyed message that may be stored', async () => {
    const { master, slave, producer, settled, route } = await replicaSet();
    master.unanswered.add('SEND_MESSAGE_V2');
    route({ 0: slave });
    const results = await settled(Promise.allSettled([producer.send(message), producer.send(message, { shardingKey: 'k' })]));
    expect(results).toMatchObject([{ value: { status: 'SEND_OK' } }, { reason: { outcome: 'unknown', attempts: 1 } }]);
  });

  it('leaves a name server that keeps naming a dead master', async () => {
    const { otherNames, slave, producer, settled, killMaster } = await replicaSet();
    await killMaster();
    otherNames.replicas = { 0: slave };
    expect((await settled(producer.send(message))).status).toBe('SEND_OK');
  });

  it('waits for the successor of a master that hands over, while the route still names that', async () => {
    const { master, slave, producer, until, settled, route } = await replicaSet();
    master.send = () => ({ code: ResponseCode.SERVICE_NOT_AVAILABLE, remark: HANDOVER_REMARK });
    const sending = Promise.allSettled([producer.send(message, { shardingKey: 'k' })]);
    await until(() => count(master, 'SEND_MESSAGE_V2') > 5);
    route({ 0: slave });
    expect(await settled(sending)).toMatchObject([{ value: { status: 'SEND_OK' } }]);
  });

  it('does not wait at a master that refuses and stays', async () => {
    const { master, producer, settled } = await replicaSet();
    master.send = () => ({ code: ResponseCode.SERVICE_NOT_AVAILABLE });
    await expect(settled(producer.send(message))).rejects.toMatchObject({ responseCode: 14, attempts: 3, outcome: 'failed' });
  });

  it('stops waiting at its timeout, at its signal, and when no master follows', async () => {
    const { slave, clock, producer, settled, killMaster, route } = await replicaSet();
    await killMaster();
    route({ 2: slave });
    const abort = new AbortController();
    clock.after(1000, () => abort.abort());
    const sends = [{ timeoutMs: 2000 }, { signal: abort.signal }, {}].map((options) => producer.send(message, options));
    const expected = ['unavailable', 'aborted', 'unavailable'].map((reason) => ({ reason: { reason, outcome: 'failed' } }));
    expect(await settled(Promise.allSettled(sends))).toMatchObject(expected);
    expect(clock.monotonic()).toBeLessThan(30_000);
  });
});

describe('a consumer of a replica set', () => {
  it('leaves a frozen master before its held pull times out', async () => {
    const { slave, clock, until, consume, route } = await replicaSet();
    await consume();
    route({ 0: slave });
    await until(() => count(slave, 'PULL_MESSAGE') > 0);
    expect(clock.monotonic()).toBeLessThan(15_000);
  });

  it('reads and commits at a slave while the route still names the dead master, and is not set back by it', async () => {
    const { slave, clock, until, consume, killMaster } = await replicaSet();
    const offsets: unknown[] = [];
    slave.pull = ({ header }) => {
      offsets.push(header.queueOffset);
      return { code: ResponseCode.PULL_OFFSET_MOVED, header: { nextBeginOffset: 3, minOffset: 0, maxOffset: 3, suggestWhichBrokerId: 0 } };
    };
    await consume();
    await killMaster();
    await until(() => offsets.length > 1 && count(slave, 'UPDATE_CONSUMER_OFFSET') > 0);
    expect(new Set(offsets)).toEqual(new Set([7]));
    expect(offsets.length).toBeLessThanOrEqual(clock.monotonic() / 500 + 1);
  });

  it('follows the suggestion of a slow master, and returns when the slave refuses', async () => {
    const { master, slave, until, consume } = await replicaSet();
    master.pull = () => ({
      code: ResponseCode.PULL_NOT_FOUND,
      header: { nextBeginOffset: 7, minOffset: 0, maxOffset: 7, suggestWhichBrokerId: 1 },
    });
    slave.pull = () => ({ code: ResponseCode.NO_PERMISSION });
    await consume();
    await until(() => count(slave, 'PULL_MESSAGE') === 2);
    expect(count(master, 'PULL_MESSAGE')).toBe(2);
  });
});
