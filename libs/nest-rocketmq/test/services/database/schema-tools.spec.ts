// The definitions in the folder `schemas` describe the same tables as `databaseSchema`, in the eyes of the real tools.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { ifLong, itInLongSet } from '../../../../rocketmq-core/test/kit/sizes.js';
import { databaseSchema, type DatabaseDialect } from '../../../src/index.js';
import { installed } from './installed.js';
import { driver } from './libraries.js';
import { execute, select } from './service.js';

const run = promisify(execFile);
const shipped = (name: string) => readFileSync(join('libs/nest-rocketmq/schemas', name), 'utf8');
const migration = (dialect: DatabaseDialect) => shipped(`${dialect}.sql`).replace(/^--.*/, '').split(';').slice(0, -1);

const WAITING_TIMER = "INSERT INTO rocketmq_outbox_timers (name, due_at) VALUES ('@reminder', 4000000000000)";

/** Runs a tool in a project that has these files. @returns its output */
async function runIn(tools: string, files: Record<string, string>, program: string, args: string[]): Promise<string> {
  const cwd = await mkdtemp(join(tools, 'project-'));
  for (const [name, text] of Object.entries(files)) await writeFile(join(cwd, name), text);
  const env = {
    ...process.env,
    CHECKPOINT_DISABLE: '1',
    DO_NOT_TRACK: '1',
    PRISMA_SCHEMA_ENGINE_BINARY: '/bin/false',
    PRISMA_QUERY_ENGINE_LIBRARY: '/bin/false',
  };
  const { stdout, stderr } = await run(program, args, { cwd, env }).finally(() => rm(cwd, { recursive: true }));
  return stdout + stderr;
}

async function runTool(files: Record<string, string>, tool: string, ...args: string[]): Promise<string> {
  const tools = await installed('schema-tools');
  return runIn(tools, files, join(tools, 'node_modules/.bin', tool), args);
}

/** The package `prisma` adds a cloud platform to the commands of the toolchain, and is too large to install for this test. */
async function prisma8Update(url: string): Promise<string> {
  const files = {
    'package.json': JSON.stringify({ type: 'module', dependencies: { '@prisma/orm-postgres': '8' } }),
    'orm.js': `import { runOrmBin } from '@prisma/orm-toolchain/cli'; await runOrmBin();`,
    'contract.prisma': `// use prisma-8\ncapabilities {\n+postgres15\n+postgresDriver\n}\n${shipped('prisma-8.prisma')}`,
    'prisma.config.ts': `import { definePrismaConfig } from '@prisma/cli-engine';
import { defineConfig } from '@prisma/orm-postgres/config';
export default definePrismaConfig({ orm: defineConfig({ contract: './contract.prisma', db: { connection: '${url}' } }) });`,
  };
  return runIn(await installed('prisma-8'), files, 'sh', ['-c', 'node orm.js contract emit && node orm.js db update --format human']);
}

const prismaSchema = (provider: string, url: string, file: string) =>
  `datasource db {\nprovider = "${provider}"\nurl = "${url}"\n}\n${shipped(file)}`;

/** Selects Prisma's WebAssembly engine. It cannot read the catalog's types `name` and `"char"`, so they are reported as text. */
const prismaConfig = (url: string) => `import { PrismaPg } from '@prisma/adapter-pg';
import pg from 'pg';
const { addFields } = pg.Result.prototype;
const AS_TEXT = { 18: 25, 19: 25, 1003: 1009 };
pg.Result.prototype.addFields = function (fields) {
  addFields.call(this, fields.map((field) => Object.assign(field, { dataTypeID: AS_TEXT[field.dataTypeID] ?? field.dataTypeID })));
};
const adapter = async () => new PrismaPg({ connectionString: '${url}' });
export default { schema: 'schema.prisma', experimental: { adapter: true }, engine: 'js', adapter };`;

const prismaPush = (url: string) =>
  runTool(
    { 'schema.prisma': prismaSchema('postgresql', url, 'postgres.prisma'), 'prisma.config.ts': prismaConfig(url) },
    'prisma',
    ...['db', 'push', '--skip-generate'],
  );

const drizzlePush = (dialect: string, file: string, url: string) =>
  runTool({ 'schema.ts': shipped(file) }, 'drizzle-kit', 'push', '--verbose', `--dialect=${dialect}`, '--schema=schema.ts', `--url=${url}`);

/** Columns and indexes. No tool can declare the character set of a column in MySQL, and the statements do not depend on it. */
const CATALOG = {
  postgres: `SELECT concat_ws(' ', table_name, column_name, udt_name, character_maximum_length, datetime_precision, is_nullable,
      replace(column_default, 'CURRENT_TIMESTAMP', 'now()')) AS line FROM information_schema.columns WHERE table_schema = 'public'
    UNION ALL SELECT indexdef FROM pg_indexes WHERE schemaname = 'public'`,
  mysql: `SELECT concat_ws(' ', table_name, column_name, replace(column_type, 'bigint(20)', 'bigint'), is_nullable, nullif(extra, '')) AS line
    FROM information_schema.columns WHERE table_schema = DATABASE()
    UNION ALL SELECT concat_ws(' ', table_name, column_name, 'index', index_name) FROM information_schema.statistics WHERE table_schema = DATABASE()`,
};

