// What prisma8Adapter relies on in Prisma's driver. With TEST_LIBRARIES=next:prisma8, the contracts of all adapters run with it too.
import 'reflect-metadata';
import { createObserveModule } from '@nestjs/observe';
import pg from 'pg';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { pgAdapter, prisma8Adapter, prismaAdapter } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';
import { useServer } from '../atomicity/atomicity.suite.js';
import { helpers, joiningContract, refusal } from '../atomicity/joining.suite.js';
import { undoneSends } from '../atomicity/undone-sends.suite.js';
import { applicationSqlTransactions } from '../atomicity/application-transactions.suite.js';
import { insert } from './ordinary-code.js';
import { importPrisma8, prisma8, prisma8Client, prisma8Contract, prisma8Pool, runOnPrisma8, type Queries } from './prisma-8.js';
import { execute, numbers } from './service.js';
import { World } from './world.js';

const NO_RELAY = { relay: false } as const;
const running = useServer('postgres', () => Postgres.start());
const create = (client: Queries, id: string) => client.orm.public.Write.create({ id });
const undo = () => Promise.reject(refusal);

interface MiddlewareContext {
  inTransaction(): boolean;
  state(key: object): { id?: string; place?: string };
}

/** A middleware that notes what Prisma reports about each insert. */
class Recorder {
  readonly name = 'recorder';
  readonly familyId = 'sql';
  #outcomes: Record<string, string> = {};
  readonly intercept = {
    onQuery: ({ sql, params }: { sql: string; params: string[] }, context: MiddlewareContext) => {
      const place = context.inTransaction() ? 'in a transaction' : 'alone';
      if (sql.startsWith('INSERT')) Object.assign(context.state(this), { id: params[0], place });
    },
  };

  activityFinalized(_: unknown, { outcome }: { outcome: string }, context: MiddlewareContext): void {
    const { id, place } = context.state(this);
    if (id !== undefined) this.#outcomes[id] = `${outcome} ${place}`;
  }

  take(): Record<string, string> {
    const outcomes = this.#outcomes;
    this.#outcomes = {};
    return outcomes;
  }
}

