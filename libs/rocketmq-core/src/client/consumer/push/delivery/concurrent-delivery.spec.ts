import { jest } from '@jest/globals';
import { FakeClock } from '../../../../../testing/index.js';
import { storedMessage, type StoredMessageOptions } from '../../../../../testing/stored-message.js';
import { silentLogger } from '../../../../runtime/index.js';
import type { ConsumeContext, ListenerResult, ReceivedMessage } from '../../../message-types.js';
import { ConsumeFigures } from './consume-figures.js';
import { ConcurrentDelivery, type ConcurrentDeliveryParts } from './concurrent-delivery.js';
import { DeliveryShares } from './delivery-shares.js';
import { ProcessQueue } from './process-queue.js';
import type { FailedMessage } from './redelivery.js';

const bounds = { minOffset: 0, maxOffset: 100 };

interface Call {
  readonly bodies: string[];
  readonly messages: readonly ReadonlyArray<ReceivedMessage>[number][];
  readonly context: ConsumeContext;
  readonly end: PromiseWithResolvers<ListenerResult>;
}

function create(
  options: {
    concurrency?: number;
    batchSizeMax?: number;
    shares?: DeliveryShares;
    handBack?: ConcurrentDeliveryParts['redelivery']['handBack'];
    answer?: () => ListenerResult | Promise<ListenerResult>;
  } = {},
) {
  const clock = new FakeClock();
  const calls: Call[] = [];
  const handedBack: FailedMessage[] = [];
  const progressed: (number | undefined)[] = [];
  const { concurrency = 2, batchSizeMax = 1 } = options;
  const parts: ConcurrentDeliveryParts = {
    group: 'G',
    shares: options.shares ?? new DeliveryShares([{ concurrency, batchSizeMax, batchWaitMs: 0 }]),
    consumeTimeoutMs: 900_000,
    listener: (messages, context) => {
      const end = Promise.withResolvers<ListenerResult>();
      calls.push({ bodies: messages.map((message) => message.body.toString()), messages, context, end });
      return options.answer === undefined ? end.promise : options.answer();
    },
    redelivery: {
      delayOf: ({ kind }) => Promise.resolve(kind === 'retry' ? 12_000 : Infinity),
      handBack: (failed) => {
        handedBack.push(failed);
        return options.handBack?.(failed) ?? Promise.resolve(true);
      },
    },
    progress: (processQueue) => progressed.push((processQueue as ProcessQueue).commitOffset),
    figures: new ConsumeFigures(clock),
    clock,
    logger: silentLogger,
  };
  const delivery = new ConcurrentDelivery(parts);
  const queueOf = (queueId: number, count: number, message: StoredMessageOptions = {}) => {
    const processQueue = new ProcessQueue({ topic: 'T', brokerName: 'b', queueId });
    const messages = Array.from({ length: count }, (_, i) => storedMessage({ queueOffset: i, body: `${queueId}-${i}`, ...message }));
    return { processQueue, cached: processQueue.put(messages, bounds) };
  };
  const bodies = () => calls.map((call) => call.bodies.join(','));
  return { clock, calls, handedBack, progressed, delivery, queueOf, bodies };
}

