// Sends in and around a transaction that is begun by hand.
import { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { EventBus } from '@nestjs/cqrs';
import type { Pool } from 'pg';
import type { QueryRunner } from 'typeorm';
import { signal } from '../../kit/listening.js';
import { decline, failing, KEY, WITHDRAWN, type Case, type Stage } from './catalogue.js';
import { read, Task, write, type Sql } from './sql-stage.js';

type Work = () => Promise<unknown>;
/** Begins a transaction, writes in it, runs the work, and rolls back. */
type Job = (stage: Sql, work: Work) => Promise<void>;

function rollBack(runner: QueryRunner): Promise<void> {
  return runner.rollbackTransaction().finally(() => runner.release());
}

async function begin({ source }: Sql): Promise<QueryRunner> {
  const runner = source.createQueryRunner();
  await runner.connect();
  await runner.startTransaction();
  return runner;
}

const service = (runner: QueryRunner) => setImmediate().then(() => write(runner));

const RUNNER_JOBS: Readonly<Record<string, Job>> = {
  'a connected runner': async ({ source }, work) => {
    const runner = source.createQueryRunner();
    await runner.connect();
    await runner.startTransaction();
    await write(runner.manager);
    await work();
    await rollBack(runner);
  },
  'a connected runner that goes to a service': async ({ source }, work) => {
    const runner = source.createQueryRunner();
    await runner.connect();
    await runner.startTransaction();
    await service(runner);
    await work();
    await rollBack(runner);
  },
  'a runner without connect()': async ({ source }, work) => {
    const runner = source.createQueryRunner();
    await runner.startTransaction();
    await write(runner.manager);
    await work();
    await rollBack(runner);
  },
  'a runner without connect() that looks something up first': async ({ source }, work) => {
    const runner = source.createQueryRunner();
    await runner.startTransaction();
    await setImmediate();
    await write(runner.manager);
    await work();
    await rollBack(runner);
  },
  'a handwritten BEGIN on a runner': async ({ source }, work) => {
    const runner = source.createQueryRunner();
    await runner.query('BEGIN');
    await write(runner);
    await work();
    await runner.query('ROLLBACK');
    await runner.release();
  },
};

const clientJob: Job = async ({ world }, work) => {
  const client = await (world.library.adapter.pool as Pool).connect();
  await client.query('BEGIN');
  await write(client);
  await work();
  await client.query('ROLLBACK');
  client.release();
};

/** The ways in which a request starts a job without awaiting it. */
const STARTS: Readonly<Record<string, (job: Work, stage: Stage) => unknown>> = {
  "Nest's EventBus": (job, { app }): unknown => app.get(EventBus).publish(new Task(job)),
  'an EventEmitter': (job) => new EventEmitter().on('placed', () => void job()).emit('placed'),
  'a call that is not awaited': (job) => void job(),
};

/** Runs the work while a job that it has started has written, and lets that job roll back afterwards. */
async function besideJob(start: (job: Work) => unknown, job: (work: Work) => Promise<void>, work: Work): Promise<void> {
  const written = signal();
  const finished = signal();
  const ended = signal();
  const pause = () => {
    written.fire();
    return finished.fired;
  };
  start(() => job(pause).then(ended.fire));
  await written.fired;
  await work();
  finished.fire();
  await ended.fired;
}

function jobCases(name: string, job: Job): Case<Sql>[] {
  const ofCallers = Object.entries(STARTS).map(([way, start]): Case<Sql> => [
    `a request that has started a failing job with ${name} through ${way}`,
    { delivered: ['a'] },
    (stage) =>
      besideJob(
        (run) => start(run, stage),
        (work) => job(stage, work),
        () => stage.send('a'),
      ),
  ]);
  const isCertain = !name.includes('service');
  const own: Case<Sql> = [`a rollback with ${name}`, WITHDRAWN, (stage) => job(stage, () => stage.send('a'))];
  return isCertain ? [own, ...ofCallers] : ofCallers;
}

export const clientCases: readonly Case<Sql>[] = jobCases('a client of pg', clientJob);

const connectedJob = RUNNER_JOBS['a connected runner'] as Job;

export const runnerCases: readonly Case<Sql>[] = [
  ...Object.entries(RUNNER_JOBS).flatMap(([name, job]) => jobCases(name, job)),
  [
    "Nest's pattern, in which the runner goes to a service that awaits first",
    WITHDRAWN,
    (stage) => (RUNNER_JOBS['a connected runner that goes to a service'] as Job)(stage, () => stage.send('a')),
  ],
  [
    'a runner without connect() that goes to a service that awaits first',
    { held: ['a'] },
    async ({ source, send }) => {
      const runner = source.createQueryRunner();
      await runner.startTransaction();
      await service(runner);
      await send('a');
      await rollBack(runner);
    },
  ],
  [
    'a send before the first statement of a connected runner',
    WITHDRAWN,
    async ({ source, send }) => {
      const runner = source.createQueryRunner();
      await runner.connect();
      await runner.startTransaction();
      await send('a');
      await write(runner);
      await rollBack(runner);
    },
  ],
  [
    'a send before the first statement of a runner without connect()',
    { held: ['a'] },
    async ({ source, send }) => {
      const runner = source.createQueryRunner();
      await runner.startTransaction();
      await send('a');
      await write(runner);
      await rollBack(runner);
    },
  ],
  [
    'a branch of Promise.all that awaits and then sends, beside the first write of a connected runner',
    { held: ['a'] },
    async ({ source, send }) => {
      const runner = source.createQueryRunner();
      await runner.connect();
      await runner.startTransaction();
      const written = signal<unknown>();
      await Promise.all([written.fired.then(() => send('a')), write(runner).then(written.fire)]);
      await rollBack(runner);
    },
  ],
  [
    'a branch of Promise.all that survives the rollback',
    { held: ['a'] },
    async (stage) => {
      const runner = await begin(stage);
      const ended = signal();
      await write(runner);
      const survivor = ended.fired.then(() => stage.send('a'));
      await failing(Promise.all([survivor, decline()]));
      await rollBack(runner);
      ended.fire();
      await survivor;
    },
  ],
  [
    'a report of the failure after the rollback',
    { delivered: ['a'] },
    (stage) => connectedJob(stage, setImmediate).then(() => stage.send('a')),
  ],
  [
    'a runner from a helper, which is used before the send',
    WITHDRAWN,
    async (stage) => {
      const runner = await begin(stage);
      await write(runner);
      await stage.send('a');
      await rollBack(runner);
    },
  ],
  [
    'a runner from a helper, which is used after the send',
    { held: ['a'] },
    async (stage) => {
      const runner = await begin(stage);
      await stage.send('a');
      await write(runner);
      await rollBack(runner);
    },
  ],
  [
    'a runner from a helper, which goes to a service that awaits first',
    { held: ['a'] },
    async (stage) => {
      const runner = await begin(stage);
      await service(runner);
      await stage.send('a');
      await rollBack(runner);
    },
  ],
  [
    'a runner from a helper, which is still unused when a second runner has come and gone',
    { held: ['a'] },
    async (stage) => {
      const runner = await begin(stage);
      const second = await begin(stage);
      await read(second);
      await second.commitTransaction();
      await second.release();
      await stage.send('a');
      await write(runner);
      await rollBack(runner);
    },
  ],
  [
    'a runner in which its helper has written, which is used before the send',
    WITHDRAWN,
    async (stage) => {
      const runner = await beginAndWrite(stage);
      await read(runner);
      await stage.send('a');
      await rollBack(runner);
    },
  ],
  // The second limit in the guide: code that has received a transaction from a helper is outside it until it has used it.
  [
    'a runner in which its helper has written, which is used after the send',
    { delivered: ['a'] },
    async (stage) => {
      const runner = await beginAndWrite(stage);
      await stage.send('a');
      await rollBack(runner);
    },
  ],
  [
    'a runner from a helper that awaits first, which is used after a send and a cancellation',
    { delivered: ['a'] },
    async (stage) => {
      const { timers, topic, send } = stage;
      await timers.set('unpaid', topic, 'expired', { delayMs: 3_600_000 });
      const runner = await setImmediate().then(() => begin(stage));
      await timers.cancel('unpaid');
      await send('a');
      await write(runner);
      await rollBack(runner);
      expect(await timers.get('unpaid')).toBeUndefined();
    },
  ],
  [
    'a runner from a helper that awaits first, which is used before a send and a cancellation',
    WITHDRAWN,
    async (stage) => {
      const { timers, topic, send } = stage;
      await timers.set('unpaid', topic, 'expired', { delayMs: 3_600_000 });
      const runner = await setImmediate().then(() => begin(stage));
      await write(runner);
      await timers.cancel('unpaid');
      await send('a');
      await rollBack(runner);
      expect(await timers.cancel('unpaid')).toBe(true);
    },
  ],
  [
    'a request that sends at once after it has started a job',
    { delivered: ['a'] },
    (stage) => Promise.all([connectedJob(stage, setImmediate), stage.send('a')]),
  ],
  [
    'a loop of jobs that send after their own commits, while earlier ones roll back',
    { delivered: ['0', '1', '2'] },
    async (stage) => {
      const finished = signal();
      const failures: Promise<void>[] = [];
      for (const name of ['0', '1', '2']) {
        const written = signal();
        const pause = () => {
          written.fire();
          return finished.fired;
        };
        failures.push(connectedJob(stage, pause));
        await written.fired;
        const runner = await begin(stage);
        await write(runner);
        await runner.commitTransaction();
        await runner.release();
        await stage.send(name, KEY);
      }
      finished.fire();
      await Promise.all(failures);
    },
  ],
  ...[true, false].map((isCommitted): Case<Sql> => [
    `a request that sends a key before and after the first write of a job that ${isCommitted ? 'commits' : 'fails'}`,
    isCommitted ? { delivered: ['before', 'after', 'last'] } : { delivered: ['after', 'last'], held: ['before'] },
    async ({ source, send }) => {
      const begun = signal();
      const sentBefore = signal();
      const written = signal();
      const sentAfter = signal();
      const job = async () => {
        const runner = source.createQueryRunner();
        await runner.connect();
        await runner.startTransaction();
        begun.fire();
        await sentBefore.fired;
        await write(runner);
        written.fire();
        await sentAfter.fired;
        await (isCommitted ? runner.commitTransaction() : runner.rollbackTransaction());
        await runner.release();
      };
      const ended = job();
      await begun.fired;
      await send('before', KEY);
      sentBefore.fire();
      await written.fired;
      await send('after', KEY);
      sentAfter.fire();
      await ended;
      await send('last', KEY);
    },
  ]),
  [
    'a transaction of the module that has started a failing job',
    { delivered: ['a'] },
    (stage) =>
      stage.database.transaction(() =>
        besideJob(
          (run) => void run(),
          (work) => connectedJob(stage, work),
          () => stage.send('a'),
        ),
      ),
  ],
];

async function beginAndWrite({ source }: Sql): Promise<QueryRunner> {
  const runner = source.createQueryRunner();
  await runner.connect();
  await runner.startTransaction();
  await write(runner);
  return runner;
}
