// RocketMQDatabase knows nothing of the application's SqlIdempotencyStores, so it finds their transactions through the async context.
import { AsyncLocalStorage } from 'node:async_hooks';
import type { UnitOfWork } from './unit-of-work.js';

type StoreRunner = UnitOfWork & { readonly owner: { readonly joins: boolean; readonly isRecommended: boolean } };

const key = Symbol.for('nest-rocketmq.store-scope');
/** There is one storage for the process, because several copies of this package may be loaded. */
const shared = globalThis as { [key]?: AsyncLocalStorage<StoreRunner> };

export const inStoreScope = <T>(runner: StoreRunner, work: () => T): T =>
  (shared[key] ??= new AsyncLocalStorage<StoreRunner>()).run(runner, work);

/** The runner of the store in whose transaction the calling code runs, if there is one. */
export function currentStoreRunner(): StoreRunner | undefined {
  const runner = shared[key]?.getStore();
  return runner?.managed === undefined ? undefined : runner;
}
