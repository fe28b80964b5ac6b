import { messageOf } from '../../../base/index.js';
import { ResponseCode } from '../../../protocol/index.js';
import { type Clock, detached, type Logger, type LogLevel } from '../../../runtime/index.js';
import type { LitePullSettings } from '../../config/lite-pull-options.js';
import { unknownBroker } from '../../errors.js';
import type { BrokerCalls, LitePullHeader } from '../../instance/calls.js';
import type { RouteFinder } from '../../instance/route-finder.js';
import { queueText } from '../../message-queues.js';
import type { GroupOffsets } from '../../offsets/group-offsets.js';
import type { Attempts } from '../../problems/problem-table.js';
import type { CacheAccount } from '../cache-budget.js';
import type { PullFilter } from '../members/pull-filter.js';
import { largePullOf, type PullOutcome, pullOutcome, refusedPull, SUBSCRIPTION, SUSPEND } from '../pull.js';
import { exceededLimit } from '../pull-limits.js';
import { FAILOVER_PAUSE_MS, PullSource, type ReplicaAddresses } from '../pull-source.js';
import type { QueueContinuity } from '../queue-continuity.js';
import type { Subscription } from '../subscription-table.js';
import type { AssignedQueue } from './assigned-queue.js';

type Limits = Pick<
  LitePullSettings,
  | 'pullBatchSize'
  | 'pullThresholdForAll'
  | 'pullThresholdForQueue'
  | 'pullThresholdSizeForQueue'
  | 'consumeMaxSpan'
  | 'brokerSuspendMaxTimeMs'
  | 'consumerTimeoutMsWhenSuspend'
  | 'pullTimeDelayMsWhenException'
>;

export interface LitePullLoopParts {
  readonly group: string;
  readonly assigned: AssignedQueue;
  readonly settings: Limits;
  readonly subscription: (topic: string) => Subscription | undefined;
  /** Waiting messages of all queues of the consumer. */
  readonly waitingInAll: () => number;
  /** The offset at which the group continues in the queue. @throws OperationFailed */
  readonly startOffset: () => Promise<number>;
  readonly offsets: Pick<GroupOffsets, 'markOf' | 'noteMark' | 'remove'>;
  /** The queue has new messages. */
  readonly arrived: (assigned: AssignedQueue) => void;
  readonly filter: Pick<PullFilter, 'choose' | 'review' | 'ownPart'>;
  readonly account: Pick<CacheAccount, 'reserve' | 'answered' | 'close'>;
  readonly continuity: Pick<QueueContinuity, 'beforePull' | 'checked'>;
  readonly calls: Pick<BrokerCalls, 'litePull'>;
  readonly table: ReplicaAddresses;
  readonly routes: Pick<RouteFinder, 'refresh'>;
  readonly attempts: Attempts;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Pauses between pulls, ms. As Java: DefaultLitePullConsumerImpl. */
const WHEN_FULL_MS = 50;
const WHEN_PAUSED_MS = 1000;
const WHEN_BROKER_LIMITS_MS = 20;
const WHEN_NOT_STARTED_MS = 3000;

/** Bit of the sysFlag. As Java: PullSysFlag. */
const LITE_PULL = 16;
const ANY_SIZE = 0x7fffffff;

/** Pulls one queue of a lite pull consumer while the limits leave room. As Java: PullTaskImpl. */
export class LitePullLoop {
  private running: Promise<void> | undefined;
  private readonly source: PullSource;
  private stopped = false;
  /** Ends the current pull. */
  private interruption = new AbortController();
  private endPause: (() => void) | undefined;

  constructor(private readonly parts: LitePullLoopParts) {
    this.source = new PullSource(parts.table, parts.assigned.queue.brokerName);
  }

  start(): void {
    this.running ??= detached(() => this.run());
  }

  /** Aborts a running pull. Resolves when the loop has ended. */
  async stop(): Promise<void> {
    this.stopped = true;
    this.redirect();
    await this.running;
    this.parts.account.close();
    this.parts.attempts.passed();
  }

  /** Aborts a running pull, because the queue continues from another offset, or was paused or resumed. */
  redirect(): void {
    this.interruption.abort();
    this.endPause?.();
  }

  /** The caller has received messages. */
  progress(): void {
    if (this.endPause !== undefined && !this.parts.assigned.paused && !this.isFull()) this.endPause();
  }

  private async run(): Promise<void> {
    while (!this.stopped) {
      this.interruption = new AbortController();
      const pauseMs = await this.step().catch((error: unknown) => this.failed(error));
      if (pauseMs > 0) await this.pause(pauseMs);
    }
  }

  /** @returns how long to pause, ms */
  private async step(): Promise<number> {
    const { assigned } = this.parts;
    if (assigned.paused) return WHEN_PAUSED_MS;
    if (this.isFull() || !this.parts.account.reserve()) return WHEN_FULL_MS;
    const subscription = this.parts.subscription(assigned.queue.topic);
    if (subscription === undefined || !(await this.hasStarted())) return WHEN_NOT_STARTED_MS;
    return this.pullOnce(subscription);
  }

  private async pullOnce(subscription: Subscription): Promise<number> {
    const { assigned } = this.parts;
    const { pullOffset, seekCount } = assigned;
    if (this.isStopped() || pullOffset === undefined) return 0;
    const { filter } = this.parts;
    const choice = { ...filter.choose(subscription, false), isPosted: true };
    const { signal } = this.interruption;
    const outcome = await filter.review(await this.pull(pullOffset, choice.subscription), pullOffset, choice, { signal });
    if (outcome === undefined) return 0;
    // The answer is obsolete when the caller has sought another offset during the pull, or the consumer has given the queue up.
    if (this.isStopped() || assigned.dropped || assigned.seekCount !== seekCount) return 0;
    if (!this.source.answered(outcome, pullOffset)) return FAILOVER_PAUSE_MS;
    const own = filter.ownPart(outcome);
    if (own.kind === 'refused') return this.refused(own);
    this.advance(own);
    return own === outcome ? 0 : WHEN_PAUSED_MS;
  }

