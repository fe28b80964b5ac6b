import type { DeadLetter } from '../../src/client/index.js';
import * as protocol from '../../src/protocol/index.js';
import { PLAIN_POP, poppedIn } from '../../testing/popped.js';
import { settled } from './classic-set.js';
import {
  backlogs,
  bodiesOf,
  client,
  connect,
  consume,
  deletesBefore,
  expireAll,
  expireUntil,
  failOrders,
  fill,
  firstOffset,
  HOUR_MS,
  JUST_NEARLY_FULL,
  LETTERS,
  letters,
  listen,
  logged,
  master,
  pendingBodies,
  promote,
  range,
  sendLetter,
  set,
  start,
  withBody,
} from './waiting-bed.js';

afterEach(() => set.close());

describe('pending dead letters', () => {
  const visible = ({ message: { messageId, storeTimestamp, reconsumeTimes }, reason, originTopic, state }: DeadLetter) => ({
    messageId,
    storeTimestamp,
    reconsumeTimes,
    reason,
    originTopic,
    state,
  });

  it('outlast their files with ids, reasons, times and order, on master and slave', async () => {
    await start();
    const slave = await set.addSlave(master);
    await failOrders(range(4));
    await client.deadLetters().dismiss('billing', withBody('1'));
    const pending = (await letters()).filter(({ state }) => state === 'pending');
    for (let round = 0; round < 3; round += 1) {
      const end = await fill();
      for (const member of [master, slave]) await deletesBefore(end, member);
      expect((await letters()).map(visible)).toEqual(pending.map(visible));
    }
    const lastAt = pending.at(-1)?.message.storeTimestamp;
    expect(await client.deadLetters().list()).toMatchObject([{ messages: 3, pending: 3, lastAt }]);
    expect(bodiesOf((await client.deadLetters().browse('billing', { end: lastAt })).items)).toEqual(['3', '2', '0']);
    await promote(slave);
    await settled(async () => expect(await client.deadLetters().redrive('billing')).toMatchObject({ redriven: 3 }));
    await consume('billing', 'orders', ['0', '2', '3']);
    await expireAll();
    expect(await letters()).toEqual([]);
  });

  it('expire if they are requests whose callers have been answered', async () => {
    await start();
    await failOrders(['unpaid']);
    await sendLetter('password', new Map([[protocol.DEAD_LETTER_REASON, `${protocol.ANSWERED_REASON}locked`]]));
    await deletesBefore(await fill(), master);
    expect(await pendingBodies()).toEqual(['unpaid']);
  });

  it('are copied before they expire, and appear once while their originals are still stored', async () => {
    await start({ fileReservedTime: 3 });
    await failOrders(range(3));
    await client.deadLetters().dismiss('billing', withBody('0'));
    await fill();
    set.clock.aheadMs = 2.5 * HOUR_MS;
    await expireUntil(master, () => expect(logged(master, 'copied pending')).toHaveLength(1));
    expect(firstOffset(master)).toBe(0);
    expect(await client.deadLetters().list()).toMatchObject([{ messages: 3, pending: 2 }]);
    expect(bodiesOf((await client.deadLetters().browse('billing')).items)).toEqual(['2', '1', '0']);
    await consume('alerts', LETTERS, range(3));
    expect(await client.deadLetters().restore('billing')).toBe(1);
    expect(await pendingBodies()).toEqual(range(3));
  });

  it('stay passed or restored for a redrive that continues an earlier one', async () => {
    await start();
    await failOrders(range(3));
    await client.deadLetters().redrive('billing', withBody());
    await client.deadLetters().dismiss('billing', withBody('1'));
    await client.deadLetters().restore('billing');
    await failOrders(['3']);
    await expireAll();
    await expireAll();
    expect(await client.deadLetters().redrive('billing', { from: 'progress' })).toMatchObject({ redriven: 2 });
    expect(await pendingBodies()).toEqual(['0', '2']);
  });

  it('do not reach a listener again, but reach a new one', async () => {
    await start();
    await failOrders(range(2));
    const { consumer, receives } = await listen('alerts', LETTERS);
    await receives(range(2));
    await expireAll();
    // A tool has resent a copy with all of its properties, and it has failed again.
    await sendLetter('2', new Map([['copiedForward', (await letters())[0]?.message.properties.get('copiedForward') ?? '']]));
    await receives(range(3));
    await consumer.shutdown();
    await consume('archive', LETTERS, range(3));
  });

  it('are not popped again', async () => {
    await start();
    await failOrders(['0']);
    const header = { ...PLAIN_POP, consumerGroup: 'alerts', topic: LETTERS };
    const pop = async () => {
      const popped = poppedIn(await master.caller.call(protocol.PopMessage, header), 'alerts');
      for (const { receipt } of popped) await master.caller.call(protocol.AckMessage, receipt);
      return popped.map(({ message }) => message.body.toString());
    };
    expect(await pop()).toEqual(['0']);
    await expireAll();
    await sendLetter('1');
    expect(await pop()).toEqual(['1']);
  });

  it('keep their order while new ones arrive between the copies', async () => {
    await start();
    await failOrders(['0']);
    for (const body of range(1500, 1)) await sendLetter(body);
    const end = await fill();
    const expiring = { isDone: false };
    const expired = deletesBefore(end).finally(() => (expiring.isDone = true));
    let count = 1501;
    for (; !expiring.isDone; count += 1) await sendLetter(String(count));
    await expired;
    await settled(async () => expect(await pendingBodies()).toEqual(range(count)));
  });

  it('are copied in several records if their states alternate', async () => {
    await start();
    await failOrders(['0']);
    for (const body of range(599, 1)) await sendLetter(body);
    const odd = range(600).filter((body) => Number(body) % 2 === 1);
    for (const body of odd) await sendLetter(`${body} again`);
    await client.deadLetters().dismiss('billing', withBody(...range(600).filter((body) => !odd.includes(body))));
    await expireAll();
    expect(await pendingBodies()).toEqual([...odd, ...odd.map((body) => `${body} again`)]);
  });

  it('are not copied while a redrive runs, which would then resend them twice', async () => {
    await start();
    await failOrders(range(2));
    const end = await fill();
    const onEach = () => expireUntil(master, () => expect(logged(master, 'an expired commit log file')).toHaveLength(1));
    expect(await client.deadLetters().redrive('billing', { onEach, limit: 1 })).toMatchObject({ redriven: 1 });
    await consume('billing', 'orders', ['0']);
    await deletesBefore(end);
    expect(await pendingBodies()).toEqual(['1']);
  });

  it('survive a disk that has no room for a copy of all of them', async () => {
    await start();
    await failOrders(['0']);
    for (const body of range(40, 1)) await sendLetter(body.padEnd(10_000));
    set.files.usedShare = 0.89999;
    await deletesBefore(65_536);
    expect(logged(master, 'the disk has no room')).not.toEqual([]);
    set.files.usedShare = 0;
    expect((await pendingBodies()).toSorted()).toEqual(range(41).toSorted());
  });

  it('let a broker make room on a disk that is too full for any other write', async () => {
    await start();
    await failOrders(['0']);
    const end = await fill();
    set.files.total = 500_000;
    set.files.usedShare = 0.98;
    await deletesBefore(end);
    expect(await pendingBodies()).toEqual(['0']);
  });

  it('are dismissed, resent and deleted while the disk refuses sends', async () => {
    await start({ fileReservedTime: 72 });
    await failOrders(range(2));
    set.files.usedShare = 0.92;
    await expireUntil(master, async () => expect((await master.caller.send('orders', 'new')).code).not.toBe(0));
    expect(await client.deadLetters().redrive('billing', withBody('0'))).toMatchObject({ redriven: 1 });
    set.files.usedShare = 0.99;
    await expireUntil(master, async () =>
      expect((await client.admin().cluster.runtimeInfo(master.broker.address)).get('messageRefusal')).toContain('99.0'),
    );
    await client.deadLetters().dismiss('billing', withBody('1'));
    expect((await letters()).map(({ state }) => state)).toEqual(['resent', 'dismissed']);
    await client.admin().groups.delete('billing', { deleteTopics: true, force: true });
  });

  it('of the largest holder are named early, and only their oldest give way to the senders', async () => {
    await start();
    set.files.total = 10_000_000;
    set.files.usedShare = 0.8;
    expect((await master.caller.send(protocol.dlqTopic('shipping'), 'small')).code).toBe(0);
    for (const body of range(40)) await sendLetter(body.padEnd(20_000));
    await fill();
    await expireUntil(master, async () => expect(await backlogs('largeHolders')).toMatchObject([{ group: 'billing', count: 40 }]));
    expect(firstOffset(master)).toBe(0);
    set.files.usedShare = 0.86;
    await deletesBefore(65_536);
    set.files.usedShare = 0;
    await settled(async () => {
      const [{ count = 0 } = {}] = (await backlogs('expiredBacklogs')) as { count?: number }[];
      expect([count > 0, count < 40, await pendingBodies()]).toEqual([true, true, range(40 - count, count)]);
    });
    expect(await backlogs('expiredBacklogs')).toMatchObject([{ kind: 'pending', group: 'billing', topic: LETTERS }]);
    expect(await client.deadLetters().list(['shipping'])).toMatchObject([{ pending: 1 }]);
    await settled(() => client.deadLetters().dismiss('billing'));
    await settled(async () => expect(await backlogs('largeHolders')).toEqual([]));
  });

  it('reach a stopped listener whose backlog the disk had no room for', async () => {
    await start();
    await failOrders(['0']);
    await consume('alerts', LETTERS, ['0']);
    await failOrders(['1']);
    set.files.usedShare = JUST_NEARLY_FULL;
    await expireAll();
    await consume('alerts', LETTERS, ['1']);
  });

  it('hold no file of a slave after its master has deleted them', async () => {
    await start();
    await master.runAs('ASYNC_MASTER', { keepUnconsumedMessages: false });
    await connect();
    const slave = await set.addSlave(master);
    await failOrders(['0']);
    const end = await fill();
    await settled(async () => expect(await slave.bodies(LETTERS)).toEqual(['0']));
    await expireUntil(slave, () => expect(logged(slave, 'an expired commit log file')).toHaveLength(1));
    for (const member of [master, slave]) await deletesBefore(end, member);
  });

  it('expire like other messages with keepUnconsumedMessages=false', async () => {
    await start({ keepUnconsumedMessages: false });
    await failOrders(['0']);
    await expireAll();
    expect(await letters()).toEqual([]);
  });
});

