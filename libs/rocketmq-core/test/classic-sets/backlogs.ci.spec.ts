import { bySql, type PushConsumerOptions } from '../../src/client/index.js';
import * as protocol from '../../src/protocol/index.js';
import { type Member, settled } from './classic-set.js';
import {
  backlogs,
  bodiesOf,
  client,
  consume,
  deletesBefore,
  expireAll,
  expireUntil,
  failOrders,
  fill,
  firstOffset,
  HOUR_MS,
  JUST_NEARLY_FULL,
  letters,
  listen,
  logged,
  master,
  modes,
  producer,
  promote,
  range,
  sendOrders,
  set,
  start,
  subscriptions,
  withBody,
} from './waiting-bed.js';

afterEach(() => set.close());

describe('the backlog of a stopped group', () => {
  const backlog = { group: 'billing', topic: 'orders', count: 3 };

  async function stopWithBacklog(options: Partial<PushConsumerOptions> = {}, size = 0): Promise<number> {
    await sendOrders(['0']);
    await consume('billing', 'orders', ['0'], options);
    await sendOrders(range(3, 1).map((body) => body.padEnd(size)));
    return fill();
  }

  const position = { consumerGroup: 'billing', topic: 'orders', queueId: 0 };
  const hasCopiedOffset = ({ caller }: Member) =>
    settled(async () => expect((await caller.call(protocol.QueryConsumerOffset, position)).header.offset).toBe(1));

  it.each(modes)('keeps its file on master and slave until it is consumed by %s', async (loadBalancing) => {
    await start();
    const slave = await set.addSlave(master);
    const end = await stopWithBacklog({ loadBalancing });
    await hasCopiedOffset(slave);
    for (const member of [master, slave]) {
      await expireUntil(member, async () => expect(await backlogs('keptBacklogs', member)).toEqual([backlog]));
      expect(firstOffset(member)).toBe(0);
    }
    expect(logged(master, 'expired files are kept')).toEqual([expect.stringContaining('that the group billing has not consumed')]);
    await consume('billing', 'orders', range(3, 1), { loadBalancing });
    for (const member of [master, slave]) await deletesBefore(end, member);
    await settled(async () => expect([await backlogs('keptBacklogs'), await backlogs('expiredBacklogs')]).toEqual([[], []]));
  });

  it.each(modes)(
    'becomes dead letters on a nearly full disk if it is small, and is then resent to a group that reads by %s',
    async (loadBalancing) => {
      await start();
      const slave = await set.addSlave(master);
      const end = await stopWithBacklog({ loadBalancing });
      await hasCopiedOffset(slave);
      set.files.usedShare = JUST_NEARLY_FULL;
      for (const member of [master, slave]) await deletesBefore(end, member);
      const reason = protocol.DefaultReason.DISK_FULL;
      expect(await letters()).toMatchObject(range(3).map(() => ({ reason, originTopic: 'orders', state: 'pending' })));
      expect([await backlogs('expiredBacklogs'), await backlogs('expiredBacklogs', slave)]).toEqual([[], []]);
      const { consumer, receives } = await listen('billing', 'orders', { loadBalancing });
      await client.deadLetters().redrive('billing');
      await receives(range(3, 1));
      await consumer.shutdown();
    },
  );

  it('is listed while its letters are pending, also after a promotion, and reaches an orderly group in order', async () => {
    await start();
    const slave = await set.addSlave(master);
    await failOrders(['failed']);
    await sendOrders(range(3, 1));
    const end = await fill();
    await hasCopiedOffset(slave);
    set.files.usedShare = JUST_NEARLY_FULL;
    for (const member of [master, slave]) await deletesBefore(end, member);
    set.files.usedShare = 0;
    const lists = (expected: unknown[]) => expireUntil(master, async () => expect(await backlogs('convertedBacklogs')).toEqual(expected));
    await lists([backlog]);
    await promote(slave);
    await lists([backlog]);
    const bodies: string[] = [];
    await listen('billing', 'orders', { orderly: true, onMessage: ({ body }) => void bodies.push(body.toString()) });
    await settled(() => client.deadLetters().dismiss('billing', withBody('failed')));
    await settled(() => client.deadLetters().redrive('billing'));
    await settled(() => expect(bodies).toEqual(range(3, 1)));
    await lists([]);
  });

  it.each([
    ['tag', 'rare'],
    ['SQL', bySql("TAGS = 'rare'")],
  ])('consists of the messages that its filter by %s admits', async (_, expression) => {
    await start({ enablePropertyFilter: true });
    await sendOrders(['filtered']);
    const reader = client.litePullConsumer({ group: 'billing', autoCommit: false });
    await reader.subscribe('orders', expression);
    await reader.start();
    await settled(async () => expect(await subscriptions()).toEqual(['billing orders active']));
    await expireAll();
    await reader.shutdown();
    for (const tags of ['common', 'rare', 'common']) await producer.send({ topic: 'orders', tags, body: tags });
    const end = await fill();
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual([{ ...backlog, count: 1 }]));
    set.files.usedShare = JUST_NEARLY_FULL;
    await deletesBefore(end);
    expect([bodiesOf(await letters()), await backlogs('expiredBacklogs')]).toEqual([['rare'], []]);
  });

  it('is deleted on a nearly full disk if it is large, which is reported after a restart too', async () => {
    await start();
    const end = await stopWithBacklog({}, 10_000);
    set.files.usedShare = 0.84;
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual([backlog]));
    set.files.usedShare = JUST_NEARLY_FULL;
    await deletesBefore(end);
    expect((await master.caller.send('orders', 'new')).code).toBe(0);
    await master.runAs('ASYNC_MASTER');
    expect(await backlogs('expiredBacklogs')).toMatchObject([backlog]);
  });

  const runtimeRow = async (key: string, member = master) => (await client.admin().cluster.runtimeInfo(member.broker.address)).get(key);

  it.each([0.88, 0.93, 1])(
    'stays on master and slave while other files fill the share %s of the disk, which is reported',
    async (share) => {
      await start();
      const slave = await set.addSlave(master);
      await stopWithBacklog();
      await hasCopiedOffset(slave);
      set.files.usedShare = share;
      for (const member of [master, slave]) {
        await expireUntil(member, async () => expect(await runtimeRow('foreignUsage', member)).toContain('would protect no sender'));
        expect([firstOffset(member), logged(member, 'the disk is ').length]).toEqual([0, 1]);
      }
      expect((await master.caller.send('Traffic', 'new')).code === 0).toBe(share < 0.9);
      set.files.usedShare = 0;
      await settled(async () => expect(await runtimeRow('foreignUsage')).toBeUndefined());
      await consume('billing', 'orders', range(3, 1));
    },
  );

  it.each([
    ['prevents', 0.89999],
    ['ends', 0.90001],
  ])('gives way on the master alone if that %s a refusal, and on the slave before it would stop copying', async (_, share) => {
    await start();
    const slave = await set.addSlave(master);
    const end = await stopWithBacklog({}, 10_000);
    await hasCopiedOffset(slave);
    set.files.usedShare = share;
    await deletesBefore(end);
    await expireUntil(slave, async () => expect(await runtimeRow('foreignUsage', slave)).toBeDefined());
    expect(firstOffset(slave)).toBe(0);
    set.files.usedShare = 0.94999;
    await deletesBefore(end, slave);
  });

  it('stays if a later file that would have to go too holds a delayed message', async () => {
    await start({ messageDelayLevel: '1h' });
    const end = await stopWithBacklog();
    await producer.send({ topic: 'Traffic', body: 'later', delayTimeLevel: 1 });
    await fill();
    await fill();
    // Deleting two files would end the refusal.
    set.files.usedShare = 0.9001;
    await expireUntil(master, async () => expect(await runtimeRow('messageRefusal')).toContain('is full'));
    expect(firstOffset(master)).toBe(0);
    set.files.usedShare = 0.90001;
    await deletesBefore(end);
  });

  it.each([{ cleanFileForciblyEnable: true }, { keepUnconsumedMessages: false }])(
    'goes whatever fills the disk with %j',
    async (config) => {
      await start(config);
      const end = await stopWithBacklog();
      set.files.usedShare = 0.88;
      await deletesBefore(end);
    },
  );

  it('gives way before the next file would use up the ample space', async () => {
    await start({ diskSpaceAmpleSize: 1e7 });
    const end = await stopWithBacklog();
    set.files.usedShare = 0.98;
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual([backlog]));
    set.files.usedShare = 0.99 - 1e-5;
    await deletesBefore(end);
    expect((await master.caller.send('orders', 'new')).code).toBe(0);
  });

  it('outlasts a broadcasting member, even if only offsets record the subscription', async () => {
    await start();
    await client.admin().groups.createOrUpdate({ groupName: 'billing' });
    await sendOrders(range(4));
    await master.caller.call(protocol.UpdateConsumerOffset, { ...position, commitOffset: 1 });
    const { consumer } = await listen('billing', 'orders', { messageModel: 'BROADCASTING' });
    await consumer.shutdown();
    await fill();
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual([backlog]));
  });

  it('keeps nothing after its group has been deleted', async () => {
    await start();
    const end = await stopWithBacklog();
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual([backlog]));
    await master.caller.call(protocol.DeleteSubscriptiongroup, { groupName: 'billing' });
    await deletesBefore(end);
    expect(await backlogs('expiredBacklogs')).toEqual([]);
  });

  it('stays on master and slave in a topic that the running group has dropped, until the subscription is removed', async () => {
    await start();
    const slave = await set.addSlave(master);
    const end = await stopWithBacklog();
    await hasCopiedOffset(slave);
    await listen('billing', 'Traffic');
    await settled(async () => expect(await subscriptions()).toEqual(['billing orders dropped', 'billing Traffic active']));
    for (const member of [master, slave])
      await expireUntil(member, async () => expect(await backlogs('keptBacklogs', member)).toEqual([backlog]));
    const admin = client.admin();
    await expect(admin.subscriptions.remove('billing', 'Traffic')).rejects.toThrow('stop it first');
    expect([await admin.subscriptions.remove('billing', 'orders'), await admin.subscriptions.remove('billing', 'orders')]).toEqual([
      3,
      undefined,
    ]);
    for (const member of [master, slave]) await deletesBefore(end, member);
    expect(await backlogs('expiredBacklogs')).toEqual([]);
  });

  it('begins with a heartbeat that precedes the topic, and outlasts a change of the settings and a promotion', async () => {
    await start();
    const slave = await set.addSlave(master);
    const { consumer } = await listen('billing', 'refunds');
    await settled(async () => expect(await subscriptions()).toEqual(['billing refunds active']));
    await consumer.shutdown();
    await client.admin().groups.put({ groupName: 'billing', retryMaxTimes: 3 }, 'all');
    await settled(async () =>
      expect(await client.admin().groups.config('billing', slave.broker.address)).toMatchObject({ retryMaxTimes: 3 }),
    );
    await producer.send({ topic: 'refunds', body: 'refund' });
    await fill();
    const kept = [{ group: 'billing', topic: 'refunds', count: 1 }];
    await expireUntil(slave, async () => expect(await backlogs('keptBacklogs', slave)).toEqual(kept));
    await promote(slave);
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual(kept));
    await consume('billing', 'refunds', ['refund']);
  });

  it('begins before the topic exists also on a broker that creates no topics', async () => {
    await start({ autoCreateTopicEnable: false });
    const subscriber = await set.client();
    const consumer = subscriber.pushConsumer({ group: 'billing', subscriptions: new Map([['refunds', '*']]), onMessage: () => undefined });
    await consumer.start();
    await consumer.shutdown();
    expect(await subscriptions()).toEqual(['billing refunds stopped']);
  });

  it('includes the retries of a group that pops when its subscription is removed', async () => {
    await start();
    await sendOrders(['0']);
    await consume('billing', 'orders', ['0'], { loadBalancing: 'message' });
    const [retries = ''] = protocol.popRetryTopics('billing', 'orders');
    await client.admin().topics.createOrUpdate({ topic: retries, readQueueNums: 1, writeQueueNums: 1 });
    expect((await master.caller.send(retries, 'retry')).code).toBe(0);
    expect(await client.admin().subscriptions.remove('billing', 'orders')).toBe(1);
  });

  it('includes a queue that was taken from the topic before the group had finished it', async () => {
    await start();
    const resize = (count: number) =>
      client.admin().topics.createOrUpdate({ topic: 'orders', readQueueNums: count, writeQueueNums: count });
    await resize(2);
    const queue = { topic: 'orders', brokerName: (await producer.send({ topic: 'orders', body: '0' })).queue.brokerName, queueId: 1 };
    await consume('billing', 'orders', ['0']);
    await producer.send({ topic: 'orders', body: '1' }, { queue });
    await resize(1);
    await fill();
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual([{ ...backlog, count: 1 }]));
  });

  it('includes a dead letter that was resent to it', async () => {
    await start();
    await failOrders(['0']);
    await client.deadLetters().redrive('billing');
    await fill();
    const kept = [{ group: 'billing', topic: protocol.retryTopic('billing'), count: 1 }];
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual(kept));
    await consume('billing', 'orders', ['0']);
  });
});

describe('a topic without a subscription', () => {
  it('expires with a line in the log, and is listed for three days', async () => {
    await start();
    for (let round = 0; round < 2; round += 1) {
      await sendOrders(range(2));
      await expireAll();
    }
    expect(await backlogs('unsubscribedTopics')).toContainEqual(expect.objectContaining({ topic: 'orders', count: 4 }));
    expect(logged(master, 'retention has deleted 2 messages of the topic orders')).toHaveLength(2);
    set.clock.aheadMs = 73 * HOUR_MS;
    expect([await backlogs('unsubscribedTopics'), await backlogs('expiredBacklogs')]).toEqual([[], []]);
  });
});
