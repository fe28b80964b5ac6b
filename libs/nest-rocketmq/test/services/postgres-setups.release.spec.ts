// A driver and a pooler that differ from plain `pg` on a plain server in ways that the module has to notice.
import 'reflect-metadata';
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type pg from 'pg';
import { eventually, freeListenPort } from 'rocketmq-core/internal/testing';
import { endServer, launchServer } from '../../../rocketmq-core/test/kit/database-process.js';
import { Postgres } from '../../../rocketmq-core/test/kit/postgres.js';
import { tethered } from '../../../rocketmq-core/test/kit/tethered.js';
import { pgAdapter } from '../../src/index.js';
import { installed } from './database/installed.js';
import { driver } from './database/libraries.js';
import { nodeRequire } from '../kit/node-require.js';
import { World } from './database/world.js';

/** Lasts longer than the watchdog tolerates a silent connection. */
const REPORT = `CREATE FUNCTION report() RETURNS boolean STABLE LANGUAGE sql AS 'SELECT pg_is_in_recovery() FROM pg_sleep(20)'`;

/** Starts a Pgpool-II that sends every read to the standby. */
async function startPgpool(primary: Postgres, standby: Postgres) {
  const [folder, port] = [await mkdtemp(join(tmpdir(), 'pgpool-')), await freeListenPort()];
  const lines = [
    `backend_clustering_mode = 'streaming_replication'`,
    `listen_addresses = '127.0.0.1'`,
    `port = ${port}`,
    `pcp_listen_addresses = ''`,
    `pool_passwd = ''`,
    `sr_check_user = 'postgres'`,
    `pid_file_name = '${folder}/pid'`,
    ...['socket_dir', 'pcp_socket_dir', 'logdir'].map((name) => `${name} = '${folder}'`),
    ...[primary, standby].flatMap(({ url }, at) => [
      `backend_hostname${at} = '127.0.0.1'`,
      `backend_port${at} = ${new URL(url).port}`,
      `backend_weight${at} = ${at}`,
    ]),
  ];
  await Promise.all([writeFile(join(folder, 'pgpool.conf'), `${lines.join('\n')}\n`), writeFile(join(folder, 'pcp.conf'), '')]);
  const user = process.getuid?.() === 0 ? 'postgres' : undefined;
  if (user !== undefined) execFileSync('chown', ['-R', user, folder]);
  const pooler = await launchServer(
    tethered('/usr/sbin/pgpool', ['-n', '-f', 'pgpool.conf', '-F', 'pcp.conf'], user),
    folder,
    'successfully started',
  );
  return {
    url: `postgres://postgres@127.0.0.1:${port}/postgres`,
    stop: () => endServer(pooler, 'SIGINT').then(() => rm(folder, { recursive: true })),
  };
}

let server: Postgres;
const cleanUps: (() => Promise<unknown>)[] = [];
beforeAll(async () => void (server = await Postgres.start()));
const world = new World('postgres', () => driver('postgres', server.url));
afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
  await server.stop();
});

it('passes bodies through the outbox unchanged, and skips their duplicates, with pg-native', async () => {
  const { native } = nodeRequire(join(await installed('pg-native'), 'package.json'))('pg') as typeof pg;
  const pool = new native!.Pool({ connectionString: server.url });
  cleanUps.push(() => pool.end());
  const service = await world.start({ adapter: pgAdapter(pool) });
  const notes = ['a "quote"', 'one\nbreak', 'D:\\temp\\new', 'grüße 消息'];
  const received: unknown[] = [];
  await service.listen(world.topic, (note) => void received.push(note), { idempotent: { key: String } });
  await service.database.transaction(() => service.template.sendBatch(world.topic, [...notes, ...notes], { shardingKey: 'one' }));
  await service.outboxSent();
  await world.testing.drain({ timeoutMs: 60_000 });
  expect(received.sort()).toEqual(notes.toSorted());
});

it('lets a slow read finish on a standby behind Pgpool-II', async () => {
  await world.execute(REPORT);
  const standby = await Postgres.start(server);
  const pooler = await startPgpool(server, standby);
  const library = driver('postgres', pooler.url);
  cleanUps.push(
    () => standby.stop(),
    pooler.stop,
    () => library.close(),
  );
  const service = await world.start({}, library);
  const results: unknown[] = [];
  const report = async () => void results.push(await library.ordinary.run('SELECT report()').then((result) => result, String));
  await service.listen(world.topic, report, { idempotent: { transaction: false } });
  await service.database.transaction(() => service.template.send(world.topic, 1));
  await eventually('the report', () => Promise.resolve(results.length), Boolean, { timeoutMs: 120_000, pauseMs: 200 });
  expect(results).toMatchObject([{ rows: [{ report: true }] }]);
});
