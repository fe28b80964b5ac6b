// The adapters see only the statements of their own transactions. A rehearsal needs all statements, so it wraps the clients for the length of a run.
import { EventEmitter } from 'node:events';
import { hasMethods, overlay, override, PRISMA_8_ROUTING, textOf, type Prisma8Routing, type PrismaClient } from '../src/instrumentation.js';
import { tracePrisma } from './traced-prisma.js';
import { sqlStatement, tracedClient, type ClientTracer, type Lease, type TracedClient } from './traced-statement.js';

type Method = (...args: unknown[]) => unknown;
type Methods<Name extends string> = Record<Name, Method>;
type Around = (args: unknown[], send: () => Promise<unknown>) => Promise<unknown>;

const IS_VIEW = Symbol('view of a connection');

/** Passes the calls of a method through `around`, whether they take a callback or return a promise. */
function wrapped(tracer: ClientTracer, target: object, original: Method, around: Around): Method {
  return (...given) => {
    if (tracer.isNested()) return original.apply(target, given);
    if (typeof given.at(-1) !== 'function') return around(given, () => Promise.resolve(original.apply(target, given)));
    const [args, callback] = [given.slice(0, -1), given.at(-1) as Method];
    let further: unknown[] = [];
    const send = () =>
      new Promise((resolve, reject) => {
        original.call(target, ...args, (error: Error | null | undefined, result: unknown, ...rest: unknown[]) => {
          further = rest;
          return error ? reject(error) : resolve(result);
        });
      });
    void around(args, send).then((result) => callback(null, result, ...further), callback);
    // In `mysql2`, a call with a callback returns an emitter too.
    return new EventEmitter();
  };
}

const isPgStream = ([statement]: unknown[]) => hasMethods(statement, 'submit');
const isMySqlStream = (args: unknown[]) => typeof args.at(-1) !== 'function';

/** A stream is not traced, because its method cannot wait. */
function tracedQuery(
  tracer: ClientTracer,
  session: object,
  original: Method,
  { isStream = isPgStream, lease }: { isStream?: typeof isPgStream; lease?: Lease | undefined } = {},
): Method {
  const traced = wrapped(tracer, session, original, ([statement, values], send) =>
    tracer.statement(
      { ...sqlStatement(textOf(statement), values ?? Reflect.get(Object(statement) as object, 'values'), session), lease },
      send,
    ),
  );
  return (...args) => (isStream(args) ? original.apply(session, args) : traced(...args));
}

/** The application gets a view of each connection, so that the pool's own objects stay unchanged. */
function tracedConnect(tracer: ClientTracer, pool: object, original: Method, isStream = isPgStream) {
  return wrapped(tracer, pool, original, async (_, send) => {
    const connection = (await send().finally(tracer.beginWait())) as Methods<'query' | 'execute' | 'release' | 'destroy' | 'end'>;
    let isReleased = false;
    const lease: Lease = {
      isReleased: () => isReleased,
      rollBack: () => new Promise((resolve) => connection.query('ROLLBACK', resolve)),
      release: () => connection.release(),
    };
    const members: Record<string | symbol, unknown> = { [IS_VIEW]: true };
    for (const name of ['query', 'execute'] as const)
      if (hasMethods(connection, name)) members[name] = tracedQuery(tracer, connection, connection[name], { isStream, lease });
    for (const name of ['release', 'destroy', 'end'] as const)
      if (hasMethods(connection, name)) members[name] = (...args: unknown[]) => ((isReleased = true), connection[name](...args));
    return overlay(connection, members);
  });
}

function tracePg(pool: Methods<'connect' | 'query'>, tracer: ClientTracer): TracedClient {
  const routing = Reflect.get(pool, PRISMA_8_ROUTING) as Prisma8Routing | undefined;
  if (routing !== undefined) tracer.replace(routing, 'lendsViews', () => () => true);
  tracer.replace(pool, 'query', (query) => tracedQuery(tracer, pool, query));
  tracer.replace(pool, 'connect', (original) => {
    const connect = tracedConnect(tracer, pool, original);
    return (callback) => {
      if (callback === undefined || tracer.isNested()) return connect(callback);
      // The third argument of the callback has to release the view.
      return connect((error: unknown, client?: Methods<'release'>) =>
        (callback as Method)(error, client, (lost: unknown) => client?.release(lost)),
      );
    };
  });
  return tracedClient('postgres', async (text) => ((await pool.query(text)) as { rows: unknown }).rows);
}

function traceMySql(pool: Methods<'getConnection' | 'releaseConnection' | 'query' | 'execute'>, tracer: ClientTracer): TracedClient {
  for (const name of ['query', 'execute'] as const)
    tracer.replace(pool, name, (query) => tracedQuery(tracer, pool, query, { isStream: isMySqlStream }));
  tracer.replace(pool, 'getConnection', (connect) => tracedConnect(tracer, pool, connect, isMySqlStream));
  // The pool recognizes a connection by its identity.
  tracer.replace(
    pool,
    'releaseConnection',
    (release) => (given) =>
      Reflect.get(given as object, IS_VIEW) === true ? (given as Methods<'release'>).release() : release.call(pool, given),
  );
  return tracedClient('mysql', (text) => new Promise((resolve) => pool.query(text, (_: unknown, rows = []) => resolve(rows))));
}

