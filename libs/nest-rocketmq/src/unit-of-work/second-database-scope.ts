// RocketMQDatabase knows nothing of the application's SqlIdempotencyStores, so it finds their transactions through the async context.
import { sharedStorage } from '../async-storages.js';
import type { UnitOfWork } from './unit-of-work.js';

type StoreRunner = UnitOfWork & { readonly owner: { readonly joins: boolean; readonly isRecommended: boolean } };

const scope = () => sharedStorage<StoreRunner>('store');

export const inStoreScope = <T>(runner: StoreRunner, work: () => T): T => scope().run(runner, work);

/** The runner of the store in whose transaction the calling code runs, if there is one. */
export function currentStoreRunner(): StoreRunner | undefined {
  const runner = scope().getStore();
  return runner?.managed === undefined ? undefined : runner;
}
