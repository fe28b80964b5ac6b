import { ProtocolViolation, readInt64 } from '../../base/index.js';
import {
  DelayOffsetSerializeWrapper,
  DELETED_BEFORE,
  GetAllDelayOffset,
  GetTimerCheckPoint,
  GetTimerMetrics,
  GetTopicStatsInfo,
  isRetryTopic,
  parseDelayLevels,
  PropertyName,
  SCHEDULE_TOPIC,
  TIMER_TOPIC,
  TimerMetricsSerializeWrapper,
} from '../../protocol/index.js';
import { compareText } from '../message-queues.js';
import type { ReceivedMessage } from '../message-types.js';
import { storedMessage } from '../received-message.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import { type ClusterResult, unlessCallRefused } from './cluster-result.js';
import type { ClusterAdmin } from './cluster.js';
import type { MessagePage, ScanOptions, ScanRange } from './message-scan.js';
import type { QueueRange, StoreReader } from './store-reader.js';
import { destinationOf, scanWaiting, type WaitingOptions } from './waiting-scan.js';

/** The delayed messages of one broker, retries included. */
export interface DelayedCounts {
  readonly brokerName: string;
  readonly levels: readonly { readonly level: number; readonly delayMs: number; readonly waiting: number }[];
  /** The topics with messages in the timer. Undefined when the broker has no timer. */
  readonly timers: readonly { readonly topic: string; readonly waiting: number }[] | undefined;
}

export interface DelayedMessage {
  /** As it is stored in the system topic. */
  readonly message: ReceivedMessage;
  /** The topic that will receive the message, by its name in the cluster. */
  readonly topic: string;
  /** Milliseconds since the epoch. */
  readonly dueAt: number;
  /** Undefined for a message in the timer. */
  readonly level: number | undefined;
}

export interface DelayedFilter {
  readonly withLevels: boolean;
  readonly matches?: (message: ReceivedMessage) => boolean;
}

interface LevelRange extends QueueRange {
  readonly level: number;
  readonly delayMs: number;
}

const VERIFIED_MAX = 1024;
/** The default of `timerPrecisionMs`. */
const TICK_LENGTH_MS = 1000;

type Settings = ReadonlyMap<string, string>;

const hasTimer = (settings: Settings) => settings.get('timerWheelEnable') === 'true';

/** Messages that wait for a delay level or a time. Every method throws OperationFailed when no name server answers. */
export class DelayedAdmin {
  constructor(
    private readonly call: AdminCall,
    private readonly store: StoreReader,
    private readonly cluster: ClusterAdmin,
  ) {}

  /** Counts without reading messages. */
  async counts(limits: AdminCallLimits = {}): Promise<ClusterResult<DelayedCounts>> {
    return this.call.across({}, limits, async ({ brokerName, address }) => {
      const settings = await this.cluster.settings(address, limits);
      const ranges = await this.levelRanges(address, settings, limits);
      const levels = ranges.map(({ level, delayMs, from, to }) => ({ level, delayMs, waiting: Math.max(0, to - from) }));
      return [{ brokerName, levels, timers: hasTimer(settings) ? await this.timerCounts(address, limits) : undefined }];
    });
  }

  /** The waiting messages, last stored first. Messages that the timer has delivered count towards `scanMax`. @throws InvalidInput */
  list(options: WaitingOptions = {}): Promise<MessagePage<DelayedMessage>> {
    return scanWaiting(this.call, this.store, options, async ({ address }) => {
      const settings = await this.cluster.settings(address, options);
      return this.scanRanges(address, settings, hasTimer(settings), options);
    });
  }

  /** The failed messages of all groups that wait for their next attempt, last stored first. `topic` is the retry topic. @throws InvalidInput */
  retries(options: ScanOptions = {}): Promise<MessagePage<DelayedMessage>> {
    return scanWaiting(this.call, this.store, options, ({ address }) => this.retryRanges(address, options));
  }

  /** Counts the waiting messages of one broker by reading them. @internal */
  async countAt(address: string, { withLevels, matches, ...limits }: DelayedFilter & AdminCallLimits): Promise<number> {
    const settings = await this.cluster.settings(address, limits);
    const ranges = await this.scanRanges(address, settings, hasTimer(settings), limits);
    return this.countIn(withLevels ? ranges : ranges.filter(({ queue }) => queue.topic !== SCHEDULE_TOPIC), matches, limits);
  }

