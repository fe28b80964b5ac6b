// A transactional worker completes its jobs in the transaction of the handler, so pg-boss needs no idempotency keys.
import pg from 'pg';
import { PgBoss } from 'pg-boss';
import { BATCH_SIZE, listenersAfter, listenersOf } from './workload.mjs';

/** Each notification wakes all workers of a queue, so further workers mostly add fetches. A timeout would add a costly statement to each batch. */
const WORK = { transactional: true, batchSize: BATCH_SIZE, burstWhenBatchFull: true, localConcurrency: 1, transactionTimeoutSeconds: 0 };
/** The shortest polling interval is 500 ms, which would dominate a short turn. So without NOTIFY, the application wakes its workers this often. */
const WAKE_MS = 50;
/** The default with NOTIFY. Polls between the turns would be charged to the other contestants. */
const IDLE_POLL_SECONDS = 30;

/** Gives pg-boss the pool and the transactions of the application's library. A handler can set `onCommit` on its `db`. */
const adapterOf = ({ pool, begin }) => ({
  executeSql: (text, values) => pool.query(text, values),
  async beginTransaction() {
    const { client, write, commit } = await begin();
    const db = { executeSql: (text, values) => client.query(text, values), write };
    return {
      db,
      commit: () => commit().then(() => db.onCommit?.()),
      rollback: () => Promise.reject(new Error('a transaction of pg-boss has failed')),
    };
  },
  async listen(channel, onNotification) {
    const client = new pg.Client(pool.options).on('notification', ({ payload }) => onNotification(payload));
    await client.connect();
    await client.query(`LISTEN ${pg.escapeIdentifier(channel)}`);
    return { close: () => client.end() };
  },
});

export async function start({ firstTopic, notify }, library, ended) {
  const [database, listeners, workers] = [adapterOf(library), listenersAfter(firstTopic), []];
  const boss = await new PgBoss({ db: database, useListenNotify: notify, schedule: false }).on('warning', console.error).start();
  // `publish` would do the same, after a further query for the subscriptions.
  const send = async (db, topic, payloads) => {
    for (const { group } of listenersOf(topic))
      await (payloads.length === 1
        ? boss.send(group, payloads[0], { db })
        : boss.insert(
            group,
            payloads.map((data) => ({ data })),
            { db },
          ));
  };
  for (const { group } of listeners) await boss.createQueue(group, { notify, partition: true });
  for (const { group, next } of listeners) {
    const id = await boss.work(group, { ...WORK, pollingIntervalSeconds: IDLE_POLL_SECONDS }, async (jobs, db) => {
      const payloads = jobs.map(({ data }) => data);
      await db.write(group, payloads);
      if (next === undefined) db.onCommit = () => ended(payloads);
      else await send(db, next, payloads);
    });
    workers.push(id);
  }
  return {
    duringTurn: () => (notify ? undefined : setInterval(() => workers.forEach((id) => boss.notifyWorker(id)), WAKE_MS)),
    async request(payload) {
      const { db, commit } = await database.beginTransaction();
      await db.write(firstTopic, [payload]);
      await send(db, firstTopic, [payload]);
      await commit();
    },
    close: () => boss.stop(),
  };
}
