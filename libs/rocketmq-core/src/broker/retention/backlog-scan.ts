import type { SqlFilterTable } from '../../filter/index.js';
import { decodeRecord, isRetryTopic, isScheduledName, lengthOf, printProperties, retryTopic, type Span } from '../../protocol/index.js';
import { forEachInSlices, nextTurn, type Clock } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import { filterOf, isTagExpression } from '../filtering/tag-filter.js';
import type { OffsetTable, QueuePosition } from '../offsets/offset-table.js';
import { keyOf } from '../offsets/queue-position.js';
import type { TopicTable } from '../tables/topic-table.js';
import { allSubscriptions, isRead, liveEntries, type Subscription, type SubscriptionParts } from './subscriptions.js';

/** Messages of a topic that a group has not consumed. */
export interface Backlog {
  readonly group: string;
  readonly topic: string;
  readonly count: number;
}

/** What a group has not consumed of one queue, in the part of the log that was scanned. */
export interface QueueBacklog extends QueuePosition, Backlog, Pick<Subscription, 'filters'> {
  /** They include the messages that the filters exclude, whereas `count` does not. */
  readonly spans: readonly Span[];
  /** The first offset after that part of the log. */
  readonly end: number;
}

export interface BacklogParts extends SubscriptionParts {
  readonly topics: Pick<TopicTable, 'find'>;
  readonly store: Pick<MessageStore, 'queueIdsOf' | 'maxQueueOffset' | 'offsetsBefore' | 'entriesOf' | 'findRecord'>;
  readonly offsets: Pick<OffsetTable, 'pairs' | 'ofTopic' | 'query' | 'popRows'>;
  readonly expressions: Pick<SqlFilterTable, 'compile'>;
  readonly clock: Pick<Clock, 'monotonic' | 'nextTurn'>;
}

type QueueEntry = Awaited<ReturnType<MessageStore['entriesOf']>>[number];

interface LaggingQueue {
  readonly topic: string;
  readonly queueId: number;
  /** The lowest offset of the groups. */
  queueOffset: number;
  readonly readers: Pick<Subscription, 'group' | 'filters'>[];
}

const ENTRIES_MAX = 4096;

/** The entries of a queue at these offsets, in pages. @throws OperationFailed `io` */
export async function* entriesIn(
  { topic, queueId, spans }: Pick<QueueBacklog, 'topic' | 'queueId' | 'spans'>,
  { store, clock }: Pick<BacklogParts, 'store' | 'clock'>,
): AsyncGenerator<readonly QueueEntry[]> {
  for (const { from, to } of spans)
    for (let at = from; at < to;) {
      const entries = await store.entriesOf(topic, queueId, { from: at, countMax: Math.min(ENTRIES_MAX, to - at) });
      yield entries;
      at += Math.max(1, entries.length);
      await nextTurn(clock);
    }
}

/** The queues of each group and topic that has a backlog. */
export const bySubscription = (queues: readonly QueueBacklog[]): (Backlog & { readonly queues: readonly QueueBacklog[] })[] =>
  [...Map.groupBy(queues, ({ topic, group }) => keyOf(topic, group)).values()]
    .map((own) => ({
      group: own[0]?.group ?? '',
      topic: own[0]?.topic ?? '',
      count: own.reduce((sum, { count }) => sum + count, 0),
      queues: own,
    }))
    .filter(({ count }) => count > 0);

/** Finds the messages that groups wait for. Its methods throw OperationFailed `io`. */
export class BacklogScan {
  /** The filtered counts of the last scan. A kept file is scanned every few seconds, and only a change has to be read again. */
  private counts = new Map<string, number>();

  constructor(private readonly parts: BacklogParts) {}

  /** Searches each queue once, however many groups read it. */
  async before(physicalEnd: number): Promise<QueueBacklog[]> {
    const { clock, store } = this.parts;
    const backlogs: QueueBacklog[] = [];
    const counts = new Map<string, number>();
    await forEachInSlices(clock, await this.laggingQueues(), async (queue) => {
      const { topic, queueId } = queue;
      const span = await store.offsetsBefore(physicalEnd, queue);
      await forEachInSlices(clock, span.to > span.from ? queue.readers : [], async ({ group, filters }) => {
        const spans = this.unconsumedIn(span, { group, topic, queueId });
        if (spans.length === 0) return;
        const backlog = { group, topic, queueId, filters, spans, end: span.to, count: lengthOf(spans) };
        if (filters.length > 0) {
          const key = JSON.stringify([physicalEnd, backlog]);
          backlog.count = this.counts.get(key) ?? (await this.countMatches(backlog));
          counts.set(key, backlog.count);
        }
        backlogs.push(backlog);
      });
    });
    this.counts = counts;
    return backlogs;
  }

