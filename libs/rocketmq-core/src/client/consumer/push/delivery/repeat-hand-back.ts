import { type Clock, countdown, sleep } from '../../../../runtime/index.js';

/** The pause after a hand-back that no broker has accepted. As Java: ConsumeMessageConcurrentlyService.submitConsumeRequestLater. */
export const REPEAT_MS = 5000;

export interface HandBackTerms {
  readonly clock: Clock;
  /** The delay of the retry. It is infinite for a dead letter. */
  readonly delayMs: number;
  readonly signal: AbortSignal;
}

/**
 * Repeats a hand-back that no broker has accepted. The caller delivers the message itself once its retry is due, because a refusal can be permanent.
 * That call uses no attempt, since a broker that takes a message back by its offset would forget it.
 * @returns whether a broker has accepted the message; false when the retry is due or the signal has fired
 */
export async function repeatHandBack(handBack: () => Promise<boolean>, { clock, delayMs, signal }: HandBackTerms): Promise<boolean> {
  const leftMs = countdown(clock, delayMs);
  do {
    await sleep(clock, REPEAT_MS, signal).catch(() => undefined);
    if (signal.aborted) return false;
    if (await handBack()) return true;
  } while (leftMs() > 0);
  return false;
}
