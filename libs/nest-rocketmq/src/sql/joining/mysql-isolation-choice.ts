// At READ COMMITTED, single statements see the latest commits, as they do when MySQL autocommits them. A transaction, however, may rely on the gap locks or the
// snapshot of REPEATABLE READ, and inside a longer transaction only SERIALIZABLE provides both.
import type { Access } from './submitted-statement.js';
import { callsFunction, locksRows, takesLock } from '../base/statement-classifier.js';

/** Has the SQLSTATE of a serialization failure, so that the call is repeated like the victim of any other conflict. */
export class NeedsSerializableError extends Error {
  readonly code = '40001';

  constructor() {
    super('the listener relies on the locks or the snapshot of a transaction, so it will run again at the isolation level SERIALIZABLE');
  }
}

/** The form in which ORMs address single rows. It locks no gap that the primary key does not protect as well. */
const BY_ID = /\bWHERE[\s(]+(["`]?\w+["`]?\.)?["`]?id["`]?\s*(=\s*[\w?$'-]+|IN\s*\([^()]*\))[\s)]*(LIMIT\s+\S+\s*)?$/i;

export const isById = (text: string): boolean => BY_ID.test(text);

/** At REPEATABLE READ, a write also locks what its subquery or join reads, and a routine can contain anything. */
function locksByItself(access: Access): boolean {
  const { kind, text } = access;
  if (kind === 'read') return takesLock(access, text) || callsFunction(text);
  return kind === 'procedure' || (kind === 'write' && /\b(SELECT|JOIN)\b/i.test(text));
}

/** Finds the statements of a listener whose result can differ at READ COMMITTED. In case of doubt, it answers that the result can. */
export class LevelNeed {
  private readonly haveRead = new Set<object>();
  private readonly haveLockedRange = new Set<object>();

  exceedsReadCommitted(access: Access): boolean {
    const { kind, text, member, own = member.isRoot ? member : undefined } = access;
    if (locksByItself(access)) return true;
    if (own === undefined) return false;
    if (this.haveLockedRange.has(own) || (kind === 'read' && this.haveRead.has(own))) return true;
    if (kind === 'read') this.haveRead.add(own);
    else if (kind === 'write' && locksRows(access, text) && !isById(text)) this.haveLockedRange.add(own);
    return false;
  }
}
