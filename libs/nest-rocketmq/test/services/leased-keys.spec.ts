// What `transaction: false` must do on a real server, beyond the contract in `test/database/backend`.
import 'reflect-metadata';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from 'rocketmq-core/internal/testing';
import { MySql } from '../../../rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../rocketmq-core/test/kit/postgres.js';
import { ifLong } from '../../../rocketmq-core/test/kit/sizes.js';
import { TransactionRunner } from '../../src/database/sql/runner/transaction-runner.js';
import { SqlIdempotencyStore } from '../../src/database/sql/second-database/index.js';
import { KeyTable } from '../../src/database/sql/tables/key-table.js';
import { decline, entryOf, hold, succeed } from '../database/backend/keys.suite.js';
import { Arrivals, signal } from '../kit/listening.js';
import { compileNest } from '../kit/compiled-nest.js';
import { driver } from './database/libraries.js';
import { numbers, select } from './database/service.js';
import { World, type DatabaseServer } from './database/world.js';
import { CuttingProxy } from './failover/cutting-proxy.js';

const TABLE = 'rocketmq_idempotency';
const idempotent = { transaction: false, key: String };
const leasedElsewhere = { leaseLeftMs: expect.any(Number) as number };

let [folder, program] = ['', ''];
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'leases-'));
  [program = ''] = await compileNest(folder, ['test/services/leased-child']);
});
afterAll(() => rm(folder, { recursive: true, force: true }));

describe.each(['postgres', 'mariadb', ...ifLong('mysql8' as const)] as const)('leased keys on %s', (product) => {
  const dialect = product === 'postgres' ? product : 'mysql';
  let server: DatabaseServer;
  beforeAll(async () => void (server = await (product === 'postgres' ? Postgres.start() : MySql.start(product))));
  const world = new World(dialect, () => driver(dialect, server.url));
  afterAll(() => server.stop());

  const keysIn = (table = TABLE) => new KeyTable(new TransactionRunner(world.library.adapter), table);
  const leases = (table?: string) => keysIn(table).withoutTransaction();
  const expireAll = () => world.execute(`UPDATE ${TABLE} SET expires_at = '2000-01-01'`);

  it.each(['the module', 'a SqlIdempotencyStore'])(
    'runs more calls at once than the pool has connections, with the keys in %s',
    async (place) => {
      const service = await world.start();
      const store = place === 'the module' ? undefined : new SqlIdempotencyStore({ adapter: world.library.adapter });
      const running = new Arrivals<number>();
      const handler = async (value: number) => {
        await world.library.ordinary.run(`INSERT INTO effects VALUES (${value})`);
        running.add(value);
        await running.atLeast(15);
      };
      await service.listen(world.topic, handler, { idempotent: { ...idempotent, store } });
      await service.template.sendBatch(world.topic, numbers(15));
      await world.testing.drain({ timeoutMs: 60_000 });
      expect([await service.effects(), await world.count(TABLE), service.warnings]).toEqual([numbers(15), 15, []]);
    },
  );

  it('keeps the key for a process that renews its lease, and runs the job again after that process is killed', async () => {
    const service = await world.start();
    await service.template.send(world.topic, 1);
    const child = fork(program, [server.url, world.testing.namesrvAddr, world.topic], { execArgv: [] });
    const exited = once(child, 'exit');
    try {
      await once(child, 'message');
      const expiry = async () => JSON.stringify(await select(world.library, `SELECT max(expires_at) AS latest FROM ${TABLE}`));
      const first = await expiry();
      await eventually(async () => (await expiry()) !== first);
      expect(await leases().run({ ...entryOf('1'), group: world.topic }, decline)).toEqual(leasedElsewhere);
    } finally {
      child.kill('SIGKILL');
      await exited;
    }
    const calls = new Arrivals<number>();
    await service.template.send(world.topic, 1);
    await service.listen(world.topic, (value) => calls.add(value), { idempotent });
    await calls.atLeast(1);
    await world.testing.drain({ timeoutMs: 60_000 });
    expect(calls.items).toEqual([1]);
  });

  it('does not let a call whose lease has expired release the lease of its successor', async () => {
    const endFirst = await hold(leases(), entryOf('7'));
    await expireAll();
    const endSecond = await hold(leases(), entryOf('7'));
    await expect(endFirst(decline)).rejects.toThrow('declined');
    expect(await leases().run(entryOf('7'), decline)).toEqual(leasedElsewhere);
    expect(await endSecond()).toBe('ran');
  });

  it('records a call whose lease has expired and been purged', async () => {
    const end = await hold(leases(), entryOf('7'));
    await expireAll();
    await keysIn().purge();
    expect(await world.count(TABLE)).toBe(0);
    expect([await end(), await leases().run(entryOf('7'), decline)]).toEqual(['ran', 'done']);
  });

  it('does not make a listener with a transaction skip the message of an unfinished call', async () => {
    const end = await hold(leases(), entryOf('7'));
    expect(await keysIn().run(entryOf('7'), succeed)).toBe('ran');
    await expect(end(decline)).rejects.toThrow('declined');
    expect(await leases().run(entryOf('7'), decline)).toBe('done');
  });

  it('recognizes and records the alias of a message', async () => {
    await keysIn().run(entryOf('known'), succeed);
    expect(await leases().run({ ...entryOf('1'), alias: 'known' }, decline)).toBe('done');
    expect(await leases().run({ ...entryOf('2'), alias: 'new' }, succeed)).toBe('ran');
    expect(await keysIn().run(entryOf('new'), decline)).toBe('done');
  });

  if (product !== 'postgres') return;

  it('leases keys in a table from before the column for fingerprints', async () => {
    await world.execute(`CREATE TABLE old_keys (LIKE ${TABLE} INCLUDING ALL)`, 'ALTER TABLE old_keys DROP fingerprint');
    const [store, entry] = [leases('old_keys'), { ...entryOf('7'), fingerprint: 'first' }];
    expect([await store.run(entry, succeed), await store.run(entry, decline)]).toEqual(['ran', 'done']);
    expect(await store.fingerprintOf?.(entry)).toBe('first');
  });

  it('repeats a call whose own query has gone silent', async () => {
    const proxy = new CuttingProxy(new URL(server.url), 'silent');
    const library = driver(dialect, await proxy.start());
    const service = await world.start({ relay: false }, library);
    const finished = signal();
    const handler = async () => {
      await library.ordinary.run('SELECT * FROM effects');
      finished.fire();
    };
    proxy.cutAfter(/FROM effects/);
    await service.listen(world.topic, handler, { idempotent: { ...idempotent, leaseMs: 3_600_000 }, orderly: true });
    await service.template.send(world.topic, 1);
    await finished.fired;
    expect(proxy.hasCut).toBe(true);
    await service.app.close();
    await Promise.all([library.close(), proxy.stop()]);
  });

  it('does not repeat a call that finishes while the database restarts', async () => {
    const service = await world.start();
    const [calls, down] = [new Arrivals<number>(), signal()];
    const handler = (value: number) => {
      calls.add(value);
      return down.fired;
    };
    await service.listen(world.topic, handler, { idempotent, maxReconsumeTimes: 0 });
    await service.template.send(world.topic, 1);
    await calls.atLeast(1);
    await server.restart(() => Promise.resolve(down.fire()));
    await world.testing.drain({ timeoutMs: 60_000 });
    expect([calls.items, await leases().run({ ...entryOf('1'), group: world.topic }, decline)]).toEqual([[1], 'done']);
  });
});
