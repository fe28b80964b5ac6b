// Runs an application with RocketMQDatabaseModule of a release on PostgreSQL, MariaDB and MongoDB, until its tables have rows in every state.
// The tables are kept as statements that create them again. Those of MongoDB are commands in Extended JSON.
import { BSON, MongoClient } from 'mongodb';
import { createPool } from 'mysql2/promise';
import pg from 'pg';
import { startDatabase } from '../peers/start-database.mjs';
import { fillScene, observeScene, scenes } from './database-scenes.mjs';
import { identitiesOf, PLAN, sendCauses, startListeners } from './derived-ids.mjs';
import { coreOf, load, loadEntry } from './programs.mjs';

const CENTURY = 100 * 365 * 86_400_000;
/** The broker refuses larger bodies for good, and longer delays for the time being. */
const LIMITS = { maxMessageSize: 1500, timerMaxDelaySec: 1 };
const SENT = 'rocketmq_outbox_sent';
const TIMERS = 'rocketmq_outbox_timers';
const TABLES = ['rocketmq_idempotency', 'rocketmq_outbox', 'rocketmq_transactions'];

/** `literal` is an expression for the value of a column as SQL. */
const dialects = {
  postgres: {
    open: (url) => new pg.Pool({ connectionString: url }),
    adapter: 'pgAdapter',
    rows: async (pool, text) => (await pool.query(text)).rows,
    tables: TABLES,
    literal: (column) => `quote_nullable(${column}::text)`,
    ending: [`SELECT setval('rocketmq_outbox_position_seq', (SELECT max(position) FROM rocketmq_outbox))`],
  },
  mysql: {
    open: createPool,
    adapter: 'mysql2Adapter',
    rows: async (pool, text) => (await pool.query(text))[0],
    tables: [...TABLES, 'rocketmq_outbox_locks'],
    literal: (column, value) =>
      Buffer.isBuffer(value) ? `IFNULL(CONCAT('X''', HEX(${column}), ''''), 'NULL')` : `QUOTE(CAST(${column} AS CHAR))`,
    ending: [],
  },
};

/** The deliveries whose keys are stored: by message id, by business key, with a scope, too long for the column, expired, and after a lease. */
const DELIVERIES = [
  { group: 'by-id', messageId: '0A000001000000000000000000000001', payload: 'done', ttlMs: CENTURY },
  { group: 'by-id-expired', messageId: '0A000001000000000000000000000002', payload: 'expired', ttlMs: 1 },
  { group: 'by-key', isKeyed: true, payload: 'Order 7 ü', ttlMs: CENTURY },
  { group: 'by-scoped-key', isKeyed: true, scope: 'refunds', payload: 'order-7', ttlMs: CENTURY },
  { group: 'by-long-key', isKeyed: true, payload: 'long'.repeat(300), ttlMs: CENTURY },
  { group: 'leased', isKeyed: true, transaction: false, payload: 'finished', ttlMs: CENTURY },
];

/** The tables are read during this call, so they have the lease that a killed process leaves behind. */
const UNFINISHED = { group: 'leased-unfinished', isKeyed: true, transaction: false, payload: 'begun', ttlMs: CENTURY, isUnfinished: true };

/** Different messages with one id. The key of the first has its fingerprint, and the key of the second contains its own. */
const REUSED_IDS = [
  { group: 'reused-id', hasOwnStore: false },
  { group: 'reused-id-in-own-store', hasOwnStore: true },
].map((listener) => ({
  ...listener,
  messageId: '0A000001000000000000000000000003',
  fields: { tags: 'placed', keys: ['order-7', 'ü'], properties: { tenant: 'north' } },
  payloads: ['first', 'second'],
}));

async function handle({ nest, app, admin, eventually }, { group, messageId, fields, payloads }, idempotent, duringCall) {
  const producer = await app.get(nest.RocketMQConnection).producer();
  await admin.topics.createOrUpdate({ topic: group, readQueueNums: 1, writeQueueNums: 1 });
  let handled = 0;
  const handler = async () => {
    await duringCall?.();
    handled++;
  };
  await app.get(nest.RocketMQListenerRegistry).register({ id: group, topic: group, group, consumeFrom: 'first', idempotent, handler });
  for (const [at, payload] of payloads.entries()) {
    await producer.send({ topic: group, body: JSON.stringify(payload), ...fields }, { messageId });
    await eventually(() => handled > at);
  }
}

function deliver(scene, { payload, isKeyed, scope, ttlMs, transaction, ...delivery }, duringCall) {
  const idempotent = { ttlMs, scope, transaction, key: isKeyed ? (key) => key : undefined };
  return handle(scene, { ...delivery, payloads: [payload] }, idempotent, duringCall);
}

/** @returns the messages with reused ids */
async function fillKeys(scene, ownStore) {
  for (const delivery of DELIVERIES) await deliver(scene, delivery);
  const reusedIds = REUSED_IDS.filter(({ hasOwnStore }) => !hasOwnStore || ownStore !== undefined);
  for (const delivery of reusedIds) await handle(scene, delivery, { ttlMs: CENTURY, store: delivery.hasOwnStore ? ownStore : undefined });
  return reusedIds;
}

