// Each case is a pair: code with one mistake, which the named run must report, and its correction, which the same run must pass.
import { Logger } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { AsyncResource } from 'node:async_hooks';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { isLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import {
  Idempotent,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListener,
  RocketMQTemplate,
  type DatabaseDialect,
} from '../../../src/index.js';
import { rehearse, RocketMQTestingModule, type RehearsalOptions } from '../../../testing/index.js';
import type { Library } from '../database/libraries.js';
import { librariesOn } from '../database/matrix.js';
import type { Run } from '../database/ordinary-code.js';
import { execute, select } from '../database/service.js';
import type { DatabaseServer } from '../database/world.js';
import { describeTransactionEffects } from './transaction-effects.suite.js';

interface Tools {
  readonly run: Run;
  readonly transaction: (work: (run: Run) => Promise<void>) => Promise<unknown>;
  readonly database: RocketMQDatabase<unknown>;
  readonly send: (topic: 'deposits' | 'refunds', amount: number) => Promise<unknown>;
  readonly request: (amount: number) => Promise<unknown>;
  /** Takes an in-memory mutex. @returns the function that releases it */
  readonly lock: () => Promise<() => void>;
}

interface Code {
  readonly deposit?: (tools: Tools, amount: number) => PromiseLike<unknown>;
  readonly act?: (tools: Tools) => Promise<unknown>;
  readonly isIdempotent?: boolean;
  readonly maxReconsumeTimes?: number;
}

type Case = readonly [mistake: string, only: string, report: string, code: (isCorrect: boolean) => Code];

async function numberOf(run: Run, text: string): Promise<number> {
  const result = await run(text);
  const [row = {}] = ((result as { rows?: object[] }).rows ?? (result as object[])).flat();
  return Number(Object.values(row)[0]);
}

const increment = ({ run }: Tools, amount: number) => run(`UPDATE wallets SET balance = balance + ${amount}`);
const book = (run: Run, amount: number) => run(`INSERT INTO entries VALUES (${amount})`);
const countEntries = (run: Run) => numberOf(run, 'SELECT count(*) FROM entries');
const readAndSave = async (run: Run, amount: number, lock = '') =>
  run(`UPDATE wallets SET balance = ${(await numberOf(run, `SELECT balance FROM wallets${lock}`)) + amount}`);
const twoDeposits = ({ send }: Tools) => send('deposits', 10).then(() => send('deposits', 5));

const LOST_UPDATE = `Wallets.deposit: the message deposits 10 (A) was handled at the same time as the message refunds 3 in Wallets.refund (B), and the result changed:
  result.balance is 110 instead of 113
The steps ran in this order:
  A: SELECT balance FROM wallets
  B: UPDATE wallets SET balance = balance + 3
  B: COMMIT
  A: UPDATE wallets SET balance = 110
  A: COMMIT
B changed the data between two statements of A.`;

/** These depend on how the statements and the commits of a library are traced. */
const FOR_EACH_LIBRARY: readonly Case[] = [
  [
    'overwrites the change of another listener',
    'Wallets.deposit#1:interleaved',
    LOST_UPDATE,
    (isCorrect) => ({
      deposit: ({ run }, amount) => readAndSave(run, amount, isCorrect ? ' FOR UPDATE' : ''),
      act: ({ send }) => send('refunds', 3).then(() => send('deposits', 10)),
    }),
  ],
  [
    'sends before the commit of its own transaction',
    'act#1:fails-at-end',
    '  send to deposits\n  COMMIT  <- fails',
    (isCorrect) => ({
      act: ({ database, transaction, send }) =>
        transaction(async (run) => {
          await book(run, 10);
          await database.outside(() => send('deposits', 10));
        }),
      deposit: async (tools, amount) => {
        if (isCorrect && (await countEntries(tools.run)) === 0) throw new Error('the entry has not been committed');
        await increment(tools, amount);
      },
    }),
  ],
];

const FOR_ONE_LIBRARY: readonly Case[] = [
  [
    'releases its mutex before the commit',
    'Wallets.deposit#1:interleaved',
    '  B: UPDATE wallets SET balance = 105  <- waits for a lock\n  A: COMMIT',
    (isCorrect) => ({
      act: twoDeposits,
      deposit: async ({ run, lock, database }, amount) => {
        const release = await lock();
        await readAndSave(run, amount).finally(() => (isCorrect ? database.afterCompletion(release) : release()));
      },
    }),
  ],
  [
    'checks and then inserts without a lock',
    'Wallets.deposit#1:concurrent',
    '  B: INSERT INTO entries VALUES (10)\n  B: COMMIT\n  A: INSERT INTO entries VALUES (10)',
    (isCorrect) => ({
      isIdempotent: false,
      deposit: ({ transaction }, amount) =>
        transaction(async (run) => {
          if (isCorrect) await run('SELECT balance FROM wallets FOR UPDATE');
          if ((await countEntries(run)) === 0) await book(run, amount);
        }),
    }),
  ],
  [
    'overwrites the change of a request',
    'Wallets.deposit#1:interleaved',
    '  A: SELECT balance FROM wallets\n  B: UPDATE wallets SET balance = balance + 3\n  A: UPDATE wallets SET balance = 110',
    (isCorrect) => ({
      deposit: ({ run }, amount) => readAndSave(run, amount, isCorrect ? ' FOR UPDATE' : ''),
      act: (tools) => tools.send('deposits', 10).then(() => increment(tools, 3)),
    }),
  ],
  [
    'writes after a check that an earlier message usually makes fail',
    'Wallets.deposit#1:interleaved',
    'result.balance is 100 instead of 103',
    (isCorrect) => ({
      deposit: async ({ run }) => {
        if ((await numberOf(run, `SELECT balance FROM wallets${isCorrect ? ' FOR UPDATE' : ''}`)) === 100)
          await run('UPDATE wallets SET balance = 100');
      },
      act: ({ send }) => send('refunds', 3).then(() => send('deposits', 0)),
    }),
  ],
  [
    'swallows the error of a statement',
    'Wallets.deposit#1:fails-at-statement',
    'The message was acknowledged despite the error',
    (isCorrect) => ({ deposit: (tools, amount) => increment(tools, amount).then(undefined, isCorrect ? undefined : () => undefined) }),
  ],
  [
    'has no retries, and marks its message before the work',
    'Wallets.deposit#1:fails-at-statement',
    'was redelivered after a crash',
    (isCorrect) => ({
      isIdempotent: false,
      maxReconsumeTimes: 0,
      deposit: (tools, amount) => {
        const work = async (run: Run) => {
          if ((await countEntries(run)) > 0) return;
          await book(run, amount);
          await increment({ ...tools, run }, amount);
        };
        return isCorrect ? tools.transaction(work) : work(tools.run);
      },
    }),
  ],
  [
    'saves and then sends',
    'act#1:fails-before-send',
    'Wrap the writes and the send in database.transaction()',
    (isCorrect) => ({
      act: async ({ run, send }) => {
        await book(run, 10);
        await send('deposits', 10).catch(async (error: unknown) => {
          if (isCorrect) await run('DELETE FROM entries');
          throw error;
        });
      },
    }),
  ],
];

function mutex(): Tools['lock'] {
  let tail = Promise.resolve();
  return () => new Promise((acquired) => void (tail = tail.then(() => new Promise<void>((release) => acquired(() => release())))));
}

function rehearseCode(library: Library, code: Code, options: Pick<RehearsalOptions<never>, 'only' | 'skip'>) {
  const { deposit = increment, act = ({ send }) => send('deposits', 10), isIdempotent = true, maxReconsumeTimes = 16 } = code;
  const idempotent: MethodDecorator = isIdempotent ? Idempotent() : () => undefined;
  let tools: Tools;
  class Wallets {
    @idempotent
    @RocketMQListener({ topic: 'deposits', group: 'deposits', maxReconsumeTimes })
    async deposit(amount: number) {
      await deposit(tools, amount);
    }

    @Idempotent()
    @RocketMQListener({ topic: 'refunds', group: 'refunds' })
    async refund(amount: number) {
      await increment(tools, amount);
    }
  }
  return rehearse({
    ...options,
    broker: { topics: ['deposits', 'refunds'] },
    log: () => undefined,
    app: async (testing) => {
      await execute(library, 'DELETE FROM entries', 'DELETE FROM wallets', 'INSERT INTO wallets VALUES (100)');
      // At SERIALIZABLE, the default of listeners in MySQL, most of these races cannot occur.
      const database = RocketMQDatabaseModule.forRoot({ adapter: library.adapter, createTables: true, isolationLevel: 'READ COMMITTED' });
      const imports = [RocketMQTestingModule.forRoot({ testing }), database];
      const app = await Test.createTestingModule({ imports, providers: [Wallets] }).compile();
      const { run, transactions } = library.ordinary;
      const send: Tools['send'] = (topic, amount) => app.get(RocketMQTemplate).send(topic, amount);
      const request = (amount: number) => app.get(RocketMQTemplate).sendAndReceive('deposits', amount, { timeoutMs: 30_000 });
      tools = {
        run,
        transaction: transactions[0] as Tools['transaction'],
        database: app.get(RocketMQDatabase),
        send,
        request,
        lock: mutex(),
      };
      app.useLogger(false);
      return app.init();
    },
    act: () => act(tools),
    observe: async () => ({
      balance: await numberOf(tools.run, 'SELECT balance FROM wallets'),
      entries: await select(library, 'SELECT amount FROM entries ORDER BY amount'),
    }),
  });
}

function describeJudgements(library: () => Library): void {
  it('accepts a race whose result is that of another order, if the test accepts reordering', async () => {
    const code: Code = { act: twoDeposits, deposit: ({ run }, amount) => run(`UPDATE wallets SET balance = ${amount}`) };
    const only = 'Wallets.deposit#2:interleaved';
    await expect(rehearseCode(library(), code, { only })).rejects.toThrow('were handled out of order');
    expect((await rehearseCode(library(), code, { only, skip: ({ fault }) => fault === 'overtaken' })).runs).toEqual([only]);
  });

  it('crashes the handler of a request at each step, and finds the write that does not commit with its reply', async () => {
    const act: Code['act'] = ({ request }) => request(10);
    const { runs } = await rehearseCode(library(), { act }, {});
    expect(runs).toEqual(['redelivered', 'concurrent', 'fails-at-statement', 'fails-at-end'].map((fault) => `Wallets.deposit#1:${fault}`));
    const deposit: Code['deposit'] = (tools, amount) => tools.database.outside(() => increment(tools, amount));
    await expect(rehearseCode(library(), { act, deposit }, { only: 'Wallets.deposit#1:fails-at-end' })).rejects.toThrow(
      'was redelivered after a crash, and the result changed:\n  result.balance is 120 instead of 110',
    );
  });

  it('injects no failure into a direct send that follows a complete operation with the outbox', async () => {
    const act = async ({ database, send, run }: Tools) => {
      await database.transaction(() => send('refunds', 3).then(() => book(run, 3)));
      await send('deposits', 10);
    };
    const { runs, result } = await rehearseCode(library(), { act }, { skip: ({ listener }) => listener !== 'act' });
    expect([runs, result]).toEqual([[], { balance: 113, entries: [{ amount: 3 }] }]);
  });

  it('counts the write of an HTTP request as a part of the scenario, but not that of a background job', async () => {
    const skip = ({ listener }: { listener: string }) => listener !== 'act';
    const write = async () => book(library().ordinary.run, 10);
    const after = (first: () => Promise<unknown>): Code => ({ act: ({ send }) => first().then(() => send('deposits', 10)) });
    expect((await rehearseCode(library(), after(AsyncResource.bind(write)), { skip })).runs).toEqual([]);

    const server = createServer(
      (_, response) =>
        void write().then(
          () => response.end(),
          () => response.destroy(),
        ),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const request = () => fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    const rehearsal = rehearseCode(library(), after(request), { skip }).finally(() => server.close().closeAllConnections());
    await expect(rehearsal).rejects.toThrow('a send failed after a write');
  });

  it('reports a connection that a listener keeps after an error, and frees its locks', async () => {
    type Connection = { query: Run; release(): void };
    const pool = library().adapter.pool as { connect?(): Promise<Connection>; promise(): { getConnection(): Promise<Connection> } };
    const deposit = async () => {
      const connection = await (pool.connect?.() ?? pool.promise().getConnection());
      for (const text of ['BEGIN', 'UPDATE wallets SET balance = 1', 'DELETE FROM entries', 'COMMIT']) await connection.query(text);
      connection.release();
    };
    await expect(
      rehearseCode(library(), { deposit, isIdempotent: false }, { only: 'Wallets.deposit#1:fails-at-statement' }),
    ).rejects.toThrow('a database connection was not released');
  });

  it('lets the listener of a message run before the write that follows its send', async () => {
    const deposit = ({ send, run }: Tools) => send('refunds', 3).then(() => run('UPDATE wallets SET balance = 0'));
    await expect(rehearseCode(library(), { deposit, isIdempotent: false }, { only: 'Wallets.deposit#1:slow-send' })).rejects.toThrow(
      'result.balance is 0 instead of 3',
    );
  });
}

export function describeRehearsals(dialect: DatabaseDialect, start: () => Promise<DatabaseServer>): void {
  let server: DatabaseServer;
  beforeAll(async () => {
    Logger.overrideLogger(false);
    server = await start();
  });
  afterAll(() => server.stop());

  describe.each(librariesOn(dialect, { postgres: ['driver', 'prisma'], mysql: ['driver'] }))('with %s', (name, open) => {
    const isThorough = name === 'driver' && (isLong || dialect === 'postgres');
    let library: Library;
    beforeAll(async () => {
      library = await open(dialect, server.url);
      await execute(library, 'CREATE TABLE IF NOT EXISTS wallets (balance int)', 'CREATE TABLE IF NOT EXISTS entries (amount int)');
    });
    afterAll(() => library.close());

    it.each([...FOR_EACH_LIBRARY, ...(isThorough ? FOR_ONE_LIBRARY : [])])(
      'reports code that %s, and passes its correction',
      async (_, only, report, code) => {
        await expect(rehearseCode(library, code(false), { only })).rejects.toThrow(report);
        expect((await rehearseCode(library, code(true), { only })).runs).toEqual([only]);
      },
    );

    it('passes code whose send follows its own transaction', async () => {
      const act: Code['act'] = ({ transaction, send }) =>
        transaction(async (run) => void (await book(run, 10), await send('deposits', 10)));
      const { runs } = await rehearseCode(library, { act, deposit: increment }, { skip: ({ fault }) => fault !== 'redelivered' });
      expect(runs).toEqual(['Wallets.deposit#1:redelivered']);
    });

    if (isThorough) describeJudgements(() => library);
  });

  describe('of what a transaction changes', () => describeTransactionEffects(dialect, () => server.url));
}
