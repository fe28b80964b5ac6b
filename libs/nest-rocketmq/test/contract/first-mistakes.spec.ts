// A mistake that a correct program could also make is named once, with its remedy. Runs with several versions of Nest.
import 'reflect-metadata';
import { Controller, Logger, Module, UseInterceptors, type ModuleMetadata, type NestInterceptor } from '@nestjs/common';
import { EventPattern, MessagePattern, Transport } from '@nestjs/microservices';
import { Test, type TestingModule } from '@nestjs/testing';
import {
  Ack,
  Idempotent,
  rawCodec,
  ROCKETMQ_TRANSPORT,
  RocketMQDeadLetters,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQOutbox,
  RocketMQServer,
  RocketMQTemplate,
  TransactionListener,
} from 'nest-rocketmq';
import { RocketMQTesting, RocketMQTestingModule } from 'nest-rocketmq/testing';
import { map } from 'rxjs';

let testing: RocketMQTesting;
let app: TestingModule | undefined;
let lines: string[] = [];
const note = (text: unknown) => void lines.push(String(text));
const linesWith = (text: string) => lines.filter((line) => line.includes(text));
const connected = () => RocketMQTestingModule.forRoot({ testing, standInDatabase: true, options: { producer: { group: 'shop' } } });

async function start(metadata: ModuleMetadata): Promise<TestingModule> {
  app = await Test.createTestingModule(metadata).setLogger({ log: note, warn: note, error: note }).compile();
  return app.init();
}

const templateOf = async (providers: ModuleMetadata['providers'] = []) =>
  (await start({ imports: [connected()], providers })).get(RocketMQTemplate);

beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start({ topics: ['mails', 'refunds'] });
});
afterEach(async () => {
  await app?.close();
  app = undefined;
  lines = [];
  Logger.overrideLogger(false);
});
afterAll(() => testing.stop());

describe('the setup of the modules', () => {
  class Shipping {
    @RocketMQListener({ topic: 'orders', group: 'shipping' })
    ship() {
      return Ack;
    }
  }
  class Express extends Shipping {}
  @Module({ providers: [Express] })
  class Feature {}

  it.each([
    ['is missing', [Feature]],
    ['is imported without forRoot', [Feature, RocketMQModule]],
  ])('names all listeners in one warning if the module %s', async (_, imports) => {
    expect((await start({ imports, providers: [Shipping] })).get(Shipping).ship()).toBe(Ack);
    expect(linesWith('add RocketMQModule.forRoot')).toEqual([expect.stringContaining('Shipping.ship, Express.ship will not')]);
  });

  it('starts once if Nest runs the start hooks for two applications', async () => {
    app = await Test.createTestingModule({ imports: [connected()], providers: [Shipping] }).compile();
    await app.init();
    const microservice = app.createNestMicroservice({ strategy: app.get(RocketMQServer) });
    await microservice.listen();
    expect(app.get(RocketMQListenerRegistry).list()).toMatchObject([{ group: 'shipping', state: 'running' }]);
  });

  it("does not take a listener's topic for a mistake before its first message", async () => {
    class Later {
      @RocketMQListener({ topic: 'not-yet', group: 'later', autoStart: false })
      take() {
        return Ack;
      }
    }
    const imports = [RocketMQTestingModule.forRoot({ testing, options: { ensureTopics: 'off' } })];
    expect(await (await start({ imports, providers: [Later] })).get(RocketMQListenerRegistry).lag('later')).toBe(0);
    expect(linesWith('the lag is 0')).toEqual([]);
  });

  it('does not warn about a correct setup', async () => {
    await templateOf([Shipping]);
    expect(linesWith('forRoot')).toEqual([]);
  });

  it('names the listeners of a controller, unless a standalone server runs them', async () => {
    @Controller()
    class Orders {
      @RocketMQListener({ topic: 'mails', group: 'standalone' })
      mail() {
        return Ack;
      }
    }
    await start({ controllers: [Orders] });
    expect(linesWith('forRoot')).toEqual([expect.stringMatching(/^Orders.mail will not.*connectMicroservice/)]);
    const module = await Test.createTestingModule({ controllers: [Orders] })
      .setLogger({ log: note, warn: note, error: note })
      .compile();
    const service = module.createNestMicroservice({
      strategy: RocketMQServer.standalone({ namesrvAddr: testing.namesrvAddr }),
    });
    await service.listen();
    await service.close();
    expect(linesWith('forRoot')).toHaveLength(1);
  });

  it('asks the mocker of a unit test for nothing', async () => {
    const asked: unknown[] = [];
    app = await Test.createTestingModule({ providers: [Shipping] })
      .useMocker((token) => asked.push(token))
      .compile();
    await app.init();
    expect(asked).toEqual([]);
  });

  it('names the classes of the package that are listed as providers', async () => {
    await start({ providers: [RocketMQTemplate, RocketMQDeadLetters, RocketMQListenerRegistry] });
    await expect(start({ providers: [RocketMQOutbox] })).rejects.toThrow("reading 'unwrap'");
    expect(linesWith('remove it from your providers')).toHaveLength(4);
  });

  it('explains the conflict between the testing module and the root module', async () => {
    const imports = [connected(), RocketMQModule.forRoot({ namesrvAddr: testing.namesrvAddr })];
    await expect(start({ imports })).rejects.toThrow('instead of your root module');
  });

  it('mentions the transport when it finds no listeners', async () => {
    await templateOf();
    expect(linesWith('no listeners were found')).toEqual([expect.stringContaining('connectMicroservice')]);
  });
});

