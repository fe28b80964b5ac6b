import 'reflect-metadata';
import { Injectable, Logger, type LoggerService, type ModuleMetadata } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { eventually } from 'rocketmq-core/internal/testing';
import {
  Idempotent,
  Reject,
  RocketMQConnection,
  RocketMQDeadLetters,
  RocketMQListener,
  RocketMQListenerRegistry,
} from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { getQueueToken, InjectQueue, Queue, RocketMQQueueModule } from '../recipes/bullmq-queue.js';
import { Arrivals } from '../kit/listening.js';
import { FailedMails } from '../recipes/bullmq-failed.js';
import { CurrentJob, jobId, UnrecoverableError, type Job } from '../recipes/bullmq-job.js';
import { Mailer, MailProcessor } from '../recipes/bullmq-processor.js';

@Injectable()
class Billing {
  constructor(@InjectQueue('invoices') readonly queue: Queue<{ orderId: string }, void, 'write'>) {}
}

@Injectable()
class Invoices {
  readonly written: string[] = [];

  @Idempotent({ key: (_, context) => jobId(context), coalesce: true })
  @RocketMQListener({ topic: 'invoices', group: 'invoices', consumeFrom: 'first' })
  process(@CurrentJob() job: Job<{ orderId: string }, void, 'write'>) {
    this.written.push(`${job.id} for order ${job.data.orderId}`);
  }
}

/** Records the jobs of the queue `mail`, whatever their names are. */
@Injectable()
class AnyMail {
  readonly jobs = new Arrivals<Job>();

  @RocketMQListener({ topic: 'mail', group: 'mail', consumeFrom: 'first', loadBalancing: 'message', concurrency: 1, maxReconsumeTimes: 2 })
  process(@CurrentJob() job: Job) {
    this.jobs.add(job);
  }
}

