import 'reflect-metadata';
import { Controller, Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { firstValueFrom } from 'rxjs';
import { RocketMQClient, RocketMQHandlersModule, RocketMQModule, RocketMQServer, RocketMQTemplate } from '../../src/index.js';
import { RocketMQTesting } from '../../testing/index.js';
import { onRequest } from '../kit/pattern-apps.js';

it("accepts defaults: '0.6' in the module, a standalone server, RocketMQClient and the options of their clients, and logs nothing", async () => {
  const lines: unknown[] = [];
  const note = (text: unknown) => void lines.push(text);
  const logger = { log: () => undefined, warn: note, error: note };
  Logger.overrideLogger(logger);
  const testing = await RocketMQTesting.start({ topics: ['prices'] });
  const options = { defaults: '0.6', namesrvAddr: testing.namesrvAddr, client: { defaults: '0.6' } } as const;
  @Controller()
  class Prices {
    @onRequest('prices', { group: 'prices' })
    find() {
      return 300;
    }
  }
  const strategy = RocketMQServer.standalone(options);
  @Module({ imports: [RocketMQHandlersModule.forRoot({ strategy })], controllers: [Prices] })
  class Service {}
  const service = await NestFactory.createMicroservice(Service, { strategy, logger, abortOnError: false });
  const app = await NestFactory.createApplicationContext(RocketMQModule.forRoot(options), { logger, abortOnError: false });
  const client = new RocketMQClient(options);
  try {
    await service.listen();
    expect([await app.get(RocketMQTemplate).sendAndReceive('prices', 1), await firstValueFrom(client.send('prices', 1))]).toEqual([
      300, 300,
    ]);
  } finally {
    await Promise.all([client.close(), app.close(), service.close()]);
    await testing.stop();
  }
  expect(lines).toEqual([]);
});