describe('a return value that looks like a failure', () => {
  const error = new Error('busy');
  const values = [true, [1], false, false, [{ status: 'rejected', reason: error }]];
  const wrapping: NestInterceptor = { intercept: (_, next) => next.handle().pipe(map((data: unknown) => ({ data }))) };

  it.each([
    ['plain', UseInterceptors(), {}],
    ['wrapped', UseInterceptors(wrapping), {}],
    ['idempotent', Idempotent(), {}],
    ['batch', UseInterceptors(), { batch: { size: 1 } }],
    ['idempotent-batch', Idempotent(), { batch: { size: 1 } }],
  ])('is named once (%s)', async (topic, decorator: MethodDecorator, more) => {
    class Billing {
      @decorator
      @RocketMQListener({ topic, group: topic, consumeFrom: 'first', ...more })
      bill(index: unknown) {
        return values[Number(index)];
      }
    }
    await (await templateOf([Billing])).sendBatch(topic, [...values.keys()]);
    await testing.drain();
    const named = linesWith('counts as a success').map((line) => /Billing.bill returned (.*?),/.exec(line)?.[1]);
    expect(named.sort()).toEqual(['an array that contains an error or false', 'false']);
  });

  it.each([UseInterceptors(), UseInterceptors(wrapping), Idempotent()].map((decorator, at) => [at, decorator] as const))(
    'fails only the message of a batch for which it is an error (%d)',
    async (at, decorator: MethodDecorator) => {
      const topic = `listed-error-${at}`;
      class Billing {
        @decorator
        @RocketMQListener({ topic, group: topic, consumeFrom: 'first', batch: { size: 3 }, retry: { rejectOn: [RangeError] } })
        bill(orders: unknown) {
          return (orders as number[]).map((order) => (order === 2 ? new RangeError('no card') : order));
        }
      }
      await (await templateOf([Billing])).sendBatch(topic, [1, 2, 3]);
      await testing.drain();
      expect((await testing.published(`%DLQ%${topic}`)).map(({ payload }) => payload)).toEqual([2]);
      expect(linesWith('counts as a success')).toEqual([]);
    },
  );

  it('accepts false as the reply to a request', async () => {
    class Stock {
      @RocketMQListener({ topic: 'stock', group: 'stock', consumeFrom: 'first' })
      has() {
        return false;
      }
    }
    expect(await (await templateOf([Stock])).sendAndReceive('stock', 'book')).toBe(false);
    expect(linesWith('counts as a success')).toEqual([]);
  });
});

