import { Logger } from '@nestjs/common';
import { inSendScope } from '../../connection/send-scope.js';
import { listenerWarnings } from '../../listener/listener-warnings.js';
import type { DatabaseAdapter } from '../../stores/database-adapter.js';
import { tableName } from '../../stores/schema.js';
import { TransactionRunner } from '../../stores/transaction-runner.js';
import { UNGUARDED } from '../../stores/transaction/guard.js';
import { markSupervised } from '../../stores/supervised-store.js';
import type { ClaimBatch } from '../batch-store.js';
import type { IdempotencyEntry, IdempotencyResult, IdempotencyStore } from '../idempotency-store.js';
import { KeyTable } from '../key-table.js';
import { adapterOf, transactionsOf, type SqlTransactions } from './sql-transactions.js';

const DIRECT_SEND =
  'sent a message in a transaction of SqlIdempotencyStore, which has no outbox. Consumers may receive it before the commit, after a rollback, ' +
  'or again after a retry. Keep the keys of this listener in RocketMQDatabaseModule, whose transactions sends can join';

export interface SqlIdempotencyOptions<Tx> {
  /** @deprecated Use the option `adapter`. */
  readonly transactions: SqlTransactions<Tx>;
  /** Name of the table for the keys, optionally with its schema. Default `rocketmq_idempotency`. */
  readonly table?: string;
  /** How many transactions may be open on the pool. Default: three quarters of it; 7 with your own adapter. */
  readonly transactionsMax?: number;
}

interface AdapterOptions<Tx> extends Omit<SqlIdempotencyOptions<Tx>, 'transactions'> {
  /** The database, for example `typeOrmAdapter(dataSource)`. */
  readonly adapter: DatabaseAdapter<Tx>;
}

/** Returns an empty object for a missing option, which `prepare` reports, and only in a process that runs the listener. */
function transactionsIn<Tx>({ adapter, transactions }: Partial<AdapterOptions<Tx> & SqlIdempotencyOptions<Tx>>): SqlTransactions<Tx> {
  return typeof adapter?.transaction === 'function' ? transactionsOf(adapter) : (Object(transactions) as SqlTransactions<Tx>);
}

/**
 * Idempotency keys in a second database, beside that of RocketMQDatabaseModule. It inserts the key in the same transaction as the writes of the handler, which
 * uses `transaction()` for them.
 */
export class SqlIdempotencyStore<Tx> implements IdempotencyStore {
  private readonly transactions: SqlTransactions<Tx>;
  private readonly runner: TransactionRunner<Tx>;
  private readonly keys: KeyTable<Tx>;
  private readonly table: string;

  constructor(options: AdapterOptions<Tx> | SqlIdempotencyOptions<Tx>) {
    this.table = tableName({ idempotency: options.table }, 'idempotency');
    this.transactions = transactionsIn(options);
    const warn = listenerWarnings(SqlIdempotencyStore.name);
    const onSend = (): void => (this.runner.managed?.status === 'open' ? warn(DIRECT_SEND) : undefined);
    this.runner = new TransactionRunner(adapterOf(this.transactions), { ...options, aroundWork: (work) => inSendScope(onSend, work) });
    this.keys = new KeyTable(this.runner, this.table);
    markSupervised(this, {
      name: `the idempotency store in ${this.table}`,
      check: () => this.keys.check(),
      purge: (signal) => this.keys.purge(signal),
      problem: () => this.runner.waits.problem,
    });
  }

  /** The statement that creates the table, for a migration. */
  get createTableSql(): string {
    return this.runner.dialect.keys(this.table).schema[0];
  }

  /** @throws Error without transactions, which the guarantee depends on */
  prepare(): void {
    const transactions: Partial<SqlTransactions<Tx>> = this.transactions;
    if (typeof transactions.runInTransaction !== 'function' || typeof transactions.execute !== 'function') {
      throw new Error(
        'SqlIdempotencyStore requires transaction support: pass an adapter, such as typeOrmAdapter(dataSource) or pgAdapter(pool)',
      );
    }
    if (adapterOf(this.transactions).guard === undefined) new Logger(SqlIdempotencyStore.name).warn(UNGUARDED);
  }

  /** Creates the table if it does not exist. */
  async createTable(): Promise<void> {
    await this.keys.createIfMissing();
  }

  /**
   * Deletes expired keys. An application whose listeners use the store does this by itself.
   * @returns how many
   */
  purge(): Promise<number> {
    return this.keys.purge();
  }

  /**
   * The transaction of the running handler, for its writes.
   * @throws Error outside of an idempotent handler of this store
   */
  transaction(): Tx {
    const transaction = this.runner.current;
    if (transaction === undefined)
      throw new Error(
        'there is no active transaction: the transaction is available only inside an @Idempotent handler that uses this store',
      );
    return transaction;
  }

  run(entry: IdempotencyEntry, work: () => Promise<void>): Promise<IdempotencyResult> {
    return this.keys.run(entry, work);
  }

  /** @internal Undefined when a subclass overrides `run`, which a batch must not bypass: it may change the keys. */
  get claimBatch(): ClaimBatch | undefined {
    return this.run === SqlIdempotencyStore.prototype.run ? this.keys.claimBatch.bind(this.keys) : undefined;
  }

  fingerprintOf(entry: IdempotencyEntry): Promise<string | undefined> {
    return this.keys.fingerprintOf(entry);
  }
}
