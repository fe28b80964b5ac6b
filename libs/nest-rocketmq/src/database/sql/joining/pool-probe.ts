import { sharedStorage } from '../../../common/async-storages.js';
import type { TransactionWatch } from '../../unit-of-work/transaction-watch.js';
import type { FindTransaction } from '../base/interception.js';

/** A pool that an adapter has intercepted. */
export interface JoinedPool {
  readonly pool: object;
  readonly find: FindTransaction;
  readonly watch: TransactionWatch;
}

type OnUse = (pool: JoinedPool) => void;

const probes = () => sharedStorage<OnUse>('probe');

/** Reports each intercepted pool that the work asks for a connection. */
export const probingPool = <T>(onUse: OnUse, work: () => T): T => probes().run(onUse, work);

export const notePoolUse = (pool: JoinedPool): void => probes().getStore()?.(pool);
