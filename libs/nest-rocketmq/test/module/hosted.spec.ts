import 'reflect-metadata';
import { Controller, Injectable, Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern, MessagePattern, Transport } from '@nestjs/microservices';
import { Test } from '@nestjs/testing';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from 'rocketmq-core/internal/testing';
import { EmbeddedRocketMQ, EmbeddedRocketMQModule } from '../../src/embedded/index.js';
import {
  clusterPlan,
  DeadLetterListener,
  defineTopics,
  OrderlyListener,
  payloadOf,
  RocketMQConnection,
  RocketMQListenerRegistry,
  RocketMQModule,
  type RocketMQModuleOptions,
  type RocketMQOutbox,
  RocketMQRecord,
  RocketMQTemplate,
  RocketMQListener,
} from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { describeHosted, hostedConf } from './hosted.suite.js';
import { OutageLog } from '../../../rocketmq-core/test/kit/outage-log.js';

describeHosted('the option hosted', async () => {
  const dataDir = await mkdtemp(join(tmpdir(), 'nest-rocketmq-'));
  const embedded = await EmbeddedRocketMQ.start({ dataDir, namesrvPort: 0, brokerPort: 0, hosted: true, broker: hostedConf });
  const stop = () => embedded.onApplicationShutdown().then(() => rm(dataDir, { recursive: true, force: true }));
  return { namesrvAddr: embedded.namesrvAddr, adminAddr: embedded.adminAddr, stop };
});

const payload = payloadOf<string>();
const topics = defineTopics({
  note: { topic: 'notes', type: 'normal', payload },
  change: { topic: 'changes', type: 'fifo', payload },
  reminder: { topic: 'reminders', type: 'delay', payload },
  order: { topic: 'orders', type: 'transaction', payload },
  job: { topic: 'jobs', type: 'priority', payload },
  any: { topic: 'anything', payload },
});

/** Only compiled, not called. The type check fails when a marked line compiles. */
export async function typeTests(template: RocketMQTemplate, outbox: RocketMQOutbox<null>): Promise<void> {
  await template.send(topics.note, '', { shardingKey: 'k' });
  await template.send(topics.change, '', { shardingKey: 'k' });
  await template.send(topics.reminder, '', { deliverAt: new Date() });
  await template.send(topics.job, '', { priority: 1 });
  await template.send(topics.any, '', { delayMs: 1 });
  await template.sendInTransaction({ destination: topics.order, payload: '' });
  await template.sendInTransaction({ destination: topics.any, payload: '' });
  await outbox.add(null, topics.job, '', { priority: 1 });
  // @ts-expect-error the delay is missing
  await outbox.add(null, topics.reminder, '');
  // @ts-expect-error a delay in a normal topic
  await template.send(topics.note, '', { delayMs: 1 });
  // @ts-expect-error a priority in a normal topic
  await template.sendOneway(topics.note, '', { priority: 1 });
  // @ts-expect-error the sharding key is missing
  await template.sendBatch(topics.change, ['']);
  // @ts-expect-error the delay is missing
  await template.send(topics.reminder, '', { keys: 'k' });
  // @ts-expect-error the priority is missing
  await template.send(topics.job, '');
  // @ts-expect-error a priority topic has no order
  await template.send(topics.job, '', { priority: 1, shardingKey: 'k' });
  // @ts-expect-error the delay is missing
  await template.send(topics.reminder, '', { shardingKey: 'k' });
  // @ts-expect-error the transaction is missing
  await template.send(topics.order, '');
  // @ts-expect-error a transaction in a normal topic
  await template.sendInTransaction({ destination: topics.note, payload: '' });
}

@Injectable()
class Worker {
  readonly seen: string[] = [];

  @RocketMQListener(topics.reminder, { group: 'reminding', consumeFrom: 'first' })
  remind(text: string) {
    this.seen.push(text);
  }

  @OrderlyListener({ topic: 'changes', group: 'history' })
  record() {}

  @DeadLetterListener({ of: 'history' })
  mourn() {}
}

