// Starts the database servers of the tests for scripts. The build leaves the test kit out, so its files are compiled here.
import { transformFileSync } from '@swc/core';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** @param dialect `postgres`, `mongodb`, or `mysql` for MariaDB @returns a server with `url` and `stop` */
export async function startDatabase(dialect) {
  const folder = mkdtempSync(join(tmpdir(), 'database-kit-'));
  writeFileSync(join(folder, 'package.json'), '{"type":"module"}');
  symlinkSync(join(import.meta.dirname, '../../node_modules'), join(folder, 'node_modules'));
  for (const file of ['testing/free-ports', 'test/kit/tethered', 'test/kit/database-process', `test/kit/${dialect}`]) {
    const { code } = transformFileSync(join(import.meta.dirname, `../../libs/rocketmq-core/${file}.ts`), {
      swcrc: false,
      jsc: { parser: { syntax: 'typescript' }, target: 'es2024' },
    });
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, `${file}.js`), code);
  }
  const { Postgres, MySql, MongoDb } = await import(pathToFileURL(join(folder, `test/kit/${dialect}.js`)).href);
  rmSync(folder, { recursive: true });
  return (Postgres ?? MySql ?? MongoDb).start();
}
