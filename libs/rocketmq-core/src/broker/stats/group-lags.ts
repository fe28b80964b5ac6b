import { isScheduledName, type TopicConfig } from '../../protocol/index.js';
import { mapInSlices, type Clock } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import type { ConsumerTable } from '../clients/consumer-table.js';
import type { OffsetTable, QueuePosition } from '../offsets/offset-table.js';
import type { GroupTable } from '../tables/group-table.js';
import type { TopicTable } from '../tables/topic-table.js';

/** How far a group is behind in a topic. */
export interface GroupLag {
  readonly topic: string;
  readonly group: string;
  readonly messages: number;
  /** When the oldest message that the group has not consumed was stored, ms since the epoch; undefined without one. */
  readonly oldestMs: number | undefined;
  /** Messages that were delivered and not committed. */
  readonly inflight: number;
  /** Messages that were not delivered yet. */
  readonly ready: number;
  /** When the oldest of them was stored; undefined without one. */
  readonly oldestReadyMs: number | undefined;
  /** The two times are not known, because the computation had no time left to read them. */
  readonly lacksTimes?: true;
  /** The group is running without reading the topic. The metrics omit the age of such a backlog, because it would raise the lag alert for ever. */
  readonly isUnsubscribed: boolean;
}

/** Store times by `queueId:queueOffset`. The key is the row of the topic, because a topic that is created again has another row. */
type StoreTimes = Map<TopicConfig | undefined, Map<string, number>>;

/** How long one computation reads store times. Prometheus gives a scrape up after 10 s. */
const READING_MAX_MS = 1000;

/**
 * The messages beyond a group's offset that are not part of its lag: a group that pops has acknowledged them, or retention has removed them.
 * Every figure of the lag subtracts these.
 */
export function doneCountOf(
  position: QueuePosition,
  offsets: Pick<OffsetTable, 'query' | 'popRows'>,
  store: Pick<MessageStore, 'minQueueOffset'>,
): number {
  const row = offsets.popRows.find(position);
  const passed = Math.max(row?.cursor ?? 0, store.minQueueOffset(position.topic, position.queueId));
  return Math.max(0, passed - Math.max(0, offsets.query(position)) - (row?.size ?? 0));
}

export interface LagTables {
  readonly topics: Pick<TopicTable, 'find'>;
  readonly groups: Pick<GroupTable, 'find'>;
  readonly consumers: Pick<ConsumerTable, 'hasUnsubscribed' | 'find'>;
}

const bothExist = (group: string, topic: string, { topics, groups }: LagTables): boolean =>
  topics.find(topic) !== undefined && groups.find(group) !== undefined;

/** Offsets can outlive their subscription, topic or group. A group without members still counts, because it may have crashed. */
export const countsAsLag = (group: string, topic: string, tables: LagTables): boolean =>
  bothExist(group, topic, tables) && !tables.consumers.hasUnsubscribed(group, topic);

/** The last tick of a method with `@Scheduled` may wait forever, which must not raise an alert. */
const isRemovedSchedule = (group: string, { consumers }: LagTables): boolean =>
  isScheduledName(group) && consumers.find(group) === undefined;

const earlier = (a: number | undefined, storedMs = -1): number | undefined => (storedMs > 0 ? Math.min(a ?? Infinity, storedMs) : a);

/** Computes the lag of all groups. */
export class GroupLags {
  private collecting: Promise<readonly GroupLag[]> | undefined;
  /** What the running and the previous computation have used. A group that stands still needs no further read. */
  private times: StoreTimes = new Map();
  private previousTimes: StoreTimes = new Map();
  private readsUntilMs = 0;
  /** Where the previous computation ran out of time. The next one begins there, so that every group gets its turn. */
  private firstIndex = 0;

