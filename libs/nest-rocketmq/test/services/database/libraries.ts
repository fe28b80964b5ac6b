// Each database library as an application sets it up, always with its default pool.
import type * as Transactional from '@nestjs-cls/transactional';
import type * as ForTypeOrm from '@nestjs-cls/transactional-adapter-typeorm';
import type * as Core from '@nestjs/core';
import { sql } from 'drizzle-orm';
import { drizzle as drizzleMysql } from 'drizzle-orm/mysql2';
import { drizzle as drizzlePg } from 'drizzle-orm/node-postgres';
import { createPool } from 'mysql2/promise';
import type * as Cls from 'nestjs-cls';
import pg from 'pg';
import { DataSource } from 'typeorm';
import ambient from 'typeorm-transactional';
import {
  drizzleAdapter,
  mysql2Adapter,
  nestjsClsAdapter,
  pgAdapter,
  prismaAdapter,
  typeOrmAdapter,
  typeOrmTransactionalAdapter,
  type DatabaseAdapter,
  type DatabaseDialect,
} from '../../../src/index.js';
import { nodeRequire } from './node-require.js';
import { prismaClient } from './prisma.js';

export interface Library<Tx = unknown> {
  readonly adapter: DatabaseAdapter<Tx>;
  /** Writes as a service does: in the given transaction, or in a transactional method that knows nothing of it. */
  write(transaction: Tx, text: string): PromiseLike<unknown>;
  /** An ordinary query, which needs another connection of the pool. */
  read(): PromiseLike<unknown>;
  close(): Promise<void>;
}

export type OpenLibrary = (dialect: DatabaseDialect, url: string) => Library | Promise<Library>;

/** Lets the compiler check that `write` gets the library's own type. */
const typed = <Tx>(library: Library<Tx>): Library => library;
const READ = 'SELECT 1';

export function driver(dialect: DatabaseDialect, url: string): Library {
  if (dialect === 'mysql') {
    const pool = createPool(url);
    return typed({
      adapter: mysql2Adapter(pool),
      write: (tx, text) => tx.execute(text),
      read: () => pool.query(READ),
      close: () => pool.end(),
    });
  }
  const pool = new pg.Pool({ connectionString: url });
  return typed({ adapter: pgAdapter(pool), write: (tx, text) => tx.query(text), read: () => pool.query(READ), close: () => pool.end() });
}

function drizzle(dialect: DatabaseDialect, url: string): Library {
  if (dialect === 'mysql') {
    const db = drizzleMysql(createPool(url));
    return typed({
      adapter: drizzleAdapter(db, sql),
      write: (tx, text) => tx.execute(text),
      read: () => db.execute(READ),
      close: () => db.$client.end(),
    });
  }
  const db = drizzlePg(url);
  return typed({
    adapter: drizzleAdapter(db, sql),
    write: (tx, text) => tx.execute(text),
    read: () => db.execute(READ),
    close: () => db.$client.end(),
  });
}

async function typeOrmParts(type: DatabaseDialect, url: string) {
  const source = await new DataSource({ type, url }).initialize();
  return { source, read: () => source.query(READ), close: () => source.destroy() };
}

const typeOrm: OpenLibrary = async (dialect, url) => {
  const { source, ...parts } = await typeOrmParts(dialect, url);
  return typed({ ...parts, adapter: typeOrmAdapter(source), write: (manager, text) => manager.query(text) });
};

const nestjsCls: OpenLibrary = async (dialect, url) => {
  const { source, ...parts } = await typeOrmParts(dialect, url);
  const load = nodeRequire(import.meta.url);
  const { NestFactory } = load('@nestjs/core') as typeof Core;
  const { ClsModule } = load('nestjs-cls') as typeof Cls;
  const { ClsPluginTransactional, TransactionHost } = load('@nestjs-cls/transactional') as typeof Transactional;
  const { TransactionalAdapterTypeOrm } = load('@nestjs-cls/transactional-adapter-typeorm') as typeof ForTypeOrm;
  const sources = { module: class Sources {}, providers: [{ provide: 'source', useValue: source }], exports: ['source'] };
  const plugin = new ClsPluginTransactional({
    imports: [sources],
    adapter: new TransactionalAdapterTypeOrm({ dataSourceToken: 'source' }),
  });
  const app = await NestFactory.createApplicationContext(ClsModule.forRoot({ plugins: [plugin] }), { logger: false, abortOnError: false });
  const host = app.get<Transactional.TransactionHost<ForTypeOrm.TransactionalAdapterTypeOrm>>(TransactionHost);
  return typed({
    ...parts,
    adapter: nestjsClsAdapter(typeOrmAdapter(source), host),
    write: (_, text) => host.withTransaction(() => host.tx.query(text)),
  });
};

const typeOrmTransactional: OpenLibrary = async (dialect, url) => {
  ambient.initializeTransactionalContext({ storageDriver: ambient.StorageDriver.AUTO });
  const { source, ...parts } = await typeOrmParts(dialect, url);
  ambient.deleteDataSourceByName('default');
  ambient.addTransactionalDataSource(source);
  return typed({
    ...parts,
    adapter: typeOrmTransactionalAdapter(source, ambient.runInTransaction),
    write: (_, text) => ambient.runInTransaction(() => source.query(text)),
  });
};

const prisma: OpenLibrary = async (dialect, url) => {
  const client = await prismaClient(dialect, url);
  return typed({
    adapter: prismaAdapter(client, { dialect }),
    write: (tx, text) => tx.$queryRawUnsafe(text),
    read: () => client.$queryRawUnsafe(READ),
    close: () => client.$disconnect(),
  });
};

export const libraries: Readonly<Record<string, OpenLibrary>> = { driver, drizzle, typeOrm, nestjsCls, prisma, typeOrmTransactional };
