import { EventEmitter } from 'node:events';
import { pgAdapter } from '../adapters/pg.js';
import type { DatabaseDialect } from '../base/database-adapter.js';
import { TransactionRunner } from '../runner/transaction-runner.js';
import { OWN_STATEMENT } from '../base/interception.js';

const SQL_STATES: Record<string, string> = {
  'INSERT duplicate': '23000',
  'INSERT INTO t again': '23000',
  'INSERT deadlock': '40001',
  'SELECT n FROM missing': '42P01',
};

/** Records the statements that reach the server. `test/services/atomicity` checks what real servers do with them. */
class RecordingClient extends EventEmitter {
  readonly received: string[] = [];
  runningMax = 0;
  private running = 0;
  private isAborted = false;

  constructor(private readonly dialect: DatabaseDialect) {
    super();
  }

  async query(given: string) {
    const text = given.replace(OWN_STATEMENT, '');
    if (text === given || /rocketmq_(\d|statement)|set_config|advisory/.test(text))
      this.received.push(text.replace(/rocketmq_\d+/, 'inner').replace('rocketmq_', ''));
    this.runningMax = Math.max(this.runningMax, (this.running += 1));
    await new Promise((resolve) => setImmediate(resolve));
    this.running -= 1;
    // After an error, PostgreSQL accepts nothing but a rollback.
    const sqlState = this.isAborted && !text.startsWith('ROLLBACK') ? '25P02' : SQL_STATES[text];
    this.isAborted = sqlState !== undefined && this.dialect === 'postgres';
    if (sqlState !== undefined) throw Object.assign(new Error(`error ${sqlState}`), { sqlState, code: sqlState });
    return { rows: [] };
  }

  readonly release = () => undefined;
  readonly end = () => Promise.resolve();
}

function open(dialect: DatabaseDialect) {
  const client = new RecordingClient(dialect);
  const pool = { connect: () => Promise.resolve(client), query: (text: string) => client.query(text) };
  const runner = new TransactionRunner({ ...pgAdapter(pool), dialect }, { joinTransactions: true, connectionTimeoutMs: 1000 });
  return { client, pool, runner };
}

/** Two callers take a connection from the pool, and submit their statements in turn. Both catch every error, so only the gate prevents a commit. */
async function play(dialect: DatabaseDialect, script: string) {
  const { client, pool, runner } = open(dialect);
  const work = async () => {
    const [a, b] = [await pool.connect(), await pool.connect()];
    for (const step of script.split(', ')) await (step.startsWith('a') ? a : b).query(step.slice('a: '.length)).catch(() => undefined);
    a.release();
    b.release();
  };
  const outcome = await runner.run(work).then(() => 'committed', String);
  return { received: client.received.join(', '), outcome };
}

