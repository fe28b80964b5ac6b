import type { Query } from '../base/database-adapter.js';
import type { SentSql } from '../base/dialect.js';
import { sqlAt, type TablePlace } from './table-location.js';
import { Table } from './table.js';
import type { TransactionRunner } from '../runner/transaction-runner.js';

/** Keeps sent messages in case a broker loses them. In the outbox itself they would slow the relay down. */
export class SentTable<Tx> extends Table<Tx, SentSql> {
  constructor(
    runner: TransactionRunner<Tx>,
    outbox: TablePlace,
    private readonly keepMs: number,
  ) {
    super(
      runner,
      sqlAt(outbox, (name) => runner.dialect.sent(name, outbox.sentName)),
    );
  }

  readonly keep = (query: Query, handles: readonly string[]): PromiseLike<unknown> => this.sql.keep(query, handles, this.keepMs);
}
