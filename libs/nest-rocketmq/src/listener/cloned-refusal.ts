// A refusal that passes through a worker thread or `@TransformInstanceToPlain()` arrives as a plain clone. Taking that clone for an ordinary result
// would acknowledge a message that the method has refused.
import { CLONE_MARK, isOutcome, Reject, Retry, type RetryOptions } from './outcome.js';

type Clone = RetryOptions & { readonly kind?: unknown; readonly reason?: string };

const isClone = (value: unknown): value is Clone =>
  typeof value === 'object' && value !== null && CLONE_MARK in value && value[CLONE_MARK] === undefined && !isOutcome(value);

/** @param result of a method, which for a batch may be a list */
export function withClonesRestored(result: unknown): unknown {
  if (isClone(result)) return result.kind === 'reject' ? Reject(result.reason) : Retry(result);
  return Array.isArray(result) && result.some(isClone) ? result.map(withClonesRestored) : result;
}
