import type { Access } from './access.js';
import type { InnerTransaction } from './inner-transaction.js';
import { ANY_TABLE, locksRows, tablesOf } from './statement.js';

/** Records who has written to each table, so that a read through the pool does not see the rows of an inner transaction that is still open. */
export class UncommittedRows {
  /** Undefined for a table with several writers, or with a write outside inner transactions. */
  private readonly soleWriters = new Map<string, InnerTransaction | undefined>();

  record(access: Access): void {
    const { soleWriters } = this;
    const { own, kind, text } = access;
    for (const table of kind === 'write' ? tablesOf(text) : [ANY_TABLE]) {
      soleWriters.set(table, !soleWriters.has(table) || soleWriters.get(table) === own ? own : undefined);
      if (kind === 'write' && locksRows(access, text)) own?.updated.add(table);
    }
  }

  /** Whether a second connection sees what the read expects: everything that the listener has written, except for the holder's rows. */
  areOnlyOf(holder: InnerTransaction, { text }: Access): boolean {
    const named = [ANY_TABLE, ...tablesOf(text)];
    const readsAny = named.includes(ANY_TABLE, 1);
    return [...this.soleWriters].every(([table, writer]) => writer === holder || !(readsAny || named.includes(table)));
  }
}
