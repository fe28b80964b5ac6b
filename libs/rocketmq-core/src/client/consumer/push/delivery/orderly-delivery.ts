import { HighChurnMap, OperationFailed } from '../../../../base/index.js';
import type { MessageQueue } from '../../../../protocol/index.js';
import { countdown, waitAtMost, within } from '../../../../runtime/index.js';
import type { UnblockResult } from '../../../application-problems.js';
import { queueKey, queueText } from '../../../message-queues.js';
import { hungCall } from '../../../problems/obstacles.js';
import type { Attempts, ProblemTable } from '../../../problems/problem-table.js';
import { failuresOf, messageIdOf, orderKeyOf, originalTopic } from '../../../received-message.js';
import { BatchWait } from './batch-wait.js';
import { CrashGuard } from './crash-guard.js';
import type { Blocker, Delivery, DeliveryParts } from './delivery.js';
import type { DeliveryRun } from './delivery-run.js';
import type { DeliveryShare, DeliveryShares } from './delivery-shares.js';
import { callListener } from './listener-call.js';
import { ListenerRuns } from './listener-runs.js';
import { ListenerTurn } from './listener-turn.js';
import { suspendTime } from './next-delivery.js';
import { type NextBatch, OrderedBacklog } from './ordered-backlog.js';
import { OrderedQueue } from './ordered-queue.js';
import type { CachedMessage, DeliveryQueue } from './process-queue.js';
import { REPEAT_MS } from './repeat-hand-back.js';
import type { Failure, Verdict } from './verdicts.js';

export interface OrderlyDeliveryParts extends DeliveryParts {
  /** Whether each sharding key of a queue has its own order. */
  readonly isByKey: boolean;
  readonly problems: Pick<ProblemTable, 'track'>;
  /** Pause of a queue after the first failure of a message; it doubles with each further failure. */
  readonly suspendMs: number;
  /** Failures after which a message is no longer delivered. */
  readonly maxReconsumeTimes: number;
  /** How long a queue may be consumed without a break before another queue gets its place, ms. */
  readonly consumeContinuouslyMs: number;
  /** Whether this consumer is sure to have the queue. After a false, either `confirmed` or `drop` follows. */
  readonly isLocked: (queue: MessageQueue) => boolean;
  /** A message has failed, and waits in this process for its retry. */
  readonly retrying?: (cached: CachedMessage, queue: MessageQueue) => void;
  /** Gives up a message that has failed too often. Does not throw. @returns false when it is not stored elsewhere: the queue then has to wait */
  readonly giveUp: (cached: CachedMessage, queue: MessageQueue, reason: string | undefined) => Promise<boolean>;
}

function hasCallFor(queue: MessageQueue, candidates: Iterable<OrderedQueue>): boolean {
  for (const { processQueue, workingCount } of candidates)
    if (workingCount > 0 && queueKey(processQueue.queue) === queueKey(queue)) return true;
  return false;
}

/**
 * Delivers the messages of each backlog one after the other, and different backlogs concurrently. A backlog is a queue, as in Java's
 * ConsumeMessageOrderlyService, or one key in a queue.
 *
 * Invariants:
 * - A backlog never has two running calls. A consumer that locks a lost queue again asks `isBusy` first; popped messages wait here.
 * - A backlog passes a message only when the listener has consumed it or `giveUp` has stored it.
 * - Results that come after the queue was dropped are ignored. While its lock is in doubt, successes count and everything else waits.
 */
export class OrderlyDelivery implements Delivery {
  readonly shares: DeliveryShares;
  private readonly queues = new HighChurnMap<DeliveryQueue, OrderedQueue>();
  /** The backlogs that wait for a place of each share, oldest first. */
  private readonly ready: ReadonlyMap<DeliveryShare, HighChurnMap<OrderedBacklog, OrderedQueue>>;
  /** Lost queues whose calls still run. */
  private readonly lostInCall = new Set<OrderedQueue>();
  private readonly hungCalls = new Map<DeliveryRun, Attempts>();
  /** Failed calls that wait to learn whether their queue is still owned. */
  private readonly doubts: (() => void)[] = [];
  private readonly runs: ListenerRuns;
  private readonly guard: CrashGuard | undefined;
  private readonly listenerTurn: ListenerTurn;
  /** Whether the shutdown deadline has passed: the shutdown no longer waits for running calls. */
  private abandoned = false;
  private isWindingDown = false;