  /**
   * Counts the messages that wait for one topic. The timer's own count includes those of a deleted topic of this name, and subtracts a
   * repeated recall twice. A small one is therefore replaced by reading the timer's queue. @internal
   */
  async countFor(topic: string, address: string, limits: AdminCallLimits): Promise<number> {
    const settings = await this.cluster.settings(address, limits);
    const count = (ranges: readonly ScanRange<DelayedMessage>[]) => this.countIn(ranges, (one) => destinationOf(one) === topic, limits);
    const inLevels = await count(await this.scanRanges(address, settings, false, limits));
    if (!hasTimer(settings)) return inLevels;
    // The timer counts a message only when it has read it from its queue.
    const queues = this.withoutDiscarded(await this.timerRanges(address, settings, limits), limits);
    const behind = Number((await this.cluster.runtimeInfo(address, limits)).get('timerOffsetBehind') ?? 0);
    const reported = (await this.timerMetrics(address, limits)).get(topic)?.count;
    if (reported !== undefined) return inLevels + (reported > VERIFIED_MAX ? reported : await count(queues));
    return inLevels + (await count(queues.map((range) => ({ ...range, from: Math.max(range.from, range.to - behind) }))));
  }

  /** Counts the retries of one topic's messages that are not due yet, by their retry topic. @internal */
  async retriesFrom(topic: string, address: string, limits: AdminCallLimits): Promise<ReadonlyMap<string, number>> {
    const counts = new Map<string, number>();
    for (const range of await this.retryRanges(address, limits))
      for await (const record of this.store.read(range, limits)) {
        const isOfTopic = record.properties.get(PropertyName.RETRY_TOPIC) === topic;
        const retry = isOfTopic ? await range.select(storedMessage(record, range.queue)) : undefined;
        if (retry !== undefined) counts.set(retry.topic, (counts.get(retry.topic) ?? 0) + 1);
      }
    return counts;
  }

  /** Whether the broker will discard a delayed message, because its topic has been deleted since it was sent. @internal */
  async isDiscarded(message: ReceivedMessage, limits: AdminCallLimits = {}): Promise<boolean> {
    const address = await this.call.readerOf(message.queue.brokerName, limits);
    return message.physicalOffset < (await this.deletedBefore(address, destinationOf(message), limits));
  }

  /**
   * When a delayed message is due, as `list` reports it. A user may find a message without the permission to read the broker's settings.
   * @returns undefined for a delay level whose length is unknown
   * @internal
   */
  async dueAtOf({ queue, properties, storeTimestamp }: ReceivedMessage, limits: AdminCallLimits = {}): Promise<number | undefined> {
    const settings = await this.cluster.settings(await this.call.readerOf(queue.brokerName, limits), limits).catch(unlessCallRefused);
    if (queue.topic === TIMER_TOPIC)
      return Number(properties.get(PropertyName.TIMER_OUT_MS)) + Number(settings?.get('timerPrecisionMs') ?? TICK_LENGTH_MS) || undefined;
    const delayMs = settings && parseDelayLevels(settings.get('messageDelayLevel') ?? '')[queue.queueId];
    return delayMs === undefined ? undefined : storeTimestamp + delayMs;
  }

  /** @returns 0 if the topic was never deleted, if the user may not inspect it, and at Apache's brokers, which discard nothing */
  private async deletedBefore(address: string, topic: string, limits: AdminCallLimits): Promise<number> {
    // The request for a topic of another namespace would name a topic of this one.
    if (this.call.nameInCluster(topic) !== topic) return 0;
    const asked = this.call.broker(address, GetTopicStatsInfo, { topic }, { ...limits, ext: new Map([[DELETED_BEFORE, 'true']]) });
    return Number((await asked.catch(unlessCallRefused))?.ext.get(DELETED_BEFORE) ?? 0);
  }

  /** @param ranges of one broker */
  private withoutDiscarded(ranges: readonly ScanRange<DelayedMessage>[], limits: AdminCallLimits): ScanRange<DelayedMessage>[] {
    const deletions = new Map<string, Promise<number>>();
    return ranges.map((range) => ({
      ...range,
      select: async (message) => {
        const waiting = await range.select(message);
        if (waiting === undefined) return undefined;
        if (!deletions.has(waiting.topic)) deletions.set(waiting.topic, this.deletedBefore(range.address, waiting.topic, limits));
        return message.physicalOffset < ((await deletions.get(waiting.topic)) ?? 0) ? undefined : waiting;
      },
    }));
  }

  private async countIn(
    ranges: readonly ScanRange<DelayedMessage>[],
    matches: DelayedFilter['matches'],
    limits: AdminCallLimits,
  ): Promise<number> {
    let count = 0;
    for (const range of ranges)
      for await (const record of this.store.read(range, limits)) {
        const message = storedMessage(record, range.queue);
        if (matches?.(message) !== false && (await range.select(message)) !== undefined) count += 1;
      }
    return count;
  }

