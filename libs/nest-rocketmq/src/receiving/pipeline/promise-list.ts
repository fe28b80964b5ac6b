// `return items.map(async …)` lacks only `Promise.all`. Taking its array for the result would acknowledge the message before the work has ended.
import { isPromise } from 'rocketmq-core/internal/base';
import { LIST_DEPTH_MAX } from '../../listener/nested-refusal.js';

export function isPromiseList(value: unknown, depth = 0): value is readonly unknown[] {
  return Array.isArray(value) && depth < LIST_DEPTH_MAX && value.some((one) => isPromise(one) || isPromiseList(one, depth + 1));
}

/** Like `Promise.all`, but a failure waits for the other promises, so that their work overlaps neither a rollback nor the next attempt. */
export async function valuesOf(list: readonly unknown[], depth = 0): Promise<unknown[]> {
  const valueOf = async (one: unknown) => {
    const value = await one;
    return isPromiseList(value, depth + 1) ? valuesOf(value, depth + 1) : value;
  };
  const results = await Promise.allSettled(list.map(valueOf));
  return results.map((result) => {
    if (result.status === 'rejected') throw result.reason;
    return result.value;
  });
}