/** `onPostgres` replaces `received` where a write gets a savepoint of its own. */
const rows: { title: string; only?: DatabaseDialect; script: string; received: string; onPostgres?: string; outcome: string }[] = [
  {
    title: 'turns the BEGIN and COMMIT of an inner transaction into a savepoint and its release',
    script: 'a: BEGIN, a: INSERT 1, b: INSERT 2, a: COMMIT',
    received: 'BEGIN, SAVEPOINT inner, INSERT 1, INSERT 2, RELEASE SAVEPOINT inner, COMMIT',
    onPostgres: 'BEGIN, SAVEPOINT inner, INSERT 1, SAVEPOINT statement, INSERT 2, RELEASE SAVEPOINT inner, COMMIT',
    outcome: 'committed',
  },
  {
    title: 'ignores a ROLLBACK that follows a COMMIT',
    script: 'a: BEGIN, a: INSERT 1, a: COMMIT, a: ROLLBACK',
    received: 'BEGIN, SAVEPOINT inner, INSERT 1, RELEASE SAVEPOINT inner, COMMIT',
    outcome: 'committed',
  },
  {
    title: 'does not commit the writes of an abandoned inner transaction',
    script: 'a: BEGIN, a: INSERT 1',
    received: 'BEGIN, SAVEPOINT inner, INSERT 1, ROLLBACK',
    outcome: 'released its connection without committing',
  },
  {
    title: 'commits after a failed statement has been rolled back to a savepoint',
    script: 'a: SAVEPOINT s, a: INSERT duplicate, a: ROLLBACK TO SAVEPOINT s, b: INSERT 2',
    received: 'BEGIN, SAVEPOINT s, INSERT duplicate, ROLLBACK TO SAVEPOINT s, INSERT 2, COMMIT',
    onPostgres:
      'BEGIN, SAVEPOINT s, SAVEPOINT statement, INSERT duplicate, ROLLBACK TO SAVEPOINT statement, RELEASE SAVEPOINT statement, ROLLBACK TO SAVEPOINT s, SAVEPOINT statement, INSERT 2, COMMIT',
    outcome: 'committed',
  },
  {
    title: "refuses a rollback to a savepoint that would undo another caller's write",
    script: 'a: BEGIN, a: SAVEPOINT s, b: INSERT 2, a: ROLLBACK TO SAVEPOINT s, a: COMMIT',
    received: 'BEGIN, SAVEPOINT inner, SAVEPOINT s, INSERT 2, ROLLBACK',
    onPostgres: 'BEGIN, SAVEPOINT inner, SAVEPOINT s, SAVEPOINT statement, INSERT 2, ROLLBACK',
    outcome: 'code that ran in parallel',
  },
  {
    title: 'keeps track of a savepoint whose release the server has refused',
    only: 'postgres',
    script: 'a: BEGIN, a: SAVEPOINT s, b: INSERT 2, a: INSERT duplicate, a: RELEASE SAVEPOINT s, a: ROLLBACK TO SAVEPOINT s, a: COMMIT',
    received:
      'BEGIN, SAVEPOINT inner, SAVEPOINT s, SAVEPOINT statement, INSERT 2, RELEASE SAVEPOINT statement, INSERT duplicate, RELEASE SAVEPOINT s, ROLLBACK',
    outcome: 'code that ran in parallel',
  },
  {
    title: "withholds a release that would destroy another caller's savepoint",
    script: 'a: BEGIN, a: SAVEPOINT s, b: BEGIN, b: SAVEPOINT t, a: RELEASE SAVEPOINT s, b: RELEASE SAVEPOINT t, b: COMMIT, a: COMMIT',
    received:
      'BEGIN, SAVEPOINT inner, SAVEPOINT s, SAVEPOINT inner, SAVEPOINT t, RELEASE SAVEPOINT t, RELEASE SAVEPOINT inner, RELEASE SAVEPOINT inner, COMMIT',
    outcome: 'committed',
  },
  {
    title: 'reports a caught error of a read that has aborted the transaction',
    only: 'postgres',
    script: 'a: INSERT 1, b: SELECT n FROM missing',
    received: 'BEGIN, SAVEPOINT statement, INSERT 1, SELECT n FROM missing, ROLLBACK',
    outcome: 'PostgreSQL accepts no further statement',
  },
  {
    title: 'refuses a COMMIT inside a multi-statement query',
    script: 'a: INSERT 1; COMMIT',
    received: 'BEGIN, ROLLBACK',
    outcome: 'multi-statement query',
  },
  {
    title: 'refuses an inner transaction that needs a stricter isolation level',
    only: 'postgres',
    script: 'a: BEGIN ISOLATION LEVEL SERIALIZABLE, a: INSERT 1, a: COMMIT',
    received: 'BEGIN, ROLLBACK',
    outcome: 'cannot join one that runs at READ COMMITTED',
  },
  {
    title: 'commits after a caught error that has affected only its own statement',
    only: 'mysql',
    script: 'a: BEGIN, a: INSERT duplicate, a: ROLLBACK, b: INSERT 2',
    received: 'BEGIN, SAVEPOINT inner, INSERT duplicate, ROLLBACK TO SAVEPOINT inner, RELEASE SAVEPOINT inner, INSERT 2, COMMIT',
    outcome: 'committed',
  },
  {
    title: 'sends no further write after a deadlock',
    only: 'mysql',
    script: 'a: INSERT deadlock, b: INSERT 2',
    received: 'BEGIN, INSERT deadlock, ROLLBACK',
    outcome: 'error 40001',
  },
  {
    title: 'refuses an implicit commit after a write',
    only: 'mysql',
    script: 'a: INSERT 1, b: TRUNCATE TABLE t',
    received: 'BEGIN, INSERT 1, ROLLBACK',
    outcome: 'implicit commit',
  },
  {
    title: 'rolls an inner transaction back to its savepoint',
    script: 'a: BEGIN, a: INSERT 1, b: SELECT 1, a: ROLLBACK, a: ROLLBACK',
    only: 'mysql',
    received: 'BEGIN, SAVEPOINT inner, INSERT 1, SELECT 1, ROLLBACK TO SAVEPOINT inner, RELEASE SAVEPOINT inner, COMMIT',
    outcome: 'committed',
  },
  {
    title: 'sets no savepoint for an inner transaction without statements',
    script: 'a: BEGIN, a: ROLLBACK, b: BEGIN, b: COMMIT',
    received: 'BEGIN, COMMIT',
    outcome: 'committed',
  },
  {
    title: "refuses an inner rollback that would undo another connection's write",
    script: 'a: BEGIN, a: INSERT 1, b: BEGIN, b: INSERT 2, b: COMMIT, a: ROLLBACK',
    received: 'BEGIN, SAVEPOINT inner, INSERT 1, SAVEPOINT inner, INSERT 2, RELEASE SAVEPOINT inner, ROLLBACK',
    outcome: 'does not belong to it',
  },
  {
    title: 'holds back a write to a table in which an inner transaction has locks, and names the deadlock',
    script: 'a: BEGIN, a: SELECT n FROM "stock" FOR UPDATE, b: UPDATE public.stock SET n = 1, a: COMMIT',
    received: 'BEGIN, SAVEPOINT inner, SELECT n FROM "stock" FOR UPDATE, ROLLBACK',
    outcome: 'may have been waiting for that statement',
  },
  {
    title: 'refuses a write after a routine of another connection has passed the lock that protects it',
    only: 'mysql',
    script: 'a: BEGIN, a: SELECT n FROM t FOR UPDATE, b: SELECT deposit(id) FROM u, a: UPDATE t SET n = 1',
    received: 'BEGIN, SAVEPOINT inner, SELECT n FROM t FOR UPDATE, SELECT deposit(id) FROM u, ROLLBACK',
    outcome: 'could not make it wait',
  },
  {
    title: 'lets another connection insert into a table that an inner transaction has updated',
    only: 'mysql',
    script: 'a: BEGIN, a: UPDATE t SET n = 1, b: INSERT INTO t, a: COMMIT',
    received: 'BEGIN, SAVEPOINT inner, UPDATE t SET n = 1, INSERT INTO t, RELEASE SAVEPOINT inner, COMMIT',
    outcome: 'committed',
  },
  {
    title: "does not count another connection's harmless query as a write",
    only: 'mysql',
    script: 'a: BEGIN, a: INSERT 1, b: WITH c AS (SELECT now()) TABLE c, a: ROLLBACK',
    received:
      'BEGIN, SAVEPOINT inner, INSERT 1, WITH c AS (SELECT now()) TABLE c, ROLLBACK TO SAVEPOINT inner, RELEASE SAVEPOINT inner, COMMIT',
    outcome: 'committed',
  },
  {
    title: "refuses to roll back the row on which another connection's insert may have failed",
    only: 'mysql',
    script: 'a: BEGIN, a: INSERT INTO t, b: INSERT INTO t again, a: ROLLBACK',
    received: 'BEGIN, SAVEPOINT inner, INSERT INTO t, INSERT INTO t again, ROLLBACK',
    outcome: 'does not belong to it',
  },
  {
    title: 'refuses to reuse a temporary table that an inner COMMIT should have dropped',
    only: 'postgres',
    script: 'a: BEGIN, a: CREATE t ON COMMIT DROP, a: COMMIT, a: BEGIN, a: CREATE t ON COMMIT DROP',
    received: 'BEGIN, SAVEPOINT inner, CREATE t ON COMMIT DROP, RELEASE SAVEPOINT inner, SAVEPOINT inner, ROLLBACK',
    outcome: 'ON COMMIT clause',
  },
  {
    title: 'undoes only the failed statement after a caught error',
    only: 'postgres',
    script: 'a: INSERT duplicate, b: SELECT n FROM t',
    received:
      'BEGIN, SAVEPOINT statement, INSERT duplicate, ROLLBACK TO SAVEPOINT statement, RELEASE SAVEPOINT statement, SELECT n FROM t, COMMIT',
    outcome: 'committed',
  },
  {
    title: 'treats the COMMIT of an aborted inner transaction as a ROLLBACK',
    only: 'postgres',
    script: 'a: BEGIN, a: INSERT duplicate, a: COMMIT',
    received: 'BEGIN, SAVEPOINT inner, INSERT duplicate, ROLLBACK TO SAVEPOINT inner, RELEASE SAVEPOINT inner, COMMIT',
    outcome: 'committed',
  },
  {
    title: 'fails the whole transaction after a caught deadlock',
    script: 'a: BEGIN, a: INSERT deadlock, a: ROLLBACK, b: INSERT 2',
    received: 'BEGIN, SAVEPOINT inner, INSERT deadlock, ROLLBACK',
    outcome: 'error 40001',
  },
  {
    title: 'restores a local setting at the inner COMMIT',
    only: 'postgres',
    script: 'a: BEGIN, a: SET LOCAL ROLE staff, a: COMMIT',
    received: 'BEGIN, SAVEPOINT inner, SET LOCAL ROLE staff, SELECT set_config($1, $2, true), RELEASE SAVEPOINT inner, COMMIT',
    outcome: 'committed',
  },
  {
    title: 'refuses a local setting whose name it cannot know',
    only: 'postgres',
    script: 'a: BEGIN, a: SELECT set_config(name,value,true) FROM claims',
    received: 'BEGIN, SAVEPOINT inner, ROLLBACK',
    outcome: 'computed name',
  },
  {
    title: "refuses a statement under another connection's session settings",
    only: 'mysql',
    script: 'a: SET foreign_key_checks = 0, b: INSERT 1',
    received: 'BEGIN, SET foreign_key_checks = 0, ROLLBACK',
    outcome: 'made for another connection',
  },
  {
    title: 'refuses a named lock, but not a text that mentions one',
    only: 'mysql',
    script: `a: INSERT 'it\\'s GET_LOCK(1)', a: SELECT GET_LOCK('stock',10)`,
    received: `BEGIN, INSERT 'it\\'s GET_LOCK(1)', ROLLBACK`,
    outcome: 'would be released before the commit',
  },
  {
    title: "refuses to return the id of another connection's insert",
    only: 'mysql',
    script: 'a: INSERT 1, b: INSERT 2, a: SELECT LAST_INSERT_ID()',
    received: 'BEGIN, INSERT 1, INSERT 2, ROLLBACK',
    outcome: 'LAST_INSERT_ID()',
  },
];