  private async retryRanges(address: string, limits: AdminCallLimits): Promise<ScanRange<DelayedMessage>[]> {
    const settings = await this.cluster.settings(address, limits);
    const timers = hasTimer(settings) ? await this.timerCounts(address, limits) : undefined;
    // The timer's queue also has all messages that it has delivered, so it is read only when a retry waits in it.
    const withTimer = timers?.some(({ topic }) => isRetryTopic(topic)) ?? false;
    return (await this.scanRanges(address, settings, withTimer, limits)).map((range) => ({
      ...range,
      select: (message) => (isRetryTopic(destinationOf(message)) ? range.select(message) : undefined),
    }));
  }

  private async scanRanges(
    address: string,
    settings: Settings,
    withTimer: boolean,
    limits: AdminCallLimits,
  ): Promise<readonly ScanRange<DelayedMessage>[]> {
    const levels = (await this.levelRanges(address, settings, limits)).map(({ level, delayMs, ...range }): ScanRange<DelayedMessage> => ({
      ...range,
      select: (message) => ({ message, topic: destinationOf(message), dueAt: message.storeTimestamp + delayMs, level }),
    }));
    return this.withoutDiscarded(withTimer ? [...levels, ...(await this.timerRanges(address, settings, limits))] : levels, limits);
  }

  /** The undelivered part of each level's queue. Brokers let clients read the first 18 levels. */
  private async levelRanges(address: string, settings: Settings, limits: AdminCallLimits): Promise<readonly LevelRange[]> {
    const delaysMs = parseDelayLevels(settings.get('messageDelayLevel') ?? '');
    const { offsetTable } = DelayOffsetSerializeWrapper.decode((await this.call.broker(address, GetAllDelayOffset, {}, limits)).body);
    return (await this.store.ranges(address, SCHEDULE_TOPIC, limits)).flatMap((range) => {
      const level = range.queue.queueId + 1;
      const delayMs = delaysMs[level - 1];
      return delayMs === undefined ? [] : [{ ...range, from: Math.max(range.from, offsetTable.get(level) ?? 0), level, delayMs }];
    });
  }

  /** Has a row for each topic that has ever had a message in the timer. */
  private async timerMetrics(address: string, limits: AdminCallLimits) {
    return TimerMetricsSerializeWrapper.decode((await this.call.broker(address, GetTimerMetrics, {}, limits)).body).timingCount;
  }

  private async timerCounts(address: string, limits: AdminCallLimits): Promise<DelayedCounts['timers']> {
    return [...(await this.timerMetrics(address, limits))]
      .flatMap(([topic, { count }]) => (count > 0 ? [{ topic, waiting: count }] : []))
      .sort((a, b) => compareText(a.topic, b.topic));
  }

  private async timerRanges(address: string, settings: Settings, limits: AdminCallLimits): Promise<readonly ScanRange<DelayedMessage>[]> {
    const { body } = await this.call.broker(address, GetTimerCheckPoint, {}, limits);
    if (body === undefined || body.length < 8) throw new ProtocolViolation(`the timer checkpoint received from ${address} is truncated`);
    // The checkpoint starts with the next tick to deliver. Unlike a clock, it also reveals overdue messages.
    const nextTickMs = readInt64(body, 0);
    const tickLengthMs = Number(settings.get('timerPrecisionMs'));
    const select = async (message: ReceivedMessage, range: QueueRange) => {
      const tickMs = Number(message.properties.get(PropertyName.TIMER_OUT_MS));
      const waits = tickMs >= nextTickMs && !isRecall(message) && !(await this.isSuperseded(range, message, limits));
      return waits ? { message, topic: destinationOf(message), dueAt: tickMs + tickLengthMs, level: undefined } : undefined;
    };
    return (await this.store.ranges(address, TIMER_TOPIC, limits)).map((range) => ({
      ...range,
      select: (message) => select(message, range),
    }));
  }

  /** Whether the message was recalled, or stored again because it waits longer than the wheel covers. Both records have its id and its tick. */
  private async isSuperseded({ address, to }: QueueRange, message: ReceivedMessage, limits: AdminCallLimits): Promise<boolean> {
    const names = [PropertyName.REAL_TOPIC, PropertyName.TIMER_OUT_MS];
    return (await this.store.withId(address, TIMER_TOPIC, message.messageId, limits))
      .filter(({ properties }) => names.every((name) => properties.get(name) === message.properties.get(name)))
      .some((other) => isRecall(other) || (other.queueOffset < to && rollsOf(other) > rollsOf(message)));
  }
}

const isRecall = ({ properties }: Pick<ReceivedMessage, 'properties'>) => properties.has(PropertyName.TIMER_DEL_UNIQKEY);
const rollsOf = ({ properties }: Pick<ReceivedMessage, 'properties'>) => Number(properties.get(PropertyName.TIMER_ROLL_TIMES) ?? 0);
