// Installs a folder of tools/ from its lock file into .cache, generates a client for each Prisma schema in it, and prints the path of the result.
// An installation is reused until a file of the folder changes. Usage: node tools/versions/install-locked.mjs FOLDER
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { runInstall } from '../../scripts/build/install.mjs';

/** Generating a client needs neither the native engines, which Prisma would download, nor its check for updates. */
const OFFLINE = { PRISMA_SCHEMA_ENGINE_BINARY: '/bin/false', PRISMA_QUERY_ENGINE_LIBRARY: '/bin/false', CHECKPOINT_DISABLE: '1' };

const name = process.argv[2];
const source = join(import.meta.dirname, name);
const files = readdirSync(source).filter((file) => /\.(json|prisma)$/.test(file));
const hash = files.reduce((sum, file) => sum.update(readFileSync(join(source, file))), createHash('sha256'));
const target = join(import.meta.dirname, '../../.cache', `${name}-${hash.digest('hex').slice(0, 12)}`);

if (!existsSync(target)) {
  const cwd = `${target}-unfinished`;
  const run = (command, args, env) => execFileSync(command, args, { cwd, env, stdio: ['ignore', 2, 2] });
  rmSync(cwd, { recursive: true, force: true });
  for (const file of files) cpSync(join(source, file), join(cwd, file));
  const flags = ['--legacy-peer-deps', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund'];
  await runInstall((env) => run('npm', ['ci', ...flags], env));
  for (const schema of files.filter((file) => file.endsWith('.prisma')))
    run('node_modules/.bin/prisma', ['generate', `--schema=${schema}`], { ...process.env, ...OFFLINE });
  // This addon has no prebuilt binary. It is compiled with the headers of the installed Node, which node-gyp would otherwise download.
  if (existsSync(join(cwd, 'node_modules/libpq')))
    run('npm', ['explore', 'libpq', '--', 'node-gyp', 'rebuild', `--nodedir=${join(process.execPath, '../..')}`]);
  renameSync(cwd, target);
}
console.log(target);
