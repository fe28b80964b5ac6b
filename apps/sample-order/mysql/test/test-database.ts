import type { INestApplicationContext } from '@nestjs/common';
import { ConfigModule } from '@nestjs/config';
import { createConnection } from 'mysql2/promise';
import { randomBytes } from 'node:crypto';
import { DataSource } from 'typeorm';
import { parseEnvFile } from '../src/settings.js';

async function execute(server: string, statement: string): Promise<void> {
  const connection = await createConnection(server);
  await connection.query(statement).finally(() => connection.end());
}

async function empty(app: Pick<INestApplicationContext, 'get'>): Promise<void> {
  const dataSource = app.get(DataSource);
  const tables = (await dataSource.query<Record<string, string>[]>('SHOW TABLES')).flatMap((row) => Object.values(row));
  for (const table of tables.filter((name) => name !== 'migrations')) await dataSource.query('DELETE FROM ??', [table]);
}

/** @returns the settings of a new database without tables, and functions that empty and remove it */
export async function createTestDatabase() {
  // This adds the variables of `.env` to the environment.
  await ConfigModule.forRoot({ parser: parseEnvFile });
  const server = process.env.TEST_MYSQL_URL;
  if (!server) throw new Error('set TEST_MYSQL_URL to a server on which the tests may create databases, as in .env.example');
  const name = `test_${randomBytes(8).toString('hex')}`;
  await execute(server, `CREATE DATABASE ${name} CHARACTER SET utf8mb4`);
  return { env: { DATABASE_URL: new URL(`/${name}`, server).href }, empty, remove: () => execute(server, `DROP DATABASE ${name}`) };
}