// recipes.ci.spec.ts checks that the pages in docs/recipes show these files.
describe('the guide for BullMQ users', () => {
  let testing: RocketMQTesting;
  let apps: TestingModule[];
  let jobLog: string[];
  let queueWarnings: string[];

  beforeAll(() => {
    Logger.overrideLogger(false);
  });

  beforeEach(async () => {
    testing = await RocketMQTesting.start({ topics: ['mail', 'invoices'] });
    [apps, jobLog, queueWarnings] = [[], [], []];
  });

  afterEach(async () => {
    for (const app of apps) await app.close();
    await testing.stop();
  });

  async function start(metadata: ModuleMetadata): Promise<TestingModule> {
    const ignore = () => undefined;
    const log = (text: string, context?: string) => context?.startsWith('Job ') === true && jobLog.push(text);
    const warn = (text: string, context?: string) => context?.startsWith('Queue ') === true && queueWarnings.push(text);
    const app = await Test.createTestingModule(metadata)
      .setLogger({ log, warn, error: ignore } satisfies LoggerService)
      .compile();
    apps.push(app);
    return app.init();
  }

  async function startQueue(providers: ModuleMetadata['providers'] = [], options: object = {}) {
    const imports = [
      RocketMQTestingModule.forRoot({ testing, standInDatabase: true }),
      RocketMQQueueModule.registerQueue({ name: 'mail', ...options }),
    ];
    const app = await start({ imports, providers });
    return { app, queue: app.get<Queue>(getQueueToken('mail')) };
  }

  const startMails = (welcome: Mailer['welcome']) => startQueue([MailProcessor, { provide: Mailer, useValue: { welcome } }]);

  it('retries a job with exponential backoff, and gives up after its attempts', async () => {
    const calls = new Arrivals<string>();
    const { queue } = await startMails((to) => {
      calls.add(to);
      return Promise.reject(new Error('the mail server is busy'));
    });
    await queue.add('welcome', { to: 'ada@example.org' });
    for (const [index, backoffMs] of [2000, 4000].entries()) {
      await calls.atLeast(index + 1);
      await testing.drain();
      await testing.advance(backoffMs + 2000);
    }
    await testing.waitFor('%DLQ%mail');
    expect(calls.items).toEqual(Array(3).fill('ada@example.org'));
    expect(jobLog).toEqual(['welcome, attempt 1', 'welcome, attempt 2', 'welcome, attempt 3']);
  });

  it('does not retry after an UnrecoverableError', async () => {
    const { app, queue } = await startMails(() => Promise.resolve());
    await queue.add('welcome', {});
    await testing.waitFor('%DLQ%mail');
    const { letters } = await app.get(RocketMQDeadLetters).peek('mail');
    expect(letters).toMatchObject([{ tag: 'welcome', failures: 1, reason: 'threw: no address' }]);
  });

  it('delays a job, and removes one that still waits', async () => {
    const sent = new Arrivals<string>();
    const { queue } = await startMails((to) => Promise.resolve(sent.add(to)));
    const { id } = await queue.add('welcome', { to: 'bob@example.org' }, { delay: 60_000 });
    expect([await queue.remove(id), await queue.remove(id)]).toEqual([1, 0]);
    await queue.add('welcome', { to: 'ada@example.org' }, { delay: 60_000 });
    await testing.drain();
    expect(sent.items).toEqual([]);
    await testing.advance(62_000);
    await sent.atLeast(1);
    await testing.drain();
    expect(sent.items).toEqual(['ada@example.org']);
    expect(queueWarnings).toEqual([]);
  });

  it('keeps a job for longer than its attempts last, until its name is deployed', async () => {
    const old = await startMails(() => Promise.resolve());
    await old.queue.add('mail.reminder', { to: 'ada@example.org' });
    for (let round = 0; round < 4; round += 1) {
      await testing.drain();
      await testing.advance(62_000);
    }
    await testing.drain();
    // The application stays open, because its stand-in database has the timer.
    await old.app.get(RocketMQListenerRegistry).stop('mail');
    const { jobs } = (await startQueue([AnyMail])).app.get(AnyMail);
    await testing.advance(62_000);
    await jobs.atLeast(1);
    await testing.drain();
    expect(jobs.items).toMatchObject([{ name: 'mail.reminder', data: { to: 'ada@example.org' }, attemptsMade: 0, opts: { attempts: 3 } }]);
  });

  it('runs the jobs with lower priority numbers first', async () => {
    const { app, queue } = await startQueue();
    const { topics } = (await app.get(RocketMQConnection).start()).admin();
    await topics.createOrUpdate({
      topic: 'mail',
      readQueueNums: 8,
      writeQueueNums: 8,
      attributes: new Map([['+message.type', 'PRIORITY']]),
    });
    for (const priority of [3, 1000, 1, 6, 0]) await queue.add('welcome', priority, { priority });
    const { jobs } = (await startQueue([AnyMail])).app.get(AnyMail);
    await jobs.atLeast(5);
    expect(jobs.items.map(({ data }): unknown => data)).toEqual([0, 1, 3, 6, 1000]);
    expect(queueWarnings).toEqual([]);
  });

  it.each([
    [[], ['attempts', 'jobId']],
    [['attempts', 'jobId'], []],
  ])('warns once about the options that are left to the listener, except for %j', async (handled, named) => {
    const { queue } = await startQueue([], { prefix: 'shop', handled, defaultJobOptions: { removeOnComplete: true } });
    const options = { jobId: 'a', attempts: 3, lifo: undefined, keepLogs: 5, priority: 1 };
    for (const delay of [1000, 0, 0]) await queue.add('welcome', {}, { ...options, delay });
    expect(queueWarnings.map((text) => text.split(' ')[0])).toEqual(named);
  });

  it.each<[object, string]>([
    [{ lifo: true }, 'lifo'],
    [{ parent: { id: '1', queue: 'orders' } }, 'parent'],
    [{ repeat: { every: 1000, limit: 3 } }, 'limit'],
    [{ repeat: { pattern: '* * * * *', endDate: new Date() } }, 'endDate'],
    [{ deduplication: { id: 'a', ttl: 5000 } }, 'deduplication with a ttl'],
  ])('refuses %j', async (options, reason) => {
    const { queue } = await startQueue();
    await expect(queue.add('welcome', {}, options)).rejects.toThrow(`does not support ${reason}`);
  });

  it('keeps or replaces a delayed job with the same deduplication id, and finds it until it runs', async () => {
    const { app, queue } = await startQueue([AnyMail]);
    for (const edit of [1, 2]) {
      await queue.add('kept', edit, { delay: 5000, deduplication: { id: 'a' } });
      await queue.add('replaced', edit, { delay: 5000, deduplication: { id: 'b', ttl: 5000, extend: true, replace: true } });
    }
    expect([await queue.getJob('a'), await queue.getJob('b')]).toMatchObject([
      { name: 'kept', data: 1 },
      { name: 'replaced', data: 2 },
    ]);
    await testing.advance(6000);
    await testing.drain();
    expect([app.get(AnyMail).jobs.items.length, await queue.getJob('a'), queueWarnings]).toEqual([2, undefined, []]);
  });

  it('runs a job with repeat only at its times, however often it is added, until it is removed', async () => {
    const { app, queue } = await startQueue([AnyMail]);
    const repeat = { every: 3_600_000 };
    await queue.add('purge', {}, { repeat: { pattern: '0 2 29 2 *' } });
    await queue.add('sweep', {}, { repeat });
    await queue.add('sweep', {}, { repeat });
    await testing.advance(repeat.every);
    expect(await queue.removeRepeatable('sweep', repeat)).toBe(true);
    await testing.drain();
    expect(app.get(AnyMail).jobs.items).toMatchObject([{ name: 'sweep' }]);
  });

  it('gives a job that has failed for good to its hook', async () => {
    const welcome = () => Promise.reject(new UnrecoverableError('unknown address'));
    const { queue } = await startQueue([MailProcessor, FailedMails, { provide: Mailer, useValue: { welcome } }]);
    await queue.add('welcome', { to: 'ada@example.org' });
    await eventually(() => testing.advance(1000).then(() => queueWarnings.length > 0));
    expect(queueWarnings).toEqual(['no mail was sent to ada@example.org']);
  });

  it('lets waiting jobs with one id share a call, even if it contains spaces, and frees the id afterwards', async () => {
    const app = await start({
      imports: [RocketMQTestingModule.forRoot({ testing, standInDatabase: true }), RocketMQQueueModule.registerQueue({ name: 'invoices' })],
      providers: [Invoices, Billing],
    });
    const [{ queue }, { written }, registry] = [app.get(Billing), app.get(Invoices), app.get(RocketMQListenerRegistry)];
    const job = { name: 'write', data: { orderId: '7' }, opts: { jobId: 'invoice 7', attempts: 5 } } as const;
    await registry.pause('invoices');
    const [first] = await queue.addBulk([job, job, { name: 'write', data: { orderId: '8' }, opts: { jobId: 'invoice 8', delay: -5 } }]);
    const delayed = await queue.add('write', { orderId: '9' }, { delay: 60_000.5 });
    await registry.resume('invoices').then(() => testing.drain());
    expect([first?.id, written.splice(0).sort()]).toEqual(['invoice 7', ['invoice 7 for order 7', 'invoice 8 for order 8']]);

    await queue.addBulk([job]);
    await testing.advance(62_000);
    await testing.drain();
    expect(written).toEqual(['invoice 7 for order 7', `${delayed.id} for order 9`]);
    expect((await testing.published('invoices')).map(({ tag }) => tag)).toEqual(Array(5).fill('write'));
  });

  it('runs a repeated job at once, and then at its interval until its scheduler is removed', async () => {
    const { app, queue } = await startQueue([AnyMail]);
    const upsert = () => queue.upsertJobScheduler('digest', { every: 10_000 }, { data: { to: 'ada@example.org' } });
    await upsert().then(() => testing.drain());
    await upsert();
    await testing.advance(21_000);
    expect(await queue.removeJobScheduler('digest')).toBe(true);
    await testing.advance(10_000);
    await testing.drain();
    expect(app.get(AnyMail).jobs.items).toMatchObject(Array(3).fill({ name: 'digest', data: { to: 'ada@example.org' } }));
  });

  it('counts the waiting and the failed jobs of a queue', async () => {
    const imports = [
      RocketMQTestingModule.forRoot({ testing, standInDatabase: true }),
      RocketMQQueueModule.registerQueue({ name: 'exports' }),
    ];
    await testing.createTopic('exports');
    const queue = (await start({ imports })).get<Queue>(getQueueToken('exports'));
    await queue.add('write', {});
    expect(await queue.getJobCounts()).toEqual({ waiting: 1, failed: 0 });
    class Exports {
      @RocketMQListener({ topic: 'exports', group: 'exports', consumeFrom: 'first', loadBalancing: 'message' })
      process() {
        return Reject('no data');
      }
    }
    await start({ imports: [RocketMQTestingModule.forRoot({ testing })], providers: [Exports] });
    await testing.waitFor('%DLQ%exports');
    await testing.drain();
    expect(await queue.getJobCounts()).toEqual({ waiting: 0, failed: 1 });
  });
});
