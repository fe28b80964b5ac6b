import { InvalidInput } from 'rocketmq-core/client';
import { rowsOf, type DatabaseDialect, type Query } from '../database-adapter.js';
import { OWN_STATEMENT } from './guard.js';
import { ISOLATION_LEVELS, isolationLevelIn, type IsolationLevel } from './statement.js';

const ISOLATION_SETTING = {
  postgres: `SELECT current_setting('transaction_isolation') AS level`,
  // MariaDB knows the first name only since 11.1.
  mysql: `SHOW VARIABLES WHERE Variable_name IN ('transaction_isolation', 'tx_isolation')`,
};

/** ER_CANT_CHANGE_TX_CHARACTERISTICS, as Prisma quotes it. */
const TRANSACTION_IN_PROGRESS = 'Code: `1568`';

const succeeds = (statement: PromiseLike<unknown>) =>
  statement.then(
    () => true,
    () => false,
  );

/** Asks the server about the transaction that is open on one connection. */
export class ServerSession {
  /** @param isolationLevel the level that was requested when the transaction began, which MySQL does not report */
  constructor(
    readonly dialect: DatabaseDialect,
    private readonly query: Query,
    private isolationLevel: IsolationLevel | undefined,
  ) {}

  /** A savepoint lasts only inside a transaction that can still commit. */
  async isInTransaction(): Promise<boolean> {
    if (this.dialect === 'postgres') return succeeds(this.ask('SELECT 1'));
    return (await this.setMark()) && this.releaseMark();
  }

  /** Prisma prepares every statement, and MySQL 8 cannot prepare a SAVEPOINT. A refused SET TRANSACTION then shows that the transaction is open. */
  async hasSurvivedError(): Promise<boolean> {
    if (await this.setMark()) return this.releaseMark();
    return this.ask('SET TRANSACTION READ WRITE').then(
      () => false,
      (error: unknown) => String(error).includes(TRANSACTION_IN_PROGRESS),
    );
  }

  /** Runs a statement that may end the transaction out of the client's sight. */
  async watchForEnd<T>(send: () => PromiseLike<T>, onEnd: () => void): Promise<T> {
    const isMarked = await this.setMark();
    try {
      return await send();
    } finally {
      if (isMarked && !(await this.releaseMark())) onEnd();
    }
  }

  /** Runs a statement with an implicit commit, which also takes place when the statement fails. */
  async beginAgainAfter<T>(send: () => PromiseLike<T>, onFailure: (error: unknown) => void): Promise<T> {
    try {
      return await send();
    } finally {
      await this.ask('BEGIN').then(undefined, onFailure);
    }
  }

  /** Running joined code at a weaker level than it asks for would lose updates without any error. @throws InvalidInput */
  async assertIsolation(wanted: IsolationLevel | undefined): Promise<void> {
    if (wanted === undefined) return;
    const actual = (this.isolationLevel ??= await this.readIsolation());
    if (ISOLATION_LEVELS.indexOf(actual) >= ISOLATION_LEVELS.indexOf(wanted)) return;
    throw new InvalidInput(
      'isolationLevel',
      `a transaction with the isolation level ${wanted} cannot join one that runs at ${actual}. ` +
        `Set isolationLevel: '${wanted}' in @Idempotent, database.transaction or RocketMQDatabaseModule`,
    );
  }

  private async readIsolation(): Promise<IsolationLevel> {
    return isolationLevelIn(JSON.stringify(rowsOf(await this.ask(ISOLATION_SETTING[this.dialect])))) ?? 'READ COMMITTED';
  }

  private setMark(): PromiseLike<boolean> {
    return succeeds(this.ask('SAVEPOINT rocketmq_mark'));
  }

  private releaseMark(): PromiseLike<boolean> {
    return succeeds(this.ask('RELEASE SAVEPOINT rocketmq_mark'));
  }

  private ask(text: string): PromiseLike<unknown> {
    return this.query(OWN_STATEMENT + text);
  }
}
