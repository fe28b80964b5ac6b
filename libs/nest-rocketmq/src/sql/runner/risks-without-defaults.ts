import type { TransactionOwner } from './managed-transaction.js';
import type { IsolationLevel } from '../../unit-of-work/isolation-level.js';
import type { Risk } from '../../supervision/risks-without-defaults.js';

export const risksOfTransactions = ({ joins }: { readonly joins: boolean }): Risk[] => (joins ? ['inner', 'locks'] : ['bypass']);

/** @param isolationLevel the level that the application has chosen for the listener, if any */
export function risksOfListener<Tx>(owner: TransactionOwner<Tx>, isolationLevel: IsolationLevel | undefined): Risk[] {
  const risks: Risk[] = [...risksOfTransactions(owner), 'conflicts', 'slots'];
  return isolationLevel === undefined && sharesSnapshot(owner) ? [...risks, 'snapshot'] : risks;
}

/** Whether joined reads share the snapshot of the first one at the library's default level. */
export const sharesSnapshot = <Tx>({ joins, adapter }: TransactionOwner<Tx>): boolean =>
  joins && adapter.dialect === 'mysql' && (adapter.guard?.isolationLevel ?? 'REPEATABLE READ') === 'REPEATABLE READ';
