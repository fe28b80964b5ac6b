// Copies the order service into a project that stands alone, with the full package of this clone as a tarball.
// Usage: npm run copy-sample -- <new folder> [--database postgres|mysql]
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { manifest } from './build/tree.mjs';
import { packFull } from './release/full-package.mjs';

const SAMPLE = 'apps/sample-order';
/** The files that every copy gets beside the sources. */
const PROJECT = join(SAMPLE, 'standalone');
/** The tests that need the demonstrations or this repository. */
const DEMO = [
  'test/demo.ci.spec.ts',
  'test/demo-settings.ci.spec.ts',
  'test/pile-up.long.spec.ts',
  'test/shop.ts',
  'test/browser',
  'test/interop',
  'test/services',
];
/** The sources are those for PostgreSQL. The folder of each database adds files or replaces them, and these are left out. */
const LEFT_OUT = { postgres: DEMO, mysql: [...DEMO, 'migrations', 'src/database'] };

function refuse(reason) {
  console.error(reason);
  process.exit(64);
}

function readArguments() {
  try {
    const { values, positionals } = parseArgs({ allowPositionals: true, options: { database: { type: 'string', default: 'postgres' } } });
    if (positionals.length === 1 && Object.hasOwn(LEFT_OUT, values.database)) return { folder: positionals[0], database: values.database };
  } catch (error) {
    if (!error.code?.startsWith('ERR_PARSE_ARGS')) throw error;
  }
  return refuse('usage: npm run copy-sample -- <new folder> [--database postgres|mysql]');
}

/** Merges the two manifests. The version `*` stands for the one with which this repository builds and tests the service. */
function packageJson(variant, tarball) {
  const [root, sample, common, own] = ['.', SAMPLE, PROJECT, variant].map(manifest);
  const versions = { ...root.devDependencies, ...sample.dependencies };
  const merged = (field, more) =>
    Object.fromEntries(
      Object.entries({ ...common[field], ...own[field], ...more })
        .map(([name, version]) => [name, version === '*' ? versions[name] : version])
        .sort(([a], [b]) => a.localeCompare(b, 'en')),
    );
  return {
    ...common,
    scripts: { ...common.scripts, ...own.scripts },
    dependencies: merged('dependencies', { 'nest-rocketmq': `file:vendor/${tarball}` }),
    devDependencies: merged('devDependencies'),
    engines: sample.engines,
  };
}

const { folder, database } = readArguments();
const target = resolve(process.env.INIT_CWD ?? '.', folder);
if (existsSync(target) && !(statSync(target).isDirectory() && readdirSync(target).every((name) => name === '.git')))
  refuse(`${target} already exists and is not an empty directory`);

// Packing builds the libraries, which may fail, so it comes before the first write to the target.
const tarball = packFull(join('.cache/sample-packages', database));
cpSync(tarball, join(target, 'vendor', basename(tarball)));

const variant = join(SAMPLE, database);
const filter = (path) => !LEFT_OUT[database].some((name) => join(SAMPLE, name) === path);
for (const part of ['src', 'test', 'migrations']) cpSync(join(SAMPLE, part), join(target, part), { recursive: true, filter });
// The suffix selects a gate of this repository, and means nothing in the copy.
for (const name of readdirSync(join(target, 'test')).filter((file) => file.endsWith('.ci.spec.ts')))
  renameSync(join(target, 'test', name), join(target, 'test', name.replace('.ci.spec.ts', '.spec.ts')));
for (const source of [PROJECT, variant]) cpSync(source, target, { recursive: true });

const read = (...path) => readFileSync(join(...path), 'utf8');
const write = (name, text) => writeFileSync(join(target, name), text);
for (const name of ['README.md', '.env.example']) write(name, `${read(PROJECT, name)}\n${read(variant, name)}`);
write('package.json', `${JSON.stringify(packageJson(variant, basename(tarball)), null, 2)}\n`);
// TypeORM's migrations are compiled with the sources.
if (database === 'mysql') write('Dockerfile', read(PROJECT, 'Dockerfile').replace(/^COPY migrations .*\r?\n/m, ''));

const before =
  database === 'mysql' ? 'In that directory, copy .env.example to .env, enter your database settings, and run' : 'In that directory, run';
console.log(`The service has been copied to ${target}. ${before}: npm install && npm start`);
