import type { BatchResult, ConsumeResult, PartlyConsumed, RetryChoice } from '../../../message-types.js';

/** The result for one message; undefined when it is consumed. */
export type Verdict = undefined | ({ readonly retry: true; readonly reason?: string } & RetryChoice);

/** The result for each message of a call. Undefined when all are consumed, as nearly always. */
export type Verdicts = undefined | readonly Verdict[];

const DEAD_LETTER = { retry: true, delayLevel: -1 } as const;

const isPartly = (result: object): result is PartlyConsumed => 'ackIndex' in result;

/** Converts the return value of a listener. @throws Error when a list does not have one result for each message */
export function verdictsOf(result: BatchResult | null, messageCount: number): Verdicts {
  // A listener that is not type-checked may return anything, for example a number. That counts as consumed.
  if (typeof result !== 'object' || result === null) return undefined;
  const verdicts = listOf(result, messageCount);
  return verdicts.every((verdict) => verdict === undefined) ? undefined : verdicts;
}

function listOf(result: object, messageCount: number): Verdict[] {
  if (Array.isArray(result)) {
    const results = result as readonly ConsumeResult[];
    if (results.length !== messageCount) throw new Error(`the listener returned ${results.length} results for ${messageCount} messages`);
    return results.map((one) => verdictOf(one));
  }
  if (!isPartly(result)) return Array.from({ length: messageCount }, () => verdictOf(result as ConsumeResult));
  const { ackIndex, ...choice } = result;
  return Array.from({ length: messageCount }, (_, at) => (at <= ackIndex ? undefined : { retry: true, ...choice }));
}

function verdictOf(result: ConsumeResult | null): Verdict {
  if (typeof result !== 'object' || result === null) return undefined;
  if ('deadLetter' in result) return result.reason === undefined ? DEAD_LETTER : { ...DEAD_LETTER, reason: String(result.reason) };
  const { retry, reason, ...choice } = result;
  return retry ? { retry, ...choice, ...(reason !== undefined && { reason: String(reason) }) } : undefined;
}
