import { isolationLevelIn, isStrict } from '../../unit-of-work/isolation-level.js';
import type { Access } from './submitted-statement.js';
import { isInside, type InnerTransaction } from './inner-transaction.js';
import { InnerTransactions, JOINED_ROLLBACK } from './transaction-control.js';
import { isParallel, runsInside } from './wait-rules.js';
import type { Issuer } from './savepoints.js';
import { takesLock, type Statement } from '../base/statement-classifier.js';

/** Whether code relies on the database to keep other transactions out: through a locking read, its isolation level, or a setting of its own. */
export function asksForLock({ kind, head }: Statement, text: string): boolean {
  if (kind === 'begin' || kind === 'characteristics') return isStrict(isolationLevelIn(head));
  return /^SET\b|\bSET_CONFIG\b/.test(head) || takesLock({ kind, head }, text);
}

const wantsLock = (access: Access): boolean => access.own?.isStrict === true || asksForLock(access, access.text);

/** Without savepoints, only an inner transaction that asks for a lock waits, and only for another one that has asked before. */
function holdsBackLock(holder: InnerTransaction, access: Access): boolean {
  const { own } = access;
  if (own === undefined || own.startedAt !== undefined || runsInside(holder, access) || isInside(holder, own)) return false;
  return isParallel(holder, access) && wantsLock(access);
}

/** Keeps the behaviour of release 0.5.0, in which the rollback of an inner transaction fails the real one. */
export class FlatInnerTransactions extends InnerTransactions {
  protected override readonly lackOfSavepoint = JOINED_ROLLBACK;

  override holdBack(access: Access): boolean {
    return this.holders.some((holder) => holdsBackLock(holder, access));
  }

  override issuerOf(access: Access): Issuer {
    return super.issuerOf({ ...access, own: access.frame?.isSavepoint === true ? undefined : access.member.inner });
  }

  override start(access: Access): Promise<void> | undefined {
    return access.own !== undefined && wantsLock(access) ? super.start(access) : undefined;
  }

  protected override prepare(): undefined {}

  protected override isUntouched(): boolean {
    return false;
  }

  protected override hasNothingToUndo({ member: { inner, hasCommitted } }: Access): boolean {
    if (inner === undefined) return hasCommitted === true;
    // TypeORM wraps each `save` in a transaction. If its only write was refused, the caller may handle the error.
    return inner.hasFailedStatement && inner.writesBefore === this.writes;
  }
}
