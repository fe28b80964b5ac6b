import { AsyncResource } from 'node:async_hooks';

/**
 * The symbols under which an AsyncResource keeps the stores of the code that created it: one for all storages, or one for each with
 * `--no-async-context-frame`. Node has no public way to leave every storage, and a snapshot from the time of the import has the stores of the importer.
 */
const STORE_KEYS: ReadonlySet<string | undefined> = new Set(['kResourceStore', 'context_frame']);

function emptyResource(): AsyncResource {
  const resource = new AsyncResource('RocketMQ');
  for (const key of Object.getOwnPropertySymbols(resource)) if (STORE_KEYS.has(key.description)) Reflect.set(resource, key, undefined);
  return resource;
}

/**
 * Runs `task` now, outside of every AsyncLocalStorage. Timers, sockets and promises inherit the stores of the code that creates them, so work that
 * outlives its caller starts here.
 */
export function detached<T>(task: () => T): T {
  return emptyResource().runInAsyncScope(task);
}

/** Returns a function that calls `handler` as `detached` does, at a fraction of the cost for each call. */
export function detaching<Args extends unknown[], T>(handler: (...args: Args) => T): (...args: Args) => T {
  const empty = emptyResource();
  // A resource for each call: without async context frames, `enterWith` in a handler writes to the current resource, where later calls would find the store.
  const call = (args: Args): T => new AsyncResource('RocketMQ').runInAsyncScope(handler, undefined, ...args);
  return (...args) => empty.runInAsyncScope(call, undefined, args);
}
