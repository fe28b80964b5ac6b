import { isRefusal } from '../listener/apparent-failure.js';
import { isCopiedOutcome, withOutcomes } from '../listener/outcome.js';

/**
 * Combines the outcomes of a method with a list that has left its interceptors, which may add failures but cannot remove any.
 * @returns undefined if the list only copies, filters or reorders the method's outcomes
 */
export function withAddedRefusals(ofMethod: unknown, list: readonly unknown[]): unknown[] | undefined {
  const refusals = list.filter(isRefusal);
  if (refusals.length === 0) return undefined;
  const own = [withOutcomes(ofMethod)].flat();
  const hasAdded = refusals.length > own.filter(isRefusal).length || refusals.some((one) => !isCopiedOutcome(one) && !own.includes(one));
  return hasAdded ? list.map((one, at) => (!isRefusal(one) && isRefusal(own[at]) ? own[at] : one)) : undefined;
}
