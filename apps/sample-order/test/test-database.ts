import type { INestApplicationContext } from '@nestjs/common';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Database } from '../src/database/database.js';

const cache = resolve('node_modules/.cache');

/** @returns the settings of a new database without tables, and functions that empty and remove it */
export async function createTestDatabase() {
  const folder = await mkdtemp(join(tmpdir(), 'order-service-'));
  await copyEmptyDatabase(join(folder, 'orders'));
  // The empty URL overrides that of a `.env` file or of the shell, whose database the tests must not touch.
  return { env: { DATA_DIR: folder, DATABASE_URL: '' }, empty, remove: () => rm(folder, { recursive: true, force: true }) };
}

export async function empty(app: Pick<INestApplicationContext, 'get'>): Promise<void> {
  const { queries } = app.get(Database);
  const { rows } = (await queries.execute(`SELECT tablename FROM pg_tables WHERE schemaname = 'public'`)) as {
    rows: { tablename: string }[];
  };
  await queries.execute(`TRUNCATE ${rows.map(({ tablename }) => `"${tablename}"`).join()}`);
}

/** PGlite's initdb takes seconds, so it runs once for each version and tests get copies. */
async function copyEmptyDatabase(folder: string): Promise<void> {
  const manifest = resolve(createRequire(import.meta.url).resolve('@electric-sql/pglite'), '../../package.json');
  const { version } = JSON.parse(await readFile(manifest, 'utf8')) as { version: string };
  const template = join(cache, `pglite-${version}`);
  if (!existsSync(template)) await create(template);
  await cp(template, folder, { recursive: true });
}

async function create(template: string): Promise<void> {
  const { PGlite } = await import('@electric-sql/pglite');
  await mkdir(cache, { recursive: true });
  const draft = await mkdtemp(`${template}-`);
  try {
    await (await PGlite.create(draft)).close();
    await rename(draft, template);
  } catch (error) {
    await rm(draft, { recursive: true, force: true });
    // Another worker may have finished first.
    if (!existsSync(template)) throw error;
  }
}
