import { ANY_TABLE, callsFunction, OWN_STATEMENT, parseStatement, tablesOf, takesLock } from '../src/instrumentation.js';

/** A connection that the application has taken from its pool. */
export interface Lease {
  isReleased(): boolean;
  rollBack(): unknown;
  release(): unknown;
}

/** A statement of SQL, or an operation of Prisma or MongoDB. */
export interface TracedStatement {
  readonly kind: 'read' | 'write' | 'commit' | 'other';
  readonly text: string;
  readonly values?: unknown;
  readonly tables: readonly string[];
  /** Identifies the connection or the transaction that runs the statement. */
  readonly session?: unknown;
  readonly lease?: Lease | undefined;
  /** On MongoDB: the collection and the filter of each upsert that relies on a unique index of the application. */
  readonly upserts?: readonly string[];
}

/** What the instrumentation of a database client reports to. */
export interface ClientTracer {
  /** Whether the calling code is a lower layer of a statement that is already being traced. */
  isNested(): boolean;
  /** Runs a statement, which it may delay or replace with an error. */
  statement<T>(statement: TracedStatement, send: () => PromiseLike<T>): Promise<T>;
  /** Records that the calling code is waiting for the database. @returns a function that ends the wait */
  beginWait(): () => void;
  /** Replaces a method until the end of the run. */
  replace<Target extends object, Name extends keyof Target>(
    target: Target,
    name: Name,
    wrap: (original: Target[Name]) => Target[Name],
  ): void;
}

export interface TracedClient {
  /** Asks the server how many sessions are waiting for a lock. */
  readonly countLockWaits?: (() => Promise<number>) | undefined;
}

function kindOf(text: string): TracedStatement['kind'] {
  if (text.startsWith(OWN_STATEMENT)) return 'other';
  const { kind, head } = parseStatement('postgres', text);
  // A session outlives an injected failure, so the statements that restore it must always run.
  if (/^(SET|RESET|SHOW|UNLOCK)\b|\b(RELEASE_LOCK|PG_ADVISORY_UNLOCK)/.test(head)) return 'other';
  return kind === 'read' || kind === 'write' || kind === 'commit' ? kind : 'other';
}

export function sqlStatement(text: string, values: unknown, session?: unknown): TracedStatement {
  const [kind, tables] = [kindOf(text), tablesOf(text)];
  if (kind === 'commit') return { kind, text: 'COMMIT', tables, session };
  const isRoutine =
    tables.length === 0 && (kind === 'write' || (kind === 'read' && callsFunction(text) && !takesLock({ kind, head: '' }, text)));
  return isRoutine && !/\bset_config\b/i.test(text)
    ? { kind: 'write', text, values, tables: [ANY_TABLE], session }
    : { kind, text, values, tables, session };
}

/** Neither query needs a privilege. MySQL counts the waits of the whole server. */
const LOCK_WAITS = {
  postgres: `SELECT count(*)::int AS waits FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND datname = current_database()`,
  mysql: `SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_current_waits'`,
};

/** @param type the library's name for the database */
export function tracedClient(type: string | undefined, select: (text: string) => PromiseLike<unknown>): TracedClient {
  if (!/postgres|mysql|mariadb/.test(String(type))) return {};
  const text = OWN_STATEMENT + (String(type).includes('postgres') ? LOCK_WAITS.postgres : LOCK_WAITS.mysql);
  return {
    countLockWaits: async () => {
      const [row = {}] = (await select(text)) as object[];
      return Number(Object.values(row).at(-1));
    },
  };
}
