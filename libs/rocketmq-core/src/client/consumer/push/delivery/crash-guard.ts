import { messageOf } from '../../../../base/index.js';
import { TrackCall } from '../../../../protocol/index.js';
import { SerialQueue } from '../../../../runtime/index.js';
import { needMaster } from '../../../instance/find-master.js';
import { messageIdOf } from '../../../received-message.js';
import type { CallTracking, DeliveryParts } from './delivery.js';
import { DeliveryRun } from './delivery-run.js';
import { callListener } from './listener-call.js';
import type { CachedMessage } from './process-queue.js';
import type { Verdict, Verdicts } from './verdicts.js';

/** The verdict for a message that the listener did not get. It goes back to its backlog, and has used no attempt. */
export const SKIPPED: Verdict = { retry: true };

/** Counted crashes that a message survives: without `maxReconsumeTimes`, and at least. The first two happen beside other messages. */
const CRASHES_DEFAULT = 4;
const CRASHES_MIN = 2;
/** Without signal handlers a restart looks like a crash. In such a process only a death this early in a call is blamed on its message. */
const BLAME_MS = 3000;

const handlesStopSignals = () => process.listenerCount('SIGTERM') > 0 && process.listenerCount('SIGINT') > 0;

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
    const { needsIsolation, crashCount } = await this.report('begin', run, run.messages);
    return needsIsolation ? { crashCount } : this.invoke(run, run.messages);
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
    const { crashCount } = await this.report('begin-alone', run, [first]);
    const about = { group, messageId: messageIdOf(first.message), crashCount };
    if (crashCount <= this.crashesMax) {
      logger.log('warn', 'a message runs alone, because processes died or froze while handling it', about);
      return this.invoke(run, [first]);
    }
    logger.log('error', 'a message that kills its process becomes a dead letter', about);
    const reason = `the process died or froze ${crashCount} times while handling this message, also when it ran alone`;
    return { verdicts: [{ retry: true, delayLevel: -1, reason }] };
  }

  /** Resolves when the call has ended or its signal has fired: a shutdown or a timeout is not a crash. */
  private async invoke(run: DeliveryRun, messages: readonly CachedMessage[]): Promise<Invocation> {
    const { clock } = this.parts;
    let verdicts: Invocation['verdicts'] = messages.map(() => SKIPPED);
    if (this.isWanted(run)) {
      const call = new DeliveryRun(run.processQueue, messages, run.share, (run.startedMs = clock.monotonic()));
      const aborted = new Promise<void>((resolve) =>
        run.signal.addEventListener('abort', () => resolve(call.abort(run.signal.reason as Error))),
      );
      verdicts = callListener(this.parts, call, (given) => given);
      const blame = handlesStopSignals() ? undefined : clock.after(BLAME_MS, () => void this.clearCount(run, messages));
      await Promise.race([verdicts, aborted]);
      blame?.cancel();
      if (!run.aborted) run.startedMs = Infinity;
    }
    await this.clearCount(run, messages);
    return { verdicts };
  }

  private async clearCount(run: DeliveryRun, messages: readonly CachedMessage[]): Promise<void> {
    const { clock } = this.parts;
    // A call that outlasts its lease stays counted. Otherwise members that it freezes could pass the message around for ever.
    const inTime = messages.filter(({ lease }) => lease === undefined || lease.deadlineMs > clock.monotonic());
    if (inTime.length > 0) await this.report('end', run, inTime);
  }

  private isWanted(run: DeliveryRun): boolean {
    return !run.aborted && !run.processQueue.dropped && this.mayCall(run);
  }

  /** Without an answer the message is delivered as any other. */
  private async report(step: 'begin' | 'begin-alone' | 'end', { processQueue }: DeliveryRun, cached: readonly CachedMessage[]) {
    const { group, logger } = this.parts;
    const { calls, callTimeoutMs: timeoutMs } = this.tracking;
    const messages = cached.map(({ message }) => `${message.physicalOffset}:${message.queueOffset}`).join();
    try {
      const address = await needMaster(processQueue.queue, this.tracking);
      const { header } = await calls.ask(address, TrackCall, { consumerGroup: group, messages, step }, { timeoutMs });
      return { crashCount: header.crashCount ?? 0, needsIsolation: header.needsIsolation === true };
    } catch (error) {
      logger.log('debug', 'a listener call was not reported', { group, step, error: messageOf(error) });
      return { crashCount: 0, needsIsolation: false };
    }
  }
}
