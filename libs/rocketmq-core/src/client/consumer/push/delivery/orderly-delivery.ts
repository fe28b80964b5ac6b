import { OperationFailed } from '../../../../base/index.js';
import type { MessageQueue } from '../../../../protocol/index.js';
import { within } from '../../../instance/deadline.js';
import { queueKey, queueText } from '../../../message-queues.js';
import { failuresOf } from '../../../received-message.js';
import { BatchWait } from './batch-wait.js';
import type { Delivery, DeliveryParts } from './delivery.js';
import type { DeliveryRun } from './delivery-run.js';
import type { DeliveryShare, DeliveryShares } from './delivery-shares.js';
import { callListener } from './listener-call.js';
import { ListenerRuns } from './listener-runs.js';
import { ListenerTurn } from './listener-turn.js';
import { suspendTime } from './next-delivery.js';
import { type NextBatch, OrderedBacklog } from './ordered-backlog.js';
import type { CachedMessage, DeliveryQueue } from './process-queue.js';
import type { RetryRequest } from './retry-delay.js';
import type { Verdict } from './verdicts.js';

export interface OrderlyDeliveryParts extends DeliveryParts {
  /** Pause of a queue after the first failure of a message; it doubles with each further failure. */
  readonly suspendMs: number;
  /** Failures after which a message is no longer delivered. */
  readonly maxReconsumeTimes: number;
  /** How long a queue may be consumed without a break before another queue gets its place, ms. */
  readonly consumeContinuouslyMs: number;
  /** Whether this consumer has the lock of the queue. */
  readonly isLocked: (queue: MessageQueue) => boolean;
  /** Gives up a message that has failed too often. Does not throw. @returns false when it is not stored elsewhere: the queue then has to wait */
  readonly giveUp: (cached: CachedMessage, queue: MessageQueue, reason: string | undefined) => Promise<boolean>;
}

/**
 * Delivers the messages of each queue one after the other, and those of different queues concurrently. As Java: ConsumeMessageOrderlyService.
 *
 * Invariants:
 * - A queue never has two running calls. A consumer that locks a lost queue again asks `isBusy` first; popped messages wait here.
 * - A queue passes a message only when the listener has consumed it or `giveUp` has stored it.
 * - Results that come after the lock of the queue was lost are ignored.
 */
export class OrderlyDelivery implements Delivery {
  readonly shares: DeliveryShares;
  private readonly backlogs = new Map<DeliveryQueue, OrderedBacklog>();
  /** Backlogs that wait for a free place. */
  private readonly ready = new Set<OrderedBacklog>();
  /** Backlogs that have a place. */
  private readonly working = new Set<OrderedBacklog>();
  /** Those of them whose queue is lost. */
  private readonly lostInCall = new Set<OrderedBacklog>();
  private readonly runs: ListenerRuns;
  private readonly listenerTurn: ListenerTurn;
  /** Whether the shutdown deadline has passed: the shutdown no longer waits for running calls. */
  private abandoned = false;

  constructor(private readonly parts: OrderlyDeliveryParts) {
    this.shares = parts.shares;
    this.listenerTurn = new ListenerTurn(parts.clock);
    this.runs = new ListenerRuns(parts, (run) => this.expire(run));
  }

  get running(): number {
    return this.runs.count;
  }

  start(): void {
    this.runs.start();
  }

  placesChanged(): void {
    this.pump();
  }

  pause(): void {
    this.runs.pause();
  }

  resume(): void {
    this.runs.resume();
    for (const backlog of this.backlogs.values()) this.offer(backlog);
  }

  submit(processQueue: DeliveryQueue, messages: readonly CachedMessage[]): void {
    if (this.runs.stopped || processQueue.dropped) return;
    const backlog = this.backlogs.get(processQueue) ?? this.createBacklog(processQueue);
    backlog.add(messages);
    this.offer(backlog);
  }

  waitingFor(share: DeliveryShare): number {
    let count = 0;
    for (const backlog of this.ready) if (this.shareOf(backlog) === share) count += backlog.length;
    return count;
  }

