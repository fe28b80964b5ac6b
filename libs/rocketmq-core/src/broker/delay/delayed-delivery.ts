import { OperationFailed } from '../../base/index.js';
import { parseDelayLevels, PropertyName, SCHEDULE_TOPIC, TIMER_TOPIC, type MessageExt } from '../../protocol/index.js';
import type { Clock, FileSystem, JsonFile, Logger, Random } from '../../runtime/index.js';
import { encodeTimerCheckpoint, TimerFiles, type MessageStore, type TimerProgress } from '../../store/index.js';
import type { BrokerConfig } from '../config/broker-config.js';
import type { MessageWriter, Redirect } from '../sending/message-writer.js';
import { OwedScan, stayMaxMs, type SystemReader } from '../readers/owed-scan.js';
import type { QueueReader } from '../readers/queue-reader.js';
import type { TimerFigures } from '../stats/metrics.js';
import type { StatsTable } from '../stats/stats-table.js';
import { CountLoop, timerCounts } from '../tables/count-loop.js';
import { PersistLoop } from '../tables/persist-loop.js';
import { TableSaver } from '../tables/table-saver.js';
import { TopicCountTable, type TopicCounts } from '../tables/topic-count-table.js';
import { LevelLoop } from './level-loop.js';
import { levelOfQueue, levelRedirect, queueOfLevel } from './level-redirect.js';
import { LevelTable, levelFile, levelFileText, type LevelSnapshot } from './level-table.js';
import { outMsOfMessage } from './timer-entry.js';
import { TimerLoop } from './timer-loop.js';
import { hasPendingTimer } from './timer-recalls.js';
import { congestion, tickBefore, timerRedirect } from './timer-redirect.js';

export interface DelayedDeliveryOptions {
  readonly config: BrokerConfig;
  /** Folder of the store. */
  readonly root: string;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: Random;
  readonly store: MessageStore;
  readonly reader: QueueReader;
  readonly writer: Pick<MessageWriter, 'append'>;
  readonly stats: StatsTable;
  readonly timerWheelSlots?: number | undefined;
}

/** How far a master has delivered. */
export interface DelayProgress {
  readonly levels: LevelSnapshot;
  readonly timer: (TimerProgress & { readonly counts: TopicCounts }) | undefined;
}

/** Upper bounds in seconds of the periods in which waiting messages are counted. As Java: TimerMetrics.timerDist. */
const PERIODS_S = [5, 60, 300, 900, 3600, 14_400, 28_800, 86_400];
/** Later periods are left out for short ticks: counting more would delay other requests. */
const TICKS_MAX = 100_000;

/** How many messages are due in each period from now on, by its upper bound in seconds. */
function distributionOf(files: TimerFiles, nowMs: number, precisionMs: number): TimerFigures['distribution'] {
  const endOf = (boundS = 0) => nowMs + Math.min(boundS * 1000, files.halfTurnMs);
  const bounds = PERIODS_S.filter((boundS) => (boundS * 1000) / precisionMs <= TICKS_MAX);
  return bounds.map((boundS, i) => [boundS, files.countBetween(endOf(bounds[i - 1]), endOf(boundS))]);
}

/** Delayed messages: connects the delay levels and the timer. */
export class DelayedDelivery implements SystemReader {
  readonly levels: LevelTable;
  readonly timerCounts: TopicCountTable;
  private readonly delaysMs: readonly number[];
  private readonly levelFile: JsonFile<LevelSnapshot>;
  private readonly levelSaver: TableSaver;
  private readonly levelSaving: PersistLoop;
  private readonly countSaving: CountLoop;
  private readonly levelLoop: LevelLoop;
  private readonly timerFiles: TimerFiles;
  private readonly timer: TimerLoop | undefined;
  private burstSavedMs = -Infinity;

  constructor(private readonly options: DelayedDeliveryOptions) {
    const { config, root, files, clock, logger } = options;
    this.levels = new LevelTable(() => clock.now());
    this.timerCounts = new TopicCountTable(() => clock.now());
    this.delaysMs = parseDelayLevels(config.messageDelayLevel);
    this.levelFile = levelFile(files, root);
    const saver = (this.levelSaver = this.newLevelSaver());
    const periodMs = config.flushDelayOffsetInterval;
    this.levelSaving = new PersistLoop({ name: 'delay offsets', table: this.levels, saver, clock, logger, periodMs });
    this.countSaving = new CountLoop({
      counts: this.timerCounts,
      form: timerCounts,
      files,
      root,
      clock,
      logger,
      periodMs: config.timerFlushIntervalMs,
    });
    this.levelLoop = new LevelLoop({ ...options, levels: this.levels, delaysMs: this.delaysMs, onBurst: () => this.saveBurst() });
    const { timerPrecisionMs: precisionMs, mappedFileSizeTimerLog: logFileSize, timerRollWindowSlot: rollWindowSlots } = config;
    this.timerFiles = new TimerFiles({
      clock,
      files,
      logger,
      root,
      precisionMs,
      logFileSize,
      rollWindowSlots,
      slotsTotal: options.timerWheelSlots,
    });
    this.timer = config.timerWheelEnable ? this.newTimer() : undefined;
  }

