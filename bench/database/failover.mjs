// How long a listener needs for 40 orders after every connection of its pool has failed, while new connections work.
// Usage: node bench/database/failover.mjs [--rounds 3] [--save <name>]
import 'reflect-metadata';
import { transformFile } from '@swc/core';
import * as nest from 'nest-rocketmq';
import { EmbeddedRocketMQ } from 'nest-rocketmq/embedded';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { DataSource } from 'typeorm';
import { startDatabase } from '../../tools/peers/start-database.mjs';
import { application } from '../kit/database-parts.mjs';
import { createTopic } from '../kit/nest-topic.mjs';
import { hardware, ranged, table } from '../kit/report.mjs';
import { save } from '../results/save.mjs';

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '3' }, save: { type: 'string' } } });
const proxySource = join(import.meta.dirname, '../../libs/nest-rocketmq/test/services/failover/cutting-proxy.ts');
const { code } = await transformFile(proxySource, { jsc: { target: 'es2022' } });
const { CuttingProxy } = await import(`data:text/javascript,${encodeURIComponent(code)}`);

const [ORDERS, POOL_SIZE] = [40, 10];
const GOALS = { healthy: '', reset: '5', 'read-only': '5', silent: '60' };
const READ_ONLY = { postgres: 'SET default_transaction_read_only = on', mysql: 'SET SESSION TRANSACTION READ ONLY' };

async function onEveryConnection(source, text) {
  const runners = Array.from({ length: POOL_SIZE }, () => source.createQueryRunner());
  await Promise.all(runners.map((runner) => runner.query(text)));
  await Promise.all(runners.map((runner) => runner.release()));
}

async function secondsAfter(fault, type, url, topic) {
  const proxy = new CuttingProxy(new URL(url), fault);
  const source = await new DataSource({ type, url: await proxy.start() }).initialize();
  let ended;
  let left = ORDERS;
  const done = new Promise((resolve) => (ended = ({ fate }) => fate === 'consumed' && (left -= 1) === 0 && resolve()));
  const app = await application(
    { namesrvAddr: broker.namesrvAddr, observers: [{ ended }] },
    { adapter: nest.typeOrmAdapter(source), isolationLevel: 'READ COMMITTED', createTables: true },
  );
  await createTopic(app, topic, 1);
  const handler = async () => void (await source.query('SELECT 1'));
  await app.get(nest.RocketMQListenerRegistry).register({ id: topic, topic, group: topic, consumeFrom: 'first', idempotent: {}, handler });
  await onEveryConnection(source, fault === 'read-only' ? READ_ONLY[type] : 'SELECT 1');
  if (fault === 'reset' || fault === 'silent') proxy.cut();
  const startMs = performance.now();
  await app.get(nest.RocketMQTemplate).sendBatch(topic, [...Array(ORDERS).keys()]);
  await done;
  const seconds = (performance.now() - startMs) / 1000;
  await app.close();
  await Promise.allSettled([source.destroy(), proxy.stop()]);
  return seconds;
}

const dataDir = mkdtempSync(join(tmpdir(), 'bench-database-failover-'));
const broker = await EmbeddedRocketMQ.start({ dataDir, namesrvPort: 0, brokerPort: 0, broker: { flushDiskType: 'ASYNC_FLUSH' } });
const servers = { postgres: await startDatabase('postgres'), mysql: await startDatabase('mysql') };
try {
  const rows = [];
  for (const [fault, goal] of Object.entries(GOALS)) {
    const cells = [];
    for (const [type, { url }] of Object.entries(servers)) {
      const times = [];
      for (let round = 0; round < Number(values.rounds); round += 1)
        times.push(await secondsAfter(fault, type, url, `${type}-${fault}-${round}`));
      cells.push(ranged(times));
    }
    rows.push([fault, ...cells, goal]);
  }
  const report = [
    '# Database failover',
    `${hardware('ASYNC_FLUSH')}. The time until an idempotent listener has handled ${ORDERS} orders, on TypeORM with its default pool; ${values.rounds} rounds.`,
    table(['All connections of the pool are', 'PostgreSQL, s', 'MariaDB, s', 'Goal, s'], rows).join('\n'),
  ].join('\n\n');
  console.log(report);
  if (values.save !== undefined) save(values.save, report);
} finally {
  await Promise.all([broker.onApplicationShutdown(), ...Object.values(servers).map((server) => server.stop())]);
  rmSync(dataDir, { recursive: true, force: true });
}