  withdraw(processQueue: DeliveryQueue, messages: ReadonlySet<CachedMessage>): readonly CachedMessage[] {
    const backlog = this.backlogs.get(processQueue);
    if (backlog === undefined) return [];
    const withdrawn = backlog.extract(messages);
    if (backlog.length === 0) this.ready.delete(backlog);
    return withdrawn;
  }

  abort(message: CachedMessage, reason: Error): void {
    this.runs.abortCallOf(message, reason);
  }

  /** Whether a call for this queue runs, possibly one that began before the queue was lost. */
  isBusy(queue: MessageQueue): boolean {
    const key = queueKey(queue);
    for (const backlog of this.working) if (queueKey(backlog.processQueue.queue) === key) return true;
    return false;
  }

  /**
   * Begins no further call for the queue and waits for the running one, whose result still counts.
   * @returns false when it did not end within `timeoutMs`
   */
  async close(processQueue: DeliveryQueue, timeoutMs: number): Promise<boolean> {
    const backlog = this.backlogs.get(processQueue);
    if (backlog === undefined) return true;
    this.ready.delete(backlog);
    const closed = backlog.close();
    if (!this.working.has(backlog)) return true;
    if (this.abandoned) return false;
    const { clock } = this.parts;
    return within(closed, { clock, timeoutMs, what: 'waiting for a listener' }).catch(() => false);
  }

  drop(processQueue: DeliveryQueue): void {
    const backlog = this.backlogs.get(processQueue);
    if (backlog === undefined) return;
    this.backlogs.delete(processQueue);
    this.ready.delete(backlog);
    if (this.working.has(backlog)) this.lostInCall.add(backlog);
    void backlog.close();
    this.runs.abort(processQueue);
  }

  async stop(deadlineMs: number): Promise<void> {
    const stopped = this.runs.stop(deadlineMs);
    this.ready.clear();
    for (const backlog of this.backlogs.values()) backlog.cancelTimers();
    await stopped;
    this.abandoned = true;
    for (const backlog of this.working) backlog.callEnded(false);
  }

  private createBacklog(processQueue: DeliveryQueue): OrderedBacklog {
    const backlog: OrderedBacklog = new OrderedBacklog(processQueue, new BatchWait(this.parts.clock, () => this.offer(backlog)));
    this.backlogs.set(processQueue, backlog);
    return backlog;
  }

  private offer(backlog: OrderedBacklog): void {
    if (this.working.has(backlog) || !this.mayDeliver(backlog)) return;
    this.ready.add(backlog);
    this.pump();
  }

  private mayDeliver(backlog: OrderedBacklog): boolean {
    return this.runs.open && backlog.hasWork && this.isOwned(backlog) && this.isBatchReady(backlog);
  }

  /** Whether this consumer still owns the queue, so that the result of a call counts. */
  private isOwned({ processQueue }: OrderedBacklog): boolean {
    return !processQueue.dropped && this.parts.isLocked(processQueue.queue);
  }

  /** The share of the next message. Later messages of the queue wait for it, also when they belong to other shares. */
  private shareOf({ next, processQueue }: OrderedBacklog): DeliveryShare | undefined {
    return next && this.shares.of(next.message, processQueue.queue);
  }

  private nextBatch(backlog: OrderedBacklog, share: DeliveryShare): NextBatch {
    const { queue } = backlog.processQueue;
    return backlog.nextBatch(share.batchSizeMax, ({ message }) => this.shares.of(message, queue) === share);
  }

  private isBatchReady(backlog: OrderedBacklog): boolean {
    const share = this.shareOf(backlog);
    if (share === undefined || share.batchWaitMs === 0) return true;
    const { messages, isFull } = this.nextBatch(backlog, share);
    return backlog.wait.allows(isFull ? share.batchSizeMax : messages.length, share);
  }

  private pump(): void {
    if (!this.runs.open) return;
    for (const backlog of this.ready) {
      const share = this.shareOf(backlog);
      if (share?.hasPlace !== true || this.awaitsLostCall(backlog)) continue;
      this.ready.delete(backlog);
      this.working.add(backlog);
      share.taken += 1;
      void this.work(backlog, share);
    }
  }

