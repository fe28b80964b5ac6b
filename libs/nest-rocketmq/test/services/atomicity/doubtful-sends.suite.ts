import { randomBytes } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { eventually } from 'rocketmq-core/internal/testing';
import type { DataSource } from 'typeorm';
import { applicationScopes } from '../../../src/connection/send-scope.js';
import { RocketMQTesting } from '../../../testing/index.js';
import { insert, type Begin } from '../database/ordinary-code.js';
import { numbers, Service } from '../database/service.js';
import type { World } from '../database/world.js';
import { refusal } from './joining.suite.js';

async function start(world: World) {
  await world.execute('DELETE FROM writes');
  const withdrawn: number[] = [];
  const service = await world.start({ rocketmq: { observers: [{ withdrawn: ({ count }) => void withdrawn.push(count) }] } });
  return {
    ...service,
    withdrawn,
    health: () => service.health(),
    held: async () => (await service.outbox.listFailed()).messages,
    published: () => service.outboxSent().then(() => world.published()),
    send: (payload: unknown) => service.template.send(world.topic, payload, { shardingKey: 'k' }),
  };
}

const declining = (begin: Begin, work: Parameters<Begin>[0]) =>
  expect(begin((...given) => work(...given).then(() => Promise.reject(refusal)))).rejects.toBe(refusal);

/** For a world of TypeORM. */
export function doubtfulSends(world: World): void {
  const source = () => world.library.adapter.pool as DataSource;
  const callback = () => world.library.ordinary.transactions[0] as Begin;

  it("withdraws and counts the send of Nest's pattern with a query runner, whose service awaits first, and holds nothing back", async () => {
    const { send, published, held, warnings, withdrawn } = await start(world);
    const runner = source().createQueryRunner();
    await runner.connect();
    await runner.startTransaction();
    await send(1);
    await setImmediate().then(() => runner.query(insert('a')));
    await send(2);
    await runner.rollbackTransaction();
    await runner.release();
    await send(3);
    expect([await published(), await held(), warnings, withdrawn]).toEqual([[3], [], [], [2]]);
  });

  it.each(['alone', 'in database.transaction'])('follows each handwritten BEGIN on a query runner %s', async (place) => {
    const { database, send, published, held, warnings, withdrawn } = await start(world);
    const hooks: number[] = [];
    const work = async () => {
      const runner = source().createQueryRunner();
      for (const [at, end] of ['ROLLBACK', 'COMMIT', 'ROLLBACK'].entries()) {
        await runner.query(at === 2 ? 'start transaction' : 'BEGIN');
        await runner.query(insert(String(at)));
        await send(at);
        await database.afterCommit(() => hooks.push(at));
        await runner.query(end);
      }
      await runner.release();
      await send(3);
    };
    await (place === 'alone' ? work() : database.transaction(work));
    expect([await published(), hooks, await held(), warnings]).toEqual([[1, 3], [1], [], []]);
    expect(withdrawn.reduce((sum, count) => sum + count)).toBe(2);
  });

  it('stores the messages of a job under a lock at once, and leaves them to an operator after its rollback, however long that takes', async () => {
    const { outbox, send, published, held, health, warnings, withdrawn } = await start(world);
    await declining(callback(), async (run) => {
      await run(insert('lock'));
      for (const id of [1, 2])
        await source()
          .query(insert(String(id)))
          .then(() => send(id));
      expect([await world.count('rocketmq_outbox'), await held()]).toEqual([2, []]);
    });
    expect(await held()).toHaveLength(2);
    expect([await published(), withdrawn, warnings]).toEqual([[], [], [expect.stringContaining('database.outside()')]]);
    expect(await health()).toMatchObject({ status: 'up', outbox: { failed: 0, doubtful: 2 } });
    const [first] = await held();
    expect(first?.isDoubtful).toBe(true);
    await outbox.retryFailed([first!.id]);
    await eventually(async () => (await world.published()).join() === '1');
    await world.execute(`UPDATE rocketmq_outbox SET failed_at = failed_at - INTERVAL '90' DAY`);
    await world.testing.advance(600_000);
    expect(await held()).toHaveLength(1);
  });

  it("holds back a send after the rollback of the module's transaction, and withdraws one that the rollback overtakes", async () => {
    const { outbox, database, send, published, held, withdrawn } = await start(world);
    const [ended, sends] = [Promise.withResolvers<void>(), [] as Promise<unknown>[]];
    const work = () => (
      sends.push(
        send(1),
        ended.promise.then(() => send(2)),
      ),
      Promise.reject(refusal)
    );
    await expect(database.transaction(work)).rejects.toBe(refusal);
    ended.resolve();
    await Promise.all(sends);
    expect([await published(), await held(), withdrawn]).toMatchObject([[], [{ isDoubtful: true }], [1]]);
    await outbox.retryFailed((await held()).map(({ id }) => id));
    await eventually(async () => (await world.published()).join() === '2');
  });

  it('sends doubtful messages in order with the commit, even if they have not fitted into memory, and removes their copies', async () => {
    const { template, published, warnings } = await start(world);
    await callback()(async () => {
      await source().query(insert('elsewhere'));
      for (const at of numbers(6)) await template.send(world.topic, [at, 'x'.repeat(1 << 20)], { shardingKey: 'k' });
    });
    expect((await published()).map((payload) => (payload as unknown as number[])[0])).toEqual(numbers(6));
    await eventually(async () => (await world.count('rocketmq_outbox')) === 0);
    expect(warnings).toEqual([]);
  });

  if (world.dialect === 'mysql')
    it.each([true, false])(
      'moves the sends of a streaming transaction out of memory, and settles them (commit: %s)',
      async (isCommitted) => {
        const { send, published, held, warnings } = await start(world);
        const streaming = source().transaction(async ({ queryRunner }) => {
          const rows = await queryRunner!.stream(
            numbers(6)
              .map((at) => `SELECT ${at} AS at`)
              .join(' UNION ALL '),
          );
          for await (const { at } of rows as AsyncIterable<{ at: unknown }>) await send([Number(at), 'x'.repeat(1 << 20)]);
          expect([await world.count('rocketmq_outbox'), await held()]).toEqual([4, []]);
          if (!isCommitted) throw refusal;
        });
        await streaming.catch((error: Error) => error === refusal || Promise.reject(error));
        await eventually(async () => (await world.count('rocketmq_outbox')) === 0);
        expect([(await published()).map((payload) => (payload as unknown as number[])[0]), warnings]).toEqual([
          isCommitted ? numbers(6) : [],
          [],
        ]);
      },
    );

  it("keeps a hook and a send of the outer transaction when another callback's savepoint is rolled back, and counts the inner send", async () => {
    const { database, send, published, withdrawn } = await start(world);
    const hooks: number[] = [];
    const announce = (value: number) => Promise.all([send(value), database.afterCommit(() => hooks.push(value))]);
    await callback()(async (_, nested) => {
      const opened = Promise.withResolvers<void>();
      const outer = opened.promise.then(() => announce(1));
      await declining(nested!, async () => void (opened.resolve(), await outer, await announce(2)));
    });
    expect([await published(), hooks, withdrawn]).toEqual([[1], [1], [1]]);
  });

  it('keeps one mark in the context of a caller that starts many query runners together', async () => {
    await start(world);
    const runners = numbers(5).map(() => source().createQueryRunner());
    const started = runners.map((runner) => runner.startTransaction());
    expect(applicationScopes()).toHaveLength(1);
    await Promise.all(runners.map((runner, at) => started[at]!.then(() => runner.rollbackTransaction()).then(() => runner.release())));
  });

  it('refuses at the call a message that the broker would refuse even after its compression', async () => {
    const testing = await RocketMQTesting.start({ topics: ['sized'], broker: { maxMessageSize: 65_536 } });
    const { app, database, template, outbox } = await Service.start(testing, world.library, {});
    try {
      const large = randomBytes(90_000);
      await expect(database.transaction(() => template.send('sized', large))).rejects.toThrow('exceeds 65536 bytes');
      await expect(database.transaction((tx) => outbox.add(tx, 'sized', large))).rejects.toThrow('exceeds 65536 bytes');
      await database.transaction(() => template.send('sized', 'x'.repeat(90_000)));
      await eventually(async () => (await testing.published('sized')).length === 1);
    } finally {
      await app.close();
      await testing.stop();
    }
  });
}

