import { InvalidInput } from 'rocketmq-core/client';
import { joinRefusal, OR_WITHOUT_TRANSACTION } from '../../../common/errors.js';
import { rowsOf, type DatabaseDialect, type Query } from '../base/database-adapter.js';
import { causeText, isConflict } from '../../../supervision/driver-errors.js';
import { OWN_STATEMENT, type GuardedConnection, type SavepointDriver } from '../base/interception.js';
import { StatementSavepoints } from './statement-savepoints.js';
import { ISOLATION_LEVELS, isolationLevelIn, isStrict, type IsolationLevel } from '../../../receiving/idempotency/isolation-level.js';

const ISOLATION_SETTING = {
  postgres: `SELECT current_setting('transaction_isolation') AS level`,
  // MariaDB knows the first name only since 11.1.
  mysql: `SHOW VARIABLES WHERE Variable_name IN ('transaction_isolation', 'tx_isolation')`,
};

/** ER_CANT_CHANGE_TX_CHARACTERISTICS, as Prisma quotes it. */
const TRANSACTION_IN_PROGRESS = 'Code: `1568`';

const AFTER_FAILURE =
  'a statement ran between the failure of another one and its rollback, when PostgreSQL accepts no statement. Roll the failed transaction back first';

const MARK = 'SAVEPOINT rocketmq_mark';

export const savepointError = (error: unknown): unknown =>
  causeText(error).includes('current transaction is aborted') ? joinRefusal(AFTER_FAILURE) : error;

/** In MySQL, this is the default of the session, even if the open transaction has requested another level. */
export const readIsolationLevel = async (dialect: DatabaseDialect, query: Query): Promise<IsolationLevel> =>
  isolationLevelIn(JSON.stringify(rowsOf(await query(ISOLATION_SETTING[dialect])))) ?? 'READ COMMITTED';

/** Asks the server about the transaction that is open on one connection. */
export class ServerSession {
  savepoints: SavepointDriver = {
    set: (name) => this.tell(`SAVEPOINT ${name}`),
    release: (name) => this.tell(`RELEASE SAVEPOINT ${name}`),
    rollBack: async (name) => this.ask(`ROLLBACK TO SAVEPOINT ${name}`).then(() => this.savepoints.release(name)),
  };
  private connection: GuardedConnection | undefined;
  /** When the server last completed a read or a write. */
  answeredAtMs = 0;
  readonly statementSavepoints = new StatementSavepoints(this);

  /** @param isolationLevel the level that was requested when the transaction began, which MySQL does not report */
  constructor(
    readonly dialect: DatabaseDialect,
    private readonly query: Query,
    private isolationLevel: IsolationLevel | undefined,
  ) {}

  attach(connection: GuardedConnection, nowMs: number): void {
    this.connection = connection;
    this.savepoints = connection.savepoints ?? this.savepoints;
    this.answeredAtMs = nowMs;
  }

  resetAfterEnd(): void {
    for (const text of this.query.resets ?? []) this.connection?.enqueue?.(text);
    this.query.resets?.clear();
  }

  /**
   * Called before the library ends the transaction. Prisma and custom adapters accept no statement afterwards, so their session is restored now.
   * For Prisma, a COMMIT comes first, so that no lock outlasts the idle limit. A custom adapter may still have work to do before its own.
   */
  async leave(isCommitting: boolean): Promise<void> {
    if (this.savepoints.close !== undefined) await this.savepoints.close();
    const { resets } = this.query;
    if (!resets?.size || this.connection?.enqueue !== undefined) return;
    try {
      if (isCommitting && this.connection !== undefined) await this.ask('COMMIT');
    } finally {
      for (const text of resets) await this.accepts(text);
    }
  }

  async ping(): Promise<boolean> {
    return this.accepts('SELECT 1');
  }

  /** A savepoint lasts only inside a transaction that can still commit. */
  async isInTransaction(): Promise<boolean> {
    if (this.dialect === 'postgres') return this.ping();
    return (await this.accepts(MARK)) && this.accepts(`RELEASE ${MARK}`);
  }

  /** Whether PostgreSQL is waiting for a rollback. Some errors of libraries never reach the server. */
  async isAborted(): Promise<boolean> {
    return this.dialect === 'postgres' && !(await this.isInTransaction());
  }

