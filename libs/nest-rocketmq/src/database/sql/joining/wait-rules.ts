// Inner transactions share one session, which sees its own uncommitted writes and never waits for its own locks. These rules decide which statements
// an open inner transaction, the holder, keeps waiting in place of the server.
import type { Access } from './submitted-statement.js';
import { isInside, type InnerTransaction } from './inner-transaction.js';
import { callsFunction, locksRows, tablesOf } from '../base/statement-classifier.js';

const runsInside = (holder: InnerTransaction, { enclosing, frame }: Access) => enclosing === holder || isInside(frame?.inner, holder);

/** False when the holder's own code may have submitted the statement, and be waiting for it. */
function isParallel(holder: InnerTransaction, { enclosing, frame }: Access): boolean {
  if (holder.kind !== 'manual' || !isInside(frame?.inner, holder.parent)) return true;
  if (enclosing === undefined || enclosing.startedAt !== undefined) return false;
  return !isInside(holder, enclosing) && enclosing.begunAt < (holder.startedAt ?? 0);
}

/** After a failed statement, PostgreSQL would refuse the statements of other connections too. */
const awaitsRollback = (holder: InnerTransaction, { enclosing }: Access) =>
  holder.hasFailedStatement && enclosing !== holder && holder.kind !== 'ambient';

export const namesAny = (tables: ReadonlySet<string>, text: string): boolean =>
  tables.size > 0 && tablesOf(text).some((table) => tables.has(table));

/** A new row conflicts only with the gap that a locking read protects. */
function needsLockOf(holder: InnerTransaction, access: Access): boolean {
  const isInsert = access.kind === 'write' && !locksRows(access, access.text);
  return (!isInsert || holder.hasLock || holder.isStrict) && namesAny(holder.tables, access.text);
}

/** The local settings of one connection can be suspended for the statement of another, but two sets of them cannot overlap. */
const needsSessionOf = (holder: InnerTransaction, { text }: Access) => holder.kind === 'ambient' || /^\s*SET\b|\bset_config\b/i.test(text);

/** With savepoints, inner transactions run one after the other wherever the program allows it. */
export function holdsBack(holder: InnerTransaction, access: Access, isIdle: boolean): boolean {
  const { member, isPlainRead } = access;
  if (runsInside(holder, access)) return !isIdle && awaitsRollback(holder, access);
  if (holder.hasSettings && needsSessionOf(holder, access)) return true;
  const isSingleRead = isPlainRead && member.inner === undefined;
  if (isSingleRead && !holder.isDirty) return false;
  if (!isIdle || (holder.waiting === 0 && isParallel(holder, access))) return true;
  return !isSingleRead && needsLockOf(holder, access);
}

/** Whether a statement that was not held back might have had to wait for the holder's locks. A routine can touch any table. */
export function overtakes(holder: InnerTransaction, access: Access): boolean {
  const { enclosing, kind, text } = access;
  if (enclosing === holder || holder.kind === 'ambient') return false;
  const isRoutine = kind === 'procedure' || (kind === 'read' && callsFunction(text) && !locksRows(access, text));
  return isRoutine ? holder.hasLock : locksRows(access, text) && namesAny(holder.tables, text);
}
