import { assert, unreachable } from '../../base/index.js';
import { isRetryTopic, MASTER_ID, type MessageQueue } from '../../protocol/index.js';
import type { ConsumeFromWhere } from '../config/consumer-options.js';
import { isNoPermission, unknownBroker } from '../errors.js';
import type { BrokerCalls } from '../instance/calls.js';
import type { RouteTable } from '../instance/route-table.js';
import { queueKey } from '../message-queues.js';
import type { GroupOffsets } from '../offsets/group-offsets.js';
import { PulledPositions } from './pulled-positions.js';

interface FirstPositionParts {
  readonly group: string;
  readonly consumeFromWhere: ConsumeFromWhere;
  /** Milliseconds since the epoch. */
  readonly consumeTimestamp: number;
  readonly offsets: Pick<GroupOffsets, 'wasConsumedBefore'>;
  readonly calls: Pick<BrokerCalls, 'maxOffset' | 'searchOffset' | 'pull'>;
  readonly table: Pick<RouteTable, 'readAddress'>;
  readonly timeoutMs: number;
  readonly firstQueues: Pick<FirstQueues, 'appearedAfter' | 'endOf'>;
}

export interface StartPositionParts extends FirstPositionParts {
  readonly offsets: Pick<GroupOffsets, 'fetch' | 'read' | 'set' | 'commit' | 'wasConsumedBefore'>;
  /** Whether the consumer still wants the queue. Another consumer may have it by now. */
  readonly isWanted: () => boolean;
}

export interface StoreStartParts extends FirstPositionParts {
  readonly offsets: Pick<GroupOffsets, 'fetch' | 'storeFirst' | 'wasConsumedBefore'>;
}

type PositionParts = Pick<FirstPositionParts, 'group' | 'calls' | 'table' | 'timeoutMs'>;

/** Default of `consumeTimestamp`: this long before the start. As Java: DefaultMQPushConsumer.consumeTimestamp. */
export const DEFAULT_START_AGE_MS = 30 * 60_000;
/** A consumer starts this long before its subscription in a queue whose end it could not read, because clocks differ. */
const CLOCK_MARGIN_MS = 10_000;

/** The queues that each topic had when a consumer subscribed to it, each with the place at which a group without an offset starts. */
export class FirstQueues {
  private readonly topics = new Map<string, { readonly atMs: number; readonly ends: Map<string, number | 'end'> }>();

  /** Only the first call for a topic counts. */
  note(topic: string, queues: readonly MessageQueue[], atMs: number): void {
    if (!this.topics.has(topic)) this.topics.set(topic, { atMs, ends: new Map(queues.map((queue) => [queueKey(queue), 'end'])) });
  }

  /** The start in this queue could not be stored at the subscription. Its end moves on, so the position is later found by time. */
  noteMissed(queue: MessageQueue): void {
    const first = this.topics.get(queue.topic);
    if (first?.ends.has(queueKey(queue)) === true) first.ends.set(queueKey(queue), first.atMs - CLOCK_MARGIN_MS);
  }

  /** @returns `end`, or the time that stands for it, in milliseconds since the epoch */
  endOf(queue: MessageQueue): number | 'end' {
    return this.topics.get(queue.topic)?.ends.get(queueKey(queue)) ?? 'end';
  }

  forget(topic: string): void {
    this.topics.delete(topic);
  }

  /** @returns the time of the subscription if the queue has appeared since, in milliseconds since the epoch */
  appearedAfter(queue: MessageQueue): number | undefined {
    const first = this.topics.get(queue.topic);
    return first?.ends.has(queueKey(queue)) === false ? first.atMs : undefined;
  }
}

/**
 * Gives a group without an offset its start in a queue, whichever member will own the queue. Later, the end may lie behind messages that were sent
 * after the subscription.
 *
 * Invariant: the position is read before the last check for an offset. It therefore precedes the first commit of any member, and with it every
 * message that was sent after that member had started.
 * @returns whether the group has asked for the end, but will receive the queue's existing messages
 * @throws CallRefused, OperationFailed
 */
export async function storeStart(queue: MessageQueue, parts: StoreStartParts): Promise<boolean> {
  const { offsets, consumeFromWhere } = parts;
  const isCommitted = async () => (await offsets.fetch(queue, true)) !== undefined;
  if (isSameNextTime(queue, parts) || (await isCommitted())) return false;
  const position = await firstPosition(queue, parts);
  // Brokers start a group at the beginning of a young queue. That is stored too, because the queue may be old when the group returns.
  const chosen = position > 0 && consumeFromWhere === 'CONSUME_FROM_LAST_OFFSET' ? await offsets.fetch(queue) : undefined;
  if (await isCommitted()) return false;
  await offsets.storeFirst(queue, chosen ?? position);
  return chosen === 0;
}

