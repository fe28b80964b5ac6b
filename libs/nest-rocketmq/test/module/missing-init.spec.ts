import 'reflect-metadata';
import { Controller, type INestApplication, Logger, type ModuleMetadata } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { RocketMQDatabase, RocketMQDatabaseModule, RocketMQModule, RocketMQServer, RocketMQTemplate } from '../../src/index.js';
import { RocketMQTesting } from '../../testing/index.js';
import { onEvent } from '../kit/pattern-apps.js';

@Controller()
class Mails {
  @onEvent('users')
  welcome() {}
}

describe('an application that Nest has not initialized', () => {
  let testing: RocketMQTesting;
  let app: INestApplication;
  let errors: unknown[];

  beforeEach(async () => {
    errors = [];
    Logger.overrideLogger({ log: () => undefined, warn: () => undefined, error: (text: unknown) => errors.push(text) });
    testing = await RocketMQTesting.start({ topics: ['users'] });
  });
  afterEach(async () => {
    Logger.flush();
    await app.close();
    await testing.stop();
  });

  async function create({ imports = [], ...classes }: ModuleMetadata = {}) {
    const root = RocketMQModule.forRoot({ ...testing.connectionOptions, defaultGroup: 'mails' });
    app = await NestFactory.create({ module: class App {}, imports: [root, ...imports], ...classes }, { abortOnError: false });
  }

  async function startMicroservice(metadata?: ModuleMetadata) {
    await create({ controllers: [Mails], ...metadata });
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    await app.startAllMicroservices();
  }

  it('names app.init() once, ten seconds after its microservice began to listen, even if the logs are buffered', async () => {
    await startMicroservice();
    Logger.attachBuffer();
    await testing.advance(60_000);
    expect(errors).toEqual([expect.stringMatching(/^the microservice does not handle messages, .*call app\.init\(\)/)]);
  });

  it('names app.init() after a message has entered its outbox', async () => {
    await create({ imports: [RocketMQDatabaseModule.inMemory(undefined, {})] });
    for (const id of [1, 2]) await app.get(RocketMQDatabase).transaction(() => app.get(RocketMQTemplate).send('users', id));
    await testing.advance(11_000);
    expect(errors).toEqual([expect.stringMatching(/^the messages in the outbox are not sent, .*call app\.init\(\)/)]);
  });

  it('says nothing if it only sends directly', async () => {
    await create({ imports: [RocketMQDatabaseModule.inMemory(undefined, {})] });
    await app.get(RocketMQTemplate).send('users', 1);
    await testing.advance(11_000);
    expect(errors).toEqual([]);
  });

  it('says nothing while the hook of another module takes long', async () => {
    await startMicroservice({ providers: [{ provide: 'migration', useValue: { onModuleInit: () => testing.advance(60_000) } }] });
    await app.init();
    expect(errors).toEqual([]);
  });

  it('says nothing after it has been closed', async () => {
    await startMicroservice();
    await app.close();
    await testing.advance(11_000);
    expect(errors).toEqual([]);
  });
});