  constructor(private readonly parts: OrderlyDeliveryParts) {
    this.shares = parts.shares;
    this.listenerTurn = new ListenerTurn(parts.clock);
    this.runs = new ListenerRuns(parts, {
      isOrdered: true,
      refill: () => this.pump(),
      late: (run) => this.expire(run),
      hung: (run, afterMs) => this.reportHung(run, afterMs),
    });
    this.guard = parts.tracking && new CrashGuard(parts, parts.tracking, this.runs, (run) => this.runs.open && this.isOwned(run));
    this.ready = new Map(parts.shares.all.map((share) => [share, new HighChurnMap<OrderedBacklog, OrderedQueue>()]));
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
    this.offerAll();
  }

  confirmed(): void {
    this.endDoubts();
    this.offerAll();
  }

  submit(processQueue: DeliveryQueue, messages: readonly CachedMessage[]): void {
    if (this.isWindingDown || processQueue.dropped) return;
    const queue = this.queues.get(processQueue) ?? new OrderedQueue(processQueue, this.parts.clock);
    this.queues.set(processQueue, queue);
    if (!this.parts.isByKey) this.add(queue, '', messages);
    else for (const cached of messages) this.add(queue, orderKeyOf(cached.message), [cached]);
    this.pump();
  }

  waitingFor(share: DeliveryShare): number {
    let count = 0;
    for (const [backlog] of this.ready.get(share) ?? []) count += backlog.length;
    return count;
  }

  withdraw(processQueue: DeliveryQueue, messages: ReadonlySet<CachedMessage>): readonly CachedMessage[] {
    const queue = this.queues.get(processQueue);
    if (queue === undefined) return [];
    const withdrawn = [...queue.backlogs.values()].flatMap((backlog) => backlog.extract(messages));
    this.offerEach(queue);
    return withdrawn;
  }

  abort(message: CachedMessage, reason: Error): void {
    this.runs.abortCallOf(message, reason);
  }

  blockers(): readonly Blocker[] {
    return [...this.queues.values()].flatMap((queue) =>
      [...queue.backlogs.values()].flatMap((backlog) => {
        const cached = backlog.blocker;
        if (cached === undefined) return [];
        const remove = (reason: string) =>
          (backlog.removal ??= this.remove(queue, backlog, cached, reason).finally(() => this.endRemoval(queue, backlog)));
        return [{ cached, queue: queue.processQueue.queue, remove }];
      }),
    );
  }

  /** Whether a call for this queue runs, possibly one that began before the queue was lost. */
  isBusy(queue: MessageQueue): boolean {
    return hasCallFor(queue, this.queues.values()) || hasCallFor(queue, this.lostInCall);
  }

  /**
   * Ends the delivery of the queue and waits for its calls, whose results still count.
   * @returns false when they did not end within `timeoutMs`
   */
  async close(processQueue: DeliveryQueue, timeoutMs: number): Promise<boolean> {
    const queue = this.queues.get(processQueue);
    if (queue === undefined) return true;
    this.beginClosing(queue, timeoutMs);
    if (this.abandoned) return queue.workingCount === 0;
    const { clock } = this.parts;
    return within(queue.idle(), { clock, timeoutMs, what: 'waiting for a listener' }).catch(() => false);
  }

  drop(processQueue: DeliveryQueue): void {
    const queue = this.queues.get(processQueue);
    if (queue === undefined) return;
    this.queues.delete(processQueue);
    if (queue.workingCount > 0) this.lostInCall.add(queue);
    this.beginClosing(queue, 0);
    this.runs.abort(processQueue);
    this.endDoubts();
  }

  windDown(deadlineMs: number): void {
    this.isWindingDown = true;
    // Keys catch up before a shutdown, except during the search for a message that kills its process.
    if (!this.parts.isByKey || this.runs.hasRunsApart) this.pause();
    for (const queue of this.queues.values()) this.beginClosing(queue, deadlineMs);
  }

