import 'reflect-metadata';
import { Logger, Module, type INestApplicationContext, type ModuleMetadata } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { MongoClient, type ClientSession, type Db, type Document } from 'mongodb';
import { MongoDb } from '../../../../rocketmq-core/test/kit/mongodb.js';
import { RocketMQHealthIndicator, RocketMQHealthModule } from '../../../src/health/index.js';
import {
  mongodbAdapter,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListenerRegistry,
  RocketMQOutbox,
  RocketMQTemplate,
  type MongoAdapter,
  type RocketMQConnectionOptions,
  type RocketMQDatabaseOptions,
  type RuntimeListener,
} from '../../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../../testing/index.js';
import { warningLogger } from '../../kit/warning-logger.js';

interface ServiceOptions extends Partial<RocketMQDatabaseOptions<MongoAdapter>>, Pick<ModuleMetadata, 'imports' | 'providers'> {
  readonly rocketmq?: RocketMQConnectionOptions;
  /** Replaces the RocketMQDatabaseModule that the other options describe. */
  readonly module?: ReturnType<typeof RocketMQDatabaseModule.forRootAsync>;
}

/** Starts MongoDB and a broker for a `describe` block. Each test gets empty collections and two new topics, and its services are closed. */
export class MongoWorld {
  testing!: RocketMQTesting;
  server!: MongoDb;
  client!: MongoClient;
  db!: Db;
  topic = '';
  nextTopic = '';
  private readonly apps: INestApplicationContext[] = [];
  private tests = 0;

  constructor(members: Parameters<typeof MongoDb.start>[0] = 1) {
    beforeAll(async () => {
      Logger.overrideLogger(false);
      [this.testing, this.server] = await Promise.all([RocketMQTesting.start(), MongoDb.start(members)]);
      this.client = await MongoClient.connect(this.server.url, { monitorCommands: true });
      this.db = this.client.db();
    });
    beforeEach(async () => {
      this.tests += 1;
      [this.topic, this.nextTopic] = [`first-${this.tests}`, `next-${this.tests}`];
      for (const topic of [this.topic, this.nextTopic]) await this.testing.createTopic(topic);
      await Promise.all((await this.db.collections()).map((collection) => collection.deleteMany({}, { writeConcern: { w: 1 } })));
      await this.db.collection('tests').insertOne({}, { writeConcern: { w: 'majority' } });
    });
    afterEach(async () => {
      await this.failCommands('off');
      await Promise.all(this.apps.splice(0).map((app) => app.close()));
    });
    afterAll(async () => {
      await this.client.close();
      await Promise.all([this.testing.stop(), this.server.stop()]);
    });
  }

  async start({ rocketmq, imports = [], providers = [], module, ...options }: ServiceOptions = {}) {
    const { testing, topic, nextTopic } = this;
    @Module({
      imports: [
        RocketMQTestingModule.forRoot({ testing, options: { producer: { group: 'service' }, ...rocketmq } }),
        module ?? RocketMQDatabaseModule.forRoot({ adapter: mongodbAdapter(this.client), createTables: true, ...options }),
        RocketMQHealthModule.register({ outboxAgeMaxMs: 3_600_000, timeoutMs: 3_600_000 }),
        ...imports,
      ],
      providers,
    })
    class App {}
    const warnings: string[] = [];
    const app = await NestFactory.createApplicationContext(App, { logger: warningLogger(warnings), abortOnError: false });
    this.apps.push(app);
    return {
      app,
      warnings,
      testing,
      topic,
      nextTopic,
      database: app.get<RocketMQDatabase<ClientSession>>(RocketMQDatabase),
      outbox: app.get<RocketMQOutbox<ClientSession>>(RocketMQOutbox),
      template: app.get(RocketMQTemplate),
      health: async () => (await app.get(RocketMQHealthIndicator).check()).rocketmq,
      /** Adds an idempotent listener for `nextTopic`, whose messages have no spare attempt. */
      listen: <T = number>(handler: RuntimeListener<T>['handler'], more: Partial<RuntimeListener<T>> = {}) =>
        app.get(RocketMQListenerRegistry).register({
          id: nextTopic,
          topic: nextTopic,
          group: nextTopic,
          consumeFrom: 'first',
          maxReconsumeTimes: 0,
          idempotent: {},
          handler,
          ...more,
        }),
    };
  }

  /** Sets the server's fail point `failCommand` until the end of the test. */
  failCommands(mode: 'off' | 'alwaysOn' | { readonly times: number }, data: Document = {}): Promise<Document> {
    return this.db.admin().command({ configureFailPoint: 'failCommand', mode, data });
  }

  /** Waits for the listeners and the relays, and returns the payloads of `topic` in the order of each queue. */
  async published<T = number>(): Promise<T[]> {
    await this.testing.drain({ timeoutMs: 60_000 });
    return (await this.testing.published<T>(this.topic)).map(({ payload }) => payload);
  }
}
