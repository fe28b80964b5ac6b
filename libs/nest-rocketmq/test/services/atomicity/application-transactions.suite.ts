import { eventually } from 'rocketmq-core/internal/testing';
import type { DataSource, EntitySubscriberInterface } from 'typeorm';
import { seedsOf } from '../../../../rocketmq-core/test/kit/seeds.js';
import { SEARCH_TIMEOUT_MS, searches } from '../../../../rocketmq-core/test/kit/sizes.js';
import { applicationScopes } from '../../../src/connection/send-scope.js';
import type { SendInterceptor } from '../../../src/index.js';
import { applicationTransactions } from '../../database/backend/application-transactions.suite.js';
import { signal } from '../../kit/listening.js';
import { Write } from '../database/libraries.js';
import { insert, type Begin, type Run } from '../database/ordinary-code.js';
import type { World } from '../database/world.js';
import { refusal } from './joining.suite.js';
import { followedWays, searchApplicationTransactions } from './application-search.js';

/** A transaction that is begun by hand is noticed once its code has used it. */
const afterRead = (begin: Begin) => (work: () => Promise<void>) => begin(async (run) => void (await run('SELECT 1'), await work()));

async function start(world: World) {
  const service = await world.start();
  const published = () => service.outboxSent().then(() => world.published());
  return { ...service, published, send: (payload: number) => service.template.send(world.topic, payload) };
}

export function applicationSearch(world: World): void {
  it(
    'lets the sends and hooks of generated programs follow the transactions of the library alone',
    async () => {
      for (const seed of seedsOf(searches.atomicity)) {
        expect(await searchApplicationTransactions(world, seed)).toEqual([]);
        await world.renew();
      }
    },
    SEARCH_TIMEOUT_MS,
  );
}

