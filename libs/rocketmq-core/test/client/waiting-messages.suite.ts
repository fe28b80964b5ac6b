import type { ClientInstance, ProcedureOptions } from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';

const brokerName = 'broker-a';
const HOUR_MS = 3_600_000;

/** Runs a procedure, and applies the remedy once the procedure waits for the text. @returns what it was waiting for at that time */
async function blockedBy(text: string, run: (options: ProcedureOptions) => Promise<void>, remedy: () => Promise<unknown>) {
  let onWait: (what: string) => void = () => undefined;
  const blocked = new Promise<string>((resolve) => (onWait = (what) => (what.includes(text) ? resolve(what) : undefined)));
  const done = run({ settleMs: 0, pollMs: 100, onWait });
  const what = await Promise.race([blocked, done.then(() => 'nothing')]);
  await remedy();
  await done;
  return what;
}

/** @param clientOf returns a client of a single broker with `recallMessageEnable` */
export function describeWaitingMessages(clientOf: () => ClientInstance): void {
  async function prepare(topic: string, queues: number) {
    const admin = clientOf().admin();
    await admin.cluster.addWritePermission(brokerName);
    await admin.topics.createOrUpdate({ topic, readQueueNums: queues, writeQueueNums: queues });
    await eventually(async () => (await admin.topics.route(topic)) !== undefined);
    const producer = clientOf().producer({ group: `${topic}-senders` });
    await producer.start();
    const stored = () => eventually(async () => (await admin.topics.stats(topic)).some(([, { maxOffset }]) => maxOffset > 0));
    return { admin, producer, stored, queue: { topic, brokerName, queueId: queues - 1 } };
  }
  const drain = (options: ProcedureOptions) =>
    clientOf()
      .admin()
      .procedures.drain(brokerName, { ...options, leaveUnread: true });

  it.each(['shrink', 'doubleQueues', 'drain'] as const)('%s waits for a topic that a running group no longer reads', async (topic) => {
    const group = `${topic}-readers`;
    await prepare(`${topic}-other`, 1);
    const { admin, producer, queue, stored } = await prepare(topic, 2);
    await clientOf()
      .pushConsumer({ group, subscriptions: new Map([[`${topic}-other`, '*']]), onMessage: () => undefined })
      .start();
    await admin.offsets.commit(group, queue, 0);
    await producer.send({ topic, body: 'waiting' }, { queue });
    await stored();
    const run = (options: ProcedureOptions) =>
      topic === 'drain' ? drain(options) : admin.procedures[topic](topic, { ...options, queues: 1 });
    const what = await blockedBy(group, run, () => admin.offsets.reset(group, topic, { to: 'last' }));
    expect(what).toContain(`rocketmq skipAccumulatedMessage -g ${group} -t ${topic}`);
  });

  it('drain waits for a timer message although another was recalled twice, and ends when both are recalled', async () => {
    const topic = 'reminders';
    const { admin, producer } = await prepare(topic, 1);
    const deliverAt = Date.now() + HOUR_MS;
    const send = async () => (await producer.send({ topic, body: 'reminder', deliverAt })).recallHandle ?? '';
    const [first, second] = [await send(), await send()];
    for (const handle of [first, first]) await producer.recall(topic, handle);
    const address = await admin.cluster.masterOf(brokerName);
    await eventually(async () => (await admin.cluster.runtimeInfo(address)).get('timerOffsetBehind') === '0');
    expect(await blockedBy('timer', drain, () => producer.recall(topic, second))).toBe('1 timer message');
  });

  it.each([
    ['timer', { delayMs: 2000 }],
    ['level', { delayTimeLevel: 1 }],
  ])('shrink does not hide a %s message for a queue that it removes', async (topic, delay) => {
    const { admin, producer, queue } = await prepare(topic, 2);
    const bodies: string[] = [];
    const group = `${topic}-readers`;
    const onMessage = ({ body }: { body: Buffer }) => void bodies.push(String(body));
    await clientOf()
      .pushConsumer({ group, subscriptions: new Map([[topic, '*']]), persistConsumerOffsetIntervalMs: 100, onMessage })
      .start();
    await admin.offsets.commit(group, queue, 0);
    await producer.send({ topic, body: 'late', ...delay }, { queue });
    await admin.procedures.shrink(topic, { queues: 1, settleMs: 100, pollMs: 100 });
    await eventually(() => bodies.length > 0);
    expect(bodies).toEqual(['late']);
  });

  it('a producer with an old route sends to the remaining queues of a topic that was shrunk by hand', async () => {
    const topic = 'narrowed';
    const { admin, producer, queue } = await prepare(topic, 16);
    await producer.send({ topic, body: 'first' }, { queue });
    await admin.topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
    const results = await Promise.all(Array.from({ length: 16 }, () => producer.send({ topic, body: 'later' })));
    expect(new Set(results.map((result) => result.queue.queueId))).toEqual(new Set([0]));
  });

  it('an update that omits readQueueNums keeps every queue readable that is or was writable', async () => {
    const topic = 'wide';
    const { admin } = await prepare(topic, 16);
    const update = async (counts: { readQueueNums?: number; writeQueueNums?: number }) => {
      await admin.topics.createOrUpdate({ topic, ...counts });
      return (await admin.topics.config(topic, await admin.cluster.masterOf(brokerName)))?.readQueueNums;
    };
    expect(await update({})).toBe(16);
    expect(await update({ writeQueueNums: 20 })).toBe(20);
    expect(await update({ readQueueNums: 8, writeQueueNums: 12 })).toBe(8);
    expect(await update({})).toBe(8);
    expect(await update({ writeQueueNums: 4 })).toBe(12);
  });
}
