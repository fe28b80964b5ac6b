// Code that is correct without a transaction, and wrong inside one. The rehearsal has to find each case by running it.
import { Test } from '@nestjs/testing';
import { debounceTime, Subject } from 'rxjs';
import { isLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import {
  Idempotent,
  prismaAdapter,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListener,
  RocketMQTemplate,
  type DatabaseAdapter,
  type DatabaseDialect,
  type IdempotentOptions,
} from '../../../src/index.js';
import { rehearse, RocketMQTestingModule, type RehearsalOptions } from '../../../testing/index.js';
import { driver, type Library } from '../database/libraries.js';
import { prismaClient } from '../database/prisma.js';
import { execute, select } from '../database/service.js';

interface Options extends Pick<RehearsalOptions<never>, 'only' | 'skip' | 'log' | 'compareWithoutTransaction'> {
  readonly idempotent?: IdempotentOptions;
  readonly adapter?: DatabaseAdapter<unknown>;
  readonly items?: readonly number[];
}

type Handler = (item: number, database: RocketMQDatabase<unknown>) => Promise<unknown>;

const TABLES = [
  'CREATE TABLE carts (id int PRIMARY KEY, total int)',
  'CREATE TABLE items (id int PRIMARY KEY, cart int)',
  'CREATE VIEW unpacked AS SELECT * FROM items',
];
const FUNCTION = {
  postgres: `CREATE FUNCTION count_items() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM items'`,
  mysql: 'CREATE FUNCTION count_items() RETURNS int READS SQL DATA RETURN (SELECT count(*) FROM items)',
};
const READS = {
  'a view': 'SELECT count(*) FROM unpacked',
  'a join': 'SELECT count(i.id) FROM carts c LEFT JOIN items i ON i.cart = c.id WHERE c.id = 1',
  'a function': 'SELECT count_items() FROM carts WHERE id = 1',
  'their ids': 'SELECT count(*) FROM items WHERE id IN (1, 2)',
};
const RACE = { only: 'Packing.first#1:interleaved', items: [1, 2] };
const UNFINISHED = /total is 0 instead of 1.*B could not see what A had written/s;
const COMPARISON = { compareWithoutTransaction: true, only: 'without-transaction' };

/** A cart with two items, each of which has its own listener. The result of a rehearsal is the cart's total. */
class Cart {
  library!: Library;

  async run(text: string): Promise<unknown> {
    return this.library.ordinary.run(text);
  }

  async numberOf(text: string): Promise<number> {
    const result = await this.run(text);
    const [row = {}] = ((result as { rows?: object[] }).rows ?? (result as object[])).flat();
    return Number(Object.values(row)[0]);
  }

  setTotal(total: number | string): Promise<unknown> {
    return this.run(`UPDATE carts SET total = ${total}`);
  }

  rehearse(handle: Handler, { idempotent = {}, adapter = this.library.adapter, items = [1], ...options }: Options) {
    let database: RocketMQDatabase<unknown>;
    class Packing {
      @Idempotent(idempotent)
      @RocketMQListener({ topic: 'item1', group: 'first' })
      async first() {
        await handle(1, database);
      }

      @Idempotent(idempotent)
      @RocketMQListener({ topic: 'item2', group: 'second' })
      async second() {
        await handle(2, database);
      }
    }
    return rehearse({
      log: () => undefined,
      ...options,
      broker: { topics: ['item1', 'item2'] },
      app: async (testing) => {
        await execute(
          this.library,
          'DELETE FROM items',
          'DELETE FROM carts',
          'INSERT INTO carts VALUES (1, 0)',
          'INSERT INTO items VALUES (1, 1), (2, 1)',
        );
        const imports = [
          RocketMQTestingModule.forRoot({ testing }),
          RocketMQDatabaseModule.forRoot({ adapter, createTables: true, isolationLevel: 'READ COMMITTED' }),
        ];
        const app = await Test.createTestingModule({ imports, providers: [Packing] }).compile();
        database = app.get(RocketMQDatabase);
        app.useLogger(false);
        return app.init();
      },
      act: async (app) => {
        for (const item of items) await app.get(RocketMQTemplate).send(`item${item}`, item);
      },
      observe: () => select(this.library, 'SELECT total FROM carts'),
    });
  }
}

const packs =
  (cart: Cart, read: string, table = 'items'): Handler =>
  async (item) => {
    await cart.run(`DELETE FROM ${table} WHERE id = ${item}`);
    if ((await cart.numberOf(read)) === 0) await cart.setTotal(1);
  };

function describeSpellings(cart: Cart, dialect: DatabaseDialect, url: () => string): void {
  it.each(Object.entries(READS))('finds that no call completes a cart whose items it reads through %s', async (_, read) => {
    await expect(cart.rehearse(packs(cart, read), RACE)).rejects.toThrow(UNFINISHED);
  });

  it('finds that no call completes a cart whose items it reads through a relation of Prisma', async () => {
    const client = await prismaClient(dialect, url());
    const handle: Handler = async (item) => {
      await client.$executeRawUnsafe(`DELETE FROM items WHERE id = ${item}`);
      const found = (await client.carts.findUniqueOrThrow({ where: { id: 1 }, include: { _count: true } })) as {
        _count: { items: number };
      };
      if (found._count.items === 0) await client.carts.update({ where: { id: 1 }, data: { total: 1 } });
    };
    const rehearsal = cart.rehearse(handle, { ...RACE, adapter: prismaAdapter(client, { dialect, poolSize: 10 }) });
    await expect(rehearsal.finally(() => client.$disconnect())).rejects.toThrow(UNFINISHED);
  });
}

function describeLastPart(cart: Cart): void {
  it('finds the race of two listeners whose statements name no common table', async () => {
    const handle: Handler = (item, database) => {
      const table = item === 1 ? 'items' : 'unpacked';
      return packs(cart, `SELECT count(*) FROM ${table}`, table)(item, database);
    };
    await expect(cart.rehearse(handle, RACE)).rejects.toThrow(UNFINISHED);
  });

  it('notes a read after a write until a run has tested its race, which passes at SERIALIZABLE', async () => {
    const notes: string[] = [];
    const [handle, log] = [packs(cart, READS['a view']), (text: string) => void notes.push(text)];
    await cart.rehearse(handle, { log, skip: () => true });
    const { result } = await cart.rehearse(handle, { ...RACE, log, idempotent: { isolationLevel: 'SERIALIZABLE' } });
    expect(notes.map((text) => text.includes('the listener reads after it has written'))).toEqual([true, false]);
    expect(result).toEqual([{ total: 1 }]);
  });
}

function describeFailures(cart: Cart): void {
  it('reports a debounced subscriber that writes after a rollback, and passes one that starts after the commit', async () => {
    const only = 'Packing.first#1:fails-at-end';
    const changes = new Subject<void>();
    changes.pipe(debounceTime(50)).subscribe(() => void cart.run('DELETE FROM items'));
    const emit = () => Promise.resolve(changes.next());
    await expect(cart.rehearse(emit, { only })).rejects.toThrow(/unhandled rejection.*afterCommit.*only: 'Packing.first#1:fails-at-end'/s);
    expect((await cart.rehearse(async (_, database) => database.afterCommit(emit), { only })).runs).toEqual([only]);
  });

  it('finds by comparison that the record of a failure is rolled back', async () => {
    const handle = () => cart.setTotal(-1).then(() => Promise.reject(new Error('the item is broken')));
    await expect(cart.rehearse(handle, COMPARISON)).rejects.toThrow(/total is -1 instead of 0.*the item is broken.*afterCompletion/s);
  });

  it('passes a repeatable listener with transaction: false, and injects no failure into the statements of its lease', async () => {
    const { runs, leftOut } = await cart.rehearse(() => Promise.resolve(), {
      idempotent: { transaction: false },
      compareWithoutTransaction: true,
    });
    expect(runs.map((run) => run.split(':')[1])).toEqual(['redelivered', 'fails-at-end', 'concurrent', 'overtaken']);
    expect(leftOut).toEqual([{ run: 'without-transaction', reason: 'no listener ran in the transaction of a real database' }]);
  });

  it('reports that a listener with transaction: false repeats its write after a failure, but not for a duplicate', async () => {
    await expect(cart.rehearse(() => cart.setTotal('total + 1'), { idempotent: { transaction: false } })).rejects.toThrow(
      /^1 of 5 runs.*Make each effect safe to repeat.*fails-at-end'$/s,
    );
  });
}

export function describeTransactionEffects(dialect: DatabaseDialect, url: () => string): void {
  const cart = new Cart();
  beforeAll(async () => {
    cart.library = driver(dialect, url());
    for (const text of [...TABLES, FUNCTION[dialect]]) await cart.run(text);
  });
  afterAll(() => cart.library.close());

  if (isLong) describeSpellings(cart, dialect, url);
  if (isLong || dialect === 'postgres') {
    describeLastPart(cart);
    describeFailures(cart);
  }

  if (dialect === 'postgres')
    it('finds by comparison that now() stands still, and passes clock_timestamp()', async () => {
      const measures = (clock: string) => async () => {
        const time = () => cart.numberOf(`SELECT extract(epoch FROM ${clock})`);
        await cart.setTotal(new Set([await time(), await time()]).size);
      };
      await expect(cart.rehearse(measures('now()'), COMPARISON)).rejects.toThrow(
        'the result changed when Packing.first ran without a transaction:\n  result[0].total is 2 instead of 1',
      );
      expect((await cart.rehearse(measures('clock_timestamp()'), COMPARISON)).runs).toEqual(['without-transaction']);
    });
  else
    it('finds that a FULLTEXT search misses a new row, but only if the test asks for the comparison', async () => {
      await cart.run('CREATE TABLE labels (name text, FULLTEXT (name))');
      const handle = async () => {
        for (const text of ['DELETE FROM labels', `INSERT INTO labels VALUES ('fragile')`]) await cart.run(text);
        // MySQL 8 answers count(*) from the index alone, which still has the row that this transaction has deleted.
        await cart.setTotal(await cart.numberOf(`SELECT count(name) FROM labels WHERE MATCH (name) AGAINST ('fragile' IN BOOLEAN MODE)`));
      };
      await expect(cart.rehearse(handle, COMPARISON)).rejects.toThrow('total is 1 instead of 0');
      expect((await cart.rehearse(handle, { skip: () => true })).result).toEqual([{ total: 0 }]);
    });
}
