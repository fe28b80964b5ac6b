// The drivers have no method that runs a callback in a transaction, so only the statements show where one begins and ends.
import type { TransactionWatch } from '../../unit-of-work/transaction-watch.js';
import type { DatabaseDialect } from '../base/database-adapter.js';
import { parseStatement } from '../base/statement-classifier.js';
import { hasMethods, isEmitter, observeCalls, textOf, wrapPrototypeMethod, type Methods } from './pools.js';

const MANUAL = Symbol.for('nest-rocketmq.manual-transaction');
/** Spares all other statements the classifier. */
const BOUNDARY = /^\s*(BEGIN|START|COMMIT|END|ROLLBACK|ABORT)\b/i;

/** The transaction that the application has begun on one connection, if there is one. */
class ManualTransaction {
  private current: object | undefined;

  constructor(
    private readonly dialect: DatabaseDialect,
    private readonly watch: TransactionWatch,
  ) {}

  begin(): void {
    const begun = (this.current = {});
    this.watch.enter(() => this.current === begun);
  }

  end(): void {
    this.current = undefined;
  }

  /** Code that uses callbacks runs in the context of a socket, which unrelated code shares. */
  noteStatement(args: readonly unknown[]): void {
    const text = textOf(args[0]);
    if (!BOUNDARY.test(text)) return;
    const { kind } = parseStatement(this.dialect, text);
    if (kind === 'begin' && typeof args.at(-1) !== 'function') this.begin();
    else if (kind === 'commit' || kind === 'rollback' || kind === 'script') this.end();
  }
}

/** The pool lends the same client again and again, so each is wrapped once. */
export function watchPgTransactions(pool: object, watch: TransactionWatch): void {
  if (!isEmitter(pool)) return;
  const manualOf = (client: unknown) => Reflect.get(Object(client) as object, MANUAL) as ManualTransaction | undefined;
  pool.on('release', (_error, client) => manualOf(client)?.end());
  pool.on('acquire', (client: Methods<'query'>) => {
    if (manualOf(client) !== undefined) return manualOf(client)?.end();
    const manual = new ManualTransaction('postgres', watch);
    Reflect.defineProperty(client, MANUAL, { value: manual });
    observeCalls(client, 'query', (args) => manual.noteStatement(args));
  });
}

type PromiseConnection = Methods<'query' | 'execute' | 'beginTransaction' | 'commit' | 'rollback' | 'release' | 'destroy'>;

/** The promise API creates a new wrapper whenever it lends a connection. */
export function watchMySqlTransactions(pool: object, watch: TransactionWatch): void {
  const watched = (connection: PromiseConnection) => {
    if (!hasMethods(connection, 'beginTransaction')) return connection;
    const manual = new ManualTransaction('mysql', watch);
    for (const name of ['query', 'execute'] as const) observeCalls(connection, name, (args) => manual.noteStatement(args));
    observeCalls(connection, 'beginTransaction', () => manual.begin());
    for (const name of ['commit', 'rollback', 'release', 'destroy'] as const) observeCalls(connection, name, () => manual.end());
    return connection;
  };
  wrapPrototypeMethod(pool as Methods<'getConnection'>, 'getConnection', (get, ...args) =>
    watch.isActive ? (get(...args) as Promise<PromiseConnection>).then(watched) : get(...args),
  );
}
