// Prisma keeps its driver adapter in private fields, so the pool is visible only at the moment when the adapter's factory connects.
import type { WatchedPool } from '../base/driver-pool.js';
import { noteCaller } from '../base/separate-call.js';
import { releaseLostClients } from './pg.js';
import { hasMethods, isEmitter, override, wrapMethod, type Methods } from './pools.js';
import { mariaDbPool, watchedPool } from './watched-pools.js';

type FindPool = () => WatchedPool | undefined;

const FIND_POOL = Symbol.for('nest-rocketmq.prisma-pool');
const NOTED = Symbol.for('nest-rocketmq.noted-callers');

interface Factory {
  readonly [FIND_POOL]?: FindPool;
  /** The pool of `pg` that the application has passed to the factory. */
  readonly externalPool?: unknown;
  connect: () => Promise<{ underlyingDriver?(): unknown }>;
}

/** The statement watch does this for the pools of the other libraries. */
function noteCallers(pool: unknown): void {
  if (!isEmitter(pool) || NOTED in pool) return;
  Reflect.defineProperty(pool, NOTED, { value: true, configurable: true });
  pool.on('acquire', (connection: Methods<string>) => {
    if (NOTED in connection) return;
    Reflect.defineProperty(connection, NOTED, { value: true, configurable: true });
    for (const name of ['query', 'execute', 'prepareExecute'].filter((method) => hasMethods(connection, method)))
      wrapMethod(connection, name, (send, ...args) => {
        noteCaller(connection);
        return send(...args);
      });
  });
}

/** The returned function finds nothing with a native engine, or if the client has created its pool before this call. */
export function prismaPool(client: object, majorVersion: number): FindPool {
  const factory = (client as { _engineConfig?: { adapter?: Factory } })._engineConfig?.adapter;
  if (factory === undefined || !hasMethods(factory, 'connect')) return () => undefined;
  if (factory[FIND_POOL] !== undefined) return factory[FIND_POOL];
  const finderOf = (pool: unknown): FindPool => {
    const mariaDb = hasMethods(pool, 'on', 'activeConnections') ? mariaDbPool(pool as Parameters<typeof mariaDbPool>[0]) : undefined;
    noteCallers(pool);
    if (mariaDb === undefined && majorVersion < 7) releaseLostClients(pool);
    return () => mariaDb ?? watchedPool(pool);
  };
  let find = finderOf(factory.externalPool);
  const connect = factory.connect.bind(factory);
  override(factory, 'connect', async () => {
    const adapter = await connect();
    find = finderOf(adapter.underlyingDriver?.());
    return adapter;
  });
  const value = () => find();
  // A proxy around the factory may return a wrapper of the function only if the property is configurable.
  Reflect.defineProperty(factory, FIND_POOL, { value, configurable: true });
  return value;
}
