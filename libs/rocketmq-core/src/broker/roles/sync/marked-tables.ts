import { isOperationFailed } from '../../../base/index.js';
import { tableNames, type TableName } from '../role.js';
import type { TableCopies, TableCopy } from './table-copies.js';

/**
 * Copies and saves the tables that the markers in the log of a master name.
 *
 * Invariant: a slave writes a marker only when its files have the change. So the confirm offset, which covers the marker, covers the change.
 */
export class MarkedTables {
  /** The saved table has the changes of all markers before this physical offset. */
  private savedEnds = new Map<TableName, number>();

  /** The tables of a marker that are still to be copied. One copy serves all markers that the master had written by then. */
  missing(tables: readonly string[], physicalOffset: number): TableName[] {
    return tableNames.filter((table) => tables.includes(table) && physicalOffset >= (this.savedEnds.get(table) ?? 0));
  }

  /** Copies so far, and those under way, count for no further marker: another log may have other markers at the same offsets. */
  forget(): void {
    this.savedEnds = new Map();
  }

  /** @param readLogEnd asks the master for the end of its log. @throws OperationFailed, or RequestRejected when users cannot be saved */
  async copy(tables: readonly TableName[], copies: TableCopies, readLogEnd: () => Promise<number>): Promise<void> {
    const { savedEnds } = this;
    const logEnd = await readLogEnd();
    // No copy outlasts this call, or it could replace a newer one.
    const results = await Promise.allSettled(tables.map((table) => copyAndSave(copies[table])));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    for (const table of tables) savedEnds.set(table, logEnd);
  }
}

async function copyAndSave(table: TableCopy): Promise<void> {
  try {
    await table.fetch('marker');
    await table.save();
  } catch (error) {
    // Another attempt would not bring what the master withholds. The periodic copy reports it.
    if (table.isNeededToJoin || !isOperationFailed(error) || error.reason !== 'refused') throw error;
  }
}