@Controller()
class Prices {
  @MessagePattern('prices', { group: 'pricing' })
  price() {}

  @EventPattern('elsewhere', Transport.TCP, { group: 'other' })
  other(data: unknown) {
    return data;
  }
}

describe('clusterPlan', () => {
  const compiled = (options: RocketMQModuleOptions) =>
    Test.createTestingModule({
      imports: [RocketMQModule.forRoot({ namesrvAddr: '127.0.0.1:9876', ...options })],
      providers: [Worker],
      controllers: [Prices],
    }).compile();

  it("lets the application send to a listener's topic that a feature lists", async () => {
    const imports = [RocketMQModule.forRoot({ namesrvAddr: '127.0.0.1:9876' }), RocketMQModule.forFeature({ topics: ['prices'] })];
    const app = await Test.createTestingModule({ imports, controllers: [Prices] }).compile();
    expect(clusterPlan(app).permissions).toContainEqual({ resource: 'Topic:prices', actions: ['Pub', 'Sub'] });
  });

  it('refuses a text as the list of topics, whose letters would become topics', async () => {
    const options = { topics: 'orders' as never };
    await expect(compiled(options)).rejects.toThrow('topics must be an array');
    expect(() => RocketMQModule.forFeature(options)).toThrow('topics must be an array');
  });

  it('lists what the listeners and the option topics declare, without a start', async () => {
    const app = await compiled({ topics: [{ ...topics.change, writeQueueNums: 2, readQueueNums: 2 }, 'logs'], role: () => false });
    expect(clusterPlan(app, { cluster: 'East' }).toTable()).toBe(`Topic      Message type           Queues  Who may send
changes    FIFO                   2       this application
logs       NORMAL (not declared)  8       this application
prices     NORMAL (not declared)  8       nobody (list it in topics, or name its senders)
reminders  DELAY                  8       nobody (list it in topics, or name its senders)

Group                 Delivery
history               ordered
history-dead-letters  concurrent
pricing               concurrent
reminding             concurrent

Resource                    Actions
Group:history               Sub
Group:history-dead-letters  Sub
Group:pricing               Sub
Group:reminding             Sub
Topic:%DLQ%history          Sub
Topic:East_REPLY_TOPIC      Pub
Topic:changes               Pub, Sub
Topic:logs                  Pub
Topic:prices                Sub
Topic:reminders             Sub
`);
    expect(() => clusterPlan(app, { connection: 'other' })).toThrow('no RocketMQ connection other');
    await app.close();
  });

  it('has the names of the namespace, and the topic of traces', async () => {
    const app = await compiled({ client: { namespace: 'dev', enableMsgTrace: true } });
    const resources = clusterPlan(app).permissions.map(({ resource }) => resource);
    expect(resources).toEqual(expect.arrayContaining(['Group:dev%history', 'Topic:%DLQ%dev%history', 'Topic:RMQ_SYS_TRACE_TOPIC']));
    await app.close();
  });

  it('refuses a topic with two types', async () => {
    const app = await compiled({ topics: [{ topic: 'reminders', type: 'fifo' }] });
    expect(() => clusterPlan(app)).toThrow('topic reminders is declared with the types delay and fifo');
    await app.close();
    expect(() => defineTopics({ a: { topic: 'a', type: 'DELAY' as 'delay', payload } })).toThrow('unknown type DELAY');
  });
});

