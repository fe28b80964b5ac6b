import type { MessageQueue } from '../../protocol/index.js';
import { choiceOption, ranged, switchOption } from '../config/ranges.js';
import { InvalidInput } from '../errors.js';
import { queueText } from '../message-queues.js';
import type { AdminCallLimits } from './admin-call.js';
import { mapConcurrently } from './cluster-result.js';
import { sumOf } from './rows.js';
import type { StoreReader, TopicQueue } from './store-reader.js';

/** `backward` only repeats messages, `forward` only skips them, and `both` moves every queue to the position. */
export type ResetDirection = 'backward' | 'forward' | 'both';

export interface ResetOptions extends AdminCallLimits {
  /**
   * Continue with the first message that was stored at this time or later, milliseconds since the epoch. `last` (default): continue behind the last
   * stored message.
   */
  readonly to?: number | 'last';
  /** Which queues may move. Without it, a reset that would both repeat and skip messages is refused. */
  readonly direction?: ResetDirection | undefined;
  /** Apache's form of `direction`: false means `backward`, and true means `both`. */
  readonly force?: boolean | undefined;
  /** Reset this queue only. At brokers that reset the offsets in the consumers, the group must be offline. */
  readonly queue?: MessageQueue;
  /** Continue from this offset of `queue`, instead of a time. */
  readonly offset?: number;
  /** Reset the queues on these brokers only, for example to finish a reset that has missed them. */
  readonly brokerNames?: readonly string[] | undefined;
}

/** The checked options of the reset of one topic. */
export interface ResetRequest extends Pick<ResetOptions, 'direction' | 'brokerNames'> {
  readonly group: string;
  readonly topic: string;
  /** Undefined for the end of the queues, and for an offset. */
  readonly timestamp: number | undefined;
  readonly queue: MessageQueue | undefined;
  readonly offset: number | undefined;
  readonly limits: AdminCallLimits;
}

/** What a reset does in one queue. */
export interface QueuePlan extends TopicQueue {
  /** The committed offset; 0 when the group has none. */
  readonly current: number;
  /** Set if the broker knows no position, so that the consumers will choose one. */
  readonly isOpen: boolean;
  /** The requested position, whatever the direction. */
  readonly wanted: number;
  readonly target: number;
  /** Whether the broker can repeat the messages from `target` on, and still keep the unfinished ones before it. */
  readonly keepsLeases: boolean;
  /** The time for which the broker has found `wanted`. */
  readonly timestamp: number | undefined;
  readonly repeated: number;
  readonly skipped: number;
}

function directionOf({ direction, force }: ResetOptions): ResetDirection | undefined {
  const chosen = direction === undefined ? undefined : choiceOption('direction', direction, ['backward', 'forward', 'both']);
  if (force === undefined) return chosen;
  if (switchOption('force', force, true)) return chosen ?? 'both';
  if ((chosen ?? 'backward') === 'backward') return 'backward';
  throw new InvalidInput('direction', `direction is ${chosen}, but force is false, which means backward: omit force`);
}

/** @throws InvalidInput */
export function resetRequest(group: string, topic: string, options: ResetOptions): ResetRequest {
  const { to = 'last', direction, force, queue, offset, brokerNames, ...limits } = options;
  if (offset !== undefined && queue === undefined) throw new InvalidInput('offset', 'the offset option requires the queue option');
  // Java's clients write -1 for the end, and Long.MAX_VALUE for the latest time.
  const isTime = to !== 'last' && to !== -1 && offset === undefined;
  const timestamp = isTime ? ranged('to', Math.min(to, Number.MAX_SAFE_INTEGER), 0, [0, Number.MAX_SAFE_INTEGER]) : undefined;
  return { group, topic, timestamp, direction: directionOf({ direction, force }), queue, offset, brokerNames, limits };
}

/** Reads the positions of a group at one broker. @throws CallRefused, OperationFailed */
export async function planAt(store: StoreReader, address: string, request: ResetRequest): Promise<readonly QueuePlan[]> {
  const { group, topic, timestamp, queue: only, offset, limits } = request;
  const queues = (await store.queues(address, topic, limits)).filter(({ queue }) => !only || queue.queueId === only.queueId);
  return mapConcurrently(queues, async (stored) => {
    const { queue, maxOffset, lastUpdateTimestamp } = stored;
    const found = timestamp === undefined ? undefined : await store.startAt(address, queue, timestamp, limits);
    // A 4.x broker answers with its last message if all are earlier.
    const isAfterLast = found?.isExact === false && lastUpdateTimestamp < found.timestamp;
    const wanted = offset ?? (found === undefined || isAfterLast ? maxOffset : found.offset);
    const { offset: committed, popCursor } = await store.progress(address, queue, group, limits);
    const place = { ...stored, current: committed ?? 0, wanted };
    return { ...place, isOpen: committed === undefined, timestamp: found?.timestamp, ...moveOf(place, popCursor, request) };
  });
}

