import 'reflect-metadata';
import { Injectable, Logger, type LoggerService, type ModuleMetadata } from '@nestjs/common';
import { ScheduleModule, SchedulerRegistry } from '@nestjs/schedule';
import { Test, type TestingModule } from '@nestjs/testing';
import { eventually } from 'rocketmq-core/testing';
import { RocketMQDeadLetters, RocketMQTemplate } from '../src/index.js';
import { Reject, RocketMQListener } from '../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../testing/index.js';
import { getQueueToken, InjectQueue, Queue, RocketMQQueueModule } from './recipes/bullmq-queue.js';
import { Arrivals } from './listening.js';
import { Invoices } from './recipes/bullmq-job-ids.js';
import { Mailer, MailProcessor, Mails } from './recipes/bullmq-processor.js';
import { Reports } from './recipes/periodic-job.js';

@Injectable()
class Billing {
  constructor(@InjectQueue('invoices') readonly queue: Queue<{ orderId: string }>) {}
}

// recipes.spec.ts checks that the pages in docs/recipes show these files.
describe('the guide for BullMQ users', () => {
  let testing: RocketMQTesting;
  let apps: TestingModule[];
  let jobLog: string[];
  let queueWarnings: string[];

  beforeAll(() => {
    Logger.overrideLogger(false);
  });

  beforeEach(async () => {
    testing = await RocketMQTesting.start({ topics: ['mail', 'invoices', 'reports'], broker: { recallMessageEnable: true } });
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

  const startMails = (send: Mailer['send']) =>
    start({
      imports: [RocketMQTestingModule.forRoot({ testing })],
      providers: [MailProcessor, Mails, { provide: Mailer, useValue: { send } }],
    });

  it('retries a job with exponential backoff, and gives up after its attempts', async () => {
    const calls = new Arrivals<string>();
    const app = await startMails((template, to) => {
      calls.add(`${template} ${to}`);
      return Promise.reject(new Error('the mail server is busy'));
    });
    await app.get(Mails).welcome('ada@example.org');
    for (const [index, backoffMs] of [2000, 4000].entries()) {
      await calls.atLeast(index + 1);
      await testing.drain();
      await testing.advance(backoffMs + 2000);
    }
    await testing.waitFor('%DLQ%mail');
    expect(calls.items).toEqual(Array(3).fill('welcome ada@example.org'));
    expect(jobLog).toEqual(['attempt 1 of 3', 'attempt 2 of 3', 'attempt 3 of 3']);
  });

  it('does not retry after an UnrecoverableError', async () => {
    const app = await startMails(() => Promise.resolve());
    const { messageId } = await app.get(RocketMQTemplate).send('mail', { to: 'nobody' }, { tag: 'mail.welcome' });
    await testing.waitFor('%DLQ%mail');
    const { letters } = await app.get(RocketMQDeadLetters).peek('mail');
    expect(letters).toMatchObject([{ tag: 'mail.welcome', failures: 1, reason: `threw: job ${messageId} has no address` }]);
  });

  it('delays a job, and removes one that still waits', async () => {
    const sent = new Arrivals<string>();
    const mails = (await startMails((template, to) => Promise.resolve(sent.add(`${template} ${to}`)))).get(Mails);
    await mails.cancel((await mails.remind('bob@example.org')) ?? '');
    await mails.remind('ada@example.org');
    await testing.drain();
    expect(sent.items).toEqual([]);
    await testing.advance(62_000);
    await sent.atLeast(1);
    await testing.drain();
    expect(sent.items).toEqual(['reminder ada@example.org']);
  });

  it('runs a job id once', async () => {
    const app = await start({ imports: [RocketMQTestingModule.forRoot({ testing, standInDatabase: true })], providers: [Invoices] });
    const invoices = app.get(Invoices);
    for (const orderId of ['7', '7', '8']) await invoices.request(orderId);
    await testing.drain();
    expect(await testing.published('invoices')).toHaveLength(3);
    expect(invoices.written.sort()).toEqual(['invoice-7 for order 7', 'invoice-8 for order 8']);
  });

  it('keeps the calls to queue.add, with job ids that contain spaces and with computed delays', async () => {
    const app = await start({
      imports: [RocketMQTestingModule.forRoot({ testing, standInDatabase: true }), RocketMQQueueModule.registerQueue({ name: 'invoices' })],
      providers: [Invoices, Billing],
    });
    const [{ queue }, { written }] = [app.get(Billing), app.get(Invoices)];
    const job = await queue.add('write', { orderId: '7' }, { jobId: 'invoice 7', attempts: 5 });
    await queue.add('write', { orderId: '7' }, { jobId: 'invoice 7', attempts: 5 });
    await queue.add('write', { orderId: '8' }, { jobId: 'invoice 8', delay: -5 });
    const delayed = await queue.add('write', { orderId: '9' }, { delay: 60_000.5 });
    await testing.drain();
    expect(job.id).toBe('invoice 7');
    expect(written.sort()).toEqual(['invoice 7 for order 7', 'invoice 8 for order 8']);
    expect(queueWarnings).toEqual([expect.stringContaining('set maxReconsumeTimes')]);

    await testing.advance(62_000);
    await testing.drain();
    expect(written.slice(2)).toEqual([`${delayed.id} for order 9`]);
    expect((await testing.published('invoices')).map(({ tag }) => tag)).toEqual(Array(4).fill('write'));
  });

  it('counts the waiting and the failed jobs of a queue', async () => {
    const imports = [RocketMQTestingModule.forRoot({ testing }), RocketMQQueueModule.registerQueue({ name: 'exports' })];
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

  it('runs a scheduled job once, although every replica sends it', async () => {
    // Stand-in databases share no keys, so only one of the replicas consumes.
    const replica = (options: { listeners?: false }) =>
      start({
        imports: [RocketMQTestingModule.forRoot({ testing, standInDatabase: true, options }), ScheduleModule.forRoot()],
        providers: [Reports],
      });
    const [consuming, other] = [await replica({}), await replica({ listeners: false })];
    for (const app of [consuming, other]) await app.get(SchedulerRegistry).getCronJob('daily-report').fireOnTick();
    await eventually(
      'two messages',
      () => testing.published('reports'),
      ({ length }) => length >= 2,
    );
    await testing.drain();
    // The two sends may fall on both sides of midnight.
    const days = (await testing.published('reports')).map(({ payload }) => (payload as { day: string }).day);
    expect(consuming.get(Reports).written.sort()).toEqual([...new Set(days)].sort());
  });
});