  async stop(deadlineMs: number): Promise<void> {
    const leftMs = countdown(this.parts.clock, deadlineMs);
    this.windDown(deadlineMs);
    if (this.parts.isByKey) await Promise.all([...this.queues.values()].map(({ processQueue }) => this.close(processQueue, deadlineMs)));
    await this.runs.stop(leftMs());
    const removals = [...this.queues.values()].flatMap(({ backlogs }) => [...backlogs.values()].flatMap(({ removal }) => removal ?? []));
    if (removals.length > 0) await waitAtMost(this.parts.clock, leftMs(), Promise.all(removals));
    this.abandoned = true;
    for (const queue of [...this.queues.values(), ...this.lostInCall]) queue.abandon();
  }

  /** Counts as work in the queue, so that a rebalance waits for it and the next owner does not get a message that is already a dead letter. */
  private async remove(queue: OrderedQueue, backlog: OrderedBacklog, cached: CachedMessage, reason: string): Promise<UnblockResult> {
    queue.workingCount += 1;
    if (backlog.hasPlace) await new Promise<void>((resolve) => (backlog.onPlaceFreed = resolve));
    if (backlog.next !== cached) return 'absent';
    if (queue.isClosing || !this.isOwned(queue)) return 'failed';
    backlog.inCall = [cached];
    if (!(await this.parts.giveUp(cached, queue.processQueue.queue, reason))) return 'failed';
    backlog.endPause();
    this.complete(queue, backlog, [cached]);
    return 'moved';
  }

  private endRemoval(queue: OrderedQueue, backlog: OrderedBacklog): void {
    backlog.endCall();
    backlog.removal = backlog.onPlaceFreed = undefined;
    this.endWork(queue, backlog);
    this.pump();
    queue.checkIdle();
  }

  /** Overtaken messages may begin in the first half of the time, so that their calls can end in the second. */
  private beginClosing(queue: OrderedQueue, timeoutMs: number): void {
    queue.close(this.parts.isByKey ? timeoutMs / 2 : 0);
    this.offerEach(queue);
    if (queue.readyCount > 0) this.pump();
  }

  private add(queue: OrderedQueue, key: string, messages: readonly CachedMessage[]): void {
    const backlog: OrderedBacklog =
      queue.backlogs.get(key) ?? new OrderedBacklog(key, new BatchWait(this.parts.clock, () => this.wake(queue, backlog)));
    queue.backlogs.set(key, backlog);
    backlog.add(messages);
    this.offer(queue, backlog);
  }

  private offerAll(): void {
    for (const queue of this.queues.values()) this.offerEach(queue);
    this.pump();
  }

  private offerClosing(): void {
    for (const queue of this.queues.values()) if (queue.isClosing) this.offerEach(queue);
  }

  private offerEach(queue: OrderedQueue): void {
    for (const backlog of queue.backlogs.values()) this.offer(queue, backlog);
    queue.checkIdle();
  }

  private wake(queue: OrderedQueue, backlog: OrderedBacklog): void {
    this.offer(queue, backlog);
    this.pump();
  }

  /** Lines the backlog up for a place if it can deliver, and forgets it if it is empty. */
  private offer(queue: OrderedQueue, backlog: OrderedBacklog): void {
    if (backlog.hasPlace) return;
    this.lineUp(queue, backlog, this.dueShare(queue, backlog));
    if (backlog.length > 0 || backlog.removal !== undefined) return;
    backlog.cancelTimers();
    queue.backlogs.delete(backlog.key);
    if (queue.backlogs.size === 0 && !queue.isClosing) this.queues.delete(queue.processQueue);
  }

  private lineUp(queue: OrderedQueue, backlog: OrderedBacklog, share: DeliveryShare | undefined): void {
    const { awaited } = backlog;
    if (awaited === share) return;
    if (awaited !== undefined) this.ready.get(awaited)?.delete(backlog);
    if (share !== undefined) this.ready.get(share)?.set(backlog, queue);
    queue.readyCount += Number(share !== undefined) - Number(awaited !== undefined);
    backlog.awaited = share;
  }