function databasesOn(dialect: DatabaseDialect, start: () => Promise<{ readonly url: string; stop(): Promise<void> }>) {
  let server: Awaited<ReturnType<typeof start>>;
  let count = 0;
  beforeAll(async () => {
    [server] = await Promise.all([start(), installed('schema-tools')]);
  });
  afterAll(() => server.stop());
  async function using<T>(url: string, work: (library: ReturnType<typeof driver>) => PromiseLike<T>): Promise<T> {
    const library = driver(dialect, url);
    return Promise.resolve(work(library)).finally(() => library.close());
  }
  const apply = (url: string, ...statements: string[]) => using(url, (library) => execute(library, ...statements));
  return {
    catalogOf: async (url: string) =>
      (await using(url, (library) => select<{ line: string }>(library, CATALOG[dialect]))).map(({ line }) => line).sort(),
    timerCountOf: async (url: string) =>
      (await using(url, (library) => select(library, 'SELECT due_at FROM rocketmq_outbox_timers'))).length,
    create: async (...statements: string[]) => {
      const name = `tools${(count += 1)}`;
      // PostgreSQL creates no database inside a transaction.
      await apply(server.url, 'COMMIT', `CREATE DATABASE ${name}`);
      const url = server.url.replace(/\/\w+$/, `/${name}`);
      await apply(url, ...statements);
      return url;
    },
  };
}

describe('on PostgreSQL', () => {
  const { create, catalogOf, timerCountOf } = databasesOn('postgres', () => Postgres.start());

  // A model of Prisma cannot declare an index on an expression.
  const required = databaseSchema('postgres').filter((text) => !text.includes('_by_key'));

  // Compiling the WebAssembly engine takes most of the time of this file.
  itInLongSet('prisma db push leaves the tables as they are, and creates the same ones', async () => {
    const [existing, empty] = [await create(...required, WAITING_TIMER), await create()];
    const expected = await catalogOf(existing);
    const [output] = await Promise.all([prismaPush(existing), prismaPush(empty)]);
    expect(output).toContain('already in sync');
    for (const url of [existing, empty]) expect(await catalogOf(url)).toEqual(expected);
    expect(await timerCountOf(existing)).toBe(1);
  });

  itInLongSet('db update of Prisma 8 leaves the tables as they are, and creates the same ones', async () => {
    const [existing, empty] = [await create(...required, WAITING_TIMER), await create()];
    const expected = await catalogOf(existing);
    const [output] = await Promise.all([existing, empty].map(prisma8Update));
    expect(output).not.toMatch(/Drop|Create|Alter/);
    for (const url of [existing, empty]) expect(await catalogOf(url)).toEqual(expected);
    expect(await timerCountOf(existing)).toBe(1);
  });

  it('drizzle-kit push leaves the tables as they are, and creates the same ones', async () => {
    const [existing, empty] = [await create(...migration('postgres'), WAITING_TIMER), await create()];
    const expected = await catalogOf(existing);
    const [output] = await Promise.all([existing, empty].map((url) => drizzlePush('postgresql', 'drizzle-postgres.ts', url)));
    expect(output).toContain('No changes detected');
    for (const url of [existing, empty]) expect(await catalogOf(url)).toEqual(expected);
    expect(await timerCountOf(existing)).toBe(1);
  });
});

for (const product of ifLong('mariadb', 'mysql8'))
  describe('on MySQL', () => {
    const { create, catalogOf, timerCountOf } = databasesOn('mysql', () => MySql.start(product));

    it('drizzle-kit push leaves the tables as they are, and creates the same ones', async () => {
      const [existing, empty] = [await create(...migration('mysql'), WAITING_TIMER), await create()];
      const expected = await catalogOf(existing);
      const push = (url: string) => drizzlePush('mysql', 'drizzle-mysql.ts', url);
      const config = { dialect: 'mysql', schema: 'schema.ts', dbCredentials: { url: existing }, tablesFilter: ['!rocketmq_*'] };
      const pushFiltered = () =>
        runTool({ 'schema.ts': 'export {};', 'drizzle.config.json': JSON.stringify(config) }, 'drizzle-kit', 'push');
      const [output] = await Promise.all([product === 'mariadb' ? pushFiltered() : push(existing), push(empty)]);
      expect(output).toContain('No changes detected');
      for (const url of [existing, empty]) expect(await catalogOf(url)).toEqual(expected);
      expect(await timerCountOf(existing)).toBe(1);
    });

    // The WebAssembly engine has no connector for MySQL.
    it('the models for Prisma are valid, and name the same columns and indexes', async () => {
      const schema = prismaSchema('mysql', 'mysql://localhost/app', 'mysql.prisma');
      expect(await runTool({ 'schema.prisma': schema }, 'prisma', 'validate')).toContain('is valid');
      const lines = [...schema.matchAll(/model (\w+) \{(.*?)\}/gs)].flatMap(([, table, body = '']) => [
        ...[...body.matchAll(/^ +(\w+) +\w+(\?)?(.*)@db\.(\S+)$/gm)].flatMap(([, column, isOptional, more = '', type = '']) => [
          `${table} ${column} ${type.toLowerCase()} ${isOptional === undefined ? 'NO' : 'YES'}${more.includes('autoincrement') ? ' auto_increment' : ''}`,
          ...(more.includes('@id') ? [`${table} ${column} index PRIMARY`] : []),
        ]),
        ...[...body.matchAll(/@@index\(\[(\w+)\], map: "(\w+)"/g)].map(([, column, name]) => `${table} ${column} index ${name}`),
      ]);
      expect(lines.sort()).toEqual(await catalogOf(await create(...databaseSchema('mysql'))));
    });
  });