/** @returns the id of a committed transaction and of one that was rolled back */
async function fillLog({ nest, app }) {
  const ids = {};
  for (const state of ['commit', 'rollback']) {
    const work = (_transaction, { transactionId }) => {
      ids[state] = transactionId;
      if (state === 'rollback') throw new Error('rolled back');
    };
    const sent = app.get(nest.RocketMQDatabase).sendInTransaction({ destination: 'decided', payload: state }, work);
    await (state === 'commit' ? sent : sent.catch(() => undefined));
  }
  return ids;
}

function add({ nest, app }, topic, name, { padding, ...options } = {}) {
  const all = { keys: name, tag: 'placed', properties: { from: 'outbox' }, ...options };
  const outbox = app.get(nest.RocketMQOutbox);
  return app.get(nest.RocketMQDatabase).transaction((transaction) => outbox.add(transaction, topic, { name, padding }, all));
}

/** A message that waits for its next attempt and holds up its key, one that the relay has given up, and two that it holds for their delay. */
async function fillFailures(scene, rowsIn) {
  await scene.admin.topics.createOrUpdate({ topic: 'closed', readQueueNums: 1, writeQueueNums: 1, perm: 4 });
  await add(scene, 'closed', 'failed-once', { shardingKey: 'held' });
  await add(scene, 'released', 'given-up', { padding: '-'.repeat(LIMITS.maxMessageSize) });
  await add(scene, 'released', 'held-until-due', { shardingKey: 'open', delayMs: 30_000 });
  await add(scene, 'released', 'held-for-long', { shardingKey: 'open', delayMs: CENTURY });
  const isRefused = (row) => Boolean(row.last_error ?? row.lastError) || row.position < 0;
  await scene.eventually(async () => (await rowsIn('rocketmq_outbox')).filter(isRefused).length === 4);
}

async function fillWaiting(scene) {
  await add(scene, 'released', 'held-up', { shardingKey: 'held' });
  await add(scene, 'released', 'waits', { priority: 3 });
  await add(scene, 'released', 'first-of-key', { shardingKey: 'open' });
  await add(scene, 'released', 'second-of-key', { shardingKey: 'open' });
  await add(scene, 'released', 'delay-has-passed', { delayMs: 1 });
}

async function insertsOf({ tables, literal }, rows) {
  const inserts = [];
  for (const table of tables) {
    const all = await rows(`SELECT * FROM ${table}`);
    if (all.length === 0) throw new Error(`${table} is empty`);
    const columns = Object.keys(all[0]);
    const literals = columns.map((column) => `${literal(column, all.find((row) => row[column] !== null)?.[column])} AS ${column}`);
    for (const row of await rows(`SELECT ${literals.join(', ')} FROM ${table} ORDER BY 1`))
      inserts.push(`INSERT INTO ${table} (${columns.join(', ')}) VALUES (${Object.values(row).join(', ')})`);
  }
  return inserts;
}

function openSql(nest, name, url) {
  const dialect = dialects[name];
  const pool = dialect.open(url);
  const rows = (text) => dialect.rows(pool, text);
  return {
    tables: dialect.tables,
    adapter: () => nest[dialect.adapter](pool),
    rowsIn: (table) => rows(`SELECT * FROM ${table}`),
    dump: async (tables, options) => [
      ...nest.databaseSchema(name, {}, options),
      ...(await insertsOf({ ...dialect, tables }, rows)),
      ...dialect.ending,
    ],
    drop: () => rows(`DROP TABLE ${[...dialect.tables, TIMERS].join(', ')}`),
    close: () => pool.end(),
  };
}

function openMongoDb(nest, url) {
  const client = new MongoClient(url);
  const rowsIn = (name, options) => client.db().collection(name).find({}, options).toArray();
  const commandsOf = async (name) => [
    { createIndexes: name, indexes: await client.db().collection(name).indexes() },
    { insert: name, documents: await rowsIn(name, { promoteValues: false }) },
  ];
  const asText = (command) => BSON.EJSON.stringify(command, { relaxed: false });
  return {
    tables: [...TABLES, 'rocketmq_outbox_locks'],
    adapter: () => nest.mongodbAdapter(client),
    rowsIn,
    dump: async (names) =>
      (await Promise.all([...new Set([...TABLES, ...names])].map(commandsOf)))
        .flat()
        .filter(({ documents }) => documents?.length !== 0)
        .map(asText),
    drop: () => client.db().dropDatabase(),
    close: () => client.close(),
  };
}

