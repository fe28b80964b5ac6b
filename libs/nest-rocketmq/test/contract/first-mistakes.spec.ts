// A mistake that a correct program could also make is named once, with its remedy. Runs with several versions of Nest.
import 'reflect-metadata';
import { Controller, Logger, Module, UseInterceptors, type ModuleMetadata, type NestInterceptor } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import {
  Ack,
  Idempotent,
  rawCodec,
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
const connected = () =>
  RocketMQTestingModule.forRoot({ testing, standInDatabase: true, options: { defaults: '0.6', producer: { group: 'shop' } } });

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
      strategy: RocketMQServer.standalone({ defaults: '0.6', namesrvAddr: testing.namesrvAddr }),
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
    await expect(start({ providers: [RocketMQOutbox] })).rejects.toThrow();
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
  const values = [true, [1], error, error, false, [{ status: 'rejected', reason: error }]];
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
    expect(named.sort()).toEqual(['an array that contains an error or false', 'an error', 'false']);
  });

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
  it.each<[string, unknown]>([
    ['already JSON text', '{"id":1}'],
    ['type Set', { items: [new Set([1])] }],
    ['type Map', new Map([['a', 1]])],
    ['type Promise', { user: Promise.resolve(1) }],
    ['type Error', { error: new Error('busy') }],
  ])('warns once about a payload that JSON changes (%s)', async (text, payload) => {
    const template = await templateOf();
    for (const tag of ['a', 'a', 'b']) await template.send('mails', payload, { tag });
    expect(linesWith('the payload for mails')).toEqual([expect.stringContaining(text)]);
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
