import { OperationFailed } from '../../../../base/index.js';
import { eventClock, Loop, within } from '../../../../runtime/index.js';
import type { DeliveryParts } from './delivery.js';
import { DeliveryRun } from './delivery-run.js';
import type { DeliveryShare } from './delivery-shares.js';
import { OutagePause } from './outage-pause.js';
import type { CachedMessage, DeliveryQueue } from './process-queue.js';

const EXPIRY_CHECK_MS = 60_000;

interface RunOwner {
  readonly isOrdered?: boolean;
  /** Begins the calls that may begin now. */
  refill(): void;
  /** A call takes longer than `consumeTimeoutMs`. Repeated with every check until the call has ended. */
  late(run: DeliveryRun): void;
  /** The same for `hungAfterMs` of its share. */
  hung?(run: DeliveryRun, afterMs: number): void;
}

/** Owns the slots and the running calls of a consumer: decides whether another call may begin, and finds those that are late or must be aborted. */
export class ListenerRuns {
  // Unordered: the last element fills the gap of a removed one. A Set that changes with each message rehashes all the time.
  private readonly runs: DeliveryRun[] = [];
  private state: 'running' | 'paused' | 'stopped' = 'running';
  private apartCount = 0;
  private readonly slotWaiters: (() => void)[] = [];
  private readonly expiry: Loop;

  constructor(
    private readonly parts: Pick<DeliveryParts, 'group' | 'consumeTimeoutMs' | 'shares' | 'placeFreed' | 'clock' | 'logger'>,
    private readonly owner: RunOwner,
  ) {
    const { group, clock, logger, consumeTimeoutMs, shares } = parts;
    const reopened = () => {
      owner.refill();
      parts.placeFreed?.();
    };
    const { isOrdered = false } = owner;
    for (const share of shares.all)
      share.pause = new OutagePause({ group, isOrdered, reopened, hasCalls: () => share.taken > 0, clock: eventClock(clock), logger });
    const periodMs = Math.min(consumeTimeoutMs, EXPIRY_CHECK_MS, ...shares.all.map(({ hungAfterMs }) => hungAfterMs));
    const nextWork = () => (this.count > 0 ? 'busy' : Infinity);
    this.expiry = new Loop({ name: 'listener timeout check', clock, logger, periodMs, run: () => this.expire(), nextWork });
  }

  /** Calls that have not ended. */
  get count(): number {
    return this.runs.length;
  }

  /** Whether calls may begin. */
  get open(): boolean {
    return this.state === 'running';
  }

  get stopped(): boolean {
    return this.state === 'stopped';
  }

  /** Whether some runs have the consumer to themselves, or wait for that. No other call begins meanwhile. */
  get hasRunsApart(): boolean {
    return this.apartCount > 0;
  }

  start(): void {
    this.expiry.start();
  }

  pause(): void {
    if (this.state === 'running') this.state = 'paused';
  }

  resume(): void {
    if (this.state === 'paused') this.state = 'running';
  }

  /** Whether a call of the share may take a slot now. */
  mayBegin(share: DeliveryShare): boolean {
    return share.taken < share.concurrency && this.mayContinue(share);
  }

  /** Whether the holder of a slot may begin another call in it. */
  mayContinue(share: DeliveryShare): boolean {
    return this.open && this.apartCount === 0 && share.taken <= share.concurrency && share.hasMemory && share.allowance > 0;
  }

  takeSlot(share: DeliveryShare): void {
    share.taken += 1;
  }

  freeSlot(share: DeliveryShare): void {
    share.taken -= 1;
    this.owner.refill();
    this.parts.placeFreed?.();
    this.slotsChanged();
  }

  /** Runs `task` for the holder of a slot, when all calls that do not run apart have ended. */
  async runApart<T>(task: () => Promise<T>): Promise<T> {
    this.apartCount += 1;
    this.slotsChanged();
    await this.untilTaken(() => this.apartCount);
    return task().finally(() => {
      this.apartCount -= 1;
      // The slot may stay taken for long, by a call that has timed out.
      this.parts.clock.nextTurn(() => this.owner.refill());
    });
  }

