import { type BrokerFailure, type GroupProgress, isRetryTopic, PropertyName, type ReceivedMessage } from 'rocketmq-core/client';
import { RETRY_PREFIX, RETRY_REASON, topicOfPopRetry } from 'rocketmq-core/protocol';
import type { MessageFailure, Problem, RetryRow } from '../../api/index.js';
import { problemOf, problemsOf } from '../api-error.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { ttlBySize } from '../cluster/read-cache.js';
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

interface Retries {
  /** The newest first. */
  readonly rows: readonly RetryRow[];
  /** By group. Includes due retries that have no row. */
  readonly counts: ReadonlyMap<string, number>;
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

/** The retries behind the offsets of a group. */
async function dueRetries({ admin }: ClusterView, group: string) {
  const rows: RetryRow[] = [];
  const read = async ({ queue, offsets: { consumerOffset, brokerOffset } }: GroupProgress) => {
    const from = Math.max(consumerOffset, brokerOffset - DUE_PER_QUEUE_MAX);
    for (let offset = from; offset < brokerOffset;) {
      const { messages, nextOffset } = await admin.messages.read(queue, offset);
      rows.push(...messages.map((message) => retryRow(group, message)));
      if (nextOffset <= offset) break;
      offset = nextOffset;
    }
    return from - consumerOffset;
  };
  const queues = (await admin.catalog.progress(group)).items.filter(({ queue }) => isRetryTopic(queue.topic));
  return { rows, unread: (await Promise.all(queues.map(read))).reduce((sum, count) => sum + count, 0) };
}

async function readRetries(view: ClusterView): Promise<Retries> {
  const [delayed, lags] = await Promise.all([delayedRetries(view), view.lags.current()]);
  const problems = problemsOf(delayed, lags);
  const counts = new Map<string, number>();
  const add = (group: string, count: number) => counts.set(group, (counts.get(group) ?? 0) + count);
  for (const { group, topics } of lags.items) for (const { topic, lag } of topics) if (lag > 0 && isRetryTopic(topic)) add(group, lag);
  const readDue = async (group: string) => {
    const due = await dueRetries(view, group).catch((error: unknown) => void problems.push(problemOf(group, error)));
    if (due !== undefined) counts.set(group, due.unread);
    return due?.rows ?? [];
  };
  const due = (await Promise.all([...counts.keys()].slice(0, DUE_GROUPS_MAX).map(readDue))).flat();
  // A consumer commits some seconds after a failure, so earlier attempts of a message may still be behind its offset.
  const attempts = [...due, ...delayed.rows].sort((a, b) => a.storedAt - b.storedAt);
  const rows = [...new Map(attempts.map((row) => [`${row.group} ${row.messageId}`, row])).values()].sort((a, b) => b.storedAt - a.storedAt);
  for (const { group } of rows) add(group, 1);
  return { rows, counts, scanned: delayed.scanned + due.length, truncated: delayed.truncated, problems };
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
