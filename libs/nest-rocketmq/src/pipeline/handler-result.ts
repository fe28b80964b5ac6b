import type { CallState } from '../listener/call-state.js';
import { isOutcome, outcomeIn, withOutcomes } from '../listener/outcome.js';
import { withAddedRefusals } from './added-refusals.js';
import { originalError } from './original-error.js';

interface Returned {
  /** What has left the pipeline, and becomes the reply to a request. */
  readonly value: unknown;
  /** What decides about the messages: the outcomes of a filter, an interceptor or the method, or else the value. */
  readonly verdict: unknown;
}

/** A call is `recovered` if a filter or an interceptor has ended its failure. Its work may have stopped halfway. */
export type ReturnedResult =
  | (Returned & { readonly kind: 'returned' })
  | (Returned & { readonly kind: 'recovered'; readonly error: Error });

/** How one call of a handler has ended. */
export type HandlerResult = ReturnedResult | { readonly kind: 'threw'; readonly error: Error };

/**
 * The outcome of a filter replaces that of the method, and so does an interceptor's `Retry` or `Reject`. An interceptor that wraps every result, or
 * turns it into `Ack`, does not hide a failure that the method has returned.
 */
function verdictOf({ outcome, caught }: CallState, last: unknown): unknown {
  if (outcome === undefined) return last;
  if (caught === undefined && Array.isArray(outcome) && Array.isArray(last))
    return withAddedRefusals(outcome, last) ?? withOutcomes(outcome);
  const overrules = (one: unknown) => isOutcome(one) && one !== outcome && (caught !== undefined || one.kind !== 'ack');
  return [last].flat().some(overrules) ? last : withOutcomes(outcome);
}

export function returned(state: CallState, given: unknown): ReturnedResult {
  const value = outcomeIn(given) ?? given;
  const verdict = verdictOf(state, withOutcomes(value));
  return state.hasFailed
    ? { kind: 'recovered', value, verdict, error: originalError(state, undefined) }
    : { kind: 'returned', value, verdict };
}

export const threw = (state: CallState, thrown: unknown) => ({ kind: 'threw', error: originalError(state, thrown) }) as const;
