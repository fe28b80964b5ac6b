// A declaration that cannot do what it says prevents the start, and a doubtful one causes a warning. Runs with several versions of Nest.
import 'reflect-metadata';
import {
  Controller,
  Logger,
  Module,
  Scope,
  type INestApplicationContext,
  type ModuleMetadata,
  type Provider,
  type Type,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern, Transport } from '@nestjs/microservices';
import { Idempotent, OrderlyListener, Retry, RocketMQListener, RocketMQModule, RocketMQServer, RocketMQTemplate } from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';
import { of } from 'rxjs';

let testing: RocketMQTesting;
let app: INestApplicationContext;
let warnings: string[] = [];
const ignore = () => undefined;
const logger = { log: ignore, error: ignore, warn: (text: unknown) => warnings.push(String(text)) };
/** On a busy machine, Nest 10 warns that serializing a module took long. */
const ourWarnings = () => warnings.filter((text) => !text.includes('to serialize'));

beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start({ topics: ['books'] });
});
beforeEach(() => void (warnings = []));
// In Nest 11, `close` rejects after a failed start.
afterEach(() => app.close().catch(ignore));
afterAll(() => testing.stop());

const books = { topic: 'books', group: 'library', consumeFrom: 'first' } as const;
const listen = (options: object = {}) => RocketMQListener({ ...books, ...options });

function libraryWith(upper: MethodDecorator, lower: MethodDecorator = ignore, result: () => unknown = ignore): Type<object> {
  @Controller()
  class Library {
    @upper
    @lower
    lend() {
      return result();
    }
  }
  return Library;
}

async function start(classes: ModuleMetadata): Promise<void> {
  @Module({ imports: [RocketMQModule.forRoot(testing.connectionOptions)], ...classes })
  class App {}
  const created = await NestFactory.create(App, { logger, abortOnError: false });
  app = created;
  created.connectMicroservice({ strategy: app.get(RocketMQServer) });
  await created.startAllMicroservices();
  await created.init();
}

async function deliver(): Promise<void> {
  await app.get(RocketMQTemplate).send('books', 1, { shardingKey: 'one' });
  await testing.drain();
}

describe('stacked decorators', () => {
  const stacked = 'Library.lend has several listener or pattern decorators';
  const overTcp = EventPattern<string>('lend', Transport.TCP);

  it.each([
    ['above', overTcp, listen()],
    ['below', listen(), overTcp],
  ])('are refused if @EventPattern is %s the listener', async (_, upper, lower) => {
    await expect(start({ controllers: [libraryWith(upper, lower)] })).rejects.toThrow(stacked);
  });

  it.each(['providers', 'controllers'])('are refused on %s', async (place) => {
    await expect(start({ [place]: [libraryWith(OrderlyListener(books), listen({ topic: 'films' }))] })).rejects.toThrow(stacked);
  });

  it('are refused by a standalone server', async () => {
    @Module({ controllers: [libraryWith(listen(), listen({ topic: 'films' }))] })
    class App {}
    const microservice = await NestFactory.createMicroservice(App, {
      logger,
      strategy: RocketMQServer.standalone(testing.connectionOptions),
    });
    app = microservice;
    await expect(microservice.listen()).rejects.toThrow(stacked);
  });

  it('are not assumed for a subclass that gives a method another listener', async () => {
    class Archive extends (libraryWith(listen()) as Type<{ lend(): unknown }>) {
      @listen({ group: 'archive' })
      override lend() {
        return undefined;
      }
    }
    await start({ providers: [Archive] });
    expect(ourWarnings()).toEqual([]);
  });
});

const expected = (text: string | undefined): unknown[] => (text === undefined ? [] : [expect.stringContaining(text)]);

it.each([{ tag: undefined }, { sql: undefined }, { tag: () => ' ' }, { tag: [] }])('refuses the empty selector %o', async (selector) => {
  await expect(start({ providers: [libraryWith(listen({ selector }))] })).rejects.toThrow('Library.lend has an empty selector');
});

it.each<[object | undefined, string | undefined]>([
  [undefined, undefined],
  [{ tag: 'new || book.#' }, '"book.#" as one literal tag'],
  [{ tag: 'book.>' }, '"book.>" as one literal tag'],
  [{ tag: 'C# || C++' }, undefined],
  [{ tag: '*' }, undefined],
])('checks the selector %o', async (selector, warning) => {
  await start({ providers: [libraryWith(listen({ selector }))] });
  expect(ourWarnings()).toEqual(expected(warning));
});

const session = { provide: 'session', scope: Scope.REQUEST, useFactory: () => ({}) };
const SCOPED = 'Library.lend will not consume messages in the provider Library, because its factory is request-scoped or transient';

it.each<[string, (type: Type<object>) => Provider[]]>([
  ['injects a scoped provider', (type) => [session, { provide: type, inject: ['session'], useFactory: () => new type() }]],
  ['is transient', (type) => [{ provide: type, scope: Scope.TRANSIENT, useFactory: () => new type() }]],
])('refuses a factory that %s', async (_, providersOf) => {
  await expect(start({ providers: providersOf(libraryWith(listen())) })).rejects.toThrow(SCOPED);
});

it.each<[string, (type: Type<object>) => Provider[], string | undefined]>([
  [
    'is transient, while another instance consumes',
    (type) => [
      { provide: type, scope: Scope.TRANSIENT, useFactory: () => new type() },
      { provide: 'consumer', useClass: type },
    ],
    SCOPED,
  ],
  ['creates a second instance', (type) => [type, { provide: 'branch', useFactory: () => new type() }], 'in the provider branch'],
  ['creates the only instance', (type) => [{ provide: type, useFactory: () => new type() }], undefined],
  ['returns another provider', (type) => [type, { provide: 'same', inject: [type], useFactory: (one: object) => one }], undefined],
])('checks a factory that %s', async (_, providersOf, warning) => {
  await start({ providers: providersOf(libraryWith(listen())) });
  expect(ourWarnings()).toEqual(expected(warning));
});

it('refuses @Idempotent on a method that is no listener', async () => {
  await expect(start({ providers: [libraryWith(Idempotent())] })).rejects.toThrow('@Idempotent has no effect on Library.lend');
});

it('names a listener that returns its outcomes in an array of streams', async () => {
  await start({ providers: [libraryWith(listen(), ignore, () => [of(Retry())])] });
  await deliver();
  expect(ourWarnings()).toEqual(expected('Library.lend returned an array of streams'));
});