  /** The share of the next message, if that may be delivered now. Later messages wait for it, also when they belong to other shares. */
  private dueShare(queue: OrderedQueue, backlog: OrderedBacklog): DeliveryShare | undefined {
    const { next } = backlog;
    if (!this.runs.open || next === undefined || backlog.isPaused || !queue.admits(next) || !this.isOwned(queue)) return undefined;
    const share = this.shares.of(next.message, queue.processQueue.queue);
    // A rebalance or a shutdown does not wait for the end of an outage.
    if (queue.isClosing) return share.hasOutage ? undefined : share;
    if (share.batchWaitMs === 0) return share;
    const { messages, isFull } = this.nextBatch(queue, backlog, share, share.batchSizeMax);
    return backlog.wait.allows(isFull ? share.batchSizeMax : messages.length, share) ? share : undefined;
  }

  private isOwned({ processQueue }: OrderedQueue | DeliveryRun): boolean {
    return !processQueue.dropped && this.parts.isLocked(processQueue.queue);
  }

  private nextBatch(queue: OrderedQueue, backlog: OrderedBacklog, share: DeliveryShare, countMax: number): NextBatch {
    const belongs = (cached: CachedMessage) =>
      cached === backlog.next ||
      (cached.lastFailure === undefined && queue.admits(cached) && this.shares.of(cached.message, queue.processQueue.queue) === share);
    // The messages behind a held one would be repeated with each of its calls.
    return backlog.nextBatch(backlog.next?.holdMs === undefined ? countMax : 1, belongs);
  }

  private pump(): void {
    for (const [share, backlogs] of this.ready) {
      for (const [backlog, queue] of backlogs) {
        if (!this.runs.mayBegin(share)) break;
        // A listener can cause a nested `pump`, and the iteration may then return backlogs that no longer wait.
        if (backlog.awaited !== share || hasCallFor(queue.processQueue.queue, this.lostInCall)) continue;
        this.lineUp(queue, backlog, undefined);
        if (this.dueShare(queue, backlog) === share) void this.work(queue, backlog, share);
        else queue.checkIdle();
      }
    }
  }

  private async work(queue: OrderedQueue, backlog: OrderedBacklog, share: DeliveryShare): Promise<void> {
    const { clock, consumeContinuouslyMs, isByKey } = this.parts;
    const endMs = clock.monotonic() + consumeContinuouslyMs;
    backlog.hasPlace = true;
    queue.workingCount += 1;
    this.runs.takeSlot(share);
    let keepsPlace;
    do {
      const { next } = backlog;
      await (next?.lastFailure === undefined ? this.deliver(queue, backlog, share) : this.giveUpAgain(queue, backlog, next));
      const nowMs = clock.monotonic();
      if (this.listenerTurn.isOver(nowMs)) await this.listenerTurn.next();
      // Keys, and queues under a rate limit, take turns after each call: a busy one would starve the others.
      keepsPlace = !isByKey && share.limiter === undefined && nowMs <= endMs;
    } while (keepsPlace && this.runs.mayContinue(share) && this.dueShare(queue, backlog) === share);
    backlog.hasPlace = false;
    backlog.onPlaceFreed?.();
    this.endWork(queue, backlog);
    if (share.hasOutage) this.offerClosing();
    this.runs.freeSlot(share);
    queue.checkIdle();
  }

  private endWork(queue: OrderedQueue, backlog: OrderedBacklog): void {
    queue.workingCount -= 1;
    if (queue.workingCount === 0) this.lostInCall.delete(queue);
    this.offer(queue, backlog);
  }

  private async deliver(queue: OrderedQueue, backlog: OrderedBacklog, share: DeliveryShare): Promise<void> {
    const run = this.runs.begin(queue.processQueue, this.nextBatch(queue, backlog, share, share.allowance).messages, share);
    queue.noteCall(run.messages);
    backlog.wait.reset();
    backlog.inCall = run.messages;
    const verdicts = await (this.guard?.covers(run) === true ? this.guard.call(run) : callListener(this.parts, run, (given) => given));
    this.runs.end(run);
    if (this.hungCalls.size > 0) {
      this.hungCalls.get(run)?.passed();
      this.hungCalls.delete(run);
    }
    if (verdicts === undefined) this.complete(queue, backlog, run.messages);
    else await this.settleEach(queue, backlog, run, verdicts).then(() => this.guard?.settled(run));
    backlog.endCall();
  }

