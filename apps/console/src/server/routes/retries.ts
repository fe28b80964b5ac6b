import type { BrokerFailure, GroupProgress, ReceivedMessage } from 'rocketmq-core/client';
import { isRetryTopic, PropertyName, RETRY_PREFIX, RETRY_REASON, topicOfPopRetry } from 'rocketmq-core/internal/protocol';
import type { MessageFailure, Problem, RetryRow } from '../../api/index.js';
import { problemOf, problemsOf } from '../api-error.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { ttlBySize } from '../cluster/read-cache.js';
import { liveFirst } from './group-survey.js';
import { messageRow } from './message-rows.js';

const SCAN_MAX = 10_000;
const PAGE = 1000;
/** Pages of large messages are shorter. */
const PAGES_MAX = 10;
const TTL_MS_PER_MESSAGE = 10;
/** For few but large messages: a result lasts this many times as long as its read took. */
const TTL_PER_READ_TIME = 10;
/** Reading due retries takes requests for each group, so beyond these limits they are only counted. */
const DUE_GROUPS_MAX = 20;
const DUE_PER_QUEUE_MAX = 128;
/** The longest pause between two attempts, by default. */
const PAUSE_MAX_MS = 7_200_000;

const isPopRetry = (group: string, topic: string) => topicOfPopRetry(group, topic) !== undefined;

interface Retries {
  /** The newest first. */
  readonly rows: readonly RetryRow[];
  /** By group. Includes due retries that have no row. */
  readonly counts: ReadonlyMap<string, number>;
  /** The time of the last retry, for groups that may have retries which their broker does not report. */
  readonly retriedAt: ReadonlyMap<string, number>;
  readonly scanned: number;
  /** Whether the counts may be too low. */
  readonly truncated: boolean;
  readonly problems: readonly Problem[];
}

/** @returns undefined unless the message is in a retry topic, or waits for one */
export function retryOf({ queue, properties, reconsumeTimes }: ReceivedMessage): MessageFailure | undefined {
  const topic = [queue.topic, properties.get(PropertyName.REAL_TOPIC) ?? ''].find(isRetryTopic);
  if (topic === undefined || reconsumeTimes === 0) return undefined;
  const popper = properties.get(PropertyName.ORIGIN_GROUP) ?? '';
  const popped = topicOfPopRetry(popper, topic);
  const group = popped === undefined ? topic.slice(RETRY_PREFIX.length) : popper;
  return { kind: 'retry', group, originTopic: popped ?? properties.get(PropertyName.RETRY_TOPIC), reason: properties.get(RETRY_REASON) };
}

function retryRow(group: string, message: ReceivedMessage, dueAt?: number): RetryRow {
  const { properties, queue } = message;
  const topic = topicOfPopRetry(group, queue.topic) ?? properties.get(PropertyName.RETRY_TOPIC) ?? message.topic;
  return { ...messageRow(message), group, topic, reason: properties.get(RETRY_REASON), dueAt };
}

async function delayedRetries({ admin }: ClusterView) {
  const rows: RetryRow[] = [];
  const failures: BrokerFailure[] = [];
  let cursor: string | undefined;
  for (let pages = 1, scanned = 0; ; pages++) {
    const page = await admin.delayed.retries({ cursor, limit: PAGE, scanMax: SCAN_MAX - scanned });
    rows.push(...page.items.map(({ message, topic, dueAt }) => retryRow(topic.slice(RETRY_PREFIX.length), message, dueAt)));
    failures.push(...page.failures);
    scanned += page.scanned;
    cursor = page.cursor;
    if (page.ended !== 'limit' || scanned >= SCAN_MAX || pages === PAGES_MAX)
      return { rows, failures, scanned, truncated: cursor !== undefined };
  }
}

