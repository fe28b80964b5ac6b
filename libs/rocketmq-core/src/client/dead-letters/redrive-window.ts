import type { DeadLetter } from './dead-letter.js';
import type { RedriveFate } from './redrive-options.js';
import type { RedriveProgress } from './redrive-progress.js';

/** A crash repeats at most this many letters. */
const LETTERS_MAX = 32;
/** Large letters would use up each other's time limit on their shared connection. */
const BYTES_MAX = 4 * 1024 * 1024;

export interface HandledLetter {
  readonly letter: DeadLetter;
  readonly fate: RedriveFate;
  readonly isAged: boolean;
}

export interface LetterSend {
  readonly progress: RedriveProgress;
  readonly queueOffset: number;
  readonly size: number;
  readonly orderKey: string | undefined;
  readonly send: () => Promise<unknown>;
}

interface Entry {
  readonly handled: HandledLetter;
  readonly send: LetterSend | undefined;
  /** Resolves with false if the send has failed or has not begun. */
  readonly isDone: Promise<boolean> | true;
}

/** The letters of a redrive whose outcome is not stored yet. Their sends run together, except that a letter waits for the previous one with its key. */
export class RedriveWindow {
  /** That of the first send that has failed. */
  failure: { readonly error: unknown } | undefined;
  private readonly entries: Entry[] = [];
  private readonly positions = new Map<RedriveProgress, number>();
  private bytes = 0;

  get isFull(): boolean {
    return this.entries.length >= LETTERS_MAX || this.bytes >= BYTES_MAX;
  }

  add(handled: HandledLetter, send?: LetterSend): void {
    this.bytes += send?.size ?? 0;
    this.entries.push({ handled, send, isDone: send === undefined || this.begin(send) });
  }

  /** The run has dealt with all letters below the offset, provided that their sends succeed. */
  pass(progress: RedriveProgress, queueOffset: number): void {
    this.positions.set(progress, queueOffset);
  }

  /** Waits for the sends. @returns the letters that need nothing more, in their order */
  async settled(): Promise<HandledLetter[]> {
    const handled: HandledLetter[] = [];
    for (const entry of this.entries) if (await entry.isDone) handled.push(entry.handled);
    return handled;
  }

  /** A broker that fails does not keep the letters of the others unmarked. */
  async save(): Promise<void> {
    const queues = new Set(this.entries.flatMap(({ send }) => send?.progress ?? []));
    const outcomes = await Promise.allSettled([...queues].map((progress) => this.markSent(progress)));
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    if (this.failure === undefined) for (const [progress, queueOffset] of this.positions) await progress.passed(queueOffset);
  }

  private async markSent(progress: RedriveProgress): Promise<void> {
    const sent: number[] = [];
    const unsent: number[] = [];
    for (const { send, isDone } of this.entries) if (send?.progress === progress) ((await isDone) ? sent : unsent).push(send.queueOffset);
    if (sent.length > 0) await progress.resent(sent, unsent[0]);
  }

  private async begin({ orderKey, send }: LetterSend): Promise<boolean> {
    if (orderKey !== undefined) await this.entries.findLast((entry) => entry.send?.orderKey === orderKey)?.isDone;
    if (this.failure !== undefined) return false;
    try {
      await send();
      return true;
    } catch (error) {
      this.failure ??= { error };
      return false;
    }
  }
}