  private async settleEach(queue: OrderedQueue, backlog: OrderedBacklog, run: DeliveryRun, verdicts: readonly Verdict[]): Promise<void> {
    const { processQueue } = queue;
    const done: CachedMessage[] = [];
    let pauseMs: number | undefined;
    for (const [at, cached] of run.messages.entries()) {
      while (!processQueue.dropped && !this.isOwned(queue)) await new Promise<void>((resolve) => this.doubts.push(resolve));
      if (processQueue.dropped) return;
      const verdict = verdicts[at];
      if (verdict === undefined) {
        // A consumed message behind a failed one is delivered again, too: otherwise the order would change.
        if (pauseMs === undefined) done.push(cached);
      } else if (!run.counts(verdict)) {
        pauseMs ??= cached.holdMs;
        break;
      } else {
        const ownPauseMs = await this.settleFailure(run, cached, verdict);
        if (ownPauseMs === undefined) done.push(cached);
        pauseMs ??= ownPauseMs;
      }
    }
    this.complete(queue, backlog, done);
    this.suspend(queue, backlog, pauseMs);
  }

  /** @returns the pause that the message needs, or undefined when it has been given up */
  private async settleFailure(run: DeliveryRun, cached: CachedMessage, failure: Failure): Promise<number | undefined> {
    const { queue } = run.processQueue;
    const isRetried = failure.kind === 'retry' && failuresOf(cached) < this.parts.maxReconsumeTimes;
    // The letters of a batch wait behind one that no broker has accepted, so that they are stored in order.
    const mayGiveUp = !isRetried && run.messages.every(({ lastFailure }) => lastFailure === undefined);
    if (mayGiveUp && (await this.parts.giveUp(cached, queue, failure.reason))) return undefined;
    cached.lastError = failure.reason;
    if (!isRetried) {
      cached.lastFailure = failure;
      return REPEAT_MS;
    }
    cached.localFailures += 1;
    this.parts.retrying?.(cached, queue);
    return suspendTime(cached.localFailures, failure, this.parts.suspendMs);
  }

  private async giveUpAgain(queue: OrderedQueue, backlog: OrderedBacklog, cached: CachedMessage): Promise<void> {
    backlog.inCall = [cached];
    if (await this.parts.giveUp(cached, queue.processQueue.queue, cached.lastFailure?.reason)) this.complete(queue, backlog, [cached]);
    else this.suspend(queue, backlog, REPEAT_MS);
    backlog.endCall();
  }

  private suspend(queue: OrderedQueue, backlog: OrderedBacklog, pauseMs: number | undefined): void {
    if (pauseMs !== undefined) backlog.pause(this.parts.clock, pauseMs, () => this.wake(queue, backlog));
    if (queue.isClosing) backlog.cancelTimers();
  }

  private endDoubts(): void {
    for (const resolve of this.doubts.splice(0)) resolve();
  }

  private complete({ processQueue }: OrderedQueue, backlog: OrderedBacklog, done: readonly CachedMessage[]): void {
    if (processQueue.dropped) return;
    processQueue.complete(done);
    backlog.dropDone();
    this.parts.progress(processQueue);
  }

  private reportHung(run: DeliveryRun, afterMs: number): void {
    const message = run.messages[0]?.message;
    if (message === undefined || this.hungCalls.has(run)) return;
    const attempts = this.parts.problems.track(originalTopic(message));
    this.hungCalls.set(run, attempts);
    attempts.failed(hungCall(messageIdOf(message), run.processQueue.queue, afterMs));
  }

  /** Only fires the signal: the queue has to wait for its listener, however long it takes. */
  private expire(run: DeliveryRun): void {
    if (run.aborted) return;
    const { consumeTimeoutMs, group, logger } = this.parts;
    logger.log('warn', 'a listener timed out; its queue is blocked until the call finishes', {
      group,
      queue: queueText(run.processQueue.queue),
    });
    run.abort(new OperationFailed('timeout', `the listener took more than ${consumeTimeoutMs} ms`));
  }
}
