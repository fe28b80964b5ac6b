// Single situations of joined code, each with the result that the manual promises.
import { eventually } from 'rocketmq-core/internal/testing';
import type { DataSource, EntityManager, EntitySubscriberInterface, QueryRunner } from 'typeorm';
import { isLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import { KeyTable } from '../../../src/database/sql/tables/key-table.js';
import { TransactionEndedError } from '../../../src/index.js';
import { TransactionRunner } from '../../../src/database/sql/runner/transaction-runner.js';
import { signal } from '../../kit/listening.js';
import { Write, type Library } from '../database/libraries.js';
import { execute, numbers, select } from '../database/service.js';
import { usesOldest } from '../database/versions.js';
import type { World } from '../database/world.js';
import { insert, type Begin } from '../database/ordinary-code.js';

export const refusal = new Error('out of stock');

export function helpers(world: World, rival: () => Library) {
  beforeEach(() => execute(rival(), 'DELETE FROM writes'));
  return {
    start: (options: Parameters<World['start']>[0] = {}) => world.start({ relay: false, ...options }),
    written: async () => (await select<{ id: string }>(rival(), 'SELECT id FROM writes ORDER BY id')).map(({ id }) => id),
    write: async (id: string) => world.library.ordinary.inserts[0]?.(id),
    source: () => world.library.adapter.pool as DataSource,
    /** Runs the work while another session has inserted the row and not committed it. */
    whileInserted: async (id: string, work: () => Promise<unknown>) => {
      const [inserted, over] = [signal(), signal()];
      const holder = rival().adapter.transaction(async (tx) => {
        await rival().write(tx, insert(id));
        inserted.fire();
        await over.fired;
      });
      await inserted.fired.then(work).finally(over.fire);
      await holder;
    },
  };
}

export function joiningContract(world: World, rival: () => Library): void {
  describe('joined code', () => {
    const { start, written, write, whileInserted } = helpers(world, rival);

    it('keeps only what it has written outside when the transaction rolls back, with all slots taken', async () => {
      const { database } = await start();
      const place = (at: number) =>
        database.transaction(async () => {
          await write(`order ${at}`);
          await database.outside(() => database.transaction(() => write(`audit ${at}`)));
          throw refusal;
        });
      await Promise.all(numbers(9).map((at) => expect(place(at)).rejects.toBe(refusal)));
      expect(await written()).toEqual(numbers(9).map((at) => `audit ${at}`));
    });

    it('runs alone after a commit, and is refused after a rollback', async () => {
      const { database } = await start();
      const ended = signal();
      const late: Promise<unknown>[] = [];
      const leave = (id: string) => Promise.resolve(late.push(ended.fired.then(() => write(id)).catch(String)));
      await database.transaction(() => leave('committed'));
      await expect(database.transaction(() => leave('rolled back').then(() => Promise.reject(refusal)))).rejects.toBe(refusal);
      ended.fire();
      await Promise.all(late);
      expect(await written()).toEqual(['committed']);
    });

    it('gets the isolation level that it asks for, or an error that names the option', async () => {
      const { database } = await start();
      const work = () => world.library.ordinary.serializable(async (run) => void (await run(insert('strict'))));
      // On MySQL, drizzle 0.30 sends invalid SQL for any isolation level, even without the module.
      if (usesOldest && world.dialect === 'mysql' && world.library.loaded?.[0] === 'drizzle-orm')
        return expect(work()).rejects.toThrow('`set transaction `');
      const reasons = (error: Error) => `${error.message} ${String(error.cause)}`;
      expect(await database.transaction(work).catch(reasons)).toContain(`Set isolationLevel: 'SERIALIZABLE'`);
      await database.transaction(work, { isolationLevel: 'SERIALIZABLE' });
      expect(await written()).toEqual(['strict']);
    });

    it('loses no update when its transactions lock one row in parallel', async () => {
      const { database } = await start();
      await execute(rival(), 'DELETE FROM locks', 'INSERT INTO locks VALUES (1, 0)');
      const { transactions, isByHand } = world.library.ordinary;
      let count = 0;
      const add = (begin: Begin) =>
        begin(async (run, nested) => {
          await run('SELECT count FROM locks WHERE id = 1 FOR UPDATE');
          const read = count;
          await run(`UPDATE locks SET count = ${read + 1}`);
          // A nested transaction must not wait for the one around it. Inside one that was begun by hand, only its own savepoints are nested.
          await (isByHand?.(begin) === true ? nested : begin)?.(async (inner) => void (await inner('SELECT count FROM locks FOR UPDATE')));
          count = read + 1;
        });
      for (const begin of transactions) await database.transaction(() => Promise.all([begin, begin, begin].map(add)));
      expect(await world.count(`locks WHERE count = ${3 * transactions.length}`)).toBe(1);
    });

    it('commits nested transactions that succeed in parallel', async () => {
      const { database } = await start();
      const { savepoint = (tx, work) => work((text) => world.library.write(tx, text)) } = world.library.ordinary;
      const nested = (tx: unknown, ids: string[]) =>
        savepoint(tx, async (run) => {
          for (const id of ids) await run(insert(id));
        });
      await database.transaction((tx) => Promise.all([nested(tx, ['a', 'b', 'c']), nested(tx, ['d'])]));
      expect(await written()).toEqual(['a', 'b', 'c', 'd']);
    });

    it('frees its key at the timeout, although its statement still waits for a lock', async () => {
      // At SERIALIZABLE, the read with which TypeORM begins a save would wait in place of the insert.
      const service = await start({ isolationLevel: 'READ COMMITTED' });
      const handler = (_value: number, context: { getAttempt(): number }) => write(context.getAttempt() === 1 ? 'locked' : 'free');
      await service.listen(world.topic, handler, { handlerTimeoutMs: 60_000, retry: { backoff: [1000] } });
      await whileInserted('locked', async () => {
        await service.template.send(world.topic, 1);
        await eventually(async () => (await world.inserting('writes')) === 1);
        await world.testing.advance(60_000);
        await eventually(async () => (await written()).includes('free'));
      });
      expect(await written()).toEqual(['free', 'locked']);
    });

    it('is rolled back by a shutdown that it outlasts', async () => {
      const service = await start({ rocketmq: { drainTimeoutMs: 100 } });
      const [begun, over, late] = [signal(), signal(), signal<unknown>()];
      const handler = () =>
        write('a')
          .then(() => begun.fire())
          .then(() => over.fired)
          .then(() => write('b'))
          .then(late.fire, late.fire);
      await service.listen(world.topic, handler);
      await service.template.send(world.topic, 1);
      await begun.fired;
      await service.app.close();
      over.fire();
      expect(await late.fired).toBeDefined();
      expect([await written(), await world.count('rocketmq_idempotency')]).toEqual([[], 0]);
    });

    it('commits separately with joinTransactions: false, which is logged once', async () => {
      const { database, warnings } = await start({ joinTransactions: false });
      const work = async () => {
        for (const id of ['a', 'b']) await world.library.ordinary.transactions[0]?.(async (run) => void (await run(insert(id))));
        throw refusal;
      };
      await expect(database.transaction(work)).rejects.toBe(refusal);
      expect(await written()).toEqual(['a', 'b']);
      expect(warnings).toEqual([expect.stringContaining('Set joinTransactions: true')]);
    });
  });
}

export function typeOrmDetails(world: World, rival: () => Library): void {
  describe('TypeORM', () => {
    const { start, written, write, source } = helpers(world, rival);

    it('lets a repository lock rows', async () => {
      const { database } = await start();
      await write('a');
      const locking = () =>
        source()
          .getRepository(Write)
          .findOne({ where: { id: 'a' }, lock: { mode: 'pessimistic_write' } });
      expect(await database.transaction(locking)).toEqual({ id: 'a' });
    });

    it('tells subscribers of a joined commit only after the real one', async () => {
      const { database } = await start();
      const seen: string[] = [];
      const subscriber: EntitySubscriberInterface = {
        afterTransactionCommit: async ({ queryRunner: { data, manager } }) => {
          if (data.mail !== undefined) seen.push(`${String(data.mail)} with ${await manager.count(Write)} row`);
        },
      };
      const save = (id: string) =>
        source()
          .getRepository(Write)
          .save({ id }, { data: { mail: id } });
      source().subscribers.push(subscriber);
      await expect(database.transaction(() => save('a').then(() => Promise.reject(refusal)))).rejects.toBe(refusal);
      await database.transaction(() => save('b'));
      await eventually(() => seen.length > 0);
      source().subscribers.pop();
      expect(seen).toEqual(['b with 1 row']);
    });

    it('rolls back when a query runner is released without a commit', async () => {
      const { database } = await start();
      const forgetful = async () => {
        const runner = source().createQueryRunner();
        await runner.startTransaction();
        await runner.query(insert('a'));
        await runner.release();
      };
      await expect(database.transaction(forgetful)).rejects.toThrow('released its connection without committing');
      expect(await written()).toEqual([]);
    });

    it('fails instead of undoing the writes of a parallel savepoint', async () => {
      const { database } = await start();
      const first = signal();
      const work = (manager: EntityManager) =>
        Promise.allSettled([
          manager.transaction(() => first.fired.then(() => Promise.reject(refusal))),
          write('a').then(() => first.fire()),
        ]);
      await expect(database.transaction((tx) => work(tx as EntityManager))).rejects.toThrow('code that ran in parallel');
      expect(await written()).toEqual([]);
    });

    it('fails instead of undoing parallel writes inside a joined transaction', async () => {
      const { database } = await start();
      const first = signal();
      const work = (manager: EntityManager) =>
        Promise.allSettled([
          manager.transaction(() => first.fired.then(() => Promise.reject(refusal))),
          manager
            .query(insert('a'))
            .then(() => manager.query(insert('b')))
            .then(() => first.fire()),
        ]);
      await expect(database.transaction(() => source().transaction(work))).rejects.toThrow('code that ran in parallel');
      expect(await written()).toEqual([]);
    });

    it('lets a query runner roll back to its savepoint after a read through the pool', async () => {
      const { database } = await start();
      await database.transaction(async () => {
        const runner = source().createQueryRunner();
        for (const text of ['BEGIN', insert('a'), 'SAVEPOINT optional', insert('b')]) await runner.query(text);
        await source().getRepository(Write).find();
        for (const text of ['ROLLBACK TO SAVEPOINT optional', 'COMMIT']) await runner.query(text);
        await runner.release();
      });
      expect(await written()).toEqual(['a']);
    });

    it('keeps what a subscriber writes after the rollback of a nested transaction', async () => {
      const { database } = await start();
      const work = (manager: EntityManager) => manager.transaction(() => write('a').then(() => Promise.reject(refusal))).catch(String);
      source().subscribers.push({ afterTransactionRollback: ({ manager }) => manager.insert(Write, { id: 'audit' }) });
      await database.transaction((tx) => work(tx as EntityManager)).finally(() => source().subscribers.pop());
      expect(await written()).toEqual(['audit']);
    });

    it('does not report success when the work leaves a nested transaction open', async () => {
      const { database } = await start();
      const work = (manager: EntityManager) => write('a').then(() => manager.queryRunner?.startTransaction());
      await expect(database.transaction((tx) => work(tx as EntityManager))).rejects.toThrow('never ended it');
      expect(await written()).toEqual([]);
    });

    it('ignores a ROLLBACK that follows the COMMIT of a joined transaction', async () => {
      const { database } = await start();
      await database.transaction(async () => {
        const runner = source().createQueryRunner();
        for (const text of ['BEGIN', insert('a'), 'COMMIT', 'ROLLBACK']) await runner.query(text);
        await runner.release();
      });
      expect(await written()).toEqual(['a']);
    });

    it('really releases the runner of an open transaction, as the end of a DataSource demands', async () => {
      const { database } = await start();
      const runners: (QueryRunner | undefined)[] = [];
      const work = (manager: EntityManager) => write('a').then(() => runners[runners.push(manager.queryRunner) - 1]?.release());
      await expect(database.transaction((tx) => work(tx as EntityManager))).rejects.toThrow('was released');
      expect([runners[0]?.isReleased, await written()]).toEqual([true, []]);
    });

    it("refuses the ordinary manager for the outbox in the application's own transaction, and warns without a transaction", async () => {
      const { database, outbox, warnings } = await start();
      const add = () => outbox.add(source().manager, world.topic, 1);
      await database.transaction(add);
      await expect(source().transaction(add)).rejects.toThrow('Pass the transaction object');
      await expect(source().transaction((manager) => (void add(), manager.query(insert('a'))))).rejects.toThrow(
        'Pass the transaction object',
      );
      expect(await written()).toEqual([]);
      expect(warnings).toEqual([]);
      await source().transaction(() => database.outside(add));
      expect(warnings).toEqual([expect.stringContaining('passed a non-transactional database client to outbox.add')]);
    });

    it('refuses a list of statements that would commit', async () => {
      const { database } = await start();
      await expect(database.transaction(() => source().query(`${insert('a')}; COMMIT`))).rejects.toThrow('Send each statement separately');
      expect(await written()).toEqual([]);
    });

    // This takes ten seconds of real time, and no statement depends on the dialect.
    if (isLong || world.dialect === 'postgres')
      it('names a listener whose calls hold the whole pool and wait for more', async () => {
        const service = await start({ joinTransactions: false });
        const over = signal();
        let calls = 0;
        const handler = () => source().transaction(() => ((calls += 1), over.fired));
        await service.template.sendBatch(world.topic, numbers(10));
        await service.listen(world.topic, handler, { idempotent: undefined });
        await eventually(() => calls === 10);
        const named = new RegExp(`Calls to ${world.topic} are running.*keep the concurrency`);
        await eventually(() => world.testing.advance(1000).then(() => named.test(service.warnings.join())));
        over.fire();
      });
  });
}

export function timeLimits(world: World, rival: () => Library): void {
  describe('time limits', () => {
    const { start, written, write, source } = helpers(world, rival);

    it('rolls back work that outlasts its time, and refuses its later transactions', async () => {
      const { database } = await start();
      const [timedOut, late] = [signal(), signal<unknown>()];
      const work = () => timedOut.fired.then(() => database.transaction(() => write('late'))).then(late.fire, late.fire);
      await expect(database.transaction(work, { timeoutMs: 50 })).rejects.toThrow('did not finish within 50 ms');
      timedOut.fire();
      await late.fired;
      expect(await written()).toEqual([]);
    });

    it('does not wait for ever for a joined transaction that is never ended', async () => {
      const runner = new TransactionRunner(world.library.adapter, { joinTransactions: true, connectionTimeoutMs: 1000 });
      await expect(runner.run(() => source().createQueryRunner().startTransaction())).rejects.toThrow(TransactionEndedError);
    });

    it('gives up the wait for a key that another transaction keeps', async () => {
      const keys = (connectionTimeoutMs?: number) =>
        new KeyTable(new TransactionRunner(world.library.adapter, { connectionTimeoutMs }), 'rocketmq_idempotency');
      const entry = { group: 'billing', key: 'k', ttlMs: 60_000, leaseMs: 1 };
      const [begun, over] = [signal(), signal()];
      const holder = keys().run(entry, () => (begun.fire(), over.fired));
      await begun.fired;
      expect(await keys(1000).run(entry, () => Promise.reject(refusal))).toBe('in progress');
      over.fire();
      expect(await holder).toBe('ran');
    });
  });
}

export function mysqlStatements(world: World, rival: () => Library): void {
  describe('MySQL', () => {
    const { start, written, write, source, whileInserted } = helpers(world, rival);

    it('goes on after errors that affect only one statement', async () => {
      const { database } = await start();
      await whileInserted('locked', () =>
        database.transaction(async () => {
          await write('a');
          await expect(source().query(insert('a'))).rejects.toThrow('Duplicate');
          await expect(
            source()
              .getRepository(Write)
              .save({ id: 'x'.repeat(200) }),
          ).rejects.toThrow('too long');
          await source().query('SET innodb_lock_wait_timeout = 1');
          await expect(source().query(insert('locked'))).rejects.toThrow('Lock wait timeout');
          await source().query('SET innodb_lock_wait_timeout = DEFAULT');
          await write('b');
        }),
      );
      expect(await written()).toEqual(['a', 'b', 'locked']);
    });

    it('allows a statement with an implicit commit only before the first write', async () => {
      const { database } = await start();
      const work = async () => {
        await source().query('TRUNCATE ballast');
        await write('a');
        await source().query('TRUNCATE ballast');
      };
      await expect(database.transaction(work)).rejects.toThrow('the TRUNCATE statement would have caused an implicit commit');
      expect(await written()).toEqual([]);
    });

    it('honours a rollback after a stored procedure that has failed halfway', async () => {
      const { database } = await start();
      await source().query(`CREATE PROCEDURE half() BEGIN ${insert('half')}; SIGNAL SQLSTATE '45000'; END`);
      const work = async () => world.library.ordinary.transactions[1]?.(async (run) => void (await run('CALL half()'))).catch(String);
      await database.transaction(() =>
        write('a')
          .then(work)
          .then(() => write('b')),
      );
      expect(await written()).toEqual(['a', 'b']);
    });

    it('does not return a changed session to the pool after a failure', async () => {
      const { database } = await start();
      const work = () =>
        source()
          .query('SET FOREIGN_KEY_CHECKS = 0')
          .then(() => Promise.reject(refusal));
      await expect(database.transaction(work)).rejects.toBe(refusal);
      const read = () => source().query<{ checks: unknown }[]>('SELECT @@FOREIGN_KEY_CHECKS AS checks');
      expect((await Promise.all(numbers(10).map(read))).map(([row]) => Number(row?.checks))).toEqual(numbers(10).fill(1));
    });

    it('lets code write while it reads the stream of a query builder', async () => {
      const { database } = await world.start();
      await execute(
        rival(),
        `INSERT INTO writes VALUES ${numbers(300)
          .map((at) => `('old ${at}')`)
          .join()}`,
      );
      await database.transaction(async () => {
        await source().query('SET SESSION net_write_timeout = 60');
        const rows = (await source().getRepository(Write).createQueryBuilder('row').select('id').stream()) as AsyncIterable<{ id: string }>;
        for await (const { id } of rows) await source().query(insert(`copy of ${id}`));
      });
      expect(await written()).toHaveLength(600);
    });

    it('lets code send while it reads a stream in a transaction of the library alone', async () => {
      const service = await world.start();
      const ids = numbers(300);
      await execute(rival(), `INSERT INTO writes VALUES ${ids.map((at) => `('${at}')`).join()}`);
      await source().transaction(async (manager) => {
        const rows = (await manager.createQueryBuilder(Write, 'row').select('id').stream()) as AsyncIterable<{ id: string }>;
        for await (const { id } of rows) await service.template.send(world.topic, Number(id));
      });
      await service.outboxSent();
      expect((await world.published()).sort((a, b) => a - b)).toEqual(ids);
    });

    it('streams the rows that the transaction has written', async () => {
      const { database } = await start();
      const read = async () => (await source().getRepository(Write).createQueryBuilder('row').select('id').stream()).toArray();
      expect(await database.transaction(() => write('a').then(read))).toEqual([{ id: 'a' }]);
    });

    it('notices a stored procedure that rolls back', async () => {
      const { database } = await start();
      await source().query('CREATE PROCEDURE give_up() BEGIN ROLLBACK; END');
      const work = () =>
        write('a')
          .then(() => source().query('CALL give_up()'))
          .then(() => write('b'));
      await expect(database.transaction(work)).rejects.toThrow('a stored procedure');
      expect(await written()).toEqual([]);
    });
  });
}