describe('ConcurrentDelivery', () => {
  it('runs no more calls than allowed and begins the next when one ends', async () => {
    const { clock, calls, delivery, queueOf, bodies, progressed } = create();
    const { processQueue, cached } = queueOf(0, 4);
    delivery.submit(processQueue, cached);
    await clock.settle();
    expect(bodies()).toEqual(['0-0', '0-1']);
    calls[1]!.end.resolve(undefined);
    await clock.settle();
    expect(bodies()).toEqual(['0-0', '0-1', '0-2']);
    expect([delivery.running, processQueue.commitOffset, progressed]).toEqual([2, 0, [0]]);
    calls[0]!.end.resolve(undefined);
    await clock.settle();
    expect(processQueue.commitOffset).toBe(2);
  });

  it('lets queues take turns', async () => {
    const { clock, calls, delivery, queueOf, bodies } = create({ concurrency: 1 });
    const [first, second] = [queueOf(1, 3), queueOf(2, 2)];
    delivery.submit(first.processQueue, first.cached);
    delivery.submit(second.processQueue, second.cached);
    for (let i = 0; i < 5; i += 1) {
      await clock.settle();
      calls[i]!.end.resolve(undefined);
    }
    await clock.settle();
    expect(bodies()).toEqual(['1-0', '1-1', '2-0', '1-2', '2-1']);
  });

  it('tells the listener what it gets', async () => {
    const { clock, calls, delivery, queueOf } = create();
    const { processQueue, cached } = queueOf(0, 1, {
      topic: '%RETRY%G',
      reconsumeTimes: 2,
      properties: { RETRY_TOPIC: 'Original', TAGS: 'A', KEYS: 'k1 k2', UNIQ_KEY: 'ID' },
    });
    delivery.submit(processQueue, cached);
    await clock.settle();
    const { messages, context } = calls[0]!;
    expect(messages[0]).toMatchObject({ topic: 'Original', tags: 'A', keys: ['k1', 'k2'], messageId: 'ID', reconsumeTimes: 2 });
    expect(messages[0]!.properties.get('MAX_OFFSET')).toBe('100');
    expect([context.group, context.attempt, context.queue.queueId, context.signal.aborted]).toEqual(['G', 3, 0, false]);
  });

  it('delivers batches', async () => {
    const { clock, calls, delivery, queueOf, bodies } = create({ batchSizeMax: 3 });
    const { processQueue, cached } = queueOf(0, 5);
    delivery.submit(processQueue, cached);
    await clock.settle();
    expect(bodies()).toEqual(['0-0,0-1,0-2', '0-3,0-4']);
    for (const call of calls) call.end.resolve(undefined);
    await clock.settle();
    expect(processQueue.commitOffset).toBe(5);
  });

  it('passes a failed message only when a broker has taken it back', async () => {
    const confirmation = Promise.withResolvers<boolean>();
    const { clock, calls, delivery, queueOf, handedBack } = create({ handBack: () => confirmation.promise });
    const { processQueue, cached } = queueOf(0, 1);
    delivery.submit(processQueue, cached);
    await clock.settle();
    calls[0]!.end.reject(new Error('no'));
    await clock.settle();
    expect([handedBack.length, processQueue.commitOffset]).toEqual([1, 0]);
    confirmation.resolve(true);
    await clock.settle();
    expect(processQueue.commitOffset).toBe(1);
  });

  it('makes a dead letter of a message whose listener asks for a retry with the delay level -1', async () => {
    const { clock, calls, delivery, queueOf, handedBack } = create();
    const { processQueue, cached } = queueOf(0, 1);
    delivery.submit(processQueue, cached);
    await clock.settle();
    calls[0]!.end.resolve({ retry: true, delayLevel: -1 });
    await clock.settle();
    expect(handedBack[0]).toMatchObject({ kind: 'dead-letter', localFailures: 0 });
  });

  it('takes a listener that throws at once as a failure', async () => {
    const { clock, delivery, queueOf, handedBack } = create();
    const throwing = new ConcurrentDelivery({
      ...(delivery as unknown as { parts: ConcurrentDeliveryParts }).parts,
      listener: () => {
        throw new Error('at once');
      },
    });
    const { processQueue, cached } = queueOf(0, 2);
    throwing.submit(processQueue, cached);
    await clock.settle();
    expect([handedBack.length, processQueue.commitOffset]).toEqual([2, 2]);
  });

  it('keeps up with a listener that answers at once, however much waits', () => {
    const { delivery, queueOf } = create({ concurrency: 1, answer: () => undefined });
    const { processQueue, cached } = queueOf(0, 5000);
    delivery.submit(processQueue, cached);
    expect([processQueue.commitOffset, processQueue.count, delivery.running]).toEqual([5000, 0, 0]);
  });

  it('lets others have their turn when a listener that answers at once takes long', async () => {
    const { clock, calls, delivery, queueOf } = create({ answer: () => undefined });
    let elapsedMs = 0;
    jest.spyOn(clock, 'monotonic').mockImplementation(() => (elapsedMs += 2));
    const { processQueue, cached } = queueOf(0, 10);
    delivery.submit(processQueue, cached);
    expect([calls.length, processQueue.commitOffset, delivery.running]).toEqual([3, 3, 0]);
    delivery.resume();
    expect(calls).toHaveLength(3);
    await clock.settle();
    expect([calls.length, processQueue.commitOffset]).toEqual([10, 10]);
  });

  it('lets others have their turn when the promises of a listener wait for nothing', async () => {
    const { clock, calls, delivery, queueOf } = create({ answer: () => Promise.resolve(undefined) });
    let elapsedMs = 0;
    jest.spyOn(clock, 'monotonic').mockImplementation(() => (elapsedMs += 2));
    const { processQueue, cached } = queueOf(0, 20);
    delivery.submit(processQueue, cached);
    await new Promise<void>((resolve) => clock.nextTurn(resolve));
    expect(calls.length).toBeLessThan(10);
    await clock.settle();
    expect([calls.length, processQueue.commitOffset]).toEqual([20, 20]);
  });

  it('does not go on in the next turn when it was stopped in this one', async () => {
    const { clock, calls, delivery, queueOf } = create({ answer: () => undefined });
    let elapsedMs = 0;
    jest.spyOn(clock, 'monotonic').mockImplementation(() => (elapsedMs += 20));
    const { processQueue, cached } = queueOf(0, 10);
    delivery.submit(processQueue, cached);
    await delivery.stop(1000);
    await clock.settle();
    expect(processQueue.commitOffset).toBe(calls.length);
    expect(calls.length).toBeLessThan(10);
  });

  it('takes results message by message, and a list of another length as a failure of all', async () => {
    const { clock, calls, delivery, queueOf, handedBack } = create({ batchSizeMax: 2 });
    const { processQueue, cached } = queueOf(0, 4);
    delivery.submit(processQueue, cached);
    await clock.settle();
    calls[0]!.end.resolve([undefined, { retry: true }] as unknown as ListenerResult);
    calls[1]!.end.resolve([undefined] as unknown as ListenerResult);
    await clock.settle();
    expect(handedBack.map(({ message }) => message.queueOffset)).toEqual([1, 2, 3]);
  });

  it('hands the failed messages of a batch back together, each as the listener wants it', async () => {
    const confirmation = Promise.withResolvers<boolean>();
    const { clock, calls, delivery, queueOf, handedBack } = create({ batchSizeMax: 3, handBack: () => confirmation.promise });
    const { processQueue, cached } = queueOf(0, 3);
    delivery.submit(processQueue, cached);
    await clock.settle();
    calls[0]!.end.resolve([{ retry: true, delayMs: 70 }, undefined, { deadLetter: true }] as unknown as ListenerResult);
    await clock.settle();
    expect(handedBack).toMatchObject([
      { message: { queueOffset: 0 }, kind: 'retry', delayMs: 70 },
      { message: { queueOffset: 2 }, kind: 'dead-letter' },
    ]);
    expect(processQueue.commitOffset).toBe(0);
    confirmation.resolve(true);
    await clock.settle();
    expect(processQueue.commitOffset).toBe(3);
  });

  it('hands back what follows the last consumed message of a batch', async () => {
    const { clock, calls, delivery, queueOf, handedBack } = create({ batchSizeMax: 3 });
    const { processQueue, cached } = queueOf(0, 3);
    delivery.submit(processQueue, cached);
    await clock.settle();
    calls[0]!.end.resolve({ ackIndex: 0, delayLevel: 2 } as unknown as ListenerResult);
    await clock.settle();
    expect(handedBack).toMatchObject([1, 2].map((queueOffset) => ({ message: { queueOffset }, kind: 'retry', delayLevel: 2 })));
  });

  it('repeats a refused hand-back every five seconds without a call, and keeps the offset until then', async () => {
    const answers = [false, false, true];
    const { clock, calls, delivery, queueOf, handedBack } = create({ handBack: () => Promise.resolve(answers.shift() ?? true) });
    const { processQueue, cached } = queueOf(0, 2);
    delivery.submit(processQueue, cached);
    await clock.settle();
    calls[0]!.end.reject(new Error('no'));
    calls[1]!.end.resolve(undefined);
    await clock.advance(9999);
    expect([handedBack.length, processQueue.commitOffset]).toEqual([2, 0]);
    await clock.advance(1);
    expect([calls.length, handedBack.map(({ localFailures }) => localFailures), processQueue.commitOffset]).toEqual([2, [0, 0, 0], 2]);
  });

  it('calls the listener with the same attempt when a retry that no broker accepts is due, but never for a dead letter', async () => {
    const { clock, calls, delivery, queueOf, bodies } = create({ handBack: () => Promise.resolve(false) });
    const { processQueue, cached } = queueOf(0, 2);
    delivery.submit(processQueue, cached);
    await clock.settle();
    calls[0]!.end.reject(new Error('no'));
    calls[1]!.end.resolve({ deadLetter: true });
    await clock.advance(14_999);
    expect(calls).toHaveLength(2);
    await clock.advance(60_000);
    expect([bodies(), calls[2]?.context.attempt]).toEqual([['0-0', '0-1', '0-0'], 1]);
  });

  it('keeps a message when handing back breaks in an unexpected way', async () => {
    const { clock, calls, delivery, queueOf } = create({ handBack: () => Promise.reject(new Error('bug')) });
    const { processQueue, cached } = queueOf(0, 1);
    delivery.submit(processQueue, cached);
    await clock.settle();
    calls[0]!.end.reject(new Error('no'));
    await clock.settle();
    expect(processQueue.commitOffset).toBe(0);
    await delivery.stop(0);
    expect(clock.timerCount).toBe(0);
  });

  it('hands back a body that cannot be read, without calling the listener', async () => {
    const { clock, calls, delivery, queueOf, handedBack } = create();
    const { processQueue, cached } = queueOf(0, 1, { body: 'not compressed', sysFlag: 0x301 });
    delivery.submit(processQueue, cached);
    await clock.settle();
    expect([calls.length, handedBack.length, processQueue.commitOffset]).toEqual([0, 1, 1]);
  });

  it('forgets what waits of a dropped queue and leaves its offset alone', async () => {
    const { clock, calls, delivery, queueOf, handedBack, progressed } = create({ concurrency: 1 });
    const { processQueue, cached } = queueOf(0, 3);
    delivery.submit(processQueue, cached);
    await clock.settle();
    const { signal } = calls[0]!.context;
    processQueue.drop();
    delivery.drop(processQueue);
    expect(signal.aborted).toBe(true);
    calls[0]!.end.reject(new Error('aborted'));
    await clock.settle();
    expect([calls.length, handedBack, progressed, processQueue.commitOffset]).toEqual([1, [], [], 0]);
  });

  it('begins no call while paused', async () => {
    const { clock, calls, delivery, queueOf } = create();
    const { processQueue, cached } = queueOf(0, 1);
    delivery.pause();
    delivery.submit(processQueue, cached);
    await clock.settle();
    expect(calls).toHaveLength(0);
    delivery.resume();
    await clock.settle();
    expect(calls).toHaveLength(1);
  });

  it('follows a change of the concurrency', async () => {
    const { clock, calls, delivery, queueOf } = create({ concurrency: 1 });
    const { processQueue, cached } = queueOf(0, 5);
    delivery.submit(processQueue, cached);
    await clock.settle();
    delivery.shares.all[0]!.concurrency = 3;
    delivery.placesChanged();
    await clock.settle();
    expect([calls.length, delivery.shares.concurrency]).toEqual([3, 3]);
  });

  describe('with several listeners', () => {
    const terms = { concurrency: 1, batchSizeMax: 1, batchWaitMs: 0 };
    const byTag = ({ tags }: { readonly tags: string | undefined }) => (tags === 'B' ? 1 : 0);
    const tagged = (tags: string) => ({ properties: { TAGS: tags } });

    it('gives each its own places: what waits for one takes none of another', async () => {
      const { clock, calls, delivery, queueOf, bodies } = create({
        shares: new DeliveryShares([terms, { ...terms, concurrency: 2 }], byTag),
      });
      const [slow, quick] = [queueOf(1, 100, tagged('A')), queueOf(2, 3, tagged('B'))];
      delivery.submit(slow.processQueue, slow.cached);
      delivery.submit(quick.processQueue, quick.cached);
      await clock.settle();
      expect(bodies()).toEqual(['1-0', '2-0', '2-1']);
      calls[1]!.end.resolve(undefined);
      await clock.settle();
      expect(bodies()).toEqual(['1-0', '2-0', '2-1', '2-2']);
      expect(delivery.shares.all.map(({ running }) => running)).toEqual([1, 2]);
    });

    it('divides one queue, and makes batches of one listener only', async () => {
      const shares = new DeliveryShares([terms, { ...terms, batchSizeMax: 10 }], byTag);
      const { clock, delivery, bodies } = create({ shares });
      const processQueue = new ProcessQueue({ topic: 'T', brokerName: 'b', queueId: 0 });
      const messages = ['A', 'B', 'A', 'B', 'B'].map((tags, i) => storedMessage({ queueOffset: i, body: `${tags}${i}`, ...tagged(tags) }));
      delivery.submit(processQueue, processQueue.put(messages, bounds));
      await clock.settle();
      expect(bodies()).toEqual(['A0', 'B1,B3,B4']);
    });

    it('lets them take turns when one of them ends at once and keeps the event loop busy', async () => {
      const shares = new DeliveryShares([terms, terms], byTag);
      const { clock, calls, delivery, queueOf } = create({
        shares,
        answer: () => void jest.spyOn(clock, 'monotonic').mockReturnValue((nowMs += 20)),
      });
      let nowMs = 0;
      const [one, other] = [queueOf(1, 5, tagged('A')), queueOf(2, 5, tagged('B'))];
      delivery.submit(one.processQueue, one.cached);
      delivery.submit(other.processQueue, other.cached);
      await clock.settle();
      // The first two are called before the other queue has messages.
      expect(calls.slice(2, 6).map(({ bodies: [body] }) => body)).toEqual(['2-0', '1-2', '2-1', '1-3']);
    });

    it('keeps what belongs to a number that there is not with the first', async () => {
      const { clock, delivery, queueOf, bodies } = create({ shares: new DeliveryShares([terms, terms], () => 7) });
      const { processQueue, cached } = queueOf(0, 1);
      delivery.submit(processQueue, cached);
      await clock.settle();
      expect(bodies()).toEqual(['0-0']);
    });
  });

  it('waits for running calls when it stops, and for nothing else', async () => {
    const { clock, calls, delivery, queueOf } = create({ concurrency: 1 });
    const { processQueue, cached } = queueOf(0, 3);
    delivery.submit(processQueue, cached);
    await clock.settle();
    let stopped = false;
    const stop = delivery.stop(10_000).then(() => (stopped = true));
    await clock.advance(5000);
    expect(stopped).toBe(false);
    calls[0]!.end.resolve(undefined);
    await stop;
    expect([calls.length, processQueue.commitOffset, clock.timerCount]).toEqual([1, 1, 0]);
  });

  it('tells calls that run past the deadline, and commits nothing of them', async () => {
    const { clock, calls, delivery, queueOf } = create();
    const { processQueue, cached } = queueOf(0, 1);
    delivery.submit(processQueue, cached);
    await clock.settle();
    const stop = delivery.stop(1000);
    expect(calls[0]!.context.signal.aborted).toBe(false);
    await clock.advance(1000);
    await stop;
    expect([calls[0]!.context.signal.aborted, processQueue.commitOffset, clock.timerCount]).toEqual([true, 0, 0]);
  });

  it('hands the messages of a call back that never ends, once, and frees its place', async () => {
    const { clock, calls, delivery, queueOf, handedBack } = create({ concurrency: 1 });
    const { processQueue, cached } = queueOf(0, 2);
    delivery.start();
    delivery.submit(processQueue, cached);
    await clock.advance(960_000);
    expect(handedBack).toMatchObject([{ kind: 'retry', delayLevel: 3 }]);
    expect([calls.length, calls[0]!.context.signal.aborted, processQueue.commitOffset]).toEqual([2, true, 1]);
    calls[0]!.end.reject(new Error('late'));
    await clock.settle();
    expect([handedBack.length, delivery.running]).toEqual([1, 1]);
    calls[1]!.end.resolve(undefined);
    await delivery.stop(0);
  });
});
