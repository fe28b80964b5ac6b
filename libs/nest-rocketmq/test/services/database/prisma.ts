import type { DatabaseDialect } from '../../../src/index.js';
import { nodeRequire } from '../../kit/node-require.js';
import { manifestFor } from './versions.js';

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

export async function prismaClient(dialect: DatabaseDialect, url: string): Promise<PrismaClient> {
  const load = nodeRequire(await manifestFor('prisma'));
  const create = (path: string, name: string, ...args: unknown[]): unknown =>
    Reflect.construct(Reflect.get(load(path) as object, name) as ObjectConstructor, args);
  const adapter =
    dialect === 'postgres'
      ? create('@prisma/adapter-pg', 'PrismaPg', { connectionString: url })
      : create('@prisma/adapter-mariadb', 'PrismaMariaDb', url);
  return create(`./${dialect}/index.js`, 'PrismaClient', { adapter }) as PrismaClient;
}
