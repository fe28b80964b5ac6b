// One run of the sample's rehearsal: a new broker, a new application and its scenario. The PostgreSQL server starts once, and each run empties its tables.
// The script fails when a rehearsal of the intact sample raises an alarm. Each rehearsal has its own seed, which chooses its runs.
// Usage: node bench/rehearsal.mjs [--rehearsals 1] [--runs 100] [--seed 1]
import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { transformFileSync } from '@swc/core';
import { rehearse } from 'nest-rocketmq/testing';
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import pg from 'pg';
import { startDatabase } from '../tools/start-database.mjs';
import { hardware, ranged, table, whole } from './report.mjs';

const text = (value) => ({ type: 'string', default: value });
const { values } = parseArgs({ options: { rehearsals: text('1'), runs: text('100'), seed: text('1') } });
const [rehearsals, runsMax, firstSeed] = [values.rehearsals, values.runs, values.seed].map(Number);

// The build leaves the tests out, so the scenario is compiled here.
const { code } = transformFileSync(join(import.meta.dirname, '../apps/sample-order/test/rehearsal-scenario.ts'), {
  swcrc: false,
  jsc: { parser: { syntax: 'typescript' }, target: 'es2023' },
});
const linked = code.replaceAll('../src/', new URL('../apps/sample-order/dist/src/', import.meta.url).href);
const { expectedResult, paidAndUnpaid, scenarioSettings } = await import(`data:text/javascript,${encodeURIComponent(linked)}`);
const { AppModule } = await import('../apps/sample-order/dist/src/app.module.js');
const { readSettings, settings } = await import('../apps/sample-order/dist/src/settings.js');

const server = await startDatabase('postgres');
const database = new pg.Client({ connectionString: server.url });
const marks = [];

async function start(testing) {
  const { user, system } = process.cpuUsage();
  marks.push({ wallMs: performance.now(), cpuMs: (user + system) / 1000 });
  const { rows } = await database.query(`SELECT tablename FROM pg_tables WHERE schemaname = 'public'`);
  for (const { tablename } of rows) await database.query(`DELETE FROM ${tablename}`);
  const env = { ...scenarioSettings, NAMESRV_ADDR: testing.namesrvAddr, DATABASE_URL: server.url };
  const builder = Test.createTestingModule({ imports: [AppModule] });
  const module = await builder.overrideProvider(settings.KEY).useValue(readSettings(env)).compile();
  const app = module.createNestApplication({ logger: false });
  await testing.provision(app);
  await app.listen(0, '127.0.0.1');
  return app;
}

try {
  Logger.overrideLogger(false);
  await database.connect();
  const faults = [];
  for (let seed = firstSeed; seed < firstSeed + rehearsals; seed += 1) {
    const { result, runs } = await rehearse({ ...paidAndUnpaid(), app: start, runsMax, seed });
    assert.deepEqual(result, expectedResult);
    faults.push(...runs);
  }
  const perRun = (key) =>
    ranged(
      marks.slice(1).map((mark, at) => mark[key] - marks[at][key]),
      whole,
    );
  const head = ['Rehearsals', 'Runs', 'With a fault', 'Different faults', 'ms for a run', 'CPU ms without PostgreSQL'];
  console.log(hardware());
  const row = [rehearsals, marks.length, faults.length, new Set(faults).size, perRun('wallMs'), perRun('cpuMs')];
  console.log(table(head, [row.map(String)]).join('\n'));
} finally {
  await database.end();
  await server.stop();
}
