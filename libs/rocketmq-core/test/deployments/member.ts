import { bySql, type ClientInstance, type ReceivedMessage, type SimpleConsumer } from '../../src/client/index.js';

const popping = { loadBalancing: 'message' } as const;
const ordered = { orderly: true, suspendCurrentQueueTimeMs: 100 } as const;

export const modes = {
  queue: {},
  sql: {},
  batches: { consumeMessageBatchMaxSize: 4 },
  ordered,
  'ordered-by-key': { ...ordered, orderBy: 'key' },
  'rate-limited': { rateLimit: { messages: 5, perMs: 100 } },
  message: popping,
  'message-sql': popping,
  'message-ordered': { ...popping, ...ordered },
  'message-rate-limited': { ...popping, rateLimit: { messages: 5, perMs: 100 } },
  simple: {},
} as const;
export type Mode = keyof typeof modes;

export interface MemberPlan {
  readonly mode: Mode;
  readonly group: string;
  /** How long locks and popped messages stay with a member that has died. */
  readonly leaseMs: number;
  /** The tags of each topic. */
  readonly listeners: Readonly<Record<string, readonly string[]>>;
}

export interface Call {
  readonly id: number;
  /** `unroutable`: the member has no listener for the message, and gives it up as the Nest transport does. */
  readonly end: 'handled' | 'failed' | 'unroutable';
}

const RETRY_MS = 500;

/** Starts one process of a service. Every fifth message fails at its first attempt. */
export async function startMember(client: ClientInstance, plan: MemberPlan, report: (call: Call) => void | Promise<void>): Promise<void> {
  const { mode, group, listeners, leaseMs } = plan;
  const selectorOf = (tags: readonly string[]) => (mode.endsWith('sql') ? bySql(`TAGS IN ('${tags.join("', '")}')`) : tags.join(' || '));
  const subscriptions = new Map(Object.entries(listeners).map(([topic, tags]) => [topic, selectorOf(tags)]));
  const call = async ({ topic, tags = '', body, reconsumeTimes }: ReceivedMessage) => {
    const id = Number(body.toString());
    const end = listeners[topic]?.includes(tags) !== true ? 'unroutable' : id % 5 === 0 && reconsumeTimes === 0 ? 'failed' : 'handled';
    await report({ id, end });
    return end;
  };
  const common = { group, subscriptions, consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' } as const;
  if (mode === 'simple') {
    const consumer = client.simpleConsumer({ ...common, invisibleTimeMs: leaseMs });
    await consumer.start();
    return void receiveAll(consumer, call);
  }
  const results = {
    handled: undefined,
    failed: { retry: true, delayMs: RETRY_MS },
    unroutable: { deadLetter: true, reason: 'no listener' },
  } as const;
  const onBatch = (messages: readonly ReceivedMessage[]) => Promise.all(messages.map(async (message) => results[await call(message)]));
  const times = mode.startsWith('message')
    ? { invisibleTimeMs: leaseMs }
    : { lockIntervalMs: leaseMs / 4, lockMaxLiveTimeMs: leaseMs * 0.75 };
  await client.pushConsumer({ ...common, ...modes[mode], ...times, onBatch }).start();
}

async function receiveAll(consumer: SimpleConsumer, call: (message: ReceivedMessage) => Promise<Call['end']>): Promise<void> {
  const settle = async (message: ReceivedMessage) =>
    (await call(message)) === 'failed' ? consumer.changeInvisibleTime(message, RETRY_MS) : consumer.ack(message);
  while (consumer.state === 'running') await Promise.allSettled((await consumer.receive().catch(() => [])).map(settle));
}