  private newTimer(): TimerLoop {
    const { timerPrecisionMs: precisionMs, timerFlushIntervalMs: flushIntervalMs } = this.options.config;
    return new TimerLoop({ ...this.options, files: this.timerFiles, counts: this.timerCounts, precisionMs, flushIntervalMs });
  }

  private newLevelSaver(): TableSaver {
    const { store, logger } = this.options;
    const text = () => levelFileText({ ...this.levels.snapshot(), commitLogEnd: store.maxPhysicalOffset });
    return new TableSaver({ name: 'delayOffset.json', file: this.levelFile, logger, text, beforeSave: () => store.flush() });
  }

  /** Within `flushDelayOffsetInterval`, a level can deliver a whole burst, which a crash would repeat. So it is then saved as often as the timer. */
  private saveBurst(): void {
    const { clock, config } = this.options;
    if (clock.monotonic() - this.burstSavedMs < config.timerFlushIntervalMs) return;
    this.burstSavedMs = clock.monotonic();
    this.levelSaving.kick();
  }

  /** Delay levels come first: a message with a level and a delivery time waits for its level. */
  redirects(): readonly Redirect[] {
    const { config, clock, random } = this.options;
    const isCongested = congestion(config, random, (timeMs) => this.timerFiles.countAt(timeMs));
    const levels = levelRedirect(this.delaysMs.length, (level) => this.timerTickOf(level));
    return [levels, timerRedirect(config, () => clock.now(), isCongested)];
  }

  /** The queue of a level holds up retention for its whole delay, the timer only until it writes a message again. */
  private timerTickOf(level: number): number | undefined {
    const { config, clock } = this.options;
    const delayMs = this.delaysMs[level - 1] ?? 0;
    if (this.timer === undefined || delayMs <= Math.max(stayMaxMs(config), this.timerFiles.rollWindowMs)) return undefined;
    return tickBefore(clock.now() + delayMs, config.timerPrecisionMs);
  }

  async *owed(scan: OwedScan): AsyncGenerator<MessageExt> {
    for (const queueId of this.options.store.queueIdsOf(SCHEDULE_TOPIC))
      yield* scan.messagesFrom({ topic: SCHEDULE_TOPIC, queueId, queueOffset: this.levels.offsetOf(levelOfQueue(queueId)) ?? 0 });
    if (this.timer !== undefined) yield* this.timer.owed(scan);
  }

  /** The messages that the timer has yet to deliver to these topics. */
  async *waitingFor(topics: readonly string[], scan: OwedScan): AsyncGenerator<MessageExt> {
    for await (const message of this.timer?.owed(scan, topics) ?? [])
      if (topics.includes(message.properties.get(PropertyName.REAL_TOPIC) ?? '')) yield message;
  }

  /** The timer has delivered the messages that were due before this time. Without a timer, nothing waits. */
  get timerReadMs(): number {
    return this.timer?.dequeue.readTimeMs ?? this.options.clock.now();
  }

  /** The present content of delayOffset.json. */
  levelText(): string {
    return levelFileText(this.levels.snapshot(), false);
  }

  /** The present content of timermetrics. */
  timerCountText(): Iterable<Buffer> {
    return timerCounts.pieces(this.timerCounts.snapshot());
  }

  /** The present content of timercheck; undefined without a timer. */
  timerCheckpoint(): Buffer | undefined {
    const { timer } = this;
    if (timer === undefined) return undefined;
    return encodeTimerCheckpoint(this.timerFiles.checkpointOf(timer.progress, this.options.clock.now()));
  }

  /**
   * The rows that mqadmin shows about delayed messages. As Java: ScheduleMessageService.buildRunningStats, AdminBrokerProcessor.prepareRuntimeInfo.
   */
  runtimeRows(): (readonly [name: string, value: string])[] {
    const { timer, levels } = this;
    const { store } = this.options;
    const levelRows = [...levels.snapshot().offsets].map(([level, queueOffset]): [string, string] => {
      return [`scheduleMessageOffset_${level}`, `${queueOffset},${store.maxQueueOffset(SCHEDULE_TOPIC, queueOfLevel(level))}`];
    });
    return [
      ...levelRows,
      ['timerReadBehind', String(Math.floor((timer?.readBehindMs ?? 0) / 1000))],
      ['timerOffsetBehind', String(timer?.enqueue.behind ?? 0)],
      ['timerCongestNum', String(Math.max(0, this.timerFiles.waitingCount))],
      // Not in Java. A repeated recall is subtracted again, so only this row proves that the wheel is empty.
      ['timerUsedSlots', String(this.timerFiles.usedSlots)],
      ['timerEnqueueTps', String((timer?.enqueuePerSecond() ?? 0).toFixed(1))],
      ['timerDequeueTps', String((timer?.dequeuePerSecond() ?? 0).toFixed(1))],
    ];
  }

