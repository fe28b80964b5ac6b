import { SerialQueue } from '../../../../runtime/index.js';
import { messageIdOf } from '../../../received-message.js';
import { reportCall } from './call-report.js';
import type { CallTracking, DeliveryParts } from './delivery.js';
import { DeliveryRun } from './delivery-run.js';
import { callListener } from './listener-call.js';
import type { CachedMessage } from './process-queue.js';
import type { Verdict, Verdicts } from './verdicts.js';

/** The verdict for a message that the listener did not get. It goes back to its backlog, and has used no attempt. */
export const SKIPPED: Verdict = { retry: true };

/** Whether a message stays as it was before the call, without using an attempt. */
export const isUntouched = (verdict: Verdict, run: DeliveryRun): boolean => verdict === SKIPPED || (verdict !== undefined && run.isRevoked);

/** Counted crashes that a message survives: without `maxReconsumeTimes`, and at least. The first two happen beside other messages. */
const CRASHES_DEFAULT = 4;
const CRASHES_MIN = 2;

/** Holds a promise while an aborted call still runs. */
interface Invocation {
  readonly verdicts: Verdicts | Promise<Verdicts>;
}

const isInterrupted = (cached: CachedMessage) => cached.isInterrupted === true;

/**
 * Finds a message that kills its process. Calls for messages that a vanished member had are reported to the broker, which counts those that never
 * end. A message with two such calls runs alone, and only a crash during a call alone can make it a dead letter.
 */
export class CrashGuard {
  private readonly suspects = new SerialQueue();
  private readonly waiters: (() => void)[] = [];
  /** The commit after the last isolated call. Without it, each crash by a later message would repeat that call or its dead letter. */
  private saved: Promise<void> | undefined = Promise.resolve();

  /** @param mayCall whether a call that has waited may still begin */
  constructor(
    private readonly parts: DeliveryParts,
    private readonly tracking: CallTracking,
    private readonly mayCall: (run: DeliveryRun) => boolean,
  ) {}

  covers({ messages }: DeliveryRun): boolean {
    return messages.some(isInterrupted);
  }

  /** Takes the place of `callListener`. Never rejects. */
  async call(run: DeliveryRun): Promise<Verdicts> {
    run.startedMs = Infinity;
    const { isolatedCalls } = this.tracking;
    await (this.saved ??= this.tracking.commit());
    // Back to the backlog, because calls that have waited here would all begin at once, above their rate limit.
    if (isolatedCalls.lastAttempt !== undefined) return isolatedCalls.lastAttempt.then(() => run.messages.map(() => SKIPPED));
    const outcome = await isolatedCalls.share(this.invokeShared(run));
    if ('verdicts' in outcome) return outcome.verdicts;
    const { verdicts } = await this.isolate(run, outcome.crashCount >= this.crashesMax);
    const given = await verdicts;
    this.saved = undefined;
    return run.messages.map((_, at) => (at === 0 ? given?.[0] : SKIPPED));
  }

  placeFreed(): void {
    if (this.waiters.length > 0) for (const resolve of this.waiters.splice(0)) resolve();
  }

  private get crashesMax(): number {
    return Math.max(CRASHES_MIN, this.tracking.settings.maxReconsumeTimes ?? CRASHES_DEFAULT);
  }

  /** Makes no call for messages that need isolation. */
  private async invokeShared(run: DeliveryRun): Promise<Invocation | { readonly crashCount: number }> {
    const { needsIsolation, crashCount } = await reportCall('begin', run.processQueue.queue, run.messages, this.tracking);
    return needsIsolation ? { crashCount } : this.invoke(run, run.messages, crashCount);
  }

  private isolate(run: DeliveryRun, isLastAttempt: boolean): Promise<Invocation> {
    const { all } = this.parts.shares;
    for (const share of all) share.isolatedCount += 1;
    this.placeFreed();
    return this.suspects.run(async () => {
      await this.othersEnded(run);
      const invocation = await this.tracking.isolatedCalls.run(() => this.invokeFirst(run), isLastAttempt);
      for (const share of all) share.isolatedCount -= 1;
      return invocation;
    });
  }

  private async othersEnded({ share }: DeliveryRun): Promise<void> {
    const { all } = this.parts.shares;
    while (all.reduce((sum, { taken }) => sum + taken, 0) > share.isolatedCount)
      await new Promise<void>((resolve) => this.waiters.push(resolve));
  }

  private async invokeFirst(run: DeliveryRun): Promise<Invocation> {
    const { group, logger } = this.parts;
    const [first] = run.messages;
    if (first === undefined || !this.isWanted(run)) return { verdicts: [SKIPPED] };
    await this.tracking.commit();
    const { crashCount } = await reportCall('begin-alone', run.processQueue.queue, [first], this.tracking);
    const about = { group, messageId: messageIdOf(first.message), crashCount };
    if (crashCount <= this.crashesMax) {
      logger.log('warn', 'a message runs alone, because processes died or froze while handling it', about);
      return this.invoke(run, [first], crashCount);
    }
    logger.log('error', 'a message that kills its process becomes a dead letter', about);
    const reason = `the process died or froze ${crashCount} times while handling this message, also when it ran alone`;
    return { verdicts: [{ retry: true, delayLevel: -1, reason }] };
  }

  /** Resolves when the call has ended or was aborted. A shutdown, a timeout or a stop signal is not a crash. */
  private async invoke(run: DeliveryRun, messages: readonly CachedMessage[], crashCount: number): Promise<Invocation> {
    const { clock } = this.parts;
    // A single counted call has no consequence, so most processes never get a signal listener.
    const stopObserving = crashCount > 0 ? this.tracking.stopSignals.observe(() => void this.clearCount(run, messages)) : undefined;
    let verdicts: Invocation['verdicts'] = messages.map(() => SKIPPED);
    if (this.isWanted(run)) {
      const call = new DeliveryRun(run.processQueue, messages, run.share, (run.startedMs = clock.monotonic()));
      const aborted = new Promise<void>((resolve) =>
        run.signal.addEventListener('abort', () => resolve(call.abort(run.signal.reason as Error))),
      );
      verdicts = callListener(this.parts, call, (given) => given);
      run.bodyBytes = call.bodyBytes;
      await Promise.race([verdicts, aborted]);
      if (!run.aborted) run.startedMs = Infinity;
    }
    await this.clearCount(run, messages);
    stopObserving?.();
    return { verdicts };
  }

  private async clearCount(run: DeliveryRun, messages: readonly CachedMessage[]): Promise<void> {
    const { clock } = this.parts;
    // A call that outlasts its lease stays counted. Otherwise members that it freezes could pass the message around for ever.
    const inTime = messages.filter(({ lease }) => lease === undefined || lease.deadlineMs > clock.monotonic());
    if (inTime.length > 0) await reportCall('end', run.processQueue.queue, inTime, this.tracking);
  }

  private isWanted(run: DeliveryRun): boolean {
    return !run.aborted && !run.processQueue.dropped && run.share.hasMemory && this.mayCall(run);
  }
}
