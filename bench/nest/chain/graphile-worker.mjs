// A job is completed after its task, and may therefore run again. Each task saves the id of its job together with its writes.
import { Logger, run } from 'graphile-worker';
import { listenersAfter, listenersOf, WORKERS } from './workload.mjs';

/** The sizes are those of https://worker.graphile.org/docs/performance, and the delay is the one that the reference of the option advises. */
const worker = { concurrentJobs: WORKERS, localQueue: { size: 500 }, completeJobBatchDelay: 250, failJobBatchDelay: 250 };
const CLAIM = { name: 'claim', text: 'INSERT INTO handled_jobs VALUES ($1) ON CONFLICT DO NOTHING' };
const ADD = {
  name: 'add',
  text: 'SELECT 1 FROM graphile_worker.add_jobs(ARRAY(SELECT json_populate_recordset(NULL::graphile_worker.job_spec, $1)))',
};

export async function start({ firstTopic }, { pool, begin }, ended) {
  pool.on('error', console.error).on('connect', (client) => client.on('error', console.error));
  await pool.query('CREATE TABLE handled_jobs (id bigint PRIMARY KEY)');
  const complete = async ({ client, write, commit }, step, next, payload) => {
    await write(step, [payload]);
    const jobs = listenersOf(next).map(({ group }) => ({ identifier: group, payload }));
    if (jobs.length > 0) await client.query({ ...ADD, values: [JSON.stringify(jobs)] });
    await commit();
    if (next === undefined) ended([payload]);
  };
  const taskOf =
    ({ group, next }) =>
    async (payload, { job }) => {
      const transaction = await begin();
      const { rowCount } = await transaction.client.query({ ...CLAIM, values: [job.id] });
      await (rowCount === 1 ? complete(transaction, group, next, payload) : transaction.commit());
    };
  const runner = await run({
    pgPool: pool,
    preset: { worker },
    taskList: Object.fromEntries(listenersAfter(firstTopic).map((listener) => [listener.group, taskOf(listener)])),
    crontab: '',
    noHandleSignals: true,
    logger: new Logger(() => (level, message) => level === 'error' && console.error(message)),
  });
  return { request: async (payload) => complete(await begin(), firstTopic, firstTopic, payload), close: () => runner.stop() };
}