function moveOf(
  { current, wanted, minOffset, maxOffset }: Pick<QueuePlan, 'current' | 'wanted' | 'minOffset' | 'maxOffset'>,
  popCursor: number | undefined,
  { direction, offset }: ResetRequest,
): Pick<QueuePlan, 'target' | 'keepsLeases' | 'repeated' | 'skipped'> {
  const within = (queueOffset: number) => Math.min(Math.max(queueOffset, minOffset), maxOffset);
  // A group that shares messages may have finished many behind one that keeps its committed offset back.
  const [from, readEnd] = [within(current), within(popCursor ?? current)];
  if (direction === 'backward' && popCursor !== undefined && offset === undefined && wanted > current)
    return { target: wanted < readEnd ? wanted : current, keepsLeases: true, repeated: Math.max(0, readEnd - wanted), skipped: 0 };
  const isHeld = direction === 'backward' ? wanted > current : direction === 'forward' && wanted < readEnd;
  if (isHeld) return { target: current, keepsLeases: false, repeated: 0, skipped: 0 };
  return { target: wanted, keepsLeases: false, repeated: Math.max(0, readEnd - wanted), skipped: Math.max(0, wanted - from) };
}

/** @param plans those of all brokers of the request @throws InvalidInput for a queue or an offset that does not exist */
export function assertPlace({ queue, offset }: ResetRequest, plans: readonly QueuePlan[]): void {
  if (queue !== undefined && plans.length === 0) throw new InvalidInput('queue', `queue ${queueText(queue)} does not exist`);
  if (offset !== undefined) for (const { minOffset, maxOffset } of plans) ranged('offset', offset, 0, [minOffset, maxOffset]);
}

export const hasNotStarted = (plans: readonly QueuePlan[]): boolean => plans.every(({ current }) => current === 0);

/**
 * A new group may start at the beginning of a queue, where the reset would skip messages, or at its end, where it would miss them without the reset.
 * @throws InvalidInput if the reset is backward, and would have to guess which of the two applies
 */
export function assertStarted({ group, topic, direction }: ResetRequest, plans: readonly QueuePlan[]): void {
  const isAtStake = ({ isOpen, wanted, maxOffset }: QueuePlan) => isOpen && wanted < maxOffset;
  if (direction !== 'backward' || !hasNotStarted(plans) || !plans.some(isAtStake)) return;
  const remedy = 'omit the direction to let it start at that position, or start the group first';
  throw new InvalidInput('direction', `group ${group} has no offsets in ${topic} yet, so it cannot be moved backward: ${remedy}`);
}

export const countsOf = (plans: readonly QueuePlan[]) => ({
  repeated: sumOf(plans, ({ repeated }) => repeated),
  skipped: sumOf(plans, ({ skipped }) => skipped),
});

/** Only a time can lie before the position in one queue, and behind it in another. */
export const mayGoBothWays = ({ direction, timestamp = 0 }: ResetRequest): boolean => direction === undefined && timestamp > 0;

/**
 * @param isPartial whether some queues could not be read. They may be the very ones that the caller wants to replay
 * @returns the error for a reset without a direction, if it would skip messages and may also repeat some
 */
export function directionRefusal(group: string, counts: ReturnType<typeof countsOf>, isPartial = false): InvalidInput | undefined {
  const { repeated, skipped } = counts;
  if (skipped === 0 || (repeated === 0 && !isPartial)) return undefined;
  const effect =
    repeated === 0
      ? `may repeat messages in queues that could not be read, and would skip ${skipped} that ${group} has not finished`
      : `would repeat ${repeated} ${repeated === 1 ? 'message' : 'messages'} and skip ${skipped} that ${group} has not finished`;
  const remedy = 'set the option direction (--direction) to backward to only repeat, to forward to only skip, or to both';
  return new InvalidInput('direction', `no offsets were reset, because the reset ${effect}: ${remedy}`);
}