/** Starts a cluster and opens the database. `run` starts an application on both, and closes it when `work` has ended. */
async function openBed(clone, name, url) {
  const nest = await loadEntry(clone, 'nest-rocketmq');
  const { RocketMQTesting } = await loadEntry(clone, 'nest-rocketmq/testing');
  const { NestFactory } = await load(clone, 'node_modules/@nestjs/core/index.js');
  const core = await coreOf(clone);
  const { eventually } = core.testing;
  const topics = ['decided', 'released', 'causes', 'effects', 'waiting'];
  const testing = await RocketMQTesting.start({ topics, broker: LIMITS });
  const storage = name === 'mongodb' ? openMongoDb(nest, url) : openSql(nest, name, url);
  const run = async (relay, work, { keepSentMs, ...options } = {}) => {
    const database = { adapter: storage.adapter(), createTables: true, transactionLogTtlMs: CENTURY, relay, keepSentMs };
    const connection = { namesrvAddr: testing.namesrvAddr, producer: { group: 'shop' }, ...options };
    const imports = [nest.RocketMQModule.forRoot(connection), nest.RocketMQDatabaseModule.forRoot(database)];
    const app = await NestFactory.createApplicationContext({ module: class App {}, imports }, { logger: false, abortOnError: false });
    return work({ nest, app, eventually, admin: app.get(nest.RocketMQConnection).unwrap().admin() }).finally(() => app.close());
  };
  return { ...storage, name, clone, core, nest, NestFactory, testing, run, close: () => Promise.all([storage.close(), testing.stop()]) };
}

async function recordOf({ name, clone, testing: { namesrvAddr }, tables, adapter, run, rowsIn, dump }) {
  const { SqlIdempotencyStore } = await loadEntry(clone, 'nest-rocketmq/idempotency-sql');
  await run({ backoffMs: CENTURY, backoffMaxMs: CENTURY }, (scene) => fillFailures(scene, rowsIn));
  await run(false, fillWaiting);
  await run(false, (scene) => add(scene, 'released', 'for-staging'), { client: { namespace: 'staging' } });
  const ownStore = name === 'mongodb' ? undefined : new SqlIdempotencyStore({ adapter: adapter() });
  const reusedIds = await run(false, (scene) => fillKeys(scene, ownStore));
  const transactions = await run(false, fillLog);
  let statements;
  await run(false, (scene) => deliver(scene, UNFINISHED, async () => (statements = await dump(tables))));
  return { statements, namesrvAddr, deliveries: [...DELIVERIES, UNFINISHED], reusedIds, transactions };
}

/** Sends that join a transaction outside a listener, so that their ids are not derived. */
function fillJoined({ nest, app }) {
  const template = app.get(nest.RocketMQTemplate);
  return app.get(nest.RocketMQDatabase).transaction(async () => {
    await template.send('waiting:placed', 'joined', { shardingKey: 'open' });
    await template.send('waiting', 'joined-with-chosen-id', { messageId: '0A000001000000000000000000000004' });
    await template.sendBatch('waiting', ['first-of-batch', 'second-of-batch']);
  });
}

/** The tables with `keepSentMs`, and the messages that the release sends for their kept and waiting rows. */
async function recoveryRecordOf({ core, testing, tables, run, rowsIn, dump }) {
  const options = { keepSentMs: CENTURY };
  const hasRows = (table, count) => core.testing.eventually(async () => (await rowsIn(table)).length === count);
  const fill = (table, plan) => async (scene) => {
    await startListeners(scene, plan);
    await hasRows(table, plan.causes.length * plan.listeners.flatMap(({ sends }) => sends).length);
  };
  const { namesrvAddr } = testing;
  await sendCauses(core, namesrvAddr, PLAN);
  await run({}, fill(SENT, PLAN), options);
  const listeners = [{ name: 'without-relay', ttlMs: CENTURY, sends: [{}, { isAdded: true }] }];
  await run(false, fill('rocketmq_outbox', { ...PLAN, topic: 'waiting', listeners }), options);
  await run(false, fillJoined, options);
  const statements = await dump([...tables.filter((table) => table !== 'rocketmq_transactions'), SENT], { keepSent: true });
  await run({}, () => hasRows('rocketmq_outbox', 0), options);
  const sentTo = async (topic) => identitiesOf(await testing.published(topic));
  return { statements, namesrvAddr, plan: PLAN, kept: await sentTo(PLAN.topic), waiting: await sentTo('waiting') };
}

/** The tables of each scene, and what the release does with them. */
async function sceneRecordsOf(bed) {
  const records = {};
  for (const [name, { tables }] of Object.entries(scenes)) {
    await bed.drop();
    const namesrvAddr = await fillScene(bed, name);
    const statements = await bed.dump(tables, { timers: tables.includes(TIMERS) });
    const found = await observeScene(bed, name, namesrvAddr);
    records[name] = { statements, namesrvAddr, found };
  }
  return records;
}

/** @returns the text of each file to keep, by its name */
export async function databaseOf(clone) {
  const files = new Map();
  for (const name of [...Object.keys(dialects), 'mongodb']) {
    const server = await startDatabase(name);
    let bed;
    try {
      bed = await openBed(clone, name, server.url);
      files.set(`${name}.json`, JSON.stringify(await recordOf(bed)));
      await bed.drop();
      files.set(`${name}-recovery.json`, JSON.stringify(await recoveryRecordOf(bed)));
      files.set(`${name}-scenes.json`, JSON.stringify(await sceneRecordsOf(bed)));
    } finally {
      await bed?.close();
      await server.stop();
    }
  }
  return files;
}
