// The testing module with many applications in one process and a moved clock. Runs with several versions of Nest and with several test runners.
import 'reflect-metadata';
import { Controller, Inject, Injectable, Logger, Module, type ModuleMetadata, Scope, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Payload } from '@nestjs/microservices';
import { MessageAttempt, RocketMQListener, RocketMQTemplate } from 'nest-rocketmq';
import { RocketMQTesting, RocketMQTestingModule } from 'nest-rocketmq/testing';

async function start(testing: RocketMQTesting | undefined, ...providers: Type[]) {
  @Module({ imports: [RocketMQTestingModule.forRoot(testing === undefined ? { topics: ['orders'] } : { testing })], providers })
  class App {}
  const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
  return { app, template: app.get(RocketMQTemplate), testing: app.get(RocketMQTesting) };
}

describe('the testing module', () => {
  beforeAll(() => {
    Logger.overrideLogger(false);
  });

  it('starts many applications, on brokers of their own and on a common one', async () => {
    const common = await RocketMQTesting.start({ topics: ['common'] });
    const [one, two, own, other] = await Promise.all([start(common), start(common), start(undefined), start(undefined)]);
    await Promise.all([one, two].map(({ template }) => template.send('common', 1)));
    await own.template.send('orders', 2);
    await one.app.close();
    expect((await common.published('common')).length).toBe(2);
    expect((await own.testing.published('orders')).map(({ payload }) => payload)).toEqual([2]);
    expect(await other.testing.published('orders')).toEqual([]);
    await Promise.all([two, own, other].map(({ app }) => app.close()));
    await common.stop();
  });

  it('moves delays and retries, and waits until all is consumed', async () => {
    const seen: string[] = [];
    @Injectable()
    class Orders {
      @RocketMQListener({ topic: 'orders', group: 'orders', consumeFrom: 'first', retry: { backoff: [10 * 60_000] } })
      take(@Payload('id') id: number, @MessageAttempt() attempt: number) {
        seen.push(`${id} ${attempt}`);
        if (attempt < 2) throw new Error('not yet');
      }
    }
    const { app, template, testing } = await start(undefined, Orders);
    await template.send('orders', { id: 1 }, { delayMs: 60 * 60_000 });
    expect(await testing.published('orders')).toEqual([]);
    await testing.advance(60 * 60_000 + 2000);
    await testing.waitFor('orders');
    await testing.drain();
    expect(seen).toEqual(['1 1']);
    await testing.advance(10 * 60_000 + 2000);
    await testing.waitFor('%RETRY%orders');
    await testing.drain();
    expect(seen).toEqual(['1 1', '1 2']);
    await app.close();
  });
});

describe('a failed start', () => {
  const fail = () => Promise.reject(new Error('the planned failure'));
  const openSockets = () => process.getActiveResourcesInfo().filter((name) => name.startsWith('TCP')).length;
  const sendAndFail = (template: RocketMQTemplate) => template.send('orders', 1).then(fail);

  @Injectable({ scope: Scope.TRANSIENT })
  class Transient {
    onModuleInit = fail;
  }

  @Injectable()
  class Bootstraps {
    constructor(
      private readonly template: RocketMQTemplate,
      @Inject('ready') readonly ready: unknown,
    ) {}

    onApplicationBootstrap() {
      return sendAndFail(this.template);
    }
  }

  @Controller()
  class Unresolved {
    constructor(@Inject('the planned failure') readonly missing: unknown) {}
  }

  @Module({})
  class Early {
    onModuleInit = fail;
  }

  const cases: [string, ModuleMetadata][] = [
    ['a factory that fails before the broker runs', { providers: [{ provide: 'early', useFactory: fail }] }],
    ['a factory that has sent a message', { providers: [{ provide: 'late', inject: [RocketMQTemplate], useFactory: sendAndFail }] }],
    ['a controller with a missing dependency', { controllers: [Unresolved] }],
    ['onModuleInit of a global module', { imports: [{ module: Early, global: true }] }],
    ['onModuleInit of a transient provider', { providers: [Transient, { provide: 'user', inject: [Transient], useFactory: () => 1 }] }],
    ['onApplicationBootstrap of a provider', { providers: [Bootstraps, { provide: 'ready', useValue: Object.freeze({}) }] }],
  ];

  it.each(cases)('leaves no socket open after %s', async (_, { imports = [], providers = [], controllers = [] }) => {
    const before = openSockets();
    let witness!: () => void;
    const started = new Promise<void>((resolve) => (witness = resolve));
    @Module({ providers: [{ provide: 'witness', inject: [RocketMQTesting], useFactory: () => witness() }] })
    class Witness {}
    @Module({ imports: [...imports, RocketMQTestingModule.forRoot({ topics: ['orders'] }), Witness], providers, controllers })
    class App {}
    await expect(NestFactory.createApplicationContext(App, { logger: false, abortOnError: false })).rejects.toThrow('the planned failure');
    await started;
    for (let tries = 0; tries < 1000 && openSockets() > before; tries += 1) await new Promise((resolve) => setTimeout(resolve, 10));
    expect(openSockets()).toBeLessThanOrEqual(before);
  });
});