describe('Prisma 8', () => {
  const world = new World('postgres', () => prisma8('postgres', running.server.url));
  joiningContract(world, () => running.rival);
  undoneSends(world);
  applicationSqlTransactions(world);

  describe('with a client of its own', () => {
    const { written } = helpers(world, () => running.rival);
    const closers: (() => Promise<unknown>)[] = [];
    afterEach(async () => {
      for (const close of closers.splice(0).reverse()) await close();
    });

    async function start(clientOptions?: object, poolOptions?: pg.PoolConfig) {
      const library = await prisma8('postgres', running.server.url, clientOptions, poolOptions);
      closers.push(() => library.close());
      const providers = [{ provide: 'db', useValue: library.db }];
      const { app, database, outbox, template, warnings } = await world.start({ ...NO_RELAY, providers }, library);
      closers.push(() => app.close());
      const transaction = <T>(work: (tx: Queries) => PromiseLike<T>) => database.transaction(async (tx) => work(tx as Queries));
      return { ...library, database, transaction, outbox, template, warnings, run: runOnPrisma8(library.db) };
    }

    it('writes in parallel on its only connection, and leaves neither listeners nor evictions behind', async () => {
      const { db, pool, transaction, warnings } = await start({}, { max: 1 });
      const examine = async () => {
        const client = await pool.connect();
        client.release();
        return { id: Reflect.get(client, 'processID') as number, listeners: client.listenerCount('error') + client.listenerCount('end') };
      };
      const before = await examine();
      await transaction((tx) => Promise.all(numbers(6).map((at) => create(at < 3 ? db : tx, `${at}`))));
      await transaction(() => create(db, 'later'));
      expect([await examine(), (await written()).length, warnings]).toEqual([before, 7, []]);
    });

    it('sets the DateStyle of Prisma on a new connection before its first transaction', async () => {
      const { run, transaction } = await start({}, { options: '-c DateStyle=German', maxUses: 1 });
      expect(await transaction(() => run(`SELECT current_setting('DateStyle') AS style`))).toEqual([{ style: 'ISO, DMY' }]);
    });

    it("reports a failed statement with Prisma's own error, and commits after the code has caught it", async () => {
      const { db, transaction } = await start();
      const error = await transaction(() => create(db, 'a').then(() => create(db, 'a').catch((thrown: unknown) => thrown)));
      expect(error).toMatchObject({ name: 'SqlQueryError', sqlState: '23505' });
      expect(await written()).toEqual(['a']);
    });

    it('undoes all statements of a failed write to a relation, and keeps the other writes', async () => {
      const { db, transaction } = await start();
      await execute(running.rival, 'CREATE TABLE carts (id text PRIMARY KEY)', 'CREATE TABLE items (id text PRIMARY KEY, cart text)');
      const fill = (client: Queries, id: string) =>
        client.orm.public.Cart.create({ id, items: (items: Queries['orm']['public']['Cart']) => items.create([{ id: 'item' }]) });
      await transaction(async (tx) => {
        await fill(db, 'first');
        for (const client of [db, tx]) await expect(fill(client, 'second')).rejects.toMatchObject({ sqlState: '23505' });
      });
      expect(await db.orm.public.Cart.all()).toEqual([{ id: 'first' }]);
    });

    it('writes while it iterates over rows, although the client reads through cursors', async () => {
      const { db, transaction } = await start({ cursor: { batchSize: 1 } });
      await execute(running.rival, insert('a'), insert('b'));
      await transaction(async (tx) => {
        for await (const { id } of db.orm.public.Write.all()) await create(tx, `${String(id)}2`);
      });
      expect(await written()).toEqual(['a', 'a2', 'b', 'b2']);
    });

    it('runs different prepared statements on one connection, inside and outside a transaction', async () => {
      const { db, transaction } = await start({}, { max: 1 });
      const prepare = (texts: TemplateStringsArray) => db.prepare({}, () => db.raw.sql(texts).returnsRow({ id: 'pg/text@1' }).build());
      const [first, second] = [await prepare`SELECT 'a' AS id`, await prepare`SELECT 'b' AS id`];
      const rows = [await first.query(db.runtime(), {}), await transaction(() => second.query(db.runtime(), {}))];
      expect(rows).toEqual([[{ id: 'a' }], [{ id: 'b' }]]);
    });

    it("uses the client's default isolation level, but not its default timeout", async () => {
      const { run, transaction } = await start({ transactionOptions: { isolationLevel: 'Serializable', timeout: 1 } });
      const rows = await transaction(() => run(`SELECT pg_sleep(0.01)::text, current_setting('transaction_isolation') AS level`));
      expect(rows).toMatchObject([{ level: 'serializable' }]);
    });

    it('lets an inner transaction use the transaction object while a parallel statement on that object waits', async () => {
      const { transaction } = await start();
      const begun = signal();
      const inner = async (tx: Queries) => {
        await create(tx, 'a');
        begun.fire();
        await create(tx, 'b');
        await create(tx, 'c').then(undo);
      };
      await transaction((tx) => Promise.allSettled([transaction(inner), begun.fired.then(() => create(tx, 'parallel'))]));
      expect(await written()).toEqual(['parallel']);
    });

    it('rolls back only the inner transaction whose connection Prisma gives up because a savepoint is still open', async () => {
      const { db, transaction } = await start();
      const [begun, ended] = [signal(), signal()];
      const stay = (nested: Queries) => create(nested, 'undone').then(() => (begun.fire(), ended.fired));
      await transaction(async () => {
        await Promise.allSettled([db.transaction((tx) => Promise.all([tx.transaction(stay), begun.fired.then(undo)]))]);
        ended.fire();
        await create(db, 'kept');
      });
      expect(await written()).toEqual(['kept']);
    });

    it("adds a message to the outbox in the application's own transaction and its savepoints, but not after its end", async () => {
      const { db, outbox, warnings } = await start();
      const add = (tx: Queries) => outbox.add(tx, world.topic, 1, { shardingKey: 'key' });
      await expect(db.transaction((tx) => add(tx).then(undo))).rejects.toBe(refusal);
      const ended = await db.transaction(async (tx) => {
        await expect(tx.transaction((nested) => add(nested).then(undo))).rejects.toBe(refusal);
        return add(tx).then(() => tx);
      });
      await expect(add(ended)).rejects.toThrow('the transaction of Prisma has already ended');
      expect([await world.count('rocketmq_outbox'), warnings]).toEqual([1, []]);
    });

    it('joins when the client and its pool are proxies of @nestjs/observe', async () => {
      const observed = <T>(value: T) => createObserveModule().ObserveInstrument?.instanceDecorator(value) as T;
      const pool = observed(await prisma8Pool({ connectionString: running.server.url }));
      const db = observed(await prisma8Client({ pg: pool }));
      closers.push(() => pool.end());
      const providers = [{ provide: 'db', useValue: db }];
      const { app, database, warnings } = await world.start({ ...NO_RELAY, providers, adapter: prisma8Adapter(db, pool) });
      closers.push(() => app.close());
      await database.transaction(() => Promise.allSettled([create(db, 'kept'), db.transaction((tx) => create(tx, 'inner').then(undo))]));
      await expect(database.transaction(() => create(db, 'undone').then(undo))).rejects.toBe(refusal);
      expect([await written(), warnings]).toEqual([['kept'], []]);
    });

    it('shows middleware that a joined query is in a transaction, and reports its outcome only at the real end', async () => {
      const recorder = new Recorder();
      const { db, database, transaction, warnings } = await start({ middleware: [Object.freeze(recorder)] });
      await transaction(async (tx) => {
        await create(db, 'joined');
        await create(tx, 'own');
        await db.transaction((inner) => create(inner, 'inner'));
        await expect(db.transaction((inner) => create(inner, 'undone').then(undo))).rejects.toBe(refusal);
        await expect(transaction(() => create(db, 'savepoint').then(undo))).rejects.toBe(refusal);
        await database.outside(() => create(db, 'outside'));
        expect(recorder.take()).toEqual({ outside: 'committed alone' });
      });
      await expect(transaction(() => create(db, 'failed').then(undo))).rejects.toBe(refusal);
      const [committed, rolledBack] = ['committed in a transaction', 'rolled-back in a transaction'];
      expect([recorder.take(), warnings]).toEqual([
        { joined: committed, own: committed, inner: committed, undone: rolledBack, savepoint: rolledBack, failed: rolledBack },
        [],
      ]);
    });

    it('tells middleware that the outcome of a joined query is unknown if the commit fails', async () => {
      const recorder = new Recorder();
      const { db, run, transaction } = await start({ middleware: [recorder] });
      await execute(running.rival, 'CREATE TABLE deferred (id text UNIQUE DEFERRABLE INITIALLY DEFERRED)');
      const work = () => create(db, 'a').then(() => run(`WITH added AS (INSERT INTO deferred VALUES ('a'), ('a')) SELECT 'a' AS id`));
      await expect(transaction(work)).rejects.toThrow('Transaction commit failed');
      expect(recorder.take()).toEqual({ a: 'unknown in a transaction' });
    });

    it('warns about a client that shares the pool of pgAdapter', async () => {
      const pool = new pg.Pool({ connectionString: running.server.url });
      closers.push(() => pool.end());
      const providers = [{ provide: 'db', useValue: await prisma8Client({ pg: pool }) }];
      const { app, warnings } = await world.start({ ...NO_RELAY, providers, adapter: pgAdapter(pool) });
      closers.push(() => app.close());
      expect(warnings).toEqual([expect.stringMatching(/do not join transactions.* db in App \(Prisma 8\).* needs prisma8Adapter/)]);
    });

    it('refuses to start with a client that has connections of its own', async () => {
      const [db, pool] = [await prisma8Client({ url: running.server.url }), new pg.Pool({ connectionString: running.server.url })];
      closers.push(() => Promise.all([db.close(), pool.end()]));
      await expect(world.start({ ...NO_RELAY, adapter: prisma8Adapter(db, pool) })).rejects.toThrow(
        'does not support a client that has connections of its own. Create the client with postgres({ contract, pg: pool })',
      );
    });

    it('names each client and pool that the adapters do not support', async () => {
      const pool = new pg.Pool();
      const db = await prisma8Client({ pg: pool });
      const { default: serverless } = await importPrisma8<{ default: (options: object) => typeof db }>('@prisma/orm-postgres/serverless');
      const connection = (await serverless({ contract: await prisma8Contract() }).connect({ url: running.server.url })) as typeof db;
      closers.push(() => connection.close());
      const adapt = (client: object, given: object | undefined) => () => prisma8Adapter(client as never, given as never);
      expect(() => prismaAdapter(db as never, { dialect: 'postgres' })).toThrow('a client of Prisma 8. Use prisma8Adapter(db, pool)');
      expect(adapt({ $transaction: undo }, pool)).toThrow('a PrismaClient of Prisma 6 or 7. Use prismaAdapter');
      expect(adapt({ ...db, contract: { target: 'mysql' } }, pool)).toThrow('the database mysql');
      expect(adapt(connection, pool)).toThrow('postgresServerless()');
      for (const given of [undefined, new pg.Client()]) expect(adapt(db, given)).toThrow('requires a pg Pool');
      expect(adapt(db, pool)()).toBe(adapt(db, pool)());
      expect(adapt(db, new pg.Pool())).toThrow('a second pool for the same client');
    });
  });
});
