import { jest } from '@jest/globals';
import { FakeClock } from '../../../../../testing/index.js';
import { storedMessage, type StoredMessageOptions } from '../../../../../testing/stored-message.js';
import { silentLogger } from '../../../../runtime/index.js';
import type { BatchResult, ConsumeContext, ReceivedMessage } from '../../../message-types.js';
import { ProblemTable } from '../../../problems/problem-table.js';
import { ConsumeFigures } from './consume-figures.js';
import { DeliveryShares } from './delivery-shares.js';
import { OrderlyDelivery, type OrderlyDeliveryParts } from './orderly-delivery.js';
import { type CachedMessage, ProcessQueue } from './process-queue.js';

const bounds = { minOffset: 0, maxOffset: 100 };
const again = { retry: true };

interface Call {
  readonly bodies: string;
  readonly messages: readonly ReceivedMessage[];
  readonly context: ConsumeContext;
  readonly end: PromiseWithResolvers<BatchResult>;
}

const terms = { concurrency: 20, batchSizeMax: 1, batchWaitMs: 0 };

function create({ share, ...options }: Partial<OrderlyDeliveryParts> & { readonly share?: Partial<typeof terms> } = {}) {
  const clock = new FakeClock();
  const calls: Call[] = [];
  const givenUp: string[] = [];
  const unlocked = new Set<number>();
  const keeping = { dead: true };
  const delivery = new OrderlyDelivery({
    group: 'G',
    shares: new DeliveryShares([{ ...terms, ...share }]),
    consumeTimeoutMs: 900_000,
    suspendMs: 1000,
    isByKey: false,
    problems: new ProblemTable({ group: 'G', hasLostBroker: () => false, clock, logger: silentLogger }),
    maxReconsumeTimes: 16,
    consumeContinuouslyMs: 60_000,
    listener: (messages, context) => {
      const end = Promise.withResolvers<BatchResult>();
      calls.push({ bodies: messages.map(({ body }) => body.toString()).join(','), messages, context, end });
      return end.promise;
    },
    isLocked: ({ queueId }) => !unlocked.has(queueId),
    giveUp: ({ message }: CachedMessage) => {
      if (keeping.dead) givenUp.push(message.body.toString());
      return Promise.resolve(keeping.dead);
    },
    progress: () => undefined,
    figures: new ConsumeFigures(clock),
    clock,
    logger: silentLogger,
    ...options,
  });
  const queueOf = (queueId: number, count: number, message: StoredMessageOptions = {}) => {
    const processQueue = new ProcessQueue({ topic: 'T', brokerName: 'b', queueId });
    const messages = Array.from({ length: count }, (_, i) => storedMessage({ queueOffset: i, body: `${queueId}-${i}`, ...message }));
    delivery.submit(processQueue, processQueue.put(messages, bounds));
    return processQueue;
  };
  /** Ends the newest call. */
  const end = async (result?: BatchResult) => {
    calls.at(-1)!.end.resolve(result);
    await clock.settle();
  };
  const bodies = () => calls.map((call) => call.bodies);
  return { clock, calls, givenUp, unlocked, keeping, delivery, queueOf, end, bodies };
}

