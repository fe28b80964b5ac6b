// RocketMQDatabase knows nothing of the application's SqlIdempotencyStores, so it finds their transactions through the async context.
import { sharedStorage } from '../../common/async-storages.js';
import type { UnitOfWork } from './unit-of-work.js';

const scope = () => sharedStorage<UnitOfWork>('store');

export const inStoreScope = <T>(runner: UnitOfWork, work: () => T): T => scope().run(runner, work);

/** The runner of the store in whose transaction the calling code runs, if there is one. */
export function currentStoreRunner(): UnitOfWork | undefined {
  const runner = scope().getStore();
  return runner?.managed === undefined ? undefined : runner;
}