/**
 * The offset at which a consumer starts in a queue: the committed offset of the group, or the one that `consumeFromWhere` selects when the broker has
 * none. As Java: RebalancePushImpl.computePullFromWhereWithException.
 * @throws OperationFailed when the broker does not answer. A guess would skip or repeat messages, so the queue is not started
 */
export async function startPosition(queue: MessageQueue, parts: StartPositionParts): Promise<number> {
  // For a time, the beginning that brokers choose for a group without an offset would deliver older messages.
  const stored = await parts.offsets.fetch(queue, parts.consumeFromWhere === 'CONSUME_FROM_TIMESTAMP');
  if (stored !== undefined) return adopt(queue, stored, parts);
  const position = await firstPosition(queue, parts);
  // Apache answers 0 for a queue that still has its first message in memory, but knows no offset for an empty one
  // (ConsumerManageProcessor.queryConsumerOffset). If the first messages came between the two questions, the end lies behind them.
  if (parts.consumeFromWhere === 'CONSUME_FROM_LAST_OFFSET' && position > 0 && parts.offsets.read(queue) === undefined) {
    const storedNow = await parts.offsets.fetch(queue);
    if (storedNow !== undefined) return adopt(queue, storedNow, parts);
  }
  assert(position >= 0, 'the start offset of a queue must not be negative');
  if (!isSameNextTime(queue, parts) && parts.isWanted()) {
    // Otherwise a consumer that takes the queue before the first commit would compute a later position, and skip messages that this one received but
    // did not consume.
    adopt(queue, position, parts);
    await parts.offsets.commit(queue);
  }
  return position;
}

/** Makes the position the offset of the next commit, unless the caller has sought another position meanwhile. */
function adopt(queue: MessageQueue, position: number, { offsets }: StartPositionParts): number {
  if (offsets.read(queue) === undefined) offsets.set(queue, position);
  return position;
}

const isSameNextTime = ({ topic }: MessageQueue, { consumeFromWhere }: FirstPositionParts): boolean =>
  consumeFromWhere === 'CONSUME_FROM_FIRST_OFFSET' || isRetryTopic(topic);

async function firstPosition(queue: MessageQueue, parts: FirstPositionParts): Promise<number> {
  const { consumeFromWhere, consumeTimestamp } = parts;
  // This group sent back every message of its retry topic, so it consumes all of them. With CONSUME_FROM_TIMESTAMP, Java starts at the end and loses
  // the messages that were sent back before the first commit.
  const retry = isRetryTopic(queue.topic);
  switch (consumeFromWhere) {
    case 'CONSUME_FROM_LAST_OFFSET': {
      if (retry) return 0;
      // A new queue is read from its start. The queue may also belong to a broker that was down at the subscription and has days of messages, so
      // its start is found by time, with a margin for clocks that differ.
      const subscribedAt = parts.firstQueues.appearedAfter(queue);
      if (subscribedAt !== undefined) return positionAt(subscribedAt - DEFAULT_START_AGE_MS, queue, parts);
      // The earlier run stored offsets for all queues that it knew, so this queue was added later.
      if (parts.offsets.wasConsumedBefore?.(queue.topic) === true) return 0;
      return positionAt(parts.firstQueues.endOf(queue), queue, parts);
    }
    case 'CONSUME_FROM_FIRST_OFFSET':
      // If the broker has deleted the first messages, its answer to the first pull names the offset to continue from.
      return 0;
    case 'CONSUME_FROM_TIMESTAMP':
      return retry ? 0 : positionAt(consumeTimestamp, queue, parts);
    default:
      return unreachable(consumeFromWhere);
  }
}

export async function positionAt(time: number | 'end', queue: MessageQueue, parts: PositionParts): Promise<number> {
  const { calls, table, timeoutMs } = parts;
  const address = table.readAddress(queue.brokerName, MASTER_ID)?.address;
  if (address === undefined) throw unknownBroker(queue.brokerName);
  try {
    return await (time === 'end'
      ? calls.maxOffset(address, queue, { timeoutMs })
      : calls.searchOffset(address, queue, time, { timeoutMs }));
  } catch (error) {
    if (!isNoPermission(error)) throw error;
    const positions = new PulledPositions(address, queue, parts);
    return time === 'end' ? positions.end() : positions.at(time);
  }
}
