import { type MessageQueue, popRetryTopics, retryTopic, topicProblem } from '../../protocol/index.js';
import type { AdminCall } from './admin-call.js';
import { ClusterAdmin } from './cluster.js';
import { acrossBrokers, type BrokerAddress, type ClusterResult } from './cluster-result.js';
import { DelayedAdmin } from './delayed.js';
import type { GroupAdmin } from './groups.js';
import { backlogOf } from './queue-lags.js';
import { gapEndOf } from './reset-gap.js';
import { assertPlace, assertStarted, countsOf, directionRefusal, mayGoBothWays, planAt, type ResetRequest } from './reset-plan.js';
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
  /** Whether `reset` would be refused, because it has no `direction` and would both repeat and skip messages. */
  readonly needsDirection: boolean;
  /** The retries that the group would still receive after it has skipped messages, including those of its other topics. 0 for a reset that only repeats. */
  readonly waitingRetries: number | 'unknown';
  /**
   * Set if the time of the reset lies before the oldest message, because retention has deleted earlier ones. The group would receive all messages
   * only from this later time on, in milliseconds since the epoch.
   */
  readonly expiredBefore?: number;
}

interface PreviewParts {
  readonly call: AdminCall;
  readonly store: StoreReader;
  readonly groups: GroupAdmin;
}

export async function previewReset(parts: PreviewParts, request: ResetRequest): Promise<ResetPreview> {
  const { call, store } = parts;
  const { group, topic, timestamp: timeMs, queue: only, limits } = request;
  const chosen = only === undefined ? request.brokerNames : [only.brokerName];
  const brokers = (await store.brokersOf(topic, limits)).filter(({ brokerName }) => chosen?.includes(brokerName) ?? true);
  const gapEnds: number[] = [];
  const { items: plans, failures } = await acrossBrokers(brokers, async ({ address }) => {
    const queues = await planAt(store, address, request);
    const gapEnd = timeMs === undefined ? undefined : await gapEndOf(call, { address, timeMs, queues }, limits);
    if (gapEnd !== undefined) gapEnds.push(gapEnd);
    return queues;
  });
  if (failures.length === 0) {
    assertPlace(request, plans);
    assertStarted(request, plans);
  }
  const counts = countsOf(plans);
  const answering = brokers.filter(({ address }) => !failures.some((failure) => failure.address === address));
  return {
    items: plans.map(({ queue, current, target, minOffset, maxOffset }) => ({ queue, current, target, minOffset, maxOffset })),
    failures,
    ...counts,
    needsDirection: mayGoBothWays(request) && directionRefusal(group, counts) !== undefined,
    waitingRetries: counts.skipped > 0 || isToEnd(request) ? await waitingRetries(parts, answering, request) : 0,
    ...(gapEnds.length > 0 && { expiredBefore: Math.max(...gapEnds) }),
  };
}

/** A group whose messages have all failed has no backlog, but whoever skips to the end expects it to fall silent. */
const isToEnd = ({ timestamp, offset, direction }: ResetRequest): boolean =>
  (timestamp ?? offset) === undefined && direction !== 'backward';

async function waitingRetries(
  { call, store, groups }: PreviewParts,
  brokers: readonly BrokerAddress[],
  { group, topic, limits }: ResetRequest,
): Promise<number | 'unknown'> {
  const [owner, resetTopic] = [call.nameInCluster(group), call.nameInCluster(topic)];
  const topics = [retryTopic(owner), ...popRetryTopics(owner, resetTopic)].filter((name) => topicProblem(name) === undefined);
  const delayed = new DelayedAdmin(call, store, new ClusterAdmin(call));
  const { items, failures } = await acrossBrokers(brokers, async ({ address }) => {
    const counts = [await delayed.countFor(retryTopic(owner), address, limits)];
    for (const name of topics) {
      if (name === resetTopic || (await store.queues(address, name, limits)).length === 0) continue;
      counts.push(sumOf(await groups.backlogAt(address, group, name, limits), ({ offsets }) => backlogOf(offsets).lag));
    }
    return counts;
  });
  return failures.length > 0 ? 'unknown' : sumOf(items, (count) => count);
}
