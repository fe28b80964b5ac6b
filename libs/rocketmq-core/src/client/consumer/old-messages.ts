import { DEFAULT_RESERVED_HOURS, GetEarliestMsgStoretime, isRetryTopic, MASTER_ID, type MessageQueue } from '../../protocol/index.js';
import type { Clock, Logger } from '../../runtime/index.js';
import { isCallRefused, unknownBroker } from '../errors.js';
import { type BrokerCalls, queueHeader } from '../instance/calls.js';
import type { RouteTable } from '../instance/route-table.js';
import type { GroupOffsets } from '../offsets/group-offsets.js';
import { PulledPositions } from './pulled-positions.js';
import { positionAt } from './start-position.js';

interface OldMessageParts {
  readonly group: string;
  readonly calls: Pick<BrokerCalls, 'ask' | 'maxOffset' | 'searchOffset' | 'pull'>;
  readonly table: Pick<RouteTable, 'readAddress'>;
  readonly timeoutMs: number;
  readonly clock: Pick<Clock, 'now'>;
  readonly logger: Logger;
}

interface OldMessages {
  readonly count: number;
  /** Of the oldest one. */
  readonly ageMs: number;
  readonly reservedHours: number;
}

const HOUR_MS = 3_600_000;

/**
 * Warns if a new group is about to receive messages that its user expects to have expired. A broker with little traffic deletes nothing. A new
 * group starts at the beginning by default, and even one that asks for the end does so in every queue whose first message is still in memory.
 * @param queues those of the topic that the group reads from the beginning without having asked for that
 */
export async function warnOfOldMessages(topic: string, queues: readonly MessageQueue[], parts: OldMessageParts): Promise<void> {
  // A failed lookup must not fail the start.
  const results = await Promise.all(queues.map((queue) => oldMessagesIn(queue, parts).catch(() => undefined)));
  const found = results.filter((result) => result !== undefined);
  if (found.length === 0) return;
  const { group, logger } = parts;
  const count = found.reduce((sum, result) => sum + result.count, 0);
  const ageHours = Math.floor(Math.max(...found.map(({ ageMs }) => ageMs)) / HOUR_MS);
  const reservedHours = Math.min(...found.map((result) => result.reservedHours));
  const age = ageHours < 48 ? `${ageHours} h` : `${Math.floor(ageHours / 24)} days`;
  logger.log(
    'warn',
    `the new group ${group} starts at the beginning of the topic ${topic}, which has ${count} ${count === 1 ? 'message' : 'messages'} from ` +
      `more than ${reservedHours} h ago, the oldest from ${age} ago. To skip them, reset the group's offsets. A new group avoids old messages with ` +
      'consumeFrom: { timestamp: new Date() }, or in the client with CONSUME_FROM_TIMESTAMP. To receive them without this warning, ask for the first message',
    { group, topic, count, ageHours },
  );
}

/** @returns the queues of a topic if the group has no offset in any of them. The first one is asked alone, because it usually settles the question */
export async function queuesOfNewGroup(
  queues: readonly MessageQueue[],
  offsets: Pick<GroupOffsets, 'fetch'>,
): Promise<readonly MessageQueue[]> {
  // A failed lookup must not fail the start.
  const isNew = async (queue: MessageQueue) => (await offsets.fetch(queue, true).catch(() => 0)) === undefined;
  const [first, ...others] = queues;
  if (first === undefined || isRetryTopic(first.topic) || !(await isNew(first))) return [];
  return (await Promise.all(others.map(isNew))).every(Boolean) ? queues : [];
}

async function oldMessagesIn(queue: MessageQueue, parts: OldMessageParts): Promise<OldMessages | undefined> {
  const { timestamp = -1, fileReservedTime = DEFAULT_RESERVED_HOURS } = await firstMessageOf(queue, parts);
  const reservedHours = Math.max(1, fileReservedTime);
  const nowMs = parts.clock.now();
  const expiryMs = nowMs - reservedHours * HOUR_MS;
  if (timestamp <= 0 || timestamp >= expiryMs) return undefined;
  // A broker of 4.x answers with the nearest message, which may be the last old one.
  return { count: Math.max(1, await positionAt(expiryMs, queue, parts)), ageMs: nowMs - timestamp, reservedHours };
}

async function firstMessageOf(queue: MessageQueue, parts: OldMessageParts) {
  const { calls, table, timeoutMs } = parts;
  const address = table.readAddress(queue.brokerName, MASTER_ID)?.address;
  if (address === undefined) throw unknownBroker(queue.brokerName);
  try {
    return (await calls.ask(address, GetEarliestMsgStoretime, queueHeader(queue), { timeoutMs })).header;
  } catch (error) {
    // Apache's proxy does not serve the request, and its brokers demand a further permission.
    if (!isCallRefused(error)) throw error;
    return { timestamp: await new PulledPositions(address, queue, parts).storeTimeAt(0), fileReservedTime: undefined };
  }
}