  /** What the metrics show about the timer; undefined when it is off. As Java: DefaultStoreMetricsManager. */
  async timerFigures(): Promise<TimerFigures | undefined> {
    const { timer, timerFiles, timerCounts: counts } = this;
    if (timer === undefined) return undefined;
    const { store, clock, config } = this.options;
    const { behind, queueOffset } = timer.enqueue;
    const storedMs = behind > 0 ? await store.storeTimeAt(TIMER_TOPIC, 0, queueOffset) : -1;
    return {
      counts,
      enqueueLag: behind,
      enqueueLatencyMs: storedMs > 0 ? Math.max(0, clock.now() - storedMs) : 0,
      dequeueLag: Math.max(0, timerFiles.waitingCount),
      dequeueLatencyMs: timer.readBehindMs,
      distribution: distributionOf(timerFiles, clock.now(), config.timerPrecisionMs),
    };
  }

  /** @throws Corruption when the table of levels and its backup cannot be read: a start at offset 0 would deliver all messages again */
  async open(): Promise<void> {
    const { completeBeforeMs, maxPhysicalOffset } = this.options.store;
    const levels = this.levelFile.load();
    if (levels !== undefined) this.levels.restore(levels);
    if (completeBeforeMs !== undefined && (levels?.commitLogEnd ?? 0) > maxPhysicalOffset) await this.rewindLevels(completeBeforeMs);
    // The timer comes first, because nothing stops the loops if it refuses its files.
    this.timer?.open(completeBeforeMs);
    this.levelSaving.start();
    this.countSaving.start();
  }

  /** Offsets that were copied later than the commit log count messages as delivered whose results that log lacks. */
  private async rewindLevels(fromMs: number): Promise<void> {
    const { store, logger } = this.options;
    logger.log('warn', 'delayOffset.json is newer than the commit log, so some delayed messages may be delivered twice', { fromMs });
    for (const [level, saved] of this.levels.snapshot().offsets) {
      const delayMs = this.delaysMs[level - 1] ?? this.delaysMs.at(-1) ?? 0;
      const queueId = queueOfLevel(level);
      let next = Math.min(saved, store.maxQueueOffset(SCHEDULE_TOPIC, queueId));
      // A binary search would fail after a step of the clock.
      while (
        next > store.minQueueOffset(SCHEDULE_TOPIC, queueId) &&
        (await store.storeTimeAt(SCHEDULE_TOPIC, queueId, next - 1)) + delayMs >= fromMs
      )
        next -= 1;
      this.levels.moveTo(level, next);
    }
    // The saver logs a failure, and a broker with a full disk must still start.
    await this.levelSaver.save().catch(() => undefined);
  }

  /** Begins to deliver. A slave does not: `follow` keeps its files in a state from which a master continues. */
  start(): void {
    this.levelLoop.start();
    this.timer?.start();
  }

  /** For a master, before anything is appended. @throws OperationFailed `refused` if the timer is off although messages wait in it */
  async refuseStrandedTimers(): Promise<void> {
    const { store, reader } = this.options;
    if (this.timer !== undefined || store.maxQueueOffset(TIMER_TOPIC, 0) === store.minQueueOffset(TIMER_TOPIC, 0)) return;
    if (!(await this.hasPendingTimer(new OwedScan(reader, Infinity, new AbortController().signal)))) return;
    throw new OperationFailed(
      'refused',
      'timer messages are pending, and timerWheelEnable=false would never deliver them: keep timerWheelEnable=true until they have been delivered or recalled',
    );
  }

  private async hasPendingTimer(scan: OwedScan): Promise<boolean> {
    const { store, files, root, clock } = this.options;
    // A replica that joined its set while the timer was off does not know what the timer had delivered.
    if (!files.existsSync(`${root}/config/timercheck`))
      return hasPendingTimer(async function* () {
        for await (const message of scan.messagesFrom({ topic: TIMER_TOPIC, queueId: 0, queueOffset: 0 }))
          if (outMsOfMessage(message) > clock.now()) yield message;
      });
    const timer = this.newTimer();
    try {
      timer.open(store.completeBeforeMs);
      return await hasPendingTimer(() => timer.owed(scan));
    } finally {
      await timer.stop();
    }
  }

  async reconcile(): Promise<void> {
    await Promise.all([this.timer?.fitPosition(), this.levelSaver.saveIf(this.levelLoop.fitPositions())]);
  }

  /** The log must have all messages that the master had delivered at this progress. */
  async follow({ levels, timer }: DelayProgress): Promise<void> {
    this.levels.replace(levels);
    if (timer === undefined) return;
    await this.timer?.follow(timer);
    this.timerCounts.replace(timer.counts);
  }

  async stop(): Promise<void> {
    await this.levelLoop.stop();
    // Each of these saves a file. If one fails, as on a full disk, the loops of the others must still end.
    try {
      await this.timer?.stop();
    } finally {
      await this.levelSaving.stop().finally(() => this.countSaving.stop());
    }
    await this.levelSaver.repair();
  }
}
