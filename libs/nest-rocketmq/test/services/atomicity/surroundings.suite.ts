// How a transaction gets along with what surrounds it: the caller's context, the server's idle timeout, and replicas.
import type * as Drizzle from 'drizzle-orm';
import type * as OnPg from 'drizzle-orm/node-postgres';
import type * as PgCore from 'drizzle-orm/pg-core';
import { AsyncLocalStorage } from 'node:async_hooks';
import { randomUUID } from 'node:crypto';
import type pg from 'pg';
import { eventually } from 'rocketmq-core/internal/testing';
import { isLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import { drizzleAdapter } from '../../../src/index.js';
import { rowsOf, type Query } from '../../../src/database/sql/base/database-adapter.js';
import { TransactionRunner } from '../../../src/database/sql/runner/transaction-runner.js';
import { drizzleOn, type Library } from '../database/libraries.js';
import { insert } from '../database/ordinary-code.js';
import { numbers, select } from '../database/service.js';
import { requireFor, usesNext } from '../database/versions.js';
import type { World } from '../database/world.js';
import { helpers, refusal } from './joining.suite.js';
import { causeText } from '../../../src/supervision/driver-errors.js';

const IDLE = {
  postgres: { setting: 'idle_in_transaction_session_timeout', value: 100, id: 'pg_backend_pid()', session: 'pg_stat_activity WHERE pid' },
  mysql: { setting: 'wait_timeout', value: 1, id: 'CONNECTION_ID()', session: 'information_schema.processlist WHERE id' },
};

export function surroundingsContract(world: World, rival: () => Library, url: () => string, name: string): void {
  describe('a transaction and its surroundings', () => {
    const { start, written, write } = helpers(world, rival);

    it('lets hooks write in the context of their caller after a commit and a rollback', async () => {
      const { database } = await start();
      const tenant = new AsyncLocalStorage<string>();
      const hook = () => database.transaction((tx) => world.library.write(tx, insert(String(tenant.getStore()))));
      const { transactional = (work: () => Promise<void>) => work() } = world.library.ordinary;
      const add = async (id: string) => tenant.run(id, () => transactional(() => database.afterCompletion(hook)));
      await database.transaction(() => add('a'));
      await expect(database.transaction(() => add('b').then(() => Promise.reject(refusal)))).rejects.toBe(refusal);
      tenant.disable();
      expect(await written()).toEqual(['a', 'b']);
    });

    it("stores the write of a hook that finds the transaction in the application's own storage", async () => {
      const { database, warnings } = await start();
      const storage = new AsyncLocalStorage<unknown>();
      const hook = () => world.library.ordinary.runIn(storage.getStore())(insert('a'));
      await database.transaction((tx) => storage.run(tx, () => database.afterCommit(hook)));
      storage.disable();
      expect([await written(), warnings]).toEqual([['a'], []]);
    });

    it.each(['commit', 'rollback'])('limits its idle time while it holds the lock on a sharding key, but not after its %s', async (end) => {
      const { adapter } = world.library;
      const limit = world.dialect === 'mysql' ? '@@wait_timeout' : `current_setting('${IDLE.postgres.setting}')`;
      const read = `SELECT concat(${limit}) AS value`;
      const runner = new TransactionRunner(adapter);
      const row = { id: randomUUID(), topic: 't', ordering_key: 'k', attributes: '{}', body: Buffer.from('1') };
      const limits = () => Promise.all(numbers(10).map(() => select(world.library, read)));
      const before = await limits();
      let held: unknown;
      const work = async (query: Query) => {
        await runner.dialect.outbox('rocketmq_outbox').lockAndInsert(query, ['k'], [row]);
        held = rowsOf<{ value: string }>(await query(read))[0]?.value;
        if (end === 'rollback') throw refusal;
      };
      await runner.maintain(work).catch((error: unknown) => expect(error).toBe(refusal));
      expect(held).toMatch(/^30s?$/);
      expect([await limits(), await world.count('rocketmq_outbox')]).toEqual([before, Number(end === 'commit')]);
    });

    if (name === 'drizzle') drizzleReplicas(world, url);

    // The shortest timeout of MySQL is a second.
    if (isLong || world.dialect === 'postgres' || ['typeOrm', 'prisma'].includes(name))
      it.each(['a write', 'the commit'])('names the idle timeout that closes its connection before %s', async (next) => {
        const { database, warnings } = await start();
        const { setting, value, id, session } = IDLE[world.dialect];
        const { adapter } = world.library;
        const result = database.transaction(async (tx) => {
          const own = String(rowsOf<{ id: unknown }>(await adapter.query(tx, `SELECT ${id} AS id`, []))[0]?.id);
          await adapter.query(tx, `SET ${setting} = ${value}`, []);
          await eventually(async () => (await select(rival(), `SELECT 1 FROM ${session} = ${own}`)).length === 0);
          if (next === 'a write') await write('a');
        });
        // Prisma does not pass the server's reason on.
        expect(await result.then(() => 'committed', causeText)).toMatch(
          world.dialect === 'postgres' && name !== 'prisma' ? /idle-in-transaction/ : /connection/i,
        );
        expect(warnings).toEqual([expect.stringContaining(setting)]);
        expect(await written()).toEqual([]);
      });
  });
}

function drizzleReplicas(world: World, url: () => string): void {
  it('reads from the primary of withReplicas inside a transaction, and from a replica outside it', async () => {
    const load = await requireFor('drizzle-orm');
    const isPostgres = world.dialect === 'postgres';
    // The two dialects have the same API for everything that is used here.
    const core = load(`drizzle-orm/${isPostgres ? 'pg' : 'mysql'}-core`) as typeof PgCore & { mysqlTable: typeof PgCore.pgTable };
    const { drizzle } = load(`drizzle-orm/${isPostgres ? 'node-postgres' : 'mysql2'}`) as typeof OnPg;
    const driver = load(isPostgres ? 'pg' : 'mysql2/promise') as typeof pg & { createPool(url: string): pg.Pool };
    const open = () => (isPostgres ? new driver.Pool({ connectionString: url() }) : driver.createPool(url()));
    const effects = (isPostgres ? core.pgTable : core.mysqlTable)('effects', { value: core.text('value') });
    const { defineRelations } = load('drizzle-orm') as { defineRelations: (tables: object) => object };
    const config = usesNext ? { relations: defineRelations({ effects }) } : { schema: { effects }, mode: 'default' };
    const [primary, replica] = [open(), open()];
    const on = (pool: pg.Pool) => drizzleOn<OnPg.NodePgDatabase<{ effects: typeof effects }>>(drizzle, pool, config);
    let replicaReads = 0;
    const db = core.withReplicas(on(primary), [on(replica)], ([first]) => ((replicaReads += 1), first!));
    const adapter = drizzleAdapter(db, (load('drizzle-orm') as typeof Drizzle).sql);
    const { app, database } = await world.start({ relay: false }, { ...world.library, adapter });
    const readOn = async (from: typeof db) => [...(await from.select().from(effects)), ...(await from.query.effects.findMany())].length;
    const read = () => readOn(db);
    // Version 1 reads from a replica only on request.
    const readOutside = usesNext ? () => read().then(() => readOn(Reflect.get(db, '$replica') as typeof db)) : read;
    const work = async () => {
      await db.insert(effects).values({ value: '1' });
      return { inside: await read(), outside: await database.outside(readOutside), replicaReads };
    };
    const found = await database.transaction(work).finally(() => app.close().then(() => Promise.all([primary.end(), replica.end()])));
    expect(found).toEqual({ inside: 2, outside: 0, replicaReads: usesNext ? 1 : 2 });
  });
}