export function applicationSqlTransactions(world: World): void {
  applicationTransactions(async () => {
    const { transactional, isByHand } = world.library.ordinary;
    const ways = followedWays(world).map((begin) => {
      const isManual = isByHand?.(begin) === true;
      return { begin: isManual ? afterRead(begin) : begin, isManual, isAmbient: begin === transactional };
    });
    return { ...(await start(world)), topic: world.topic, ways };
  });

  applicationSearch(world);

  it('lets sends leave once a statement has committed the transaction or made it read-only', async () => {
    const { send, warnings, published } = await start(world);
    // MySQL cannot change the access mode of an open transaction, and commits implicitly before DDL.
    const last = world.dialect === 'postgres' ? 'SET TRANSACTION READ ONLY' : 'DROP TABLE IF EXISTS absent';
    const ways = followedWays(world);
    const failAfter = (begin: Begin, steps: (run: Run) => Promise<unknown>) =>
      expect(begin(async (run) => void (await run('SELECT 1'), await steps(run), await Promise.reject(refusal)))).rejects.toBe(refusal);
    for (const begin of ways) {
      await failAfter(begin, async (run) => (void send(1), await run('/* by hand */ COMMIT'), await send(1)));
      await failAfter(begin, async (run) => (await run(last), await send(1)));
    }
    expect([(await published()).length, warnings]).toEqual([3 * ways.length, []]);
  });

  it('rolls back when the outbox cannot store a send that nobody awaits', async () => {
    const { send } = await start(world);
    await world.execute('DELETE FROM writes', 'ALTER TABLE rocketmq_outbox RENAME TO moved_outbox');
    try {
      for (const begin of followedWays(world))
        await expect(begin(async (run) => void (await run(insert('a')), void send(1)))).rejects.toThrow('rocketmq_outbox');
    } finally {
      await world.execute('ALTER TABLE moved_outbox RENAME TO rocketmq_outbox');
    }
    expect(await world.count('writes')).toBe(0);
  });

  it('does not deadlock with a transaction that locks a row and sends the same key in the opposite order', async () => {
    const { template, published } = await start(world);
    const [begin] = followedWays(world) as [Begin];
    await world.execute('DELETE FROM locks', 'INSERT INTO locks VALUES (1, 0)');
    const [sent, locked] = [signal(), signal()];
    const send = (payload: number) => template.send(world.topic, payload, { shardingKey: 'k' });
    const update = (run: Run) => run('UPDATE locks SET count = count + 1 WHERE id = 1');
    await Promise.all([
      begin(async (run) => void (await run('SELECT 1'), await send(2), sent.fire(), await locked.fired, await update(run))),
      begin(async (run) => void (await sent.fired, await update(run), locked.fire(), await send(1))),
    ]);
    expect(await published()).toEqual([1, 2]);
  });

  if (world.dialect === 'mysql')
    it('withdraws the sends beside and after a deadlock, and refuses the commit if its error is caught', async () => {
      const { database, send, published } = await start(world);
      const ways = followedWays(world);
      const ends: boolean[] = [];
      const update = (run: Run, rows: string) => Promise.resolve(run(`UPDATE locks SET count = count + 1 WHERE id ${rows}`));
      await world.execute('DELETE FROM locks', `INSERT INTO locks VALUES ${Array.from({ length: 20 }, (_, id) => `(${id}, 0)`).join()}`);
      // InnoDB rolls back the transaction that has changed fewer rows.
      async function lose(begin: Begin, last: (deadlock: Promise<unknown>) => Promise<unknown>): Promise<unknown> {
        const [first, others] = [signal(), signal()];
        const winner = ways[0]!(async (run) => {
          await first.fired;
          for (let id = 1; id < 20; id += 1) await update(run, `= ${id}`);
          others.fire();
          await update(run, '= 0');
        });
        const loser = begin(async (run) => {
          await update(run, '= 0');
          await database.afterCompletion((isCommitted) => ends.push(isCommitted));
          first.fire();
          await others.fired;
          await last(update(run, '= 1'));
        });
        return (await Promise.all([loser.catch((error: Error) => `${error.message} ${String(error.cause)}`), winner]))[0];
      }
      for (const begin of ways) {
        expect(await lose(begin, (deadlock) => Promise.all([deadlock, send(1)]))).toMatch(/deadlock/i);
        expect(await lose(begin, (deadlock) => deadlock.finally(() => send(2)))).toMatch(/deadlock/i);
        expect(await lose(begin, (deadlock) => deadlock.catch(String))).toMatch(/rolled back|rollback/);
      }
      await eventually(() => ends.length === 3 * ways.length);
      expect([await published(), ends.includes(true)]).toEqual([[], false]);
    });

  if (world.dialect === 'postgres')
    it('keeps the error of a statement that has aborted the transaction, and runs no commit hook if that error is caught', async () => {
      const { database, send, published } = await start(world);
      const ends: boolean[] = [];
      const ways = followedWays(world);
      for (const begin of ways) {
        const divide = (run: Run) => Promise.resolve(run('SELECT 1 / 0'));
        const failing = begin(async (run) => void (await run('SELECT 1'), await divide(run).finally(() => send(1))));
        expect(await failing.catch(String)).toMatch(/1 \/ 0|zero/);
        await begin(async (run) => {
          await run('SELECT 1');
          await database.afterCompletion((isCommitted) => ends.push(isCommitted));
          await divide(run).catch(String);
        }).catch(String);
      }
      await eventually(() => ends.length === ways.length);
      expect([await published(), ends]).toEqual([[], ways.map(() => false)]);
    });
}

