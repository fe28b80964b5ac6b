import type * as Pg from 'pg';
import type { DatabaseDialect } from '../../../src/index.js';
import { nodeRequire } from './node-require.js';
import { manifestFor, usesOldest } from './versions.js';

export interface PrismaQueries {
  $queryRawUnsafe(text: string, ...values: unknown[]): Promise<unknown>;
  $executeRawUnsafe(text: string, ...values: unknown[]): Promise<unknown>;
  readonly writes: { create(args: { data: { id: string } }): Promise<unknown> };
}

interface Operation {
  readonly __internalParams: { readonly transaction?: { readonly kind: string } };
  readonly args: unknown;
  readonly query: (args: unknown) => unknown;
}

export interface PrismaClient extends PrismaQueries {
  readonly carts: { update(args: object): Promise<unknown>; findUniqueOrThrow(args: object): Promise<unknown> };
  readonly _clientVersion: string;
  $transaction(operations: PromiseLike<unknown>[]): Promise<unknown[]>;
  $transaction<T>(work: (transaction: PrismaQueries) => Promise<T>, options?: object): Promise<T>;
  $extends(extension: { query?: { $allOperations(operation: Operation): unknown } }): PrismaQueries;
  $disconnect(): Promise<void>;
}

/** Prisma 6 never releases a connection whose COMMIT or ROLLBACK has failed, so each lost connection would shrink its pool. */
function releasingPool({ Pool }: typeof Pg, connectionString: string): Pg.Pool {
  const pool = new Pool({ connectionString });
  const inUse = new Set<Pg.PoolClient>();
  pool.on('acquire', (client) => inUse.add(client)).on('release', (_error, client) => inUse.delete(client));
  return pool.on('connect', (client) =>
    client.on('error', (error) => {
      if (!inUse.has(client)) return;
      client.release(error);
      client.release = () => undefined;
    }),
  );
}

export async function prismaClient(dialect: DatabaseDialect, url: string): Promise<PrismaClient> {
  const load = nodeRequire(await manifestFor('@prisma/client'));
  const create = (path: string, name: string, ...args: unknown[]): unknown =>
    Reflect.construct(Reflect.get(load(path) as object, name) as ObjectConstructor, args);
  const adapter =
    dialect === 'postgres'
      ? create('@prisma/adapter-pg', 'PrismaPg', usesOldest ? releasingPool(load('pg') as typeof Pg, url) : { connectionString: url }, {
          disposeExternalPool: true,
        })
      : create('@prisma/adapter-mariadb', 'PrismaMariaDb', url);
  return create(`./${dialect}/index.js`, 'PrismaClient', { adapter }) as PrismaClient;
}