describe('a send', () => {
  it('warns once about a payload that is JSON text already', async () => {
    const [text, payload] = ['already JSON text', '{"id":1}'];
    const template = await templateOf();
    for (const tag of ['a', 'a', 'b']) await template.send('mails', payload, { tag });
    expect(linesWith('the payload for mails')).toEqual([expect.stringContaining(text)]);
  });

  it.each(Object.entries({ delaySec: 1800, delayTimeLevel: 16, tags: 'late', queue: {}, arg: 0 }))(
    "refuses a send with the option %s of the client's producer",
    async (field, value) => {
      const template = await templateOf();
      const options = { keys: 'o1', [field]: value };
      await expect(template.send('foreign-options', 1, options)).rejects.toMatchObject({ name: 'InvalidInput', field });
      await expect(template.sendBatch('foreign-options', [2], options)).rejects.toMatchObject({ name: 'InvalidInput', field });
    },
  );

  it("accepts options in which those of the client's producer are empty", async () => {
    const options = { keys: 'o1', delaySec: undefined, tags: null, attempts: 3 };
    await (await templateOf()).send('empty-options', 1, options);
    expect(await testing.published('empty-options')).toHaveLength(1);
  });

  it('does not warn about a payload that its codec preserves', async () => {
    const template = await templateOf();
    const codec = { ...rawCodec, encode: (set: unknown) => Buffer.from(JSON.stringify([...(set as Set<unknown>)])) };
    await template.send('mails:raw', '{"id":1}', { codec: rawCodec });
    await template.send('mails:own', new Set([{}]), { codec });
    for (const [at, payload] of ['[urgent] hello', '42', 'null', { empty: {} }].entries()) await template.send(`mails:${at}`, payload);
    expect(linesWith('the payload for')).toEqual([]);
  });

  it('warns once if it bypasses a transaction listener', async () => {
    @TransactionListener({ topic: 'refunds', tag: 'paid' })
    class Refunds {
      executeLocalTransaction() {
        return 'commit' as const;
      }
      checkLocalTransaction() {
        return 'commit' as const;
      }
    }
    const template = await templateOf([Refunds]);
    await template.sendInTransaction({ destination: 'refunds:paid', payload: 1 });
    await template.send('refunds:requested', 1);
    expect(linesWith('Refunds will not run')).toEqual([]);
    await template.sendBatch('refunds:paid', [1, 2]);
    expect(linesWith('Refunds will not run')).toHaveLength(1);
  });
});

describe('a listener that can never run', () => {
  // The typed overloads of Nest 12 expect an event map.
  const onEvent = EventPattern as (pattern: string, ...more: unknown[]) => MethodDecorator;
  class Exports {
    @RocketMQListener({ topic: 'mails', group: 'csv' })
    *csv() {
      yield 'done';
    }
  }
  @Controller()
  class Served {
    @onEvent('mails', ROCKETMQ_TRANSPORT, { group: 'xml' })
    async *xml() {
      yield await Promise.resolve('done');
    }
  }
  const refusalOf = async (metadata: ModuleMetadata) => {
    const module = await Test.createTestingModule({ imports: [connected()], ...metadata }).compile();
    return module.init().then(() => module.close(), String);
  };

  it('is refused if it is a generator on a provider or in the registry', async () => {
    expect(await refusalOf({ providers: [Exports] })).toContain('Exports.csv is a generator');
    const registry = (await start({ imports: [connected()] })).get(RocketMQListenerRegistry);
    const handler = function* () {
      yield 'done';
    };
    await expect(registry.register({ id: 'late', topic: 'mails', group: 'late', handler })).rejects.toThrow('late is a generator');
  });

  it('is refused if it is a generator on a controller', async () => {
    const module = await Test.createTestingModule({ imports: [connected()], controllers: [Served] }).compile();
    const microservice = module.createNestMicroservice({ strategy: module.get(RocketMQServer) });
    await expect(microservice.listen()).rejects.toThrow('Served.xml is a generator');
    await microservice.close().catch(() => undefined);
  });

  it("is refused if a provider has one of Nest's decorators for this transport", async () => {
    class Subscribers {
      @onEvent('mails', ROCKETMQ_TRANSPORT)
      byTransport() {
        return Ack;
      }
      @MessagePattern('mails', { group: 'mail' })
      byGroup() {
        return Ack;
      }
      @onEvent('mails', Transport.TCP)
      overTcp() {
        return Ack;
      }
    }
    @Controller()
    class Shared {
      @onEvent('mails', ROCKETMQ_TRANSPORT, { group: 'shared' })
      take() {
        return Ack;
      }
    }
    const refusal = await refusalOf({ providers: [Subscribers, Shared], controllers: [Shared] });
    expect(refusal?.match(/\S+(?= would not consume)/g)).toEqual(['Subscribers.byTransport', 'Subscribers.byGroup']);
  });
});
