import 'reflect-metadata';
import {
  ClassSerializerInterceptor,
  Controller,
  Injectable,
  Logger,
  Module,
  Scope,
  SerializeOptions,
  type CallHandler,
} from '@nestjs/common';
import { APP_INTERCEPTOR, NestFactory } from '@nestjs/core';
import { Exclude, Expose } from 'class-transformer';
import { Ack, Reject, RocketMQListener, RocketMQModule, RocketMQServer, RocketMQTemplate } from '../../src/index.js';
import { RocketMQTesting } from '../../testing/index.js';
import { map, of } from 'rxjs';

class User {
  id = 1;
  @Exclude() passwordHash = 'secret';
  @Expose({ groups: ['admin'] }) role = 'owner';
}

let testing: RocketMQTesting;
beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start();
});
afterAll(() => testing.stop());

it.each([
  ['class', Scope.DEFAULT],
  ['factory', Scope.DEFAULT],
  ['class', Scope.REQUEST],
])(
  'passes the replies of a provider (%s) through the global serializer (scope %d), but through no other interceptor',
  async (made, scope) => {
    const topic = `users-${made}-${scope}`;
    const results = [new User(), of(new User()), Ack, Reject('locked'), new Error('failed')];
    @Injectable()
    class Users {
      @SerializeOptions({ groups: ['admin'] })
      @RocketMQListener({ topic, group: topic })
      find(index: unknown) {
        return results[Number(index)];
      }
    }
    @Module({
      imports: [RocketMQModule.forRoot({ ...testing.connectionOptions, ensureTopics: 'create' })],
      providers: [
        made === 'class' ? Users : { provide: Users, useFactory: () => new Users() },
        { provide: APP_INTERCEPTOR, useValue: { intercept: (_: unknown, next: CallHandler) => next.handle().pipe(map(() => 'for HTTP')) } },
        { provide: APP_INTERCEPTOR, useClass: ClassSerializerInterceptor, scope },
      ],
    })
    class App {}
    const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
    const ask = (index: number) => app.get(RocketMQTemplate).sendAndReceive(topic, index, { timeoutMs: 20_000 });
    const replies = await Promise.all(results.map((_, index) => ask(index).catch(({ message }: Error) => message)));
    await app.close();
    expect(replies).toEqual([{ id: 1, role: 'owner' }, { id: 1, role: 'owner' }, null, 'locked', 'Internal server error']);
  },
);

it.each(['provider', 'controller'])('hides the fields of an error in the reply of a %s from the serializer', async (place) => {
  const request: Record<string, unknown> = { authorization: 'Bearer secret' };
  request.socket = { request };
  const error = Object.assign(new Error('hang up'), { code: 'ECONNRESET', request });
  class Report extends User {
    failures = [{ error }];
    byHost = new Map([['bank', error]]);
    @Exclude() self = this;
  }
  const report = new Report();
  @(place === 'provider' ? Injectable() : Controller())
  class Reports {
    @RocketMQListener({ topic: `reports-${place}`, group: `reports-${place}` })
    find() {
      return report;
    }
  }
  @Module({
    imports: [RocketMQModule.forRoot({ ...testing.connectionOptions, ensureTopics: 'create' })],
    providers: [{ provide: APP_INTERCEPTOR, useClass: ClassSerializerInterceptor }, ...(place === 'provider' ? [Reports] : [])],
    controllers: place === 'provider' ? [] : [Reports],
  })
  class App {}
  const app = await NestFactory.create(App, { logger: false, abortOnError: false });
  app.connectMicroservice({ strategy: app.get(RocketMQServer) }, { inheritAppConfig: true });
  await app.startAllMicroservices();
  await app.init();
  const reply = await app.get(RocketMQTemplate).sendAndReceive(`reports-${place}`, 1, { timeoutMs: 20_000 }).catch(String);
  await app.close();
  const plain = { name: 'Error', message: 'hang up', code: 'ECONNRESET' };
  expect(reply).toEqual({ id: 1, failures: [{ error: plain }], byHost: { bank: plain } });
  expect(report.failures[0]?.error).toBe(error);
});