export function innerRollbacks(world: World): void {
  it('withdraws the sends and hooks of an inner transaction with its rollback, even if it was begun by hand', async () => {
    const { database, send, published, held, warnings, withdrawn } = await start(world);
    const { transactions, isByHand, isByHandUnseen } = world.library.ordinary;
    const ways = transactions.filter((begin) => isByHandUnseen !== true || isByHand?.(begin) !== true);
    const hooks: number[] = [];
    const announcing =
      (value: number): Parameters<Begin>[0] =>
      async (run) => {
        await run('SELECT 1');
        await send(value);
        await database.afterCommit(() => hooks.push(value));
      };
    for (const begin of ways)
      await database.transaction(async () => {
        await declining(begin, announcing(0));
        await begin(announcing(1));
        await send(2);
      });
    expect([await published(), hooks, withdrawn]).toEqual([ways.flatMap(() => [1, 2]), ways.map(() => 1), ways.map(() => 1)]);
    expect([await held(), warnings]).toEqual([[], []]);
  });
}

export function leavingMethods(world: World): void {
  it("keeps the write and the send of a method that leaves the module's transaction by its propagation", async () => {
    const { database, send, published } = await start(world);
    const { library } = world;
    const audit = (id: string) => async () => void (await library.ordinary.run(insert(id)), await send(id));
    await declining(
      (work) => database.transaction(() => library.ordinary.transactional!(work)),
      async () => void (await library.independently!(audit('kept')), await audit('undone')()),
    );
    expect([await published(), await world.count('writes')]).toEqual([['kept'], 1]);
  });

  it("undoes the write and the send of a method that supports the module's transaction", async () => {
    const { database, send, published } = await start(world);
    const { library } = world;
    await declining(
      (work) => database.transaction(() => work(library.ordinary.run)),
      async () => void (await library.support!(async () => void (await library.ordinary.run(insert('undone')), await send('undone')))),
    );
    expect([await published(), await world.count('writes')]).toEqual([[], 0]);
  });
}

export function prismaExtensions(world: World): void {
  it("does not pass the outbox's statements through the extensions of the application's client", async () => {
    const { send, published } = await start(world);
    interface Client {
      $extends(extension: object): Client;
      $transaction(work: (tx: Client) => PromiseLike<unknown>, limits: object): Promise<unknown>;
      $executeRawUnsafe(text: string): PromiseLike<unknown>;
    }
    const $allOperations = ({ args, query }: { args: unknown; query: (args: unknown) => Promise<unknown> }) =>
      query(args).then(() => send(1));
    const audited = (world.library.adapter.pool as Client).$extends({ query: { $allOperations } });
    await audited.$transaction((tx) => tx.$executeRawUnsafe(insert('a')), { maxWait: 60_000, timeout: 60_000 });
    expect(await published()).toEqual([1]);
  });
}
