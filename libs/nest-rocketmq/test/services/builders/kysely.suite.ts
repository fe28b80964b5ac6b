import { createServer, type AddressInfo, type Socket } from 'node:net';
import { once } from 'node:events';
import { Scope } from '@nestjs/common';
import { eventually } from 'rocketmq-core/internal/testing';
import { kyselyAdapter, kyselyDialect } from '../../../src/index.js';
import { kysely, kyselyParts, type Controlled, type Kysely, type KyselyDriver } from '../database/builders.js';
import { driver } from '../database/libraries.js';
import { usesOldestBuilders } from '../database/versions.js';
import type { World } from '../database/world.js';
import { only, refusal, stageOn } from './stage.js';
import type { TransactionObjects } from '../database/transaction-objects.js';

const write = (on: unknown, id: string) => (on as Kysely).insertInto('writes').values({ id }).execute();

export const kyselyObjects = (db: Kysely): TransactionObjects => ({
  withCallback: (work) => db.transaction().execute(work),
  begin: () => db.startTransaction().execute(),
  end: (transaction, isCommit) => (transaction as Controlled)[isCommit ? 'commit' : 'rollback']().execute(),
  write,
});

export function kyselyDetails(world: World, url: () => string, name: KyselyDriver): void {
  it('follows the copies of an instance, and gives the work a transaction of Kysely', async () => {
    const db = world.library.client as Kysely;
    const { database, effect, results } = await stageOn(world);
    const fail = async (trx: unknown) => {
      await effect('undone');
      await write(trx, 'undone');
      throw refusal;
    };
    await expect(db.withoutPlugins().transaction().execute(fail)).rejects.toBe(refusal);
    await expect(db.connection().execute((bound) => bound.transaction().execute(fail))).rejects.toBe(refusal);
    await expect(database.transaction(fail)).rejects.toBe(refusal);
    await database.transaction(async (trx) => {
      await write(trx, 'kept');
      await effect('kept');
    });
    expect(await results()).toEqual(only('kept'));
  });

  // With `pg`, a stream needs a further package.
  if (name === 'postgres.js' || world.dialect === 'mysql')
    it("streams the transaction's own rows", async () => {
      const db = world.library.client as Kysely;
      const { database } = await stageOn(world);
      const rows = await database.transaction(async () => {
        await write(db, 'a');
        await write(db, 'b');
        const streamed: unknown[] = [];
        for await (const row of db.selectFrom('writes').selectAll().stream()) streamed.push(row);
        return streamed;
      });
      expect(rows).toEqual([{ id: 'a' }, { id: 'b' }]);
    });

  it('works with the options of its dialect', async () => {
    let created = 0;
    const onCreateConnection = () => {
      created += 1;
    };
    const toCamelCase = (column: string) => column.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
    const config = name === 'native' ? { onCreateConnection } : { transform: { column: { from: toCamelCase } } };
    const library = await kysely(world.dialect, url(), name, config);
    const { database, effect, results, setTimer, timers } = await stageOn(world, library);
    await setTimer('cancelled');
    await library.client.transaction().execute((transaction) => timers.cancel('cancelled', { transaction }));
    await database.transaction(async () => {
      const before = created;
      await write(library.client, 'kept');
      expect(created).toBe(before);
      await effect('kept');
    });
    expect([await results(), created > 0]).toEqual([only('kept'), name === 'native']);
    await world.stop();
    await library.close();
  });

  if (!usesOldestBuilders)
    it('keeps the functions of a transaction without a callback', async () => {
      await stageOn(world);
      const trx = await (world.library.client as Kysely).startTransaction().execute();
      const { fn } = trx as unknown as { fn: { countAll?: unknown } };
      await trx.rollback().execute();
      expect(typeof fn.countAll).toBe('function');
    });

  it('starts beside a request-scoped provider that extends Kysely', async () => {
    const { library } = await kyselyParts(world.dialect, url(), name);
    const providers = [{ provide: 'Tenant', useClass: library.Kysely, scope: Scope.REQUEST }];
    const { effect, results } = await stageOn(world, world.library, { providers });
    await write(world.library.client, 'kept');
    await effect('kept');
    expect(await results()).toEqual(only('kept'));
  });

  it('refuses an instance whose dialect is not wrapped, and a pool that the dialect does not use', async () => {
    const { library, inner } = await kyselyParts(world.dialect, url(), name);
    const other = await kyselyParts(world.dialect, url(), name);
    expect(() => kyselyAdapter(new library.Kysely({ dialect: inner }))).toThrow('kyselyDialect(dialect, pool)');
    expect(() => kyselyDialect(inner, {})).toThrow('requires the pool of its dialect');
    const db = new library.Kysely({ dialect: kyselyDialect(inner, other.pool) });
    await expect(write(db, 'a')).rejects.toMatchObject({
      name: 'InvalidInput',
      message: expect.stringContaining('the pool that its dialect uses'),
    });
    await db.destroy();
  });

  it('names a provider on another pool, and does not wait for its database', async () => {
    const sockets: Socket[] = [];
    const silent = createServer((socket) => sockets.push(socket)).listen(0, '127.0.0.1');
    await once(silent, 'listening');
    const silentUrl = Object.assign(new URL(url()), { port: (silent.address() as AddressInfo).port }).href;
    const { library, inner } = await kyselyParts(world.dialect, name === 'native' ? silentUrl : url(), name);
    const other = new library.Kysely({ dialect: inner });
    const providers = [
      { provide: 'Own', useValue: world.library.client },
      { provide: 'Reports', useValue: other },
    ];
    const { warnings } = await world.start({ relay: false, providers });
    silent.close();
    if (name === 'native') await eventually(() => sockets.length > 0);
    for (const socket of sockets) socket.destroy();
    await eventually(() => warnings.length > 0);
    expect(warnings).toEqual([expect.stringContaining('repeats them: Reports in App (Kysely). ')]);
    await other.destroy();
  });

  if (name === 'native')
    it('lets the start hooks run before it asks a provider for a connection', async () => {
      const { library, pool } = await kyselyParts(world.dialect, url(), name);
      const steps: string[] = [];
      const createPool = () => {
        steps.push('pool');
        return pool;
      };
      const Dialect = library[world.dialect === 'mysql' ? 'MysqlDialect' : 'PostgresDialect'];
      const lazy = new library.Kysely({ dialect: new Dialect({ pool: createPool }) });
      const providers = [
        { provide: 'Reports', useValue: lazy },
        { provide: 'Secrets', useValue: { onApplicationBootstrap: () => steps.push('hook') } },
      ];
      const { warnings } = await world.start({ relay: false, providers });
      await eventually(() => warnings.length > 0);
      expect(steps).toEqual(['hook', 'pool']);
      await lazy.destroy();
    });

  if (name === 'native')
    it("follows a provider on the pool of the driver's adapter, without a warning", async () => {
      const own = driver(world.dialect, url());
      const { library, inner } = await kyselyParts(world.dialect, url(), name, { pool: own.adapter.pool });
      const db = new library.Kysely({ dialect: inner, plugins: [new library.CamelCasePlugin()] });
      const { effect, outbox, setTimer, results } = await stageOn(world, own, { providers: [{ provide: 'db', useValue: db }] });
      const run = (id: string, isCommit: boolean) =>
        db.transaction().execute(async (trx) => {
          await effect(id);
          await write(trx, id);
          await outbox.add(trx, world.topic, `${id} added`, { shardingKey: 'k' });
          await setTimer(id, trx);
          if (!isCommit) throw refusal;
        });
      await run('kept', true);
      await expect(run('undone', false)).rejects.toBe(refusal);
      expect(await results()).toEqual({ ...only('kept'), sent: ['kept', 'kept added'] });
      await world.stop();
      await own.close();
    });
}
