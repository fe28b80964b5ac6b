// The only code that looks inside a value. If one interceptor both creates and wraps a refusal, as in `{ data: Retry() }`, no stage ever emits the
// refusal itself, and its message would be acknowledged.
import { isRefusal } from '../../listener/outcome.js';

/** Bounds the search, because a wrapper may refer to a large or cyclic graph of objects. */
const WRAPPER_DEPTH_MAX = 4;

/** Calls no getter, which could throw or load a lazy relation. */
function membersOf(value: unknown): unknown[] {
  if (typeof value !== 'object' || value === null || Symbol.iterator in value) return [];
  return Object.keys(value).map((key): unknown => Object.getOwnPropertyDescriptor(value, key)?.value);
}

/** Runs only when a refusal has been found, so it can afford to visit all of the data. */
function contains(data: unknown, refusal: unknown): boolean {
  const reached = new Set([data]);
  for (const one of reached) for (const member of Array.isArray(one) ? one : membersOf(one)) reached.add(member);
  return reached.has(refusal);
}

/** @returns the refusal, or the list with refusals, that an interceptor's value holds and that is no part of the method's data */
export function wrappedRefusal(wrapper: unknown, methodValue: unknown, depth = 1): unknown {
  const isNew = (one: unknown) => isRefusal(one) && !contains(methodValue, one);
  for (const member of membersOf(wrapper)) {
    if (member === methodValue) continue;
    if (Array.isArray(member) ? member.some(isNew) : isNew(member))
      return Array.isArray(member) && member.length === 1 ? member[0] : member;
    const found = depth < WRAPPER_DEPTH_MAX ? wrappedRefusal(member, methodValue, depth + 1) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}