describe('abandoned transactions', () => {
  it('outlast their files until they are resumed', async () => {
    await start();
    let decision: 'unknown' | 'commit' = 'unknown';
    const listener = { executeLocalTransaction: () => 'unknown' as const, checkLocalTransaction: () => decision };
    const sender = client.transactionProducer({ group: 'payments', listeners: { listener } });
    await sender.start();
    const { transactions } = client.admin();
    const givenUp = async (pendingOnly = true) => (await transactions.givenUp({ pendingOnly })).items;
    for (const [at, body] of range(3).entries()) {
      await sender.sendInTransaction({ topic: 'orders', body }, undefined);
      await settled(async () => expect(await givenUp()).toHaveLength(at + 1));
    }
    const idsAndTimes = async () => (await givenUp(false)).map(({ transactionId, message }) => [transactionId, message.storeTimestamp]);
    const before = await idsAndTimes();
    await expireAll();
    await expireAll();
    expect(await idsAndTimes()).toEqual(before);
    decision = 'commit';
    await transactions.resumeCheck('orders', (await givenUp())[1]?.message.offsetMessageId ?? '');
    await consume('billing', 'orders', ['1']);
    await expireAll();
    expect(bodiesOf(await givenUp(false))).toEqual(['2', '0']);
  });
});
