// The CPU time in which a listener's transaction examines one statement, by the statement's length. The driver is a stub, so nothing else is measured.
// Usage: node bench/statements.mjs
import 'reflect-metadata';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fixed, hardware, inRounds, table } from './report.mjs';

const { build } = createRequire(join(import.meta.dirname, '../scripts/build/package.json'))('rolldown');

/** The package does not export these modules, so they are bundled from its sources. */
async function internals(...paths) {
  const cwd = join(import.meta.dirname, '../libs/nest-rocketmq');
  const dir = mkdtempSync(join(cwd, 'dist/bench-'));
  try {
    const input = Object.fromEntries(paths.map((path) => [path, `./src/${path}.ts`]));
    await build({ cwd, input, platform: 'node', external: /^[^./]/, output: { dir } });
    return Object.assign({}, ...(await Promise.all(paths.map((path) => import(join(dir, `${path}.js`))))));
  } finally {
    rmSync(dir, { recursive: true });
  }
}

const { pgAdapter, TransactionRunner, ListenerShare } = await internals(
  'sql/adapters/pg',
  'sql/runner/transaction-runner',
  'unit-of-work/conflict-limiter',
);

const SIZES = [100_000, 1_000_000, 10_000_000];
/** Ten times the length takes ten times as long if growth is linear, and a hundred times if it is quadratic. */
const GROWTH_MAX = 30;
const ROW = "(1, 'a parcel from the warehouse; handle it with care'),";
/** Each text consists of a start, a repeated part and an end. */
const TEXTS = {
  'bulk insert': ['postgres', 'INSERT INTO notes VALUES ', ROW, "(2, '')"],
  'bulk insert, MySQL': ['mysql', 'INSERT INTO notes VALUES ', ROW, "(2, '')"],
  'list of ids, MySQL': ['mysql', 'SELECT * FROM notes WHERE id IN (', '123456, ', '1) FOR UPDATE'],
  'many statements': ['postgres', '', 'UPDATE notes SET seen = true WHERE id = 1;', ''],
  'lists of tables': ['postgres', 'DELETE ', 'FROM notes, ', 'notes'],
  'leading comments': ['postgres', '', '/* note */ ', 'SELECT 1'],
  'unclosed comments': ['postgres', 'SELECT lastval() ', '/* note ', ''],
  'dollar quote': ['postgres', 'DO $a1$ ', 'PERFORM $a$;$a$; ', '$a1$'],
  'nested calls': ['postgres', 'SELECT ', "currval('a_rather_long_name_of_a_sequence' || ", ''],
  'many unlocks': ['postgres', 'SELECT ', 'pg_advisory_unlock(1234567890), ', '1'],
};

async function cpuMs(dialect, text) {
  const client = { query: async () => ({ rows: [] }), end: async () => undefined, on() {}, removeListener() {}, release() {} };
  const pool = { connect: async () => client, query: client.query };
  const runner = new TransactionRunner({ ...pgAdapter(pool), dialect }, { joinTransactions: true, isRecommended: true });
  const options = { isListener: true, share: new ListenerShare() };
  runner.addListener('bench', options);
  const before = process.cpuUsage();
  await runner.run(() => pool.query('DELETE FROM notes').then(() => pool.query(text)), options);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

const rows = [];
for (const [name, [dialect, start, unit, end]] of Object.entries(TEXTS)) {
  const times = [];
  for (const size of SIZES) times.push(await inRounds(3, () => cpuMs(dialect, start + unit.repeat(size / unit.length) + end)));
  const growth = times[2] / times[1];
  if (growth > GROWTH_MAX) process.exitCode = 1;
  rows.push([name, ...times.map(fixed), fixed(growth)]);
}
console.log(hardware());
console.log(table(['Text', '100 kB, ms', '1 MB, ms', '10 MB, ms', `10 MB / 1 MB (goal: at most ${GROWTH_MAX})`], rows).join('\n'));
