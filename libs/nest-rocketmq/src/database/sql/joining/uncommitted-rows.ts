import type { Access } from './submitted-statement.js';
import type { InnerTransaction } from './inner-transaction.js';
import { ANY_TABLE, locksRows, tablesOf } from '../base/statement-classifier.js';

/** Most listeners never ask who has written, so a few short statements are examined only on demand. */
const [UNREAD_MAX, UNREAD_LENGTH_MAX] = [16, 4096];

/** Records who has written to each table, so that a read through the pool does not see the rows of an inner transaction that is still open. */
export class UncommittedRows {
  private examined: Map<string, InnerTransaction | undefined> | undefined;
  private readonly unread: Access[] = [];

  record(access: Access): void {
    if (access.enclosing === undefined && this.unread.length < UNREAD_MAX && access.text.length <= UNREAD_LENGTH_MAX)
      this.unread.push(access);
    else this.examine(access, this.soleWriters);
  }

  /** The value is undefined for a table with several writers, or with a write outside inner transactions. */
  private get soleWriters(): Map<string, InnerTransaction | undefined> {
    this.examined ??= new Map();
    for (const access of this.unread.splice(0)) this.examine(access, this.examined);
    return this.examined;
  }

  private examine(access: Access, soleWriters: Map<string, InnerTransaction | undefined>): void {
    const { enclosing, kind, head, text } = access;
    if (/^(SELECT\s+)?SET(_CONFIG)?\b/.test(head)) return;
    const namesAll = kind === 'write' && /^(INSERT|UPDATE|DELETE|REPLACE)\b/.test(head);
    const isUpdate = kind === 'write' && locksRows(access, text);
    for (const table of [...(kind === 'write' ? tablesOf(text) : []), ...(namesAll ? [] : [ANY_TABLE])]) {
      soleWriters.set(table, !soleWriters.has(table) || soleWriters.get(table) === enclosing ? enclosing : undefined);
      if (isUpdate) enclosing?.updated.add(table);
    }
  }

  /** Whether a second connection sees what the read expects: everything that the listener has written, except for the holder's rows. */
  areOnlyOf(holder: InnerTransaction, { text }: Access): boolean {
    const named = [ANY_TABLE, ...tablesOf(text)];
    // A further table may be a view of anything.
    const readsAny = named.length > 2;
    return [...this.soleWriters].every(([table, writer]) => writer === holder || !(readsAny || named.includes(table)));
  }
}
