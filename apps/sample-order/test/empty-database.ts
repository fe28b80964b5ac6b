import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';

const cache = resolve('node_modules/.cache');

/** Puts a database without tables into `folder`. PGlite's initdb takes seconds, so it runs once for each version and tests get copies. */
export async function copyEmptyDatabase(folder: string): Promise<void> {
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