/** The unfinished messages of a retry queue. */
async function queuedRetries({ admin }: ClusterView, group: string, { queue, offsets }: GroupProgress) {
  const { consumerOffset, pullOffset, brokerOffset, leases, leaseCount = 0 } = offsets;
  // A popped message spends its pause under a lease. The other popped ones are finished, although the offset may not have passed them.
  const leaseEnds = new Map(leases?.map(({ queueOffset, untilMs }) => [queueOffset, untilMs]));
  const waiting = Math.max(0, brokerOffset - (leases === undefined ? consumerOffset : pullOffset));
  const length = Math.min(waiting, DUE_PER_QUEUE_MAX);
  const wanted = new Set([...leaseEnds.keys(), ...Array.from({ length }, (_, index) => brokerOffset - length + index)]);
  const rowOf = (message: ReceivedMessage): RetryRow => {
    const untilMs = leaseEnds.get(message.queueOffset);
    if (untilMs === undefined) return retryRow(group, message);
    // The stored message does not count the delivery that began its lease.
    return { ...retryRow(group, message, untilMs > 0 ? untilMs : undefined), reconsumeTimes: message.reconsumeTimes + 1 };
  };
  const rows: RetryRow[] = [];
  let readTo = 0;
  for (const offset of wanted) {
    if (offset < readTo) continue;
    const { messages, nextOffset } = await admin.messages.read(queue, offset, { lazyBodies: true });
    rows.push(...messages.filter(({ queueOffset }) => wanted.has(queueOffset)).map(rowOf));
    if (nextOffset <= offset) break;
    readTo = nextOffset;
  }
  return { rows, unread: leaseCount + waiting - wanted.size };
}

/** The retries in the retry topics of a group. */
async function dueRetries(view: ClusterView, group: string) {
  const queues = (await view.admin.catalog.progress(group, { withLeases: true })).items.filter(({ queue }) => isRetryTopic(queue.topic));
  const found = await Promise.all(queues.map((progress) => queuedRetries(view, group, progress)));
  // Apache's offset passes a message when it is popped, so the time of the last retry is the only sign of those that pause.
  const opaque = queues.filter(({ queue, offsets }) => isPopRetry(group, queue.topic) && offsets.leases === undefined);
  const lastMs = Math.max(0, ...opaque.map(({ offsets }) => offsets.lastTimestamp));
  return {
    rows: found.flatMap(({ rows }) => rows),
    unread: found.reduce((sum, { unread }) => sum + unread, 0),
    retriedAt: lastMs > 0 && view.clock.now() - lastMs < PAUSE_MAX_MS ? lastMs : undefined,
  };
}

async function readRetries(view: ClusterView): Promise<Retries> {
  const [delayed, lags] = await Promise.all([delayedRetries(view), view.lags.current()]);
  const problems = problemsOf(delayed, lags);
  const counts = new Map<string, number>();
  const add = (group: string, count: number) => counts.set(group, (counts.get(group) ?? 0) + count);
  for (const { group, topics } of lags.items) for (const { topic, lag } of topics) if (lag > 0 && isRetryTopic(topic)) add(group, lag);
  for (const { group, topics } of lags.items) if (topics.some(({ topic }) => isPopRetry(group, topic))) add(group, 0);
  const retriedAt = new Map<string, number>();
  const readDue = async (group: string) => {
    const due = await dueRetries(view, group).catch((error: unknown) => void problems.push(problemOf(group, error)));
    if (due !== undefined) counts.set(group, due.unread);
    if (due?.retriedAt !== undefined) retriedAt.set(group, due.retriedAt);
    return due?.rows ?? [];
  };
  const retrying = await liveFirst(
    view,
    Array.from(counts.keys(), (group) => ({ group })),
    DUE_GROUPS_MAX,
  );
  const due = (await Promise.all(retrying.slice(0, DUE_GROUPS_MAX).map(({ group }) => readDue(group)))).flat();
  // A consumer commits some seconds after a failure, so earlier attempts of a message may still be behind its offset.
  const attempts = [...due, ...delayed.rows].sort((a, b) => a.storedAt - b.storedAt);
  const rows = [...new Map(attempts.map((row) => [`${row.group} ${row.messageId}`, row])).values()].sort((a, b) => b.storedAt - a.storedAt);
  for (const { group } of rows) add(group, 1);
  return { rows, counts, retriedAt, scanned: delayed.scanned + due.length, truncated: delayed.truncated, problems };
}

/** The messages of all groups that have failed and will come again. No broker counts them by group, so they are read. */
export function currentRetries(view: ClusterView): Promise<Retries> {
  const startedMs = view.clock.monotonic();
  return view.cache.read(
    'retries',
    () => readRetries(view),
    ({ scanned }) => Math.max(ttlBySize(scanned, TTL_MS_PER_MESSAGE), ttlBySize(view.clock.monotonic() - startedMs, TTL_PER_READ_TIME)),
  );
}
