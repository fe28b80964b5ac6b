import { isOperationFailed, messageOf } from '../../base/index.js';
import { firstRecordOf, type MessageExt } from '../../protocol/index.js';
import { type Clock, sleep } from '../../runtime/index.js';
import { InvalidInput } from '../errors.js';
import type { Sender } from '../producer/sender.js';
import type { QueueReader } from '../reading/queue-reader.js';
import { storedMessage } from '../received-message.js';
import { type DeadLetter, letterWithState } from './dead-letter.js';
import { LetterCursor } from './letter-cursor.js';
import { type RedriveLock, RENEW_MS } from './redrive-lock.js';
import type { RedriveFate, RedriveResult, RedriveSettings } from './redrive-options.js';
import type { RedriveProgress } from './redrive-progress.js';
import { redrivenMessage } from './redriven-payload.js';
import { RedriveWindow } from './redrive-window.js';
import type { RetryRoute } from './retry-route.js';

export interface RedriveRunParts {
  readonly settings: RedriveSettings;
  readonly queues: readonly RedriveProgress[];
  /** By the name of a letter's broker. Empty when the letters go to their original topic. */
  readonly routes: ReadonlyMap<string, RetryRoute>;
  readonly reader: Pick<QueueReader, 'read'>;
  /** The group that the pulls name. */
  readonly readingGroup: string;
  readonly sender: Pick<Sender, 'send'>;
  readonly lock: Pick<RedriveLock, 'hold'> | undefined;
  readonly clock: Clock;
  /** Time limit of one send with its attempts, ms. */
  readonly sendTimeoutMs: number;
}

/** The shortest time for which `@Idempotent` keeps a key by default. A group that has forgotten the key of a message handles its copy again. */
const IDEMPOTENCY_TTL_MS = 24 * 60 * 60_000;
const SECOND_MS = 1000;
/** A run makes up for late timers, but not for a long scan or a stalled broker, which would cause a burst. */
const CATCH_UP_MS = 20;

/**
 * One run over the dead letters of a group. It stores the outcome of each window before it begins the next, so a crash repeats at most one window,
 * with the same `redrivenFrom`.
 *
 * The oldest letter of all brokers goes first, because a key has letters on several of them if it has moved or its broker was away.
 */
export class RedriveRun {
  private readonly counts: Record<RedriveFate, number> = { redriven: 0, left: 0, unroutable: 0 };
  /** The monotonic time at which `ratePerSecond` allows the next message. */
  private dueMs: number;
  private agedCount = 0;
  /** Includes the letters whose sends are still running. */
  private chosenCount = 0;
  private window = new RedriveWindow();

  constructor(private readonly parts: RedriveRunParts) {
    this.dueMs = parts.clock.monotonic();
  }

  async run(): Promise<RedriveResult> {
    try {
      await this.redriveAll(this.parts.queues.map((progress) => this.cursorOf(progress)));
      return this.result(this.ending());
    } catch (error) {
      if (this.aborted) return this.result('aborted');
      return { ...this.result('failed'), error: error instanceof Error ? error : new Error(messageOf(error)) };
    }
  }

  private get aborted(): boolean {
    return this.parts.settings.signal?.aborted === true;
  }

  private get isLimitReached(): boolean {
    return this.chosenCount >= this.parts.settings.limit;
  }

  private ending(): RedriveResult['ended'] {
    if (this.aborted) return 'aborted';
    return this.isLimitReached ? 'limit' : 'all';
  }

  private cursorOf(progress: RedriveProgress): LetterCursor {
    const { settings, reader, readingGroup: group, lock } = this.parts;
    return new LetterCursor(progress, {
      read: async (queueOffset, countMax) => {
        await lock?.hold();
        return reader.read({ group, queue: progress.queue, queueOffset, countMax }, settings.signal);
      },
      passed: (queueOffset) => this.window.pass(progress, queueOffset),
    });
  }

  private async redriveAll(cursors: readonly LetterCursor[]): Promise<void> {
    try {
      for (let next = await this.oldestOf(cursors); next !== undefined; next = await this.oldestOf(cursors)) {
        if (this.window.isFull || this.window.failure !== undefined) await this.closeWindow();
        if (this.aborted) break;
        await this.handle(next.message, next.cursor.progress);
        next.cursor.advance();
      }
      for (const cursor of cursors) cursor.notePosition();
      await this.closeWindow();
    } catch (error) {
      // The first error names the cause.
      await this.closeWindow().catch(() => undefined);
      for (const { progress } of cursors) await progress.finish?.().catch(() => undefined);
      throw error;
    }
    for (const { progress } of cursors) await progress.finish?.();
  }

