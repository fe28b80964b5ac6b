/**
 * Lets code that runs for every message skip the `await` of a plain value, which would cost a turn of the microtask queue.
 * Checks for the method `then`, because `instanceof` fails for a promise of another realm.
 */
export const isPromise = <T>(value: T | PromiseLike<T>): value is PromiseLike<T> =>
  typeof (value as { readonly then?: unknown } | null | undefined)?.then === 'function';