  /** Whether a call still runs that began before the queue was lost. */
  private awaitsLostCall({ processQueue: { queue } }: OrderedBacklog): boolean {
    for (const { processQueue } of this.lostInCall) if (queueKey(processQueue.queue) === queueKey(queue)) return true;
    return false;
  }

  private async work(backlog: OrderedBacklog, share: DeliveryShare): Promise<void> {
    const { clock, consumeContinuouslyMs } = this.parts;
    const startedMs = clock.monotonic();
    let nowMs = startedMs;
    const mayContinue = () =>
      this.mayDeliver(backlog) &&
      this.shareOf(backlog) === share &&
      share.taken <= share.concurrency &&
      nowMs - startedMs <= consumeContinuouslyMs;
    while (mayContinue()) {
      await this.deliver(backlog, share);
      nowMs = clock.monotonic();
      if (this.listenerTurn.isOver(nowMs)) await this.listenerTurn.next();
    }
    this.working.delete(backlog);
    this.lostInCall.delete(backlog);
    share.taken -= 1;
    backlog.callEnded(true);
    this.offer(backlog);
    this.pump();
    this.runs.placeFreed();
  }

  private async deliver(backlog: OrderedBacklog, share: DeliveryShare): Promise<void> {
    const run = this.runs.begin(backlog.processQueue, this.nextBatch(backlog, share).messages, share);
    backlog.wait.reset();
    backlog.inCall = run.messages;
    const verdicts = await callListener(this.parts, run, (given) => given);
    this.runs.end(run);
    if (verdicts === undefined) this.complete(backlog, run.messages);
    else await this.settleEach(backlog, run.messages, verdicts);
    backlog.inCall = [];
  }

  private async settleEach(backlog: OrderedBacklog, messages: readonly CachedMessage[], verdicts: readonly Verdict[]): Promise<void> {
    const done: CachedMessage[] = [];
    let pauseMs: number | undefined;
    for (const [at, cached] of messages.entries()) {
      if (!this.isOwned(backlog)) return;
      const verdict = verdicts[at];
      if (verdict === undefined) {
        // A consumed message behind a failed one is delivered again, too: otherwise the order would change.
        if (pauseMs === undefined) done.push(cached);
      } else if (await this.tryGiveUp(cached, verdict, backlog.processQueue.queue)) {
        done.push(cached);
      } else {
        cached.localFailures += 1;
        pauseMs ??= suspendTime(cached.localFailures, verdict, this.parts.suspendMs);
      }
    }
    if (!this.complete(backlog, done) || pauseMs === undefined || this.runs.stopped) return;
    backlog.pause(this.parts.clock, pauseMs, () => this.offer(backlog));
  }

  /** @returns false when this consumer has lost the queue; nothing is completed then */
  private complete(backlog: OrderedBacklog, done: readonly CachedMessage[]): boolean {
    if (!this.isOwned(backlog)) return false;
    backlog.processQueue.complete(done);
    backlog.dropDone();
    this.parts.progress(backlog.processQueue);
    return true;
  }

  private async tryGiveUp(cached: CachedMessage, { delayLevel = 0, reason }: RetryRequest, queue: MessageQueue): Promise<boolean> {
    // As Java: a delay level below 0 means the dead-letter topic.
    return (failuresOf(cached) >= this.parts.maxReconsumeTimes || delayLevel < 0) && this.parts.giveUp(cached, queue, reason);
  }

  /** Only fires the signal: the queue has to wait for its listener, however long it takes. */
  private expire(run: DeliveryRun): void {
    if (run.aborted) return;
    const { consumeTimeoutMs, group, logger } = this.parts;
    logger.log('warn', 'a listener timed out, its queue waits until it ends', { group, queue: queueText(run.processQueue.queue) });
    run.abort(new OperationFailed('timeout', `the listener took more than ${consumeTimeoutMs} ms`));
  }
}