  /** Stops the clock of the run's timeout, while the run waits outside the listener. */
  suspendTimeout(run: DeliveryRun): void {
    run.isWaiting = true;
  }

  restartTimeout(run: DeliveryRun): void {
    run.isWaiting = false;
    run.startedMs = this.parts.clock.monotonic();
  }

  /** Begins a call in a slot that the caller has taken. */
  begin(processQueue: DeliveryQueue, messages: readonly CachedMessage[], share: DeliveryShare): DeliveryRun {
    const run = new DeliveryRun(processQueue, messages, share, this.parts.clock.monotonic());
    share.running += 1;
    share.pause?.begin(run);
    share.limiter?.take(messages.length, this.parts.clock.timeline?.events.monotonic() ?? run.startedMs);
    run.index = this.runs.push(run) - 1;
    return run;
  }

  /** @returns false when the call had ended before */
  end(run: DeliveryRun): boolean {
    const { index } = run;
    if (index < 0) return false;
    const last = this.runs.pop();
    if (last !== undefined && last !== run) {
      this.runs[index] = last;
      last.index = index;
    }
    run.index = -1;
    this.parts.clock.timeline?.noteActivity();
    run.share.running -= 1;
    run.share.runningBytes -= run.bodyBytes;
    return true;
  }

  /** Fires the signals of the calls for a queue that this consumer has lost. */
  abort(processQueue: DeliveryQueue): void {
    const isLost = (run: DeliveryRun) => run.processQueue === processQueue && (this.owner.isOrdered === true || !run.outlivesQueue);
    this.abortAll('the queue was reassigned to another consumer', this.runs.filter(isLost));
  }

  /** Resolves with the running calls as soon as none of them depends on its queue. */
  async independentRuns(): Promise<readonly DeliveryRun[]> {
    const independent = () => this.runs.filter(({ outlivesQueue }) => outlivesQueue);
    await this.untilTaken(() => independent().length);
    return independent();
  }

  abortCallOf(message: CachedMessage, reason: Error): void {
    this.runs.find(({ messages }) => messages.includes(message))?.abort(reason);
  }

  /** Begins no further call. Resolves when no place is taken, or after `deadlineMs`, when the signals of the running calls have fired. */
  async stop(deadlineMs: number): Promise<void> {
    this.state = 'stopped';
    const { clock, shares } = this.parts;
    for (const { limiter, pause } of shares.all) {
      limiter?.stop();
      pause?.stop();
    }
    await within(
      this.untilTaken(() => 0),
      { clock, timeoutMs: deadlineMs, what: 'waiting for listeners' },
    ).catch(() => undefined);
    this.abortAll('the consumer was shut down', [...this.runs]);
    await this.expiry.stop();
  }

  /** Resolves when at most this many slots of all shares are taken. */
  private async untilTaken(count: () => number): Promise<void> {
    while (this.parts.shares.taken > count()) await new Promise<void>((resolve) => this.slotWaiters.push(resolve));
  }

  private slotsChanged(): void {
    if (this.slotWaiters.length > 0) for (const resolve of this.slotWaiters.splice(0)) resolve();
  }

  private abortAll(reason: string, runs: readonly DeliveryRun[]): void {
    for (const run of runs) run.abort(new OperationFailed('aborted', reason));
  }

  private expire(): void {
    const { clock, consumeTimeoutMs } = this.parts;
    const nowMs = clock.monotonic();
    for (const run of [...this.runs]) {
      if (run.isWaiting) continue;
      const hungAfterMs = Math.min(consumeTimeoutMs, run.share.hungAfterMs);
      if (nowMs - run.startedMs >= hungAfterMs) this.owner.hung?.(run, hungAfterMs);
      if (nowMs - run.startedMs >= consumeTimeoutMs) this.owner.late(run);
    }
  }
}
