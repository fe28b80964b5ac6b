// Gives a reserved connection of postgres.js the method `query` of a `pg` client, so that the views and the watch of that driver fit.
import { isOutage } from '../../../supervision/driver-errors.js';
import { hasMethods, textOf, type Callback } from './pools.js';

interface Result extends ReadonlyArray<object> {
  readonly command?: string | null;
}

export interface Reserved {
  unsafe(text: string, values?: unknown[]): PromiseLike<Result>;
}

export interface PostgresJs {
  readonly options: { readonly max: number; readonly transform?: { readonly column?: { readonly from?: unknown } } };
}

/** A statement of Kysely, whose own connection sends it. With `submit`, it is a stream. */
export interface ForwardedStatement {
  readonly text: string;
  readonly values: readonly unknown[];
  /** @param client differs from the one that was asked if the gate moves the statement to another connection */
  send(client: PostgresJsClient): unknown;
}

export const isPostgresJs = (pool: unknown): pool is PostgresJs => hasMethods(pool, 'reserve', 'unsafe', 'listen');

/** The module's columns are in snake case, which the option `transform` may have turned into camel, Pascal or kebab case. */
const inSnakeCase = (name: string) => name.replace(/-|(?<=.)(?=[A-Z])/g, '_').toLowerCase();
export const restoreColumns = (row: object) => Object.fromEntries(Object.entries(row).map(([name, value]) => [inSnakeCase(name), value]));

/** A timeout of a statement or a lock is an outage too, but it leaves the connection open. */
function isLoss(error: unknown): boolean {
  const { severity } = Object(error) as { severity?: string };
  return severity === undefined ? isOutage(error) : severity === 'FATAL' || severity === 'PANIC';
}

export class PostgresJsClient {
  /** After a loss, version 3 sends the statements of a reserved connection to the session that has replaced it. */
  lostWith: Error | undefined;

  constructor(
    private readonly reserved: Reserved,
    private readonly sql: PostgresJs,
  ) {}

  query(statement: string | ForwardedStatement, ...more: unknown[]): unknown {
    if (hasMethods(statement, 'submit')) return (statement as ForwardedStatement).send(this);
    const result = this.run(statement, more.find(Array.isArray));
    const callback = more.at(-1);
    if (typeof callback !== 'function') return result;
    result.then((value) => (callback as Callback)(null, value), callback as Callback);
    return undefined;
  }

  private async run(statement: string | ForwardedStatement, values: unknown[] | undefined): Promise<unknown> {
    if (this.lostWith !== undefined) throw this.lostWith;
    const text = textOf(statement);
    try {
      // Older dialects hide that the server has answered a COMMIT with ROLLBACK.
      if (typeof statement !== 'string' && text !== 'commit') return await statement.send(this);
      return this.resultOf(await this.reserved.unsafe(text, values));
    } catch (error) {
      if (isLoss(error)) this.lostWith = error as Error;
      throw error;
    }
  }

  /** A text with several statements has a list of results. */
  private resultOf(result: Result): unknown {
    const { command } = result;
    if (command === undefined) return result.map((part) => this.resultOf(part as Result));
    if (command === 'COMMIT' || command === 'ROLLBACK') return { command, rows: [{ command }] };
    const isRenamed = this.sql.options.transform?.column?.from !== undefined;
    return { command, rows: Array.from(result, (row) => (isRenamed ? restoreColumns(row) : row)) };
  }
}
