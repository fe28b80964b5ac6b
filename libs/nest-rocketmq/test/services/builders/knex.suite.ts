import { signal } from '../../kit/listening.js';
import { knexAdapter } from '../../../src/index.js';
import { createKnex, knex, knexCode, type Knex, type KnexTransaction } from '../database/builders.js';
import { driver } from '../database/libraries.js';
import { usesOldestBuilders } from '../database/versions.js';
import type { World } from '../database/world.js';
import { only, refusal, stageOn } from './stage.js';
import type { TransactionObjects } from '../database/transaction-objects.js';

const write = (on: unknown, id: string) => (on as Knex)('writes').insert({ id });

export const knexObjects = (client: Knex): TransactionObjects => ({
  withCallback: (work) => client.transaction(work),
  begin: () => client.transaction(),
  end: (transaction, isCommit) => (transaction as KnexTransaction)[isCommit ? 'commit' : 'rollback'](),
  write: (transaction, id) => write(client, id).transacting(transaction as KnexTransaction),
});

export function knexDetails(world: World, url: () => string): void {
  const client = () => world.library.client as Knex;

  it.each(['alone', 'in database.transaction'])(
    'lets a callback without a promise end its transaction, or hand it on, %s',
    async (where) => {
      const { database, effect, results } = await stageOn(world);
      const endedInside = (name: string, end: 'commit' | 'rollback') =>
        client().transaction((trx) => {
          void write(trx, name)
            .then(() => effect(name))
            .then(() => trx[end]());
        });
      const handedOn = async (name: string, end: 'commit' | 'rollback') => {
        const { promise, resolve } = Promise.withResolvers<KnexTransaction>();
        const ended = client().transaction((opened) => resolve(opened));
        const trx = await promise;
        await write(trx, name);
        await effect(name);
        await trx[end]();
        await ended;
      };
      const runAll = async () => {
        await endedInside('a', 'commit');
        await endedInside('b', 'rollback');
        await handedOn('c', 'commit');
        await handedOn('d', 'rollback');
      };
      await (where === 'alone' ? runAll() : database.transaction(runAll));
      expect(await results()).toEqual(only('a', 'c'));
    },
  );

  it('withdraws the effects of a savepoint without a callback', async () => {
    const { effect, results } = await stageOn(world);
    const trx = await client().transactionProvider()();
    const nested = await trx.transaction();
    await write(nested, 'undone');
    await effect('undone');
    await nested.rollback();
    await write(trx, 'kept');
    await effect('kept');
    await trx.commit();
    expect(await results()).toEqual(only('kept'));
  });

  it('refuses no timer call before the first use: that of the beginning function joins, and that of its caller does not', async () => {
    const { setTimer, results } = await stageOn(world);
    const begun = signal();
    const set = signal();
    const handler = async () => {
      const trx = await client().transaction();
      await setTimer('own');
      begun.fire();
      await set.fired;
      await trx.rollback();
    };
    const handled = handler();
    await begun.fired;
    await setTimer('caller');
    set.fire();
    await handled;
    expect(await results()).toEqual({ ...only(), timers: ['caller'] });
  });

  it('joins the copies of withUserParams, gives the work a transaction of Knex, and bypasses postProcessResponse', async () => {
    const library = await knex(world.dialect, url(), { postProcessResponse: () => 'replaced' });
    const early = library.client.withUserParams({});
    const { database, effect, results } = await stageOn(world, library, { providers: [{ provide: 'early', useValue: early }] });
    const ends: Promise<string>[] = [];
    const run = (name: string, isCommit: boolean) =>
      database.transaction(async (trx) => {
        ends.push((trx as KnexTransaction).executionPromise.then(String, String));
        await write(isCommit ? trx : early, name);
        await effect(name);
        if (isCommit) return;
        await write(library.client.withUserParams({}), 'late copy');
        throw refusal;
      });
    await run('kept', true);
    await expect(run('undone', false)).rejects.toBe(refusal);
    expect(await results()).toEqual(only('kept'));
    expect(await Promise.all(ends)).toEqual(['undefined', expect.stringContaining('rolled back')]);
    await world.stop();
    await library.close();
  });

  it('refuses what is no instance with a pool of pg or mysql2', async () => {
    const withoutPool = await createKnex(world.dialect, {});
    expect(() => knexAdapter({} as Knex)).toThrow('requires an instance of Knex');
    expect(() => knexAdapter(withoutPool)).toThrow('has a connection pool');
    await client().transaction(async (trx) => {
      await write(trx, 'a');
      expect(() => knexAdapter(trx)).toThrow('not a transaction');
    });
  });

  if (!usesOldestBuilders)
    it.each(['a provider', 'given to knexAdapter'])('follows an instance on the pool of the driver that is %s', async (how) => {
      const own = driver(world.dialect, url());
      const shared = await createKnex(world.dialect, { connectionPool: own.adapter.pool });
      const library = how === 'a provider' ? own : { ...own, adapter: knexAdapter(shared) as typeof own.adapter };
      const { database, effect, outbox, results } = await stageOn(world, library, { providers: [{ provide: 'knex', useValue: shared }] });
      for (const [at, begin] of knexCode(world.dialect, shared).ordinary.transactions.entries()) {
        const run = (name: string, isCommit: boolean) =>
          begin(async (statement) => {
            await statement(`INSERT INTO writes VALUES ('${name}')`);
            await effect(name);
            if (!isCommit) throw refusal;
          });
        await run(`kept ${at}`, true);
        await expect(run('undone', false)).rejects.toBe(refusal);
        await database.transaction(() => expect(run('undone inside', false)).rejects.toBe(refusal));
      }
      await shared.transaction((trx) => outbox.add(trx, world.topic, 'added'));
      expect(await results()).toEqual({ ...only('kept 0', 'kept 1'), sent: ['added', 'kept 0', 'kept 1'] });
      await world.stop();
      await own.close();
    });
}
