// `Promise.all` and `Promise.allSettled` put the outcomes of the parts of a call into a list. Taking that list for data would acknowledge the message.
import { isRefusal, outcomeIn, type Outcome } from './outcome.js';

/** Bounds the search, because an array may contain itself. */
export const LIST_DEPTH_MAX = 4;

/** Calls no getter, which could throw or load a lazy relation. */
const fieldOf = (object: object, name: string): unknown => Object.getOwnPropertyDescriptor(object, name)?.value;

/** A `Retry` goes before a `Reject`, because a part of the work can still succeed. */
function refusalAmong(values: readonly unknown[], depth: number): Outcome | undefined {
  let found: Outcome | undefined;
  for (const value of values) {
    const refusal = refusalIn(value, depth);
    if (refusal?.kind === 'retry') return refusal;
    found ??= refusal;
  }
  return found;
}

function refusalIn(value: unknown, depth: number): Outcome | undefined {
  const outcome = outcomeIn(value) ?? value;
  if (isRefusal(outcome)) return outcome as Outcome;
  if (typeof value !== 'object' || value === null || depth >= LIST_DEPTH_MAX) return undefined;
  if (Array.isArray(value)) return refusalAmong(value, depth + 1);
  return refusalIn(fieldOf(value, 'value') ?? fieldOf(value, 'reason'), depth + 1);
}

/** @returns the refusal that a list contains or, for a batch, the list with each refusal in the place of its message. Otherwise the result itself */
export function withNestedRefusals(result: unknown, isBatch: boolean): unknown {
  if (!Array.isArray(result)) return result;
  if (!isBatch) return refusalAmong(result, 0) ?? result;
  const isWrapping = (one: unknown) => !isRefusal(one) && refusalIn(one, 0) !== undefined;
  return result.some(isWrapping) ? result.map((one: unknown) => refusalIn(one, 0) ?? one) : result;
}