describe('an application with typed topics', () => {
  it('gets its topics and groups from the testing module with hosted, and no others', async () => {
    const testingModule = RocketMQTestingModule.forRoot({ hosted: true, options: { ensureTopics: 'check', topics: [topics.note] } });
    const app = await (await Test.createTestingModule({ imports: [testingModule], providers: [Worker] }).compile()).init();
    const [template, testing] = [app.get(RocketMQTemplate), app.get(RocketMQTesting)];
    // On a busy machine, a request can be in flight for a whole step of the clock, and the client then reports an outage.
    const log = new OutageLog();
    Logger.overrideLogger({ log: () => undefined, warn: () => undefined, error: (text: string) => log.log('error', text) });
    await template.send(topics.reminder, 'due', { delayMs: 5000 });
    await testing.advance(7000);
    await testing.waitFor(topics.reminder);
    await testing.drain();
    expect(app.get(Worker).seen).toEqual(['due']);
    await expect(template.send(topics.any, '')).rejects.toThrow('no route for topic anything');
    await expect(template.send(topics.note, new RocketMQRecord('', { delayMs: 1 }))).rejects.toMatchObject({
      name: 'InvalidInput',
      message: expect.stringMatching(/notes has the type normal, but the message has the type delay: send it without a delay/) as string,
    });
    await app.close();
  });

  it('gets them from the embedded servers with hosted', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'nest-rocketmq-'));
    const useFactory = ({ namesrvAddr }: EmbeddedRocketMQ) => ({ namesrvAddr, ensureTopics: 'check' as const });
    const servers = { dataDir, namesrvPort: 0, brokerPort: 0, hosted: true };
    @Module({
      imports: [EmbeddedRocketMQModule.forRoot(servers), RocketMQModule.forRootAsync({ inject: [EmbeddedRocketMQ], useFactory })],
      providers: [Worker],
    })
    class App {}
    const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
    await expect(app.get(RocketMQTemplate).send('reminders', '')).rejects.toThrow('the expected type is DELAY');
    await app.close();
    await expect(EmbeddedRocketMQ.start({ ...servers, replicas: 3 })).rejects.toThrow('the hosted option supports only a single broker');
    await rm(dataDir, { recursive: true, force: true });
  });

  it('checks and creates groups and typed topics where the broker creates none, and leaves existing groups alone', async () => {
    const testing = await RocketMQTesting.start({ broker: { autoCreateTopicEnable: false, autoCreateSubscriptionGroup: false } });
    const start = async (ensureTopics: 'check' | 'create') => {
      const imports = [RocketMQTestingModule.forRoot({ testing, options: { ensureTopics, topics: [topics.job] } })];
      return (await Test.createTestingModule({ imports, providers: [Worker] }).compile()).init();
    };
    await testing.createTopic('changes');
    const beside = new RocketMQConnection('beside', testing.connectionOptions);
    const admin = (await beside.start()).admin();
    await admin.groups.createOrUpdate({ groupName: 'history', retryMaxTimes: 3 });
    await expect(start('check')).rejects.toMatchObject({ topics: ['reminders', 'jobs'], groups: ['reminding', 'history-dead-letters'] });
    const app = await start('create');
    const [address = ''] = await admin.topics.brokersOf('reminders');
    expect((await admin.topics.config('reminders', address))?.attributes.get('message.type')).toBe('DELAY');
    expect(await admin.groups.config('history', address)).toMatchObject({ retryMaxTimes: 3 });

    await app.get(RocketMQTemplate).sendBatch(topics.job, ['slow', 'slow'], { priority: 0 });
    await app.get(RocketMQTemplate).send(topics.job, 'urgent', { priority: 7 });
    const jobs: unknown[] = [];
    const sharing = { loadBalancing: 'message', concurrency: 1, consumeFrom: 'first' } as const;
    await app
      .get(RocketMQListenerRegistry)
      .register({ id: 'work', topic: 'jobs', group: 'work', ...sharing, handler: (job) => void jobs.push(job) });
    await eventually(() => jobs.length === 3);
    expect(jobs).toEqual(['urgent', 'slow', 'slow']);
    await Promise.all([app.close(), beside.close()]);
    await testing.stop();
  });
});

it('gives a topic its declared type although the testing module also lists it by name', async () => {
  const imports = [RocketMQTestingModule.forRoot({ hosted: true, topics: ['reminders'], options: { topics: [topics.reminder] } })];
  const app = await (await Test.createTestingModule({ imports }).compile()).init();
  try {
    await expect(app.get(RocketMQTemplate).send(topics.reminder, '', { delayMs: 60_000 })).resolves.toHaveProperty('messageId');
  } finally {
    await app.close();
  }
});