  constructor(
    private readonly offsets: Pick<OffsetTable, 'pairs' | 'query' | 'queryPulled' | 'popRows'>,
    private readonly store: Pick<MessageStore, 'minQueueOffset' | 'maxQueueOffset' | 'storeTimeAt'>,
    private readonly tables: LagTables,
    private readonly clock: Pick<Clock, 'monotonic' | 'nextTurn'>,
  ) {}

  /** Calls during a computation share its result, so that frequent scrapes do not add reads to a slow disk. @throws OperationFailed `io` */
  collect(): Promise<readonly GroupLag[]> {
    return (this.collecting ??= this.collectAll().finally(() => (this.collecting = undefined)));
  }

  // One read at a time: when thousands of queues lag, each may need the disk, which their consumers need too.
  private async collectAll(): Promise<readonly GroupLag[]> {
    this.previousTimes = this.times;
    this.times = new Map();
    this.readsUntilMs = this.clock.monotonic() + READING_MAX_MS;
    const pairs = this.offsets.pairs();
    const inTurn = [...pairs.slice(this.firstIndex), ...pairs.slice(0, this.firstIndex)];
    const lags = await mapInSlices(this.clock, inTurn, ({ topic, group }) =>
      bothExist(group, topic, this.tables) && !isRemovedSchedule(group, this.tables) ? this.lagOf(topic, group) : undefined,
    );
    const firstUnread = lags.findIndex((lag) => lag?.lacksTimes);
    if (firstUnread > 0) this.firstIndex = (this.firstIndex + firstUnread) % pairs.length;
    return lags.filter((lag) => lag !== undefined);
  }

  /** @returns undefined when the time for reads is over */
  private async storeTimeAt({ topic, queueId }: QueuePosition, queueOffset: number): Promise<number | undefined> {
    const [row, key] = [this.tables.topics.find(topic), `${queueId}:${queueOffset}`];
    const times = this.times.get(row) ?? new Map<string, number>();
    const known = times.get(key) ?? this.previousTimes.get(row)?.get(key);
    if (known === undefined && this.clock.monotonic() > this.readsUntilMs) return undefined;
    const storedMs = known ?? (await this.store.storeTimeAt(topic, queueId, queueOffset));
    if (storedMs > 0) this.times.set(row, times.set(key, storedMs));
    return storedMs;
  }

  private async lagOf(topic: string, group: string): Promise<GroupLag> {
    const { offsets, store } = this;
    let messages = 0;
    let ready = 0;
    let lacksTimes = false;
    let oldestMs: number | undefined;
    let oldestReadyMs: number | undefined;
    const { readQueueNums = 0 } = this.tables.topics.find(topic) ?? {};
    for (let queueId = 0; queueId < readQueueNums; queueId += 1) {
      const position = { group, topic, queueId };
      const committed = Math.max(0, offsets.query(position));
      const offset = Math.max(committed, store.minQueueOffset(topic, queueId));
      const maxOffset = store.maxQueueOffset(topic, queueId);
      // Without a pull since the start of the broker, nothing is known to be in flight.
      const pulled = Math.max(offset, offsets.queryPulled(position));
      const waiting = Math.max(0, maxOffset - pulled);
      const behind = Math.max(0, maxOffset - committed - doneCountOf(position, offsets, store));
      messages += behind;
      ready += waiting + (offsets.popRows.find(position)?.dueCount ?? 0);
      const storedMs = behind > 0 ? await this.storeTimeAt(position, offset) : -1;
      const readyMs = waiting === 0 ? -1 : pulled === offset ? storedMs : await this.storeTimeAt(position, pulled);
      lacksTimes ||= storedMs === undefined || readyMs === undefined;
      oldestMs = earlier(oldestMs, storedMs);
      oldestReadyMs = earlier(oldestReadyMs, readyMs);
    }
    const isUnsubscribed = this.tables.consumers.hasUnsubscribed(group, topic);
    return {
      topic,
      group,
      messages,
      oldestMs,
      inflight: messages - ready,
      ready,
      oldestReadyMs,
      isUnsubscribed,
      ...(lacksTimes && { lacksTimes }),
    };
  }
}