  /** @returns false for a client that prepares every statement on MySQL 8 @throws JoinRefusedError */
  async trySavepoint(name: string): Promise<boolean> {
    try {
      await this.statementSavepoints.release();
      await this.savepoints.set(name);
      return true;
    } catch (error) {
      if (causeText(error).includes('prepared statement protocol')) return false;
      throw savepointError(error);
    }
  }

  releaseSavepoint(name: string): Promise<unknown> {
    this.statementSavepoints.forget();
    return this.savepoints.release(name);
  }

  rollBackSavepoint(name: string): Promise<unknown> {
    this.statementSavepoints.forget();
    return this.savepoints.rollBack(name);
  }

  async readSetting(name: string): Promise<string | null> {
    return rowsOf<{ value: string | null }>(await this.ask('SELECT current_setting($1, true) AS value', [name]))[0]?.value ?? null;
  }

  /** The release of a savepoint keeps local settings. They are restored in reverse order, because a role may forbid a change of the others. */
  async restoreSettings(settings: ReadonlyMap<string, string | null>): Promise<void> {
    for (const setting of [...settings].reverse()) await this.ask('SELECT set_config($1, $2, true)', setting);
  }

  /** Prisma prepares every statement, and MySQL 8 cannot prepare a SAVEPOINT. A refused SET TRANSACTION then shows that the transaction is open. */
  async hasSurvivedError(): Promise<boolean> {
    if (await this.accepts(MARK)) return this.accepts(`RELEASE ${MARK}`);
    return this.ask('SET TRANSACTION READ WRITE').then(
      () => false,
      (error: unknown) => String(error).includes(TRANSACTION_IN_PROGRESS),
    );
  }

  /** Runs a statement that may end the transaction out of the client's sight. */
  async watchForEnd<T>(send: () => PromiseLike<T>, onEnd: (cause: unknown) => void): Promise<T> {
    const isMarked = await this.accepts(MARK);
    try {
      return await send();
    } catch (error) {
      if (isConflict(error)) onEnd(error);
      throw error;
    } finally {
      if (isMarked && !(await this.accepts(`RELEASE ${MARK}`)))
        onEnd(joinRefusal('a stored procedure has committed or rolled back the transaction. Call it in database.outside()'));
    }
  }

  /** Running joined code at a weaker level than it asks for would lose updates without any error. @throws InvalidInput */
  async assertIsolation(wanted: IsolationLevel | undefined): Promise<void> {
    // PostgreSQL has no level below READ COMMITTED.
    if (wanted === undefined || (this.dialect === 'postgres' && !isStrict(wanted))) return;
    const actual = await this.isolation();
    if (ISOLATION_LEVELS.indexOf(actual) >= ISOLATION_LEVELS.indexOf(wanted)) return;
    throw new InvalidInput(
      'isolationLevel',
      `a transaction with the isolation level ${wanted} cannot join one that runs at ${actual}. ` +
        `Set isolationLevel: '${wanted}' in @Idempotent, database.transaction or RocketMQDatabaseModule${OR_WITHOUT_TRANSACTION}`,
    );
  }

  async isolation(): Promise<IsolationLevel> {
    return (this.isolationLevel ??= await readIsolationLevel(this.dialect, (text) => this.ask(text)));
  }

  /** Follows a statement with an implicit commit. If a syntax error has prevented that commit, the server refuses the level until it gets one. */
  async beginAgain(): Promise<void> {
    const level = this.isolationLevel === undefined ? [] : ['COMMIT', `SET TRANSACTION ISOLATION LEVEL ${this.isolationLevel}`];
    for (const text of [...level, 'BEGIN']) await this.ask(text);
  }

  private accepts(text: string): PromiseLike<boolean> {
    return this.ask(text).then(
      () => true,
      () => false,
    );
  }

  /** For a statement without a result, which may wait for the next round trip. */
  private async tell(text: string): Promise<void> {
    if (this.connection?.pipeline?.defer({ text }) !== true) await this.ask(text);
  }

  /** Runs a statement in the turn of the caller. */
  ask(text: string, values?: unknown[]): PromiseLike<unknown> {
    return this.query(OWN_STATEMENT + text, values);
  }
}