function tracePglite(database: Methods<'query' | 'transaction'>, tracer: ClientTracer): TracedClient {
  const traced = (work: Method) => async (opened: Methods<'query'>) => {
    const result = await work(overlay(opened, { query: tracedQuery(tracer, opened, opened.query) }));
    return tracer.statement(sqlStatement('COMMIT', undefined, opened), () => Promise.resolve(result));
  };
  tracer.replace(database, 'query', (query) => tracedQuery(tracer, database, query));
  tracer.replace(database, 'transaction', (begin) => (work) => begin.call(database, traced(work as Method)));
  // PGlite runs in this thread, so a statement that is still pending is waiting for its only connection.
  return { countLockWaits: () => Promise.resolve(Infinity) };
}

function traceTypeOrm(
  source: Methods<'createQueryRunner' | 'query'> & { options?: { type?: string } },
  tracer: ClientTracer,
): TracedClient {
  const client = tracedClient(source.options?.type, (text) => Promise.resolve(source.query(text)));
  // The drivers for SQLite always return the same runner, and never release it.
  const traced = new WeakSet<object>();
  tracer.replace(source, 'createQueryRunner', (create) => (...args) => {
    const runner = create.apply(source, args) as Methods<'query' | 'release'> & { readonly isReleased: boolean };
    const lease = client.countLockWaits && {
      isReleased: () => runner.isReleased,
      rollBack: () => runner.query('ROLLBACK'),
      release: () => runner.release(),
    };
    if (!traced.has(runner)) tracer.replace(runner, 'query', (query) => tracedQuery(tracer, runner, query, { lease }));
    traced.add(runner);
    return runner;
  });
  return client;
}

const LENT_VIEWS = Symbol('views of the connections of a library');

/** The pool recognizes a connection by its identity. A view may outlast the run, so these methods are not restored. */
function lentViewsOf(holder: Methods<'releaseConnection' | 'destroyConnection'> & { [LENT_VIEWS]?: WeakMap<object, object> }) {
  if (holder[LENT_VIEWS] !== undefined) return holder[LENT_VIEWS];
  const views = (holder[LENT_VIEWS] = new WeakMap<object, object>());
  for (const name of ['releaseConnection', 'destroyConnection'] as const) {
    if (!hasMethods(holder, name)) continue;
    const release = holder[name].bind(holder);
    override(holder, name, (given) => {
      const connection = views.get(given as object) ?? given;
      views.delete(given as object);
      return release(connection);
    });
  }
  return views;
}

/** For the connection manager of Sequelize, and for the client of Knex below MikroORM 6. */
function traceLibraryPool(
  pool: object,
  acquire: 'getConnection' | 'acquireConnection',
  dialect: string,
  tracer: ClientTracer,
): TracedClient {
  const holder = pool as Methods<typeof acquire | 'releaseConnection' | 'destroyConnection'>;
  const [views, isStream] = [lentViewsOf(holder), dialect === 'mysql' ? isMySqlStream : isPgStream];
  tracer.replace(holder, acquire, (original) =>
    wrapped(tracer, holder, original, async (_, send) => {
      const connection = (await send().finally(tracer.beginWait())) as Methods<'query' | 'execute'>;
      const members: Record<string, Method> = {};
      const view = overlay(connection, members);
      const lease: Lease = {
        isReleased: () => !views.has(view),
        rollBack: () => new Promise((resolve) => connection.query('ROLLBACK', resolve)),
        release: () => holder.releaseConnection(view),
      };
      for (const name of ['query', 'execute'] as const)
        if (hasMethods(connection, name)) members[name] = tracedQuery(tracer, connection, connection[name], { isStream, lease });
      views.set(view, connection);
      return view;
    }),
  );
  return tracedClient(dialect, async (text) => {
    const connection = (await holder[acquire]()) as Methods<'query'>;
    const result = await new Promise<{ rows?: unknown }>((resolve) =>
      connection.query(text, (_: unknown, rows: object = []) => resolve(rows)),
    );
    holder.releaseConnection(connection);
    return result.rows ?? result;
  });
}

function traceOrm(pool: { connectionManager?: { dialectName?: string }; driverName?: string }, tracer: ClientTracer) {
  const { connectionManager: manager, driverName } = pool;
  if (manager?.dialectName === 'postgres' || manager?.dialectName === 'mysql')
    return traceLibraryPool(manager, 'getConnection', manager.dialectName, tracer);
  if (driverName !== 'pg' && driverName !== 'mysql2') return undefined;
  return traceLibraryPool(pool, 'acquireConnection', driverName === 'pg' ? 'postgres' : 'mysql', tracer);
}

/** @param pool what an adapter calls the pool of its library @returns undefined for a library whose statements cannot be traced */
export function traceClient(pool: object, tracer: ClientTracer): TracedClient | undefined {
  const has = <Name extends string>(client: object, ...names: Name[]): client is Methods<Name> => hasMethods(client, ...names);
  if (hasMethods(pool, '_executeRequest', '_transactionWithCallback', '_transactionWithArray', '_createPrismaPromise'))
    return tracePrisma(pool as PrismaClient, tracer);
  if (has(pool, 'createQueryRunner', 'query')) return traceTypeOrm(pool, tracer);
  if (has(pool, 'getConnection', 'releaseConnection', 'query', 'execute')) return traceMySql(pool, tracer);
  if (has(pool, 'connect', 'query', 'newClient')) return tracePg(pool, tracer);
  return has(pool, 'execProtocol', 'query', 'transaction') ? tracePglite(pool, tracer) : traceOrm(pool, tracer);
}
