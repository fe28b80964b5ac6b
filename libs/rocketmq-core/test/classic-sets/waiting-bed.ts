// One set at a time for the specs of retention, with the steps that they share.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { BrokerConfig } from '../../src/broker/index.js';
import type { ClientInstance, DeadLetter, Producer, PushConsumerOptions, ReceivedMessage } from '../../src/client/index.js';
import * as protocol from '../../src/protocol/index.js';
import { ClassicSet, settled, type Member } from './classic-set.js';

export const HOUR_MS = 3_600_000;
export const LETTERS = protocol.dlqTopic('billing');
/** Deleting a single file brings a disk with this usage below the limit. */
export const JUST_NEARLY_FULL = 0.85001;
export const modes = ['queue', 'message'] as const;

export let set: ClassicSet;
export let master: Member;
export let client: ClientInstance;
export let producer: Producer;

export async function start(config: Partial<BrokerConfig> = {}): Promise<void> {
  set = await ClassicSet.start({
    fileReservedTime: 0,
    deleteWhen: '',
    cleanResourceInterval: 100,
    flushConsumeQueueThoroughInterval: 100,
    flushIntervalConsumeQueue: 100,
    flushIntervalCommitLog: 20,
    transactionTimeOut: 1,
    transactionCheckMax: 1,
    transactionCheckInterval: 100,
    transactionOpBatchInterval: 10,
    ...config,
  });
  set.timerWheelSlots = 10_000;
  master = await set.add('ASYNC_MASTER');
  await connect();
  await client.admin().topics.createOrUpdate({ topic: 'orders', readQueueNums: 1, writeQueueNums: 1 });
}

export async function connect(): Promise<void> {
  client = await set.client();
  producer = client.producer({ group: 'shop', compressMsgBodyOverHowmuch: 65_536 });
  await producer.start();
}

export async function promote(slave: Member): Promise<void> {
  await master.stop();
  master = await slave.runAs('ASYNC_MASTER', { brokerId: 0 });
  await connect();
}

export const range = (count: number, from = 0) => Array.from({ length: count }, (_, at) => String(from + at));
export const firstOffset = ({ root }: Member) => Math.min(...readdirSync(join(root, 'commitlog')).map(Number));
export const logged = ({ logs }: Member, text: string) => logs.filter((line) => line.startsWith(text));
export const bodiesOf = (letters: readonly { message: ReceivedMessage }[]) => letters.map(({ message }) => message.body.toString());

/** Begins a new file of the log. @returns its offset */
export async function fill(): Promise<number> {
  let msgId = '';
  for (let i = 0; i < 2; i += 1) ({ msgId = '' } = (await master.caller.send('Traffic', 'x'.repeat(40_000))).header);
  const { physicalOffset = 0 } = protocol.parseOffsetMessageId(msgId) ?? {};
  return physicalOffset - (physicalOffset % 65_536);
}

export const expireUntil = (member: Member, assertions: () => unknown) =>
  settled(async () => {
    await member.caller.call(protocol.DeleteExpiredCommitlog, {});
    await assertions();
  });
export const deletesBefore = (offset: number, member = master) =>
  expireUntil(member, () => expect(firstOffset(member)).toBeGreaterThanOrEqual(offset));
/** Lets every record that is stored now expire. */
export const expireAll = async () => deletesBefore(await fill());

export async function backlogs(
  key: 'keptBacklogs' | 'expiredBacklogs' | 'unsubscribedTopics' | 'largeHolders' | 'convertedBacklogs',
  member = master,
): Promise<unknown> {
  return JSON.parse((await client.admin().cluster.runtimeInfo(member.broker.address)).get(key) ?? '[]');
}

export const subscriptions = async () =>
  (await client.admin().subscriptions.list()).items.map((one) => `${one.group} ${one.topic} ${one.state}`);

export async function listen(group: string, topic: string, options: Partial<PushConsumerOptions> = {}) {
  const bodies: string[] = [];
  const onMessage = ({ body }: ReceivedMessage) => void bodies.push(body.toString());
  const consumer = client.pushConsumer({ group, subscriptions: new Map([[topic, '*']]), onMessage, ...options });
  await consumer.start();
  return { consumer, receives: (expected: string[]) => settled(() => expect(bodies.toSorted()).toEqual(expected.toSorted())) };
}

export async function consume(group: string, topic: string, expected: string[], options: Partial<PushConsumerOptions> = {}): Promise<void> {
  const { consumer, receives } = await listen(group, topic, options);
  await receives(expected);
  await consumer.shutdown();
}

export async function sendOrders(bodies: readonly string[]): Promise<void> {
  for (const body of bodies) await producer.send({ topic: 'orders', body });
}

export const letters = async () => (await client.deadLetters().peek('billing', { limit: 1024 })).letters;
export const withBody = (...bodies: string[]) => ({ select: ({ message }: DeadLetter) => bodies.includes(message.body.toString()) });

export async function failOrders(bodies: readonly string[]): Promise<void> {
  const before = (await client.deadLetters().list(['billing']))[0]?.pending ?? 0;
  const onMessage = ({ body }: ReceivedMessage) => ({ deadLetter: true as const, reason: `reason ${body.toString()}` });
  const { consumer } = await listen('billing', 'orders', { onMessage });
  for (const [at, body] of bodies.entries()) {
    await sendOrders([body]);
    await settled(async () => expect(await client.deadLetters().list(['billing'])).toMatchObject([{ pending: before + at + 1 }]));
  }
  await consumer.shutdown();
}

/** Stores a dead letter as fast as a send. */
export async function sendLetter(body: string, properties: ReadonlyMap<string, string> = new Map()): Promise<void> {
  const text = protocol.printProperties(new Map([...properties, ['RETRY_TOPIC', 'orders']]));
  expect((await master.caller.send(LETTERS, body, { properties: text })).code).toBe(0);
}

export async function pendingBodies(): Promise<string[]> {
  const bodies: string[] = [];
  const onEach = ({ message }: DeadLetter) => void bodies.push(message.body.toString().trimEnd());
  await client.deadLetters().redrive('billing', { from: 'pending', to: 'topic', dryRun: true, onEach });
  return bodies;
}