describe.each(['postgres', 'mysql'] as const)('the statement gate on %s', (dialect) => {
  it.each(rows.filter(({ only = dialect }) => only === dialect))('$title', async ({ script, received, onPostgres = received, outcome }) => {
    const result = await play(dialect, script);
    expect(result.received).toBe(dialect === 'postgres' ? onPostgres : received);
    expect(result.outcome).toContain(outcome);
  });

  it('runs hooks in order after the end, and discards the afterCommit hooks of a rolled-back inner transaction', async () => {
    const { client, runner } = open(dialect);
    const log = (text: string) => () => client.received.push(text);
    const inner = async () => {
      await runner.afterCommit(log('discarded'));
      await runner.afterCompletion(log('unlocked'));
      throw new Error('sold out');
    };
    await runner.run(async () => {
      await runner.afterCommit(() => Promise.reject(new Error('the cache is down')));
      await runner.afterCommit(() => new Promise(() => undefined));
      await runner.runOrJoin(inner, {}).catch(String);
      await runner.afterCommit(log('notified'));
    });
    expect(client.received.splice(0).slice(-3)).toEqual(['COMMIT', 'unlocked', 'notified']);
    await expect(runner.run(inner)).rejects.toThrow('sold out');
    await runner.afterCommit(log('at once'));
    expect(client.received).toEqual(['BEGIN', 'ROLLBACK', 'unlocked', 'at once']);
  });

  it('sends statements one at a time, and commits only after those that were not awaited', async () => {
    const { client, pool, runner } = open(dialect);
    await runner.run(() => Promise.race([1, 2, 3].map((value) => pool.query(`INSERT ${value}`))));
    const received = {
      postgres:
        'BEGIN, SAVEPOINT statement, INSERT 1, SAVEPOINT statement_further, INSERT 2, SAVEPOINT statement_further, INSERT 3, COMMIT',
      mysql: 'BEGIN, INSERT 1, INSERT 2, INSERT 3, COMMIT',
    };
    expect([client.received.join(', '), client.runningMax]).toEqual([received[dialect], 1]);
  });

  it('refuses a statement on the transaction object after the commit', async () => {
    const { client, runner } = open(dialect);
    const transaction = await runner.run((opened) => Promise.resolve(opened));
    await expect(transaction.query('INSERT 1')).rejects.toThrow('has already committed');
    expect(client.received).toEqual(['BEGIN', 'COMMIT']);
  });
});
