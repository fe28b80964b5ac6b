import { FakeClock } from '../../../../testing/index.js';
import { storedMessage } from '../../../../testing/stored-message.js';
import { ReadyQueues } from './ready-queues.js';
import { AssignedQueue } from './assigned-queue.js';

function create() {
  const clock = new FakeClock();
  const readyQueues = new ReadyQueues(clock);
  const queue = (queueId: number, count = 1) => {
    const assigned = new AssignedQueue({ topic: 'T', brokerName: 'b', queueId });
    assigned.seek(0);
    const messages = Array.from({ length: count }, (_, queueOffset) => storedMessage({ queueOffset }));
    assigned.put(messages, { minOffset: 0, maxOffset: count }, count);
    return assigned;
  };
  const id = async (limits = {}) => (await readyQueues.next(limits))?.queue.queueId;
  return { clock, readyQueues, queue, id };
}

describe('ReadyQueues', () => {
  it('lets queues take turns', async () => {
    const { readyQueues, queue, id } = create();
    for (const assigned of [queue(0), queue(1), queue(2)]) readyQueues.add(assigned);
    expect([await id(), await id(), await id(), await id()]).toEqual([0, 1, 2, 0]);
  });

  it('leaves out paused, empty and dropped queues', async () => {
    const { readyQueues, queue, id } = create();
    const [paused, empty, dropped] = [queue(0), queue(1), queue(2)];
    for (const assigned of [paused, empty, dropped, queue(3)]) readyQueues.add(assigned);
    paused.pause(true);
    empty.take(1);
    dropped.drop();
    expect([await id(), await id()]).toEqual([3, 3]);
    paused.pause(false);
    expect(await id()).toBe(0);
  });

  it('waits for messages', async () => {
    const { clock, readyQueues, queue, id } = create();
    const waiting = id({ timeoutMs: 100 });
    const assigned = queue(4);
    assigned.pause(true);
    readyQueues.add(assigned);
    await clock.advance(50);
    assigned.pause(false);
    readyQueues.add(assigned);
    expect(await waiting).toBe(4);
    expect(clock.timerCount).toBe(0);
  });

  it('gives nothing when time is up, or at once without time', async () => {
    const { clock, id } = create();
    expect(await id({ timeoutMs: 0 })).toBeUndefined();
    const waiting = id({ timeoutMs: 100 });
    await clock.advance(100);
    expect(await waiting).toBeUndefined();
  });

  it('ends the waiting when the signal fires, and begins none after it', async () => {
    const { clock, id } = create();
    const controller = new AbortController();
    const waiting = expect(id({ timeoutMs: 100, signal: controller.signal })).rejects.toMatchObject({ reason: 'aborted' });
    controller.abort();
    await waiting;
    await expect(id({ signal: controller.signal })).rejects.toMatchObject({ reason: 'aborted' });
    expect(clock.timerCount).toBe(0);
  });

  it('returns nothing once it is closed', async () => {
    const { clock, readyQueues, queue, id } = create();
    const waiting = id();
    readyQueues.close();
    expect(await waiting).toBeUndefined();
    readyQueues.add(queue(1));
    expect([await id(), clock.timerCount]).toEqual([undefined, 0]);
  });
});