  private async hasStarted(): Promise<boolean> {
    const { assigned, startOffset } = this.parts;
    if (assigned.pullOffset !== undefined) return true;
    const { seekCount } = assigned;
    try {
      const offset = await startOffset();
      if (assigned.seekCount === seekCount && !assigned.dropped) assigned.seek(offset);
      return true;
    } catch (error) {
      if (!this.stopped) this.reportFailure('failed to determine the start offset of a queue', error);
      return false;
    }
  }

  private async pull(queueOffset: number, subscription: Subscription): Promise<PullOutcome> {
    const { assigned, settings, calls, routes, attempts, account, continuity } = this.parts;
    const { queue } = assigned;
    const broker = this.source.next();
    if (broker === undefined) {
      await routes.refresh(queue.topic);
      throw unknownBroker(queue.brokerName);
    }
    const limits = { timeoutMs: settings.consumerTimeoutMsWhenSuspend, signal: this.interruption.signal };
    const mayHold = continuity.beforePull();
    const answer = await calls.litePull(broker.address, this.header(queueOffset, subscription, mayHold), limits);
    this.parts.offsets.noteMark(queue, answer.header.storeMark);
    const pull = { address: broker.address, queueOffset, minOffset: answer.header.minOffset };
    const outcome = await continuity.checked(pullOutcome(answer, subscription, queueOffset), pull);
    account.answered(outcome);
    if (outcome.kind !== 'refused') attempts.passed();
    else if (outcome.code !== ResponseCode.FLOW_CONTROL) this.reportFailure('pull failed', refusedPull(broker.address, outcome));
    return outcome;
  }

  /** As Java: DefaultLitePullConsumerImpl.pullSyncImpl. */
  private header(queueOffset: number, subscription: Subscription, mayHold: boolean): LitePullHeader {
    const { group, assigned, settings, attempts } = this.parts;
    const { queue } = assigned;
    return {
      consumerGroup: group,
      topic: queue.topic,
      queueId: queue.queueId,
      queueOffset,
      maxMsgNums: settings.pullBatchSize,
      largePull: largePullOf(settings.pullBatchSize),
      // After a failure the broker answers at once, so that the end of the problem shows without a new message.
      sysFlag: LITE_PULL | SUBSCRIPTION | (attempts.isFailing || !mayHold ? 0 : SUSPEND),
      commitOffset: 0,
      suspendTimeoutMillis: settings.brokerSuspendMaxTimeMs,
      subscription: subscription.expression,
      subVersion: subscription.type === 'TAG' ? 0 : subscription.version,
      expressionType: subscription.type,
      maxMsgBytes: ANY_SIZE,
      bname: queue.brokerName,
      storeMark: this.parts.offsets.markOf(queue),
    };
  }

  private advance(outcome: Exclude<PullOutcome, { kind: 'refused' }>): void {
    const { assigned, arrived } = this.parts;
    if (outcome.kind === 'moved')
      this.report(
        'warn',
        'the pull offset is out of range, so the broker returned a corrected offset',
        `next offset ${outcome.nextOffset}`,
      );
    // After a move back, the waiting messages and the earlier offsets would make a commit pass messages that have not come yet.
    if (outcome.kind === 'moved' && outcome.nextOffset < (assigned.pullOffset ?? 0)) {
      assigned.seek(outcome.nextOffset);
      this.parts.offsets.remove(assigned.queue);
    } else if (outcome.kind !== 'found') assigned.advanceTo(outcome.nextOffset);
    else {
      assigned.put(outcome.messages, outcome.bounds, outcome.nextOffset);
      if (outcome.messages.length > 0) arrived(assigned);
    }
  }

  private refused({ code }: Extract<PullOutcome, { kind: 'refused' }>): number {
    if (code === ResponseCode.FLOW_CONTROL) return WHEN_BROKER_LIMITS_MS;
    const { routes, assigned, settings } = this.parts;
    // An administrator may have removed the queue. A new route then takes it from this consumer.
    routes.refresh(assigned.queue.topic).catch(() => undefined);
    return settings.pullTimeDelayMsWhenException;
  }

  private isStopped(): boolean {
    return this.stopped;
  }

  private isFull(): boolean {
    const { assigned, waitingInAll, settings } = this.parts;
    const { pullThresholdForAll, pullThresholdForQueue: count, pullThresholdSizeForQueue: sizeMib, consumeMaxSpan: span } = settings;
    return waitingInAll() > pullThresholdForAll || exceededLimit(assigned, { count, sizeMib, span }) !== undefined;
  }

  private failed(error: unknown): number {
    if (this.stopped || this.interruption.signal.aborted) return 0;
    this.reportFailure('pull failed', error);
    return this.source.failed(this.parts.settings.pullTimeDelayMsWhenException);
  }

  private pause(ms: number): Promise<void> {
    if (this.stopped) return Promise.resolve();
    return new Promise((resolve) => {
      const end = () => {
        timer.cancel();
        this.endPause = undefined;
        resolve();
      };
      const timer = this.parts.clock.after(ms, end);
      this.endPause = end;
    });
  }

  private reportFailure(message: string, error: unknown): void {
    this.report('debug', message, messageOf(error));
    this.parts.attempts.failed(error);
  }

  private report(level: LogLevel, message: string, reason: string): void {
    const { group, assigned, logger } = this.parts;
    logger.log(level, message, { group, queue: queueText(assigned.queue), offset: assigned.pullOffset, reason });
  }
}