export function sendsOnConnections(world: World): void {
  it('lets a send leave at once in a transaction that is begun by hand as read-only', async () => {
    const { send } = await start(world);
    const other = world.dialect === 'mysql' ? ['SET TRANSACTION READ ONLY', 'BEGIN'] : ['BEGIN; SET LOCAL transaction_read_only = on'];
    for (const texts of [['START TRANSACTION READ ONLY'], other])
      await world.library.ordinary.session(async (run) => {
        for (const text of [...texts, 'SELECT 1']) await run(text);
        await send(1);
        await run('ROLLBACK');
      });
    expect(await world.published()).toEqual([1, 1]);
  });

  it('withdraws a send again in the transaction that follows a read-only one', async () => {
    const { send, published } = await start(world);
    await world.library.ordinary.session(async (run) => {
      for (const text of ['START TRANSACTION READ ONLY', 'COMMIT', 'BEGIN', 'SELECT 1']) await run(text);
      await send(1);
      await run('ROLLBACK');
    });
    expect(await published()).toEqual([]);
  });

  if (world.dialect === 'postgres')
    it("does not take the END of a function's body for a commit", async () => {
      const { send, published } = await start(world);
      await world.library.ordinary.session(async (run) => {
        for (const text of ['BEGIN', 'SAVEPOINT before']) await run(text);
        // PostgreSQL 13 refuses this syntax.
        await Promise.resolve(run('CREATE FUNCTION one() RETURNS int BEGIN ATOMIC SELECT 1; END')).catch(String);
        await run('ROLLBACK TO before');
        await send(1);
        await run('ROLLBACK');
      });
      expect(await published()).toEqual([]);
    });

  it('reports a commit that is implicit, or the last statement of a list', async () => {
    const { database } = await start(world);
    const ended = await new Promise((resolve, reject) => {
      const session = world.library.ordinary.session(async (run) => {
        for (const text of ['BEGIN', 'SELECT 1']) await run(text);
        await database.afterCompletion(resolve);
        await run(world.dialect === 'mysql' ? 'ANALYZE TABLE writes' : 'SELECT 1; COMMIT');
      });
      session.catch(reject);
    });
    expect(ended).toBe(true);
  });

  it('keeps a connection from its pool until the COMMIT that its code has not awaited is sent', async () => {
    const { send, published } = await start(world);
    let committed: unknown;
    await world.library.ordinary.session(async (run) => {
      for (const text of ['BEGIN', 'SELECT 1']) await run(text);
      committed = Promise.all([send(1), run('COMMIT')]);
    });
    // Enough queries to use every connection.
    await Promise.all([committed, ...Array.from({ length: 30 }, () => world.count('writes'))]);
    expect(await published()).toEqual([1]);
  });

  it('lets sends leave in a session that is read-only by default, but not once its connection has returned to the pool', async () => {
    const { database, send, published } = await start(world);
    const sendIn = async (run: Run, payload = 1) => {
      for (const text of ['BEGIN', 'SELECT 1']) await run(text);
      await send(payload);
      await run('ROLLBACK');
    };
    const [readOnly, writable] =
      world.dialect === 'mysql'
        ? ['SET SESSION TRANSACTION READ ONLY', 'SET SESSION TRANSACTION READ WRITE']
        : ['SET default_transaction_read_only = on', 'RESET default_transaction_read_only'];
    await world.library.ordinary.session(async (run) => {
      await run(readOnly);
      await sendIn(run);
      await sendIn(run);
      await run(writable);
    });
    // A callback of the driver can run in the context of an unrelated transaction of the module.
    await world.library.ordinary.session(async (run) => {
      await database.transaction(() => run(readOnly));
      await sendIn(run);
      await run(writable);
    });
    await world.library.ordinary.session((run) => sendIn(run, 2));
    expect(await published()).toEqual([1, 1, 1]);
  });

  it('does not withdraw a send that starts beside a transaction on a connection that its caller holds', async () => {
    const { send } = await start(world);
    const [used, sent] = [signal(), signal()];
    const save = async (run: Run) => {
      await run('BEGIN');
      await run('SELECT 1');
      used.fire();
      await sent.fired;
      await run('ROLLBACK');
    };
    const beside = () => used.fired.then(() => send(1)).then(() => sent.fire());
    await world.library.ordinary.session(async (run) => void (await Promise.all([save(run), send(1), beside()])));
    expect(await world.published()).toEqual([1, 1]);
  });

  it('commits when the interceptor of a send that nobody awaits reads through the same connection', async () => {
    let read = (): PromiseLike<unknown> => Promise.resolve();
    const intercept: SendInterceptor = async (_, next) => (await read(), await read(), next());
    const service = await world.start({ rocketmq: { sendInterceptors: [intercept] } });
    await world.library.ordinary.session(async (run) => {
      read = () => run('SELECT 1');
      for (const text of ['BEGIN', 'SELECT 1']) await run(text);
      for (const text of ['SAVEPOINT s', 'COMMIT']) await Promise.all([service.template.send(world.topic, 1), run(text)]);
    });
    await service.outboxSent();
    expect(await world.published()).toEqual([1, 1]);
  });

  it('keeps the order of the statements that code issues without awaiting its COMMIT, and sends a report after an unawaited ROLLBACK', async () => {
    const { send, published } = await start(world);
    await world.execute('DELETE FROM writes');
    await world.library.ordinary.session(async (run) => {
      for (const text of ['BEGIN', 'SELECT 1']) await run(text);
      await Promise.all([send(1), ...['COMMIT', 'BEGIN', insert('undone'), 'ROLLBACK'].map((text) => run(text))]);
      for (const text of ['BEGIN', 'SELECT 1']) await run(text);
      await Promise.all([send(2), run('ROLLBACK'), send(3)]);
    });
    expect([(await published()).sort(), await world.count('writes')]).toEqual([[1, 3], 0]);
  });
}

