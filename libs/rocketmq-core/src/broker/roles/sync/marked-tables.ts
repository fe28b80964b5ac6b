import { isOperationFailed } from '../../../base/index.js';
import type { ConfigCopy } from './config-copy.js';
import type { ProgressCopy } from './progress-copy.js';
import type { Call } from '../replica-calls.js';
import type { RoleParts } from '../role-parts.js';
import { tableNames, type TableName } from '../role.js';
import { copyUsers } from './user-copy.js';

interface Copies {
  readonly call: Call;
  readonly config: ConfigCopy;
  readonly progress: ProgressCopy;
}

/**
 * Copies and saves the tables that the markers in the log of a master name.
 *
 * Invariant: a slave writes a marker only when its files have the change. So the confirm offset, which covers the marker, covers the change.
 */
export class MarkedTables {
  /** The saved table has the changes of all markers before this physical offset. */
  private savedEnds = new Map<TableName, number>();

  constructor(private readonly parts: Pick<RoleParts, 'tables' | 'users' | 'config'>) {}

  /** The tables of a marker that are still to be copied. One copy serves all markers that the master had written by then. */
  missing(tables: readonly string[], physicalOffset: number): TableName[] {
    return tableNames.filter((table) => tables.includes(table) && physicalOffset >= (this.savedEnds.get(table) ?? 0));
  }

  /** Copies so far, and those under way, count for no further marker: another log may have other markers at the same offsets. */
  forget(): void {
    this.savedEnds = new Map();
  }

  /** @param readLogEnd asks the master for the end of its log. @throws OperationFailed, or RequestRejected when users cannot be saved */
  async copy(tables: readonly TableName[], copies: Copies, readLogEnd: () => Promise<number>): Promise<void> {
    const { savedEnds } = this;
    const logEnd = await readLogEnd();
    // No copy outlasts this call, or it could replace a newer one.
    const results = await Promise.allSettled(tables.map((table) => this.copyTable(table, copies)));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    for (const table of tables) savedEnds.set(table, logEnd);
  }

  private async copyTable(table: TableName, { call, config, progress }: Copies): Promise<void> {
    const { topicSaver, groupSaver, offsetSaver, modeSaver } = this.parts.tables;
    switch (table) {
      case 'topics':
        await config.copyTopics();
        return topicSaver.saved();
      case 'groups':
        await config.copyGroups();
        return groupSaver.saved();
      case 'offsets':
        await progress.copyOffsetsNow();
        return offsetSaver.save();
      case 'modes':
        await config.copyModes();
        return modeSaver.saved();
      case 'users':
        return this.copyUsers(call);
    }
  }

  /** Another attempt would not bring what the master withholds. The periodic copy reports it. */
  private async copyUsers(call: Call): Promise<void> {
    const { users, config } = this.parts;
    if (!config.authenticationEnabled) return;
    try {
      await copyUsers(call, users, config);
    } catch (error) {
      if (!isOperationFailed(error) || error.reason !== 'refused') throw error;
    }
  }
}
