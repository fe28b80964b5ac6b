import type { MessageQueue } from '../../protocol/index.js';
import { ranged, parseSwitches } from '../config/ranges.js';
import { InvalidInput } from '../errors.js';
import { queueText } from '../message-queues.js';
import type { AdminCall } from './admin-call.js';
import { acrossBrokers, type ClusterResult, mapConcurrently } from './cluster-result.js';
import type { OffsetReset, ResetOptions } from './offset-reset.js';
import { gapEndOf } from './reset-gap.js';
import { sumOf } from './rows.js';
import type { StoreReader } from './store-reader.js';

export interface QueueReset {
  readonly queue: MessageQueue;
  /** The committed offset; 0 when the group has none. */
  readonly current: number;
  readonly target: number;
  readonly minOffset: number;
  readonly maxOffset: number;
}

/** The effect of a reset. The counts include messages that the group's filter excludes. */
export interface ResetPreview extends ClusterResult<QueueReset> {
  /** Stored messages that the group would receive again. */
  readonly repeated: number;
  /** Stored messages that the group would never receive. */
  readonly skipped: number;
  /**
   * Set if the time of the reset lies before the oldest message, because retention has deleted earlier ones. The group would receive all messages
   * only from this later time on, in milliseconds since the epoch.
   */
  readonly expiredBefore?: number;
}

export async function previewReset(
  { call, store, resets }: { readonly call: AdminCall; readonly store: StoreReader; readonly resets: Pick<OffsetReset, 'storesResets'> },
  group: string,
  topic: string,
  options: ResetOptions,
): Promise<ResetPreview> {
  const { to = 'last', force = true, queue: only, offset, brokerNames, ...limits } = parseSwitches(options, ['force']);
  const timestamp = to === 'last' ? undefined : ranged('to', to, 0, [0, Number.MAX_SAFE_INTEGER]);
  if (offset !== undefined && only === undefined) throw new InvalidInput('offset', 'the offset option requires the queue option');
  const chosen = only === undefined ? brokerNames : [only.brokerName];
  const brokers = (await store.brokersOf(topic, limits)).filter(({ brokerName }) => chosen?.includes(brokerName) ?? true);
  const gapEnds: number[] = [];
  const { items, failures } = await acrossBrokers(brokers, async ({ address }) => {
    const queues = (await store.queues(address, topic, limits)).filter(({ queue }) => !only || queue.queueId === only.queueId);
    const mayAdvance = force || (await resets.storesResets(address, limits));
    const rows = await mapConcurrently(queues, async ({ queue, minOffset, maxOffset }) => {
      const target = offset ?? (timestamp === undefined ? maxOffset : await store.offsetAt(address, queue, timestamp, limits));
      const current = await store.committed(address, queue, group, limits);
      return { queue, current, target: mayAdvance ? target : Math.min(target, current), minOffset, maxOffset };
    });
    const timeMs = offset === undefined ? timestamp : undefined;
    const gapEnd = timeMs === undefined ? undefined : await gapEndOf(call, { address, timeMs, queues: rows }, limits);
    if (gapEnd !== undefined) gapEnds.push(gapEnd);
    return rows;
  });
  if (only !== undefined && items.length + failures.length === 0)
    throw new InvalidInput('queue', `queue ${queueText(only)} does not exist`);
  if (offset !== undefined) for (const { minOffset, maxOffset } of items) ranged('offset', offset, 0, [minOffset, maxOffset]);
  const moves = items.map(({ current, target, minOffset, maxOffset }) => target - Math.min(Math.max(current, minOffset), maxOffset));
  const counts = { repeated: sumOf(moves, (move) => Math.max(0, -move)), skipped: sumOf(moves, (move) => Math.max(0, move)) };
  return { items, failures, ...counts, ...(gapEnds.length > 0 && { expiredBefore: Math.max(...gapEnds) }) };
}