  /** The entries of the messages that the group's filters admit, in pages. */
  async *entriesOf(backlog: QueueBacklog): AsyncGenerator<readonly QueueEntry[]> {
    const { store, expressions } = this.parts;
    const byTag = backlog.filters.filter(({ expressionType }) => isTagExpression(expressionType));
    const tagFilters = byTag.map(({ expression }) => filterOf({ subString: expression, classFilterMode: false, codeSet: [] }));
    const sqlFilters = backlog.filters.filter((one) => !byTag.includes(one)).map(({ expression }) => expressions.compile(expression));
    const matchesSql = async ({ physicalOffset }: QueueEntry) => {
      const record = await store.findRecord(physicalOffset);
      const text = record && printProperties(decodeRecord(record).properties);
      return text === undefined || sqlFilters.some((one) => one.kind === 'refused' || one.filter.matches(text));
    };
    for await (const entries of entriesIn(backlog, this.parts)) {
      const matching: QueueEntry[] = [];
      for (const entry of entries) {
        const hasTag = backlog.filters.length === 0 || tagFilters.some((matches) => matches?.(entry.tagsCode) ?? true);
        // In doubt, the group waits for the message.
        if (hasTag || (sqlFilters.length > 0 && (await matchesSql(entry).catch(() => true)))) matching.push(entry);
      }
      yield matching;
    }
  }

  private async countMatches(backlog: QueueBacklog): Promise<number> {
    let count = 0;
    for await (const { length } of this.entriesOf(backlog)) count += length;
    return count;
  }

  /** As in the lag, a queue in which the group has no offset counts from its start. */
  private async laggingQueues(): Promise<Iterable<LaggingQueue>> {
    const { offsets, store, clock } = this.parts;
    const waiting = new Map<string, Subscription>();
    const isAbandoned = ({ group, topic }: Subscription) => isScheduledName(group) && !isRead(group, topic, this.parts);
    for (const one of allSubscriptions(this.parts).filter((each) => !each.isBroadcast && !isAbandoned(each)))
      // A group can stop before it has an offset in its retry topic.
      for (const topic of [one.topic, retryTopic(one.group)]) waiting.set(keyOf(topic, one.group), { ...one, topic });
    const queues = new Map<string, LaggingQueue>();
    await forEachInSlices(clock, waiting.values(), (subscription) => {
      const { group, topic } = subscription;
      let filters: Subscription['filters'] | undefined;
      for (const queueId of this.queueIdsOf(subscription)) {
        const queueOffset = Math.max(0, offsets.query({ group, topic, queueId }));
        if (queueOffset >= store.maxQueueOffset(topic, queueId)) continue;
        const key = `${queueId} ${topic}`;
        const queue = queues.get(key) ?? { topic, queueId, queueOffset, readers: [] };
        queues.set(key, queue);
        queue.queueOffset = Math.min(queue.queueOffset, queueOffset);
        queue.readers.push({ group, filters: (filters ??= this.filtersOf(subscription)) });
      }
    });
    return queues.values();
  }

  /** A group also waits for a queue that it cannot read at present, if that queue takes messages or the group has read it before. */
  private queueIdsOf({ group, topic }: Subscription): number[] {
    const { offsets, store, topics } = this.parts;
    const config = topics.find(topic);
    if (config === undefined) return [];
    const count = Math.max(config.readQueueNums, config.writeQueueNums);
    return store.queueIdsOf(topic).filter((queueId) => queueId < count || offsets.query({ group, topic, queueId }) >= 0);
  }

  /** A running group skips what its present members do not subscribe to. @returns no filter if every message matches */
  private filtersOf({ group, topic, filters: stored }: Subscription): Subscription['filters'] {
    if (isRetryTopic(topic)) return [];
    const filters = isRead(group, topic, this.parts) ? liveEntries(group, this.parts).filter((entry) => entry.topic === topic) : stored;
    return filters.some(({ expression }) => ['*', ''].includes(expression)) ? [] : filters;
  }

  /** Below the cursor of a group that pops, only the leased messages are unconsumed. */
  private unconsumedIn({ from, to }: Span, position: QueuePosition): Span[] {
    const { offsets } = this.parts;
    const row = offsets.popRows.find(position);
    const leased = [...(row?.leases() ?? [])].filter(({ queueOffset }) => queueOffset >= from && queueOffset < to);
    const unread = { from: Math.max(from, row?.cursor ?? offsets.query(position)), to };
    return [...leased.map(({ queueOffset }) => ({ from: queueOffset, to: queueOffset + 1 })), ...(unread.from < to ? [unread] : [])];
  }
}