describe('OrderlyDelivery', () => {
  it('delivers one message of a queue after the other, and queues beside each other', async () => {
    const { queueOf, end, bodies, calls, delivery } = create();
    const [first] = [queueOf(1, 3), queueOf(2, 1)];
    expect([bodies(), delivery.running]).toEqual([['1-0', '2-0'], 2]);
    await end();
    expect(bodies()).toEqual(['1-0', '2-0']);
    calls[0]!.end.resolve(undefined);
    await end();
    expect([bodies().slice(2), first.commitOffset]).toEqual([['1-1'], 1]);
    await end();
    await end();
    expect([bodies().slice(2), first.commitOffset, delivery.running]).toEqual([['1-1', '1-2'], 3, 0]);
  });

  it('goes on with what arrives later', async () => {
    const { queueOf, end, bodies, delivery } = create();
    const processQueue = queueOf(0, 1);
    await end();
    delivery.submit(processQueue, processQueue.put([storedMessage({ queueOffset: 5, body: 'later' })], bounds));
    expect(bodies()).toEqual(['0-0', 'later']);
  });

  it.each([
    ['answers at once', () => undefined],
    ['has promises that wait for nothing', () => Promise.resolve(undefined)],
  ])('lets others have their turn when a listener %s', async (_how, answer) => {
    let calls = 0;
    const listener = () => {
      calls += 1;
      return answer();
    };
    const { clock, queueOf } = create({ listener });
    let elapsedMs = 0;
    jest.spyOn(clock, 'monotonic').mockImplementation(() => (elapsedMs += 2));
    const queues = [queueOf(1, 20), queueOf(2, 20)];
    await new Promise<void>((resolve) => clock.nextTurn(resolve));
    expect(calls).toBeLessThan(20);
    await clock.settle();
    expect([calls, ...queues.map(({ commitOffset }) => commitOffset)]).toEqual([40, 20, 20]);
  });

  it('holds a queue up at a message that fails: the pause doubles, and the listener sees how often', async () => {
    const { clock, queueOf, end, bodies, calls } = create();
    const processQueue = queueOf(0, 2);
    for (const pauseMs of [1000, 2000, 4000, 8000, 16_000, 30_000, 30_000]) {
      await end(again);
      const before = calls.length;
      await clock.advance(pauseMs - 1);
      expect(calls).toHaveLength(before);
      await clock.advance(1);
      expect(calls).toHaveLength(before + 1);
    }
    expect(new Set(bodies())).toEqual(new Set(['0-0']));
    expect([calls.at(-1)!.context.attempt, calls.at(-1)!.messages[0]!.reconsumeTimes, processQueue.commitOffset]).toEqual([8, 7, 0]);
    await end();
    expect([bodies().at(-1), processQueue.commitOffset]).toEqual(['0-1', 1]);
  });

  it.each([
    [500, 500],
    [0, 10],
    [3_600_000, 30_000],
  ])('pauses for the %i ms that the listener wishes, within bounds: %i ms', async (delayMs, pauseMs) => {
    const { clock, queueOf, end, calls } = create();
    queueOf(0, 1);
    await end({ retry: true, delayMs });
    await clock.advance(pauseMs - 1);
    expect(calls).toHaveLength(1);
    await clock.advance(1);
    expect(calls).toHaveLength(2);
  });

  it('puts a message aside after the last retry, and goes on at once', async () => {
    const { clock, queueOf, end, bodies, givenUp, calls } = create({ maxReconsumeTimes: 2 });
    const processQueue = queueOf(0, 2);
    for (let retry = 0; retry < 2; retry += 1) {
      calls.at(-1)!.end.reject(new Error('fails'));
      await clock.advance(30_000);
    }
    expect([bodies(), givenUp]).toEqual([['0-0', '0-0', '0-0'], []]);
    await end(again);
    expect([givenUp, bodies().at(-1), processQueue.commitOffset]).toEqual([['0-0'], '0-1', 1]);
  });

  it('counts the failures that the broker knows of', async () => {
    const { queueOf, end, givenUp } = create({ maxReconsumeTimes: 3 });
    queueOf(0, 1, { reconsumeTimes: 3 });
    await end(again);
    expect(givenUp).toEqual(['0-0']);
  });

  it('does not count those that made a dead letter of a message', async () => {
    const { queueOf, end, givenUp } = create({ maxReconsumeTimes: 3 });
    queueOf(0, 1, { topic: '%DLQ%G', reconsumeTimes: 17 });
    await end(again);
    expect(givenUp).toEqual([]);
  });

  it('stays at dead letters that no broker accepts, and stores them in order without another call', async () => {
    const { clock, queueOf, end, bodies, keeping, givenUp } = create({ maxReconsumeTimes: 0, share: { batchSizeMax: 2 } });
    keeping.dead = false;
    const processQueue = queueOf(0, 3);
    await end(again);
    await clock.advance(12_000);
    expect([bodies(), processQueue.commitOffset]).toEqual([['0-0,0-1'], 0]);
    keeping.dead = true;
    await clock.advance(3000);
    expect([givenUp, bodies(), processQueue.commitOffset]).toEqual([['0-0', '0-1'], ['0-0,0-1', '0-2'], 2]);
  });

  it('puts aside at once what the listener calls a dead letter', async () => {
    const { queueOf, end, givenUp } = create();
    queueOf(0, 1);
    await end({ deadLetter: true });
    expect(givenUp).toEqual(['0-0']);
  });

  it('puts a body aside that cannot be read, without calling the listener', async () => {
    const { clock, queueOf, calls, givenUp } = create({ maxReconsumeTimes: 1, suspendMs: 10 });
    const processQueue = queueOf(0, 1, { sysFlag: 1 });
    await clock.advance(10);
    expect([calls.length, givenUp.length, processQueue.commitOffset]).toEqual([0, 1, 1]);
  });

  it('repeats a batch from its first failed message on', async () => {
    const { clock, queueOf, end, bodies, calls } = create({ share: { batchSizeMax: 3 } });
    const processQueue = queueOf(0, 4);
    await end([undefined, again, undefined]);
    expect(processQueue.commitOffset).toBe(1);
    await clock.advance(1000);
    expect(bodies()).toEqual(['0-0,0-1,0-2', '0-1,0-2,0-3']);
    expect(calls[1]!.messages.map(({ reconsumeTimes }) => reconsumeTimes)).toEqual([1, 0, 0]);
  });

  it('takes a dead letter out of the middle of a batch', async () => {
    const { clock, queueOf, end, bodies } = create({ share: { batchSizeMax: 3 } });
    const processQueue = queueOf(0, 3);
    await end([again, { deadLetter: true }, undefined]);
    await clock.advance(1000);
    expect(bodies()).toEqual(['0-0,0-1,0-2', '0-0,0-2']);
    await end();
    expect(processQueue.commitOffset).toBe(3);
  });

  it('begins nothing without the lock, and what ends after it was lost counts for nothing', async () => {
    const { clock, queueOf, end, bodies, unlocked, givenUp } = create({ maxReconsumeTimes: 0 });
    const processQueue = queueOf(0, 3);
    unlocked.add(0);
    await end(again);
    await clock.advance(60_000);
    expect([bodies(), processQueue.commitOffset, givenUp]).toEqual([['0-0'], 0, []]);
  });

  it('tells a running call that its queue is dropped, and forgets the rest', async () => {
    const { clock, queueOf, end, bodies, calls, delivery } = create();
    const processQueue = queueOf(0, 2);
    processQueue.drop();
    delivery.drop(processQueue);
    expect([calls[0]!.context.signal.aborted, delivery.isBusy(processQueue.queue)]).toEqual([true, true]);
    await end();
    await clock.advance(60_000);
    expect([bodies(), processQueue.commitOffset, delivery.isBusy(processQueue.queue)]).toEqual([['0-0'], 0, false]);
  });

  it('closes a queue after its running call, whose outcome counts', async () => {
    const { queueOf, end, bodies, calls, delivery } = create();
    const processQueue = queueOf(0, 2);
    const closed = delivery.close(processQueue, 20_000);
    await end();
    expect([await closed, bodies(), processQueue.commitOffset, calls[0]!.context.signal.aborted]).toEqual([true, ['0-0'], 1, false]);
    expect(await delivery.close(processQueue, 20_000)).toBe(true);
  });

  it('does not wait longer than it should for a call', async () => {
    const { clock, queueOf, delivery } = create();
    const processQueue = queueOf(0, 1);
    const closed = delivery.close(processQueue, 20_000);
    await clock.advance(20_000);
    expect(await closed).toBe(false);
  });

  it('begins no more calls than allowed; the queues take turns when one has been consumed for long', async () => {
    const { clock, queueOf, end, bodies, delivery } = create({ share: { concurrency: 1 }, consumeContinuouslyMs: 100 });
    queueOf(1, 4);
    queueOf(2, 1);
    await end();
    expect(bodies()).toEqual(['1-0', '1-1']);
    await clock.advance(101);
    await end();
    expect(bodies()).toEqual(['1-0', '1-1', '2-0']);
    await end();
    expect([bodies().at(-1), delivery.running]).toEqual(['1-2', 1]);
  });

  it('lets go of a place when fewer calls are allowed', async () => {
    const { queueOf, end, calls, delivery } = create({ share: { concurrency: 2 } });
    queueOf(1, 2);
    queueOf(2, 2);
    delivery.shares.all[0]!.concurrency = 1;
    delivery.placesChanged();
    await end();
    expect([calls.length, delivery.running]).toEqual([2, 1]);
    delivery.shares.all[0]!.concurrency = 2;
    delivery.placesChanged();
    expect(calls).toHaveLength(3);
  });

  it('begins nothing while paused, also when a queue has waited long enough', async () => {
    const { clock, queueOf, end, calls, delivery } = create();
    queueOf(0, 1);
    delivery.pause();
    await end(again);
    await clock.advance(5000);
    expect(calls).toHaveLength(1);
    delivery.resume();
    expect(calls).toHaveLength(2);
  });

  it('gives a signal to a call that takes too long, waits for its end, and then repeats its message', async () => {
    const { clock, queueOf, end, calls, delivery } = create({ consumeTimeoutMs: 1000 });
    delivery.start();
    const processQueue = queueOf(0, 2);
    await clock.advance(3000);
    expect([calls.length, calls[0]!.context.signal.aborted]).toEqual([1, true]);
    await end();
    expect([calls.length, processQueue.commitOffset]).toEqual([1, 0]);
    await clock.advance(1000);
    await end();
    expect([calls.length, processQueue.commitOffset]).toEqual([3, 1]);
    await end();
    await delivery.stop(1000);
  });

  it('stops after the running calls and leaves no timer', async () => {
    const { clock, queueOf, end, calls, delivery } = create();
    delivery.start();
    const processQueue = queueOf(0, 2);
    const stopped = delivery.stop(1000);
    await end(again);
    await stopped;
    expect([calls.length, processQueue.commitOffset, clock.timerCount]).toEqual([1, 0, 0]);
  });

  it('gives a signal to calls that run past the deadline of a stop, and to those who wait for them', async () => {
    const { clock, queueOf, calls, delivery } = create();
    const processQueue = queueOf(0, 1);
    const [closed, stopped] = [delivery.close(processQueue, 20_000), delivery.stop(1000)];
    await clock.advance(1000);
    await stopped;
    expect([calls[0]!.context.signal.aborted, await closed, delivery.isBusy(processQueue.queue)]).toEqual([true, false, true]);
    expect(clock.timerCount).toBe(0);
  });

  describe('with several listeners', () => {
    const byTag = ({ tags }: { readonly tags: string | undefined }) => (tags === 'B' ? 1 : 0);
    const mixed = (delivery: OrderlyDelivery, queueId: number, ...tags: string[]) => {
      const processQueue = new ProcessQueue({ topic: 'T', brokerName: 'b', queueId });
      const messages = tags.map((tag, i) => storedMessage({ queueOffset: i, body: `${queueId}${tag}${i}`, properties: { TAGS: tag } }));
      delivery.submit(processQueue, processQueue.put(messages, bounds));
    };

    it('keeps the order of a queue over all of them, and lets no queue wait for the places of another listener', async () => {
      const shares = new DeliveryShares([{ ...terms, concurrency: 1 }, terms], byTag);
      const { delivery, bodies, calls, end, clock } = create({ shares });
      mixed(delivery, 1, 'A', 'B');
      mixed(delivery, 2, 'A', 'A');
      mixed(delivery, 3, 'B', 'A', 'B');
      expect(bodies()).toEqual(['1A0', '3B0']);
      await end();
      // The only place of A is taken: the queue waits, although the listener of B is free.
      expect(bodies()).toEqual(['1A0', '3B0']);
      calls[0]!.end.resolve(undefined);
      await clock.settle();
      expect(bodies().slice(2).sort()).toEqual(['1B1', '2A0']);
      expect(shares.all.map(({ taken }) => taken)).toEqual([1, 1]);
    });

    it('ends a batch where the messages of another begin', async () => {
      const shares = new DeliveryShares([{ ...terms, batchSizeMax: 5, batchWaitMs: 100 }, terms], byTag);
      const { delivery, bodies, end } = create({ shares });
      mixed(delivery, 1, 'A', 'A', 'B', 'A');
      expect(bodies()).toEqual(['1A0,1A1']);
      await end();
      await end();
      expect(bodies()).toEqual(['1A0,1A1', '1B2']);
    });
  });

  it('lets a batch fill for a while', async () => {
    const { clock, queueOf, end, bodies, delivery } = create({ share: { batchSizeMax: 3, batchWaitMs: 100 } });
    const processQueue = queueOf(0, 2);
    await clock.advance(99);
    expect(bodies()).toEqual([]);
    await clock.advance(1);
    expect(bodies()).toEqual(['0-0,0-1']);
    await end();
    const more = [2, 3, 4].map((queueOffset) => storedMessage({ queueOffset, body: `0-${queueOffset}` }));
    delivery.submit(processQueue, processQueue.put(more.slice(0, 1), bounds));
    delivery.submit(processQueue, processQueue.put(more.slice(1), bounds));
    expect([bodies().at(-1), clock.timerCount]).toEqual(['0-2,0-3,0-4', 0]);
    await end();
    delivery.submit(processQueue, processQueue.put([storedMessage({ queueOffset: 5 })], bounds));
    delivery.drop(processQueue);
    expect(clock.timerCount).toBe(0);
  });
});