  /** @returns undefined when the run is over */
  private async oldestOf(cursors: readonly LetterCursor[]): Promise<{ cursor: LetterCursor; message: MessageExt } | undefined> {
    const isOver = () => this.aborted || this.isLimitReached;
    let oldest: { cursor: LetterCursor; message: MessageExt; storeTimestamp: number } | undefined;
    for (const cursor of cursors) {
      const message = await cursor.peek(isOver);
      if (message === undefined) continue;
      const { storeTimestamp } = firstRecordOf(message);
      if (storeTimestamp < (oldest?.storeTimestamp ?? Infinity)) oldest = { cursor, message, storeTimestamp };
    }
    return isOver() ? undefined : oldest;
  }

  private async handle(message: MessageExt, progress: RedriveProgress): Promise<void> {
    const { settings } = this.parts;
    const letter = letterWithState(settings.group, storedMessage(message, progress.queue), progress.states);
    if (letter === undefined) return;
    if (await settings.isChosen(letter)) await this.redrive(letter, message, progress);
    else this.window.add({ letter, fate: 'left', isAged: false });
  }

  /** @throws the error of a send, after the outcome of the others has been stored */
  private async closeWindow(): Promise<void> {
    const { settings, lock } = this.parts;
    const { window } = this;
    this.window = new RedriveWindow();
    const handled = await window.settled();
    for (const { fate, isAged } of handled) {
      this.counts[fate] += 1;
      if (isAged) this.agedCount += 1;
    }
    try {
      // The letters have been sent, so only another run's lock keeps them unmarked. Any other failure recurs at the next renewal.
      await lock?.hold().catch((error: unknown) => {
        if (isOperationFailed(error) && error.reason === 'refused') throw error;
      });
      if (!settings.dryRun) await window.save();
    } catch (error) {
      throw window.failure?.error ?? error;
    }
    for (const { letter, fate } of handled) await settings.onEach?.(letter, fate);
    if (window.failure !== undefined) throw window.failure.error;
  }

  /** The run ends instead of passing the letter, because later letters with its key would overtake it. @throws InvalidInput */
  private checkAge({ bornTimestamp }: MessageExt): boolean {
    const { settings, clock } = this.parts;
    const isAged = settings.to === 'topic' && clock.now() - bornTimestamp > IDEMPOTENCY_TTL_MS;
    if (!isAged || settings.allowAged || settings.dryRun) return isAged;
    throw new InvalidInput(
      'allowAged',
      `the next dead letter was sent at ${new Date(bornTimestamp).toJSON()}, which is more than a day ago. Other groups of its topic may have forgotten its ` +
        'idempotency key, and would then handle it again. To resend it anyway, set the option allowAged (--allowAged on the command line)',
    );
  }

  private async redrive(letter: DeadLetter, message: MessageExt, progress: RedriveProgress): Promise<void> {
    const { queue } = progress;
    const { settings, routes, sender, lock, sendTimeoutMs } = this.parts;
    const redriven = await redrivenMessage(message, settings.group, queue, routes.get(queue.brokerName));
    if (redriven === undefined) return this.window.add({ letter, fate: 'unroutable', isAged: false });
    const handled = { letter, fate: 'redriven', isAged: this.checkAge(message) } as const;
    this.chosenCount += 1;
    if (settings.dryRun) return this.window.add(handled);
    await this.pace();
    await progress.beforeSend?.();
    const { payload, target, orderKey } = redriven;
    const send = async () => {
      // The letter may have waited long for others with its key.
      await lock?.hold();
      // Without the signal: an aborted send would leave it unknown whether the message was stored.
      await sender.send(payload, target, { timeoutMs: sendTimeoutMs, needsConfirmation: true });
    };
    this.window.add(handled, { progress, queueOffset: message.queueOffset, size: payload.body.length, orderKey, send });
  }

  /** Waits until `ratePerSecond` allows the next message. @throws OperationFailed `aborted` */
  private async pace(): Promise<void> {
    const { clock, lock, settings } = this.parts;
    const { ratePerSecond, signal } = settings;
    await lock?.hold();
    if (ratePerSecond === undefined) return;
    const dueMs = Math.max(this.dueMs, clock.monotonic() - CATCH_UP_MS);
    this.dueMs = dueMs + SECOND_MS / ratePerSecond;
    if (dueMs - clock.monotonic() > CATCH_UP_MS) await this.closeWindow();
    for (let leftMs = dueMs - clock.monotonic(); leftMs > 0; leftMs = dueMs - clock.monotonic()) {
      await sleep(clock, Math.min(leftMs, RENEW_MS), signal);
      await lock?.hold();
    }
  }

  private result(ended: RedriveResult['ended']): RedriveResult {
    const { redriven, left, unroutable } = this.counts;
    return { seen: redriven + left + unroutable, redriven, left, unroutable, ...(this.agedCount > 0 && { aged: this.agedCount }), ended };
  }
}
