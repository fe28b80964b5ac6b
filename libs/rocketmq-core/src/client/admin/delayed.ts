import { ProtocolViolation, readInt64 } from '../../base/index.js';
import {
  DelayOffsetSerializeWrapper,
  GetAllDelayOffset,
  GetTimerCheckPoint,
  GetTimerMetrics,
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
import { type ClusterResult } from './cluster-result.js';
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
    return scanWaiting<DelayedMessage>(this.call, this.store, options, async ({ address }) => {
      const settings = await this.cluster.settings(address, options);
      const timers = hasTimer(settings) ? await this.timerCounts(address, options) : undefined;
      // The timer's queue also has all messages that it has delivered, so it is read only when a retry waits in it.
      const withTimer = timers?.some(({ topic }) => isRetryTopic(topic)) ?? false;
      return (await this.scanRanges(address, settings, withTimer, options)).map((range) => ({
        ...range,
        select: (message) => (isRetryTopic(destinationOf(message)) ? range.select(message) : undefined),
      }));
    });
  }

  /** Counts the waiting messages of one broker by reading them. @internal */
  async countAt(address: string, { withLevels, matches, ...limits }: DelayedFilter & AdminCallLimits): Promise<number> {
    const settings = await this.cluster.settings(address, limits);
    let count = 0;
    for (const range of await this.scanRanges(address, settings, hasTimer(settings), limits)) {
      if (!withLevels && range.queue.topic === SCHEDULE_TOPIC) continue;
      for await (const record of this.store.read(range, limits)) {
        const message = storedMessage(record, range.queue);
        if (matches?.(message) !== false && (await range.select(message)) !== undefined) count += 1;
      }
    }
    return count;
  }

  /** Counts the messages that wait for one topic, without reading the timer's whole queue. The result may be too low, but is 0 only if none waits. @internal */
  async countFor(topic: string, address: string, limits: AdminCallLimits): Promise<number> {
    const countIn = async (ranges: readonly QueueRange[]) => {
      let count = 0;
      for (const range of ranges)
        for await (const { properties } of this.store.read(range, limits))
          if (properties.get(PropertyName.REAL_TOPIC) === topic) count += 1;
      return count;
    };
    const settings = await this.cluster.settings(address, limits);
    const inLevels = await countIn(await this.levelRanges(address, settings, limits));
    if (!hasTimer(settings)) return inLevels;
    // The timer counts a message only when it has read it from its queue.
    const queues = await this.store.ranges(address, TIMER_TOPIC, limits);
    const behind = Number((await this.cluster.runtimeInfo(address, limits)).get('timerOffsetBehind') ?? 0);
    const unread = await countIn(queues.map((range) => ({ ...range, from: Math.max(range.from, range.to - behind) })));
    const counted = (await this.timerCounts(address, limits))?.find((row) => row.topic === topic)?.waiting ?? 0;
    return inLevels + Math.max(unread, counted);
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
    return withTimer ? [...levels, ...(await this.timerRanges(address, settings, limits))] : levels;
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

  private async timerCounts(address: string, limits: AdminCallLimits): Promise<DelayedCounts['timers']> {
    const { timingCount } = TimerMetricsSerializeWrapper.decode((await this.call.broker(address, GetTimerMetrics, {}, limits)).body);
    return [...timingCount]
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
