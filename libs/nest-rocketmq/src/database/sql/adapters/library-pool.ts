// Sequelize, Knex and Kysely lend connections themselves, but these are those of `pg` and `mysql2`, so the views of these drivers fit.
import type { TransactionWatch } from '../../unit-of-work/transaction-watch.js';
import type { DatabaseAdapter, DatabaseDialect } from '../base/database-adapter.js';
import type { FindTransaction, Guard, GuardedTransaction } from '../base/interception.js';
import { mysqlConnection } from './mysql2.js';
import { pgConnection } from './pg.js';
import { beginStatements, called, overlay, transact, wrapMethod, type Method, type Methods } from './pools.js';
import { watchConnectionStatements } from './statement-watch.js';
import { watchedLibraryPool, type LibraryPoolState } from './watched-library-pools.js';

export type Connection = Methods<'query' | 'execute' | 'release'>;

interface Lending<Name extends string> {
  readonly dialect: DatabaseDialect;
  readonly holder: Methods<Name>;
  /** The methods of the holder that lend a connection and take it back. */
  readonly methods: readonly [acquire: Name, release: Name, ...destroy: Name[]];
}

/** How a connection is stopped, if that differs from the way of its driver. */
interface Stopping {
  /** Closes it, so that the pool does not lend it again. It is missing if the driver cannot do that. */
  readonly discard?: (connection: object) => void;
  readonly interrupt?: (connection: object) => PromiseLike<unknown>;
}

const OWNER = Symbol.for('nest-rocketmq.view-owner');
export const ownerOf = (view: unknown) => Reflect.get(Object(view) as object, OWNER) as GuardedTransaction | undefined;
/** Sequelize notes its transaction in `uuid`, which the views of one connection must not share. */
const owned = (view: unknown, owner: GuardedTransaction) => overlay(view as Connection, { [OWNER]: owner, uuid: undefined });
const query = (connection: Connection, text: string, values?: unknown[]) => called((done) => connection.query(text, values, done));

export function interceptLending<Name extends string>(
  { holder, methods: [acquire, ...releases] }: Omit<Lending<Name>, 'dialect'>,
  find: FindTransaction,
  watch: TransactionWatch,
): void {
  wrapMethod(holder, acquire, async (original, ...args) => {
    const transaction = find();
    const alone = async () => {
      const connection = await original(...args);
      watchConnectionStatements(connection, watch);
      return connection;
    };
    return transaction?.route<unknown>(() => owned(transaction.joinedView(), transaction), alone) ?? (await alone());
  });
  for (const name of releases)
    wrapMethod(holder, name, (original, given: Connection) => (ownerOf(given) ? Promise.resolve(given.release()) : original(given)));
}

export function lendingAdapter<Name extends string>(library: Lending<Name>, { discard, interrupt }: Stopping) {
  const { dialect, holder, methods } = library;
  const borrow = async <T>(work: (connection: Connection) => Promise<T>) => {
    const connection = (await holder[methods[0]]()) as Connection;
    return work(connection).finally(() => holder[methods[1]](connection));
  };
  const sendAside = (name: keyof Connection, args: unknown[]) => {
    const done = dialect === 'mysql' ? (args.pop() as Method) : undefined;
    const sent = borrow((connection) => called((callback) => connection[name](...args, callback)));
    return done === undefined ? sent : sent.then((result) => done(null, result), done);
  };
  const aside = { query: (...args: unknown[]) => sendAside('query', args), execute: (...args: unknown[]) => sendAside('execute', args) };
  const transaction: DatabaseAdapter<Connection>['transaction'] = (work, { isolationLevel } = {}) =>
    borrow((connection) => {
      const send = (text: string) => query(connection, text);
      const end = (hasEnded: boolean) => {
        if (!hasEnded) discard?.(connection);
      };
      return transact(send, beginStatements(dialect, isolationLevel), () => work(connection), end);
    });
  const guard = {
    protect(opened, owner) {
      const connection = (dialect === 'mysql' ? mysqlConnection : pgConnection)(opened as never, aside);
      const stopping = { discard: discard && (() => discard(opened)), ...(interrupt && { interrupt: () => interrupt(opened) }) };
      return { client: owned(connection.view(owner.root), owner), connection: { ...connection, ...stopping } };
    },
    intercept: (find, watch) => interceptLending(library, find, watch),
    queryOrdinary: (text, values?: unknown[]) => borrow((connection) => query(connection, text, values)),
  } satisfies Partial<Guard<Connection>>;
  return { dialect, transaction, query, guard };
}

/** For a library that has a pool of its own. */
export function libraryPoolAdapter<Name extends string>(library: Lending<Name> & LibraryPoolState) {
  const watched = watchedLibraryPool(library);
  return { ...lendingAdapter(library, { discard: (connection) => watched.discard(connection) }), watchedPool: () => watched };
}
