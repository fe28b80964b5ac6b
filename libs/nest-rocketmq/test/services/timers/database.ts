// The databases of the timers' tests, each with a journal whose entries commit together with the application's transaction.
import { MongoClient } from 'mongodb';
import { createPool } from 'mysql2/promise';
import pg from 'pg';
import {
  mongodbAdapter,
  mysql2Adapter,
  pgAdapter,
  type DatabaseAdapter,
  type DatabaseDialect,
  type RocketMQDatabaseModule,
} from '../../../src/index.js';
import { builders } from '../database/builders.js';
import { namedLibraries, usesBuilders } from '../database/versions.js';

export type DatabaseKind = 'postgres' | 'mysql' | 'mongodb';

export interface TestDatabase {
  readonly adapter: Parameters<typeof RocketMQDatabaseModule.forRoot>[0]['adapter'];
  /** Deletes all tables, and creates an empty journal. */
  reset(): Promise<unknown>;
  drop(table: string): Promise<unknown>;
  note(entry: string): Promise<unknown>;
  /** The bodies in the journal, or in one of the module's tables. */
  bodies(table: string): Promise<string[]>;
  /** How many statements or commands the adapter has sent. */
  queries(): number;
  /** MongoDB would keep the locks of a killed process for a minute. */
  releaseLocksOf?(pid: number | undefined): Promise<unknown>;
  close(): Promise<unknown>;
}

const TABLES = ['idempotency', 'transactions', 'outbox', 'outbox_locks', 'outbox_sent', 'outbox_timers'].map((name) => `rocketmq_${name}`);

function inSql(adapter: DatabaseAdapter<unknown>, query: (text: string) => Promise<unknown>, close: () => Promise<void>): TestDatabase {
  let queries = 0;
  const send = adapter.query.bind(adapter);
  adapter.query = (...call) => ((queries += 1), send(...call));
  return {
    adapter,
    queries: () => queries,
    reset: () => query(`DROP TABLE IF EXISTS journal, ${TABLES.join()}`).then(() => query('CREATE TABLE journal (body text)')),
    drop: (table) => query(`DROP TABLE ${table}`),
    note: (entry) => query(`INSERT INTO journal VALUES ('${entry}')`),
    bodies: async (table) => ((await query(`SELECT body FROM ${table}`)) as { body: unknown }[]).map(({ body }) => String(body)),
    close,
  };
}

/** With TEST_LIBRARIES=builders, the tests run with the first library that it names. */
async function openBuilder(dialect: DatabaseDialect, url: string): Promise<TestDatabase> {
  const [name = 'knex'] = namedLibraries ?? [];
  const { adapter, ordinary, close } = await builders[name as keyof typeof builders](dialect, url);
  const query = async (text: string) => {
    const result = await ordinary.run(text);
    return (result as { rows?: unknown }).rows ?? result;
  };
  return inSql(adapter, query, close);
}

export async function openDatabase(kind: DatabaseKind, url: string): Promise<TestDatabase> {
  if (usesBuilders && kind !== 'mongodb') return openBuilder(kind, url);
  if (kind === 'postgres') {
    const pool = new pg.Pool({ connectionString: url });
    return inSql(
      pgAdapter(pool),
      async (text) => (await pool.query<object>(text)).rows,
      () => pool.end(),
    );
  }
  if (kind === 'mysql') {
    const pool = createPool(url);
    return inSql(
      mysql2Adapter(pool),
      async (text) => (await pool.query(text))[0],
      () => pool.end(),
    );
  }
  const client = await MongoClient.connect(url, { monitorCommands: true, appName: String(process.pid) });
  let queries = 0;
  client.on('commandStarted', () => (queries += 1));
  const db = client.db();
  return {
    adapter: mongodbAdapter(client),
    queries: () => queries,
    reset: () => db.dropDatabase().then(() => db.createCollection('journal')),
    drop: (table) => db.dropCollection(table),
    note: (body) => db.collection('journal').insertOne({ body }),
    bodies: async (table) => (await db.collection(table).find({}, { promoteBuffers: true }).toArray()).map(({ body }) => String(body)),
    async releaseLocksOf(pid) {
      const admin = client.db('admin');
      const open = [{ $currentOp: { idleSessions: true } }, { $match: { appName: String(pid), transaction: { $exists: true } } }];
      for await (const { lsid } of admin.aggregate<{ lsid: { id: unknown } }>(open))
        await admin.command({ killSessions: [{ id: lsid.id }] });
    },
    close: () => client.close(),
  };
}
