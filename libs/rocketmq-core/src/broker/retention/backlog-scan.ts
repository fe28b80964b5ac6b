import {
  isBrokerGroup,
  isDlqTopic,
  isPredefinedGroup,
  isSystemTopic,
  REDRIVE_SUFFIX,
  retryTopic,
  type Span,
  TRANS_CHECK_MAX_TIME_TOPIC,
} from '../../protocol/index.js';
import { forEachInSlices, type Clock } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import type { ConsumerTable } from '../clients/consumer-table.js';
import type { OffsetTable, QueuePosition } from '../offsets/offset-table.js';
import { keyOf } from '../offsets/queue-position.js';
import type { GroupTable } from '../tables/group-table.js';
import type { TopicTable } from '../tables/topic-table.js';

/** Messages of a topic that a group has not consumed. The count includes those that the group's filter excludes. */
export interface Backlog {
  readonly group: string;
  readonly topic: string;
  readonly count: number;
}

export interface BacklogParts {
  readonly topics: Pick<TopicTable, 'find'>;
  readonly groups: Pick<GroupTable, 'find'>;
  readonly store: Pick<MessageStore, 'maxQueueOffset' | 'offsetsBefore'>;
  readonly offsets: Pick<OffsetTable, 'pairs' | 'ofTopic' | 'query' | 'popRows'>;
  readonly consumers: Pick<ConsumerTable, 'hasUnsubscribed' | 'find'>;
  readonly config: { readonly fileReservedTime: number };
  readonly clock: Pick<Clock, 'monotonic' | 'nextTurn'>;
}

const HOUR_MS = 3_600_000;
/** Six hours of the default retention time. */
const STARTING_SHARE = 1 / 12;

/** Whether the offsets of the group in this topic are those of consumers, and not the progress of the broker or of a tool. */
export const isConsumption = (group: string, topic: string): boolean =>
  !isBrokerGroup(group) &&
  !isPredefinedGroup(group) &&
  !(isDlqTopic(topic) && group.endsWith(REDRIVE_SUFFIX)) &&
  (!isSystemTopic(topic) || topic === TRANS_CHECK_MAX_TIME_TOPIC);

/** Whether the running members of a group leave its offsets in a topic where they are. A broadcasting group may have had offsets before. */
export const isUnread = (group: string, topic: string, { consumers }: Pick<BacklogParts, 'consumers'>): boolean =>
  consumers.hasUnsubscribed(group, topic) || consumers.find(group)?.messageModel === 'BROADCASTING';

/** The members of a group may read different topics, and start one after the other. So a group has to run for a while before it has dropped one. */
export function hasDropped(group: string, topic: string, parts: Pick<BacklogParts, 'consumers' | 'clock' | 'config'>): boolean {
  const runningMs = parts.clock.monotonic() - (parts.consumers.find(group)?.sinceMs ?? Infinity);
  return runningMs >= parts.config.fileReservedTime * HOUR_MS * STARTING_SHARE && isUnread(group, topic, parts);
}

interface LaggingQueue {
  readonly topic: string;
  readonly queueId: number;
  /** The lowest offset of the groups. */
  queueOffset: number;
  readonly groups: string[];
}

/** The backlogs in the part of the log before a physical offset. Searches each queue once, however many groups read it. @throws OperationFailed `io` */
export async function backlogsBefore(physicalEnd: number, parts: BacklogParts): Promise<Backlog[]> {
  const backlogs = new Map<string, Backlog>();
  await forEachInSlices(parts.clock, await laggingQueues(parts), async (queue) => {
    const { topic, queueId } = queue;
    const span = await parts.store.offsetsBefore(physicalEnd, queue);
    if (span.to <= span.from) return;
    await forEachInSlices(parts.clock, queue.groups, (group) => {
      const key = keyOf(topic, group);
      const count = unconsumedIn(span, { group, topic, queueId }, parts) + (backlogs.get(key)?.count ?? 0);
      if (count > 0) backlogs.set(key, { group, topic, count });
    });
  });
  return [...backlogs.values()];
}

/** As in the lag, a queue in which the group has no offset counts from its start. */
async function laggingQueues(parts: BacklogParts): Promise<Iterable<LaggingQueue>> {
  const { offsets, store, topics, groups } = parts;
  const queues = new Map<string, LaggingQueue>();
  const add = (group: string, topic: string) => {
    const queueCount = groups.find(group) !== undefined && !hasDropped(group, topic, parts) ? (topics.find(topic)?.readQueueNums ?? 0) : 0;
    const committed = offsets.ofTopic(group, topic);
    for (let queueId = 0; queueId < queueCount; queueId += 1) {
      const queueOffset = committed?.get(queueId) ?? 0;
      if (queueOffset >= store.maxQueueOffset(topic, queueId)) continue;
      const key = `${queueId} ${topic}`;
      const queue = queues.get(key) ?? { topic, queueId, queueOffset, groups: [] };
      queues.set(key, queue);
      queue.queueOffset = Math.min(queue.queueOffset, queueOffset);
      queue.groups.push(group);
    }
  };
  const seen = new Set<string>();
  await forEachInSlices(parts.clock, offsets.pairs(), ({ group, topic }) => {
    if (!isConsumption(group, topic)) return;
    add(group, topic);
    // A group can stop before it has an offset in its retry topic.
    if (!seen.has(group) && offsets.ofTopic(group, retryTopic(group)) === undefined) add(group, retryTopic(group));
    seen.add(group);
  });
  return queues.values();
}

/** Below the cursor of a group that pops, only the leased messages are unconsumed. */
function unconsumedIn({ from, to }: Span, position: QueuePosition, { offsets }: BacklogParts): number {
  const row = offsets.popRows.find(position);
  const leased = [...(row?.leases() ?? [])].filter(({ queueOffset }) => queueOffset >= from && queueOffset < to);
  return leased.length + Math.max(0, to - Math.max(from, row?.cursor ?? offsets.query(position)));
}
