// Applications begin and end transactions, and make them read-only, with statements of which their library knows nothing. All of these pass through
// the connections of `pg` and `mysql2`, so the watch learns of them there.
import type { TransactionWatch } from '../../unit-of-work/transaction-watch.js';
import type { DatabaseDialect } from '../base/database-adapter.js';
import { startOf, statementsOf, type Statement } from '../base/statement-classifier.js';
import { hasMethods, isEmitter, override, textOf, type Methods } from './pools.js';
import { overrideShared } from './shared-methods.js';

const WATCHED = Symbol.for('nest-rocketmq.statement-watch');
/** Spares almost all other statements the classifier. */
const CONTROL = /^(BEGIN|START|COMMIT|END|ROLLBACK|ABORT|SET|PREPARE|ALTER|CREATE|DROP|RENAME|TRUNCATE|LOCK)\b/i;

const isReadOnly = ({ head }: Statement) =>
  /^(BEGIN|START|SET)\b.*(\bREAD\s+ONLY|\b((DEFAULT_)?TRANSACTION|TX)_READ_ONLY\s*(=|TO)\s*'?(ON|TRUE|1))\b/s.test(head);
const isBoundary = ({ kind }: Statement) => ['begin', 'commit', 'rollback', 'committing', 'script'].includes(kind);

/** Dismisses the transactions of the calling code if the text changes their state. @returns the statements that do */
export function noteStatements(watch: TransactionWatch, dialect: DatabaseDialect, text: string): Statement[] {
  const changes = CONTROL.test(text.slice(startOf(text)))
    ? statementsOf(dialect, text).filter((one) => isBoundary(one) || isReadOnly(one))
    : [];
  if (changes.length > 0) watch.dismiss();
  return changes;
}

/** What the statements on one connection have shown since it left the pool. */
class Lease {
  /** The transaction that the application has begun by hand. */
  private current: { use?: () => void } | undefined;
  /** A statement may also set the access mode of the next transaction, or of the whole session. */
  private mayBeReadOnly = false;

  constructor(
    private readonly connection: Connection,
    private readonly watch: TransactionWatch,
    private readonly isByHand: boolean,
  ) {}

  get isInTransaction(): boolean {
    return this.current !== undefined;
  }

  note(changes: readonly Statement[]): void {
    this.mayBeReadOnly ||= changes.some(isReadOnly);
    if (changes.length > 0) this.current = undefined;
    if (this.mayBeReadOnly) return this.watch.dismiss();
    if (changes.length === 0) return this.current?.use?.();
    if (!this.isByHand || changes.at(-1)?.kind !== 'begin' || !this.watch.isActive) return;
    const begun: { use?: () => void } = (this.current = {});
    // A pool of `mysql2` has no event for a connection that the application destroys.
    begun.use = this.watch.begin(() => this.current === begun && this.connection.stream?.writable !== false);
  }

  end(): void {
    this.current = undefined;
    this.mayBeReadOnly = false;
  }
}

type Connection = Methods<'query' | 'execute' | 'prepare'> & {
  readonly [WATCHED]?: Lease;
  readonly stream?: { readonly writable: boolean };
};

/**
 * Call it whenever the pool lends the connection. Its methods are wrapped only the first time.
 * @param isByHand whether the application itself sends BEGIN on this connection. A library reports its transactions through `TransactionWatch.open`
 */
export function watchConnectionStatements(given: unknown, watch: TransactionWatch, isByHand = false): void {
  const connection = given as Connection;
  if (!hasMethods(connection, 'query')) return;
  if (connection[WATCHED] !== undefined) return connection[WATCHED].end();
  const dialect = hasMethods(connection, 'beginTransaction') ? 'mysql' : 'postgres';
  const lease = new Lease(connection, watch, isByHand);
  override(connection, WATCHED, lease);
  for (const name of (['query', 'execute', 'prepare'] as const).filter((method) => hasMethods(connection, method))) {
    const own = Object.hasOwn(connection, name) ? connection[name] : undefined;
    overrideShared(connection, name, function (this: unknown, ...args) {
      const text = textOf(args[0]);
      // The module begins each of its transactions with a list of statements, which is costly to parse. While the watch is not active, a statement
      // matters only if it can end a transaction that was begun by hand, or make a later one read-only.
      if (watch.isActive || lease.isInTransaction || /READ[\s_]+ONLY/i.test(text)) {
        const changes = noteStatements(watch, dialect, text);
        if (this === connection) lease.note(changes);
      }
      // Each call looks the method up again, because tracing libraries patch the prototype.
      return Reflect.apply(own ?? (Object.getPrototypeOf(connection) as Connection)[name], this, args);
    });
  }
}

/** @param pool a pool of `pg`, or one of `mysql2` that takes callbacks */
export function watchPoolStatements(pool: unknown, watch: TransactionWatch, isByHand = false): void {
  if (!isEmitter(pool) || WATCHED in pool) return;
  Reflect.defineProperty(pool, WATCHED, { value: true, configurable: true });
  pool.on('acquire', (connection) => watchConnectionStatements(connection, watch, isByHand));
  // `pg` passes an error before the client.
  if (isByHand) pool.on('release', (...args: unknown[]) => (Object(args.at(-1)) as Connection)[WATCHED]?.end());
}