export function sendsInInnerHooks(world: World): void {
  it('does not withdraw a send in the commit hook of an independent inner transaction, but one after that transaction', async () => {
    const { send, published } = await start(world);
    const { transactions, transactional = transactions[0]! } = world.library.ordinary;
    const inner = () => new Promise((sent) => void world.library.afterInnerCommit!(() => sent(send(1))));
    await expect(
      transactional(() =>
        inner()
          .then(() => send(2))
          .then(() => Promise.reject(refusal)),
      ),
    ).rejects.toBe(refusal);
    expect(await published()).toEqual([1]);
  });
}

export function suspendedSends(world: World): void {
  it('does not withdraw a send in a method that suspends the transaction, but one after that method', async () => {
    const { send, published } = await start(world);
    const { transactions, transactional = transactions[0]! } = world.library.ordinary;
    const work = async () => {
      await world.library.suspend!(() => send(1));
      await send(2);
      throw refusal;
    };
    await expect(transactional(work)).rejects.toBe(refusal);
    expect(await published()).toEqual([1]);
  });
}

export function typeOrmSubscribers(world: World): void {
  const source = () => world.library.adapter.pool as DataSource;
  const save = (id: string) => source().getRepository(Write).save({ id });
  async function withSubscriber(subscriber: EntitySubscriberInterface, work: () => Promise<unknown>): Promise<void> {
    await world.execute('DELETE FROM writes');
    source().subscribers.push(subscriber);
    await work().finally(() => source().subscribers.pop());
  }

  it.each(['beforeInsert', 'afterInsert', 'beforeTransactionCommit'])(
    'lets a send in %s follow the transaction that save opens by itself',
    async (event) => {
      const { send, published } = await start(world);
      let payload = 0;
      // The module's own transactions have no data.
      const sendOnce = async () => {
        const own = payload;
        payload = 0;
        if (own !== 0) await send(own);
        if (own === 1) throw refusal;
      };
      const hook = ({ queryRunner }: { queryRunner: { data: object } }) => ('isOfTest' in queryRunner.data ? sendOnce() : undefined);
      const saveWith = (id: string) =>
        source()
          .getRepository(Write)
          .save({ id }, { data: { isOfTest: (payload = Number(id)) } });
      await withSubscriber({ [event]: hook }, () =>
        expect(saveWith('1'))
          .rejects.toBe(refusal)
          .then(() => saveWith('2')),
      );
      expect([await published(), await world.count('writes')]).toEqual([[2], 1]);
    },
  );

  it('follows a transaction again after a save on another connection, whose own message stays', async () => {
    const { send, published } = await start(world);
    const work = async () => {
      await save('a');
      await send(2);
      throw refusal;
    };
    await withSubscriber({ afterInsert: () => send(1) }, () => expect(source().transaction(work)).rejects.toBe(refusal));
    expect(await published()).toEqual([1]);
  });

  it('does not collect the transactions of a loop that have failed to start', async () => {
    await start(world);
    const beforeTransactionStart: EntitySubscriberInterface['beforeTransactionStart'] = ({ queryRunner }) =>
      'isOfTest' in queryRunner.data ? Promise.reject(refusal) : undefined;
    await withSubscriber({ beforeTransactionStart }, async () => {
      for (let round = 0; round < 3; round += 1) {
        const runner = Object.assign(source().createQueryRunner(), { data: { isOfTest: true } });
        await expect(runner.startTransaction()).rejects.toBe(refusal);
        await runner.release();
      }
      expect(applicationScopes()).toHaveLength(1);
    });
  });

  it('keeps the order of a send and a later outbox.add with the same key', async () => {
    const { template, outbox, published } = await start(world);
    const key = { shardingKey: 'k' };
    await source().transaction(async (manager) => {
      await outbox.add(manager, world.topic, 1, key);
      await template.send(world.topic, 2, key);
      await outbox.add(manager, world.topic, 3, key);
    });
    expect(await published()).toEqual([1, 2, 3]);
  });
}
