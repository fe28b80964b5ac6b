// The drivers do not document these members. A pool that lacks them is not watched.
import type { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import type { PooledConnection, WatchedPool } from '../base/driver-pool.js';
import { called, hasMethods, ignore, type Callback } from './pools.js';

/** Every library handles the error of a socket, whereas `mysql2` never calls back after its own `destroy`. */
function sever(connection: EventEmitter, socket: Socket, error: Error): void {
  connection.on('error', ignore);
  socket.destroy(error);
}

/** A WebSocket or an SSH tunnel does not count its bytes, so it would always look silent. */
const countsBytes = (stream: Partial<Socket> | undefined): stream is Socket => typeof stream?.bytesRead === 'number';

interface PgQuery {
  readonly text?: string;
  /** Cursors and streams have none. */
  readonly callback?: unknown;
}

interface PgClient extends EventEmitter {
  /** `pg-native` has none. */
  readonly connection?: { readonly stream?: Socket };
  readonly processID: number | null;
  readonly _activeQuery?: PgQuery | null;
  /** The former name. Newer versions log a deprecation when it is read. */
  readonly activeQuery?: PgQuery | null;
  connect(): Promise<unknown>;
  query(text: string, values?: unknown[]): Promise<unknown>;
  end(): Promise<void>;
}

interface PgPool {
  readonly Client: new (options: object) => PgClient;
  readonly options: object;
  readonly ending: boolean;
  readonly _clients: readonly PgClient[];
  readonly _idle: readonly { readonly client: PgClient }[];
  _remove(client: PgClient): void;
}

function pendingTextOf(client: PgClient): string | undefined {
  const query = '_activeQuery' in client ? client._activeQuery : client.activeQuery;
  if (client.processID === null) return '';
  if (query?.callback === undefined) return undefined;
  return query.text ?? '';
}

function pgConnectionOf(client: PgClient, isIdle: boolean, closeIdle: () => void): PooledConnection | undefined {
  const socket = client.connection?.stream;
  const showsQuery = client.processID === null || '_activeQuery' in client || 'activeQuery' in client;
  if (!countsBytes(socket) || !showsQuery) return undefined;
  return {
    driver: client,
    socket,
    id: client.processID?.toString(),
    isIdle,
    pendingText: pendingTextOf(client),
    close: (error) => (isIdle ? closeIdle() : sever(client, socket, error)),
  };
}

function endPgClient(client: PgClient): void {
  client.end().catch(ignore);
  client.connection?.stream?.destroy();
}

const pgPool = (pool: PgPool): WatchedPool => ({
  isClosed: pool.ending,
  connections: () =>
    pool._clients.flatMap((client) => {
      const isIdle = pool._idle.some((idle) => idle.client === client);
      // The pool would emit the error of an idle client, and many applications exit on that event.
      const remove = () => {
        pool._remove(client);
        client.connection?.stream?.destroy();
      };
      return pgConnectionOf(client, isIdle, remove) ?? [];
    }),
  createProbe() {
    const client = new pool.Client(pool.options).on('error', ignore);
    return {
      connect: () => client.connect().then(() => String(client.processID)),
      query: (text, values) => client.query(text, values),
      close: () => endPgClient(client),
    };
  },
});

interface MySql2Connection extends EventEmitter {
  readonly stream: Socket;
  readonly threadId: number | null;
  /** A stream has no `onResult`. */
  readonly _command?: { readonly sql?: string; readonly onResult?: unknown } | null;
  query(statement: object, callback: Callback): void;
  destroy(): void;
}

interface MySql2Pool {
  readonly constructor: new (options: object) => MySql2Pool;
  readonly config: { readonly connectionConfig: object };
  readonly _closed: boolean;
  readonly _allConnections: { toArray(): MySql2Connection[] };
  readonly _freeConnections: { toArray(): MySql2Connection[] };
  getConnection(callback: Callback): void;
}

const copyOf = (config: object) => Object.create(Reflect.getPrototypeOf(config), Object.getOwnPropertyDescriptors(config)) as object;

function destroy(connection: MySql2Connection): void {
  connection.destroy();
  connection.stream.destroy();
}

function mysql2ConnectionOf(connection: MySql2Connection, isIdle: boolean, closeIdle: () => void): PooledConnection | undefined {
  if (!countsBytes(connection.stream) || !('_command' in connection)) return undefined;
  return {
    driver: connection,
    socket: connection.stream,
    id: connection.threadId?.toString(),
    isIdle,
    pendingText: connection._command?.onResult === undefined ? undefined : (connection._command.sql ?? ''),
    close: (error) => (isIdle ? closeIdle() : sever(connection, connection.stream, error)),
  };
}

/** Describes a connection of `pg` or `mysql2` that is in the pool of another library. */
export const driverConnectionOf = (driver: object, isIdle: boolean, closeIdle: () => void): PooledConnection | undefined =>
  'processID' in driver
    ? pgConnectionOf(driver as PgClient, isIdle, closeIdle)
    : mysql2ConnectionOf(driver as MySql2Connection, isIdle, closeIdle);

/** A pending statement must fail, because a library's pool gets its place back only when the caller releases the connection. */
export function closeDriverConnection(driver: object): void {
  if ('processID' in driver) return endPgClient(driver as PgClient);
  const connection = driver as MySql2Connection;
  connection.destroy();
  sever(connection, connection.stream, Object.assign(new Error('the database connection was closed'), { code: 'ECONNABORTED' }));
}

const mysql2Pool = (pool: MySql2Pool): WatchedPool => ({
  isClosed: pool._closed,
  connections() {
    const idle = new Set(pool._freeConnections.toArray());
    return pool._allConnections.toArray().flatMap((one) => mysql2ConnectionOf(one, idle.has(one), () => destroy(one)) ?? []);
  },
  createProbe() {
    const own = new pool.constructor({ config: { connectionConfig: copyOf(pool.config.connectionConfig), connectionLimit: 1 } });
    let connection: MySql2Connection;
    return {
      async connect() {
        connection = (await called((callback) => own.getConnection(callback))) as MySql2Connection;
        return String(connection.threadId);
      },
      query: (sql, values) => called((callback) => connection.query({ sql, values, rowsAsArray: false, nestTables: false }, callback)),
      close: () => own._allConnections.toArray().forEach(destroy),
    };
  },
});

/** @param pool a pool of `pg`, or one of `mysql2` that takes callbacks */
export function watchedPool(pool: unknown): WatchedPool | undefined {
  const { _clients: clients, _idle: idle, _allConnections: all, _freeConnections: free } = Object(pool) as Partial<PgPool & MySql2Pool>;
  if (Array.isArray(clients) && Array.isArray(idle) && hasMethods(pool, '_remove', 'Client')) return pgPool(pool as PgPool);
  return hasMethods(all, 'toArray') && hasMethods(free, 'toArray') ? mysql2Pool(pool as MySql2Pool) : undefined;
}

interface MariaDbConnection extends EventEmitter {
  readonly constructor: new (options: object) => MariaDbConnection;
  readonly opts: object;
  readonly socket?: Socket;
  readonly info: { readonly threadId: number };
  readonly receiveQueue: { toArray(): { readonly sql?: string; readonly onPacketReceive: unknown }[] };
  connect(): Promise<unknown>;
  query(statement: object, resolve: (result: unknown) => void, reject: (error: Error) => void): void;
}

/** For the `mariadb` connector behind Prisma. Its pool hides its connections, so they are collected from its events. */
export function mariaDbPool(pool: EventEmitter & { readonly closed: boolean }): WatchedPool {
  const known = new Map<MariaDbConnection, { readonly socket: Socket; isIdle: boolean }>();
  let sample: MariaDbConnection;
  // The connector removes all listeners from a socket that it closes.
  const withoutClosed = () => {
    for (const [connection, { socket }] of known) if (socket.destroyed) known.delete(connection);
    return known;
  };
  const track = (isIdle: boolean) => (connection: MariaDbConnection) => {
    const { socket } = connection;
    if (!countsBytes(socket) || socket.destroyed || !hasMethods(connection.receiveQueue, 'toArray')) return;
    if (!known.has(connection)) withoutClosed();
    sample = connection;
    known.set(connection, { socket, isIdle });
  };
  pool.on('acquire', track(false)).on('release', track(true));
  return {
    get isClosed() {
      return pool.closed;
    },
    connections: () =>
      Array.from(withoutClosed(), ([connection, { socket, isIdle }]) => {
        const command = connection.receiveQueue.toArray().find(({ onPacketReceive }) => onPacketReceive !== null);
        const close = (error: Error) => sever(connection, socket, error);
        return {
          driver: connection,
          socket,
          id: String(connection.info.threadId),
          isIdle,
          pendingText: command && (command.sql ?? ''),
          close,
        };
      }),
    createProbe() {
      // A connection copies its options into an emitter, whose listeners must not be shared.
      const options = Object.entries(sample.opts).filter(([name]) => !name.startsWith('_events'));
      const connection = new sample.constructor(Object.fromEntries(options)).on('error', ignore);
      return {
        connect: () => connection.connect().then(() => String(connection.info.threadId)),
        query: (sql, values) => new Promise((resolve, reject) => connection.query({ sql, values }, resolve, reject)),
        close: () => {
          connection.socket?.destroy(new Error('the probe has ended'));
        },
      };
    },
  };
}
