import 'reflect-metadata';
import { randomUUID } from 'node:crypto';
import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { eventually } from 'rocketmq-core/internal/testing';
import { lastValueFrom } from 'rxjs';
import { z } from 'zod';
import {
  cloudEventsCodec,
  defineTopics,
  jsonCodec,
  rawCodec,
  RocketMQClient,
  RocketMQConnection,
  RocketMQDatabase,
  RocketMQListenerRegistry,
  RocketMQOutbox,
  RocketMQTemplate,
  springCodec,
  type Codec,
  type Destination,
  type RocketMQConnectionOptions,
} from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';

let app: TestingModule;
let testing: RocketMQTesting;
let template: RocketMQTemplate;
let connection: RocketMQConnection;

beforeAll(async () => {
  const imports = [RocketMQTestingModule.forRoot({ topics: ['users', 'questions'], standInDatabase: true })];
  app = await Test.createTestingModule({ imports }).compile();
  app.useLogger(false);
  await app.init();
  [testing, template, connection] = [app.get(RocketMQTesting), app.get(RocketMQTemplate), app.get(RocketMQConnection)];
});
afterEach(() => void jest.restoreAllMocks());
afterAll(() => app.close());

const wrapping: Codec = { ...jsonCodec, encode: (payload) => jsonCodec.encode(payload) };
const typed = (payload: z.ZodType, codec: Codec = jsonCodec) => defineTopics({ one: { topic: 'users', payload, codec } }).one;
const transaction = (work: (transaction: unknown) => Promise<unknown>) => app.get<RocketMQDatabase>(RocketMQDatabase).transaction(work);

type Send = (destination: Destination, payload: unknown, options: { readonly tag: string }) => Promise<unknown>;
const send: Send = (...args) => template.send(...args);
const ways = Object.entries<Send>({
  send,
  sendOneway: (...args) => template.sendOneway(...args),
  sendBatch: (destination, payload, options) => template.sendBatch(destination, [payload], options),
  'a send in a transaction': (...args) => transaction(() => template.send(...args)),
  'outbox.add': (...args) => transaction((tx) => app.get<RocketMQOutbox<unknown>>(RocketMQOutbox).add(tx, ...args)),
});

/** Returns what a group without the topic's schema reads. */
async function sent(destination: Destination, payload: unknown, way = send): Promise<unknown> {
  const tag = randomUUID();
  await way(destination, payload, { tag });
  return (await testing.waitFor('users', (message) => message.tag === tag)).payload;
}

async function answering(reply: z.ZodType, value: unknown) {
  const tag = randomUUID();
  const { question } = defineTopics({ question: { topic: 'questions', tag, payload: z.null(), reply } });
  const listener = { id: tag, group: tag, topic: 'questions', selector: { tag }, codec: question.codec, consumeFrom: 'first' } as const;
  await app.get(RocketMQListenerRegistry).register({ ...listener, handler: () => value });
  return template.sendAndReceive(`questions:${tag}`, null, { timeoutMs: 10_000 });
}

describe('a typed topic', () => {
  const user = z.object({ name: z.string() });
  const secret = { passwordHash: 'secret' };
  const ann = { name: 'Ann' };
  const later = (schema: z.ZodType) => schema.refine(() => Promise.resolve(true));

  class Entity {
    name = 'Ann';
    passwordHash = 'secret';
    roles = new Set(['admin']);
    team = { members: [this] };
  }
  class Document {
    readonly #fields = { ...ann, ...secret };
    get name() {
      return this.#fields.name;
    }
    toJSON() {
      return this.#fields;
    }
  }
  class Named {
    constructor(readonly name: string) {}
  }
  class Sealed {
    readonly #content: unknown;
    constructor(content: unknown) {
      this.#content = content;
    }
    open() {
      return this.#content;
    }
  }

  const renaming = z.preprocess((input: typeof ann) => ({ ...input, title: input.name.trim() }), z.object({ title: z.string() }));
  const cases: [string, z.ZodType, unknown, unknown][] = [
    ['an object', user, { ...ann, ...secret }, ann],
    ['nested objects', z.object({ all: z.array(user) }), { all: [ann, { ...ann, ...secret }] }, { all: [ann, ann] }],
    ['an entity with a cycle and a Set', user, new Entity(), ann],
    ['a document with toJSON', user, new Document(), ann],
    ['a schema without fields', z.object({}), secret, {}],
    ['a random default', user.extend({ id: z.string().default(randomUUID) }), { ...ann, ...secret }, ann],
    ['a renamed field', user.transform(({ name }) => ({ title: name })), { ...ann, ...secret }, ann],
    ['a renamed object', z.object({ user }).transform((one) => ({ owner: one.user })), { user: { ...ann, ...secret } }, { user: ann }],
    ['a random transformation', user.partial().transform(({ name }) => `${name} ${randomUUID()}`), { ...ann, ...secret }, ann],
    ['an output of a class', user.transform(({ name }) => new Named(name)), { ...ann, ...secret }, ann],
    ['a schema that copies its input', z.preprocess((input) => ({ ...(input as object) }), user), { ...ann, ...secret }, ann],
    ['a schema that copies its input to rename a field', renaming, { ...ann, ...secret }, ann],
    ['a converted value', z.object({ at: z.coerce.date() }), { at: new Date(0), ...secret }, { at: new Date(0).toJSON() }],
  ];
  it.each(cases)('leaves out the undeclared fields of %s', async (_, schema, payload, expected) => {
    for (const topic of [typed(schema), typed(later(schema)), typed(later(schema), wrapping)])
      expect(await sent(topic, payload)).toEqual(expected);
  });

  it('sends the fields that an output keeps private, and shows only through its getters', async () => {
    class Money {
      readonly #fields: { amount: number; currency: string };
      readonly amount: number;
      constructor(fields: { amount: number; currency: string }) {
        [this.#fields, this.amount] = [fields, fields.amount];
      }
      get label() {
        return `${this.amount} ${this.#fields.currency}`;
      }
    }
    const price = { amount: 5, currency: 'EUR' };
    expect(await sent(typed(z.custom<typeof price>().transform((fields) => new Money(fields))), price)).toEqual(price);
  });

  const free = z.object({ data: z.unknown() });
  it.each<[string, z.ZodType]>([
    ['a loose object', z.looseObject({})],
    ['a record', z.record(z.string(), z.unknown())],
    ['a field of any type', free],
    ['a renamed field of any type', free.transform(({ data }) => ({ content: data }))],
    ['a field that becomes text', free.transform(({ data }) => JSON.stringify(data))],
    ['a field that becomes private', free.transform(({ data }) => ({ sealed: new Sealed(data) }))],
    ['an optional field that becomes private', z.object({ data: user.loose().optional() }).transform(({ data }) => new Sealed(data))],
    ['a field in a closure', free.transform(({ data }) => ({ read: () => data }))],
    ['a field whose keys are listed', free.transform(({ data }) => Object.keys(data as object))],
    ['a field whose keys are looked up', free.transform(({ data }) => 'name' in (data as object) && Object.hasOwn(data as object, 'tags'))],
  ])('sends all that is declared by %s', async (_, schema) => {
    const payload = { data: { ...ann, tags: [{ id: 1 }] } };
    for (const topic of [typed(schema), typed(later(schema))]) expect(await sent(topic, payload)).toEqual(payload);
  });

  const names = z.object({ name: z.string(), fullName: z.string() }).partial();
  it.each([names, names.strict()])('sends the old name of a field beside the new one, if the schema declares both (%#)', async (schema) => {
    const topic = typed(schema.transform(({ name, fullName }) => ({ fullName: fullName ?? name })));
    expect(await sent(topic, { ...ann, fullName: 'Ann' })).toEqual({ ...ann, fullName: 'Ann' });
  });

  it.each(ways)('leaves out an undeclared field with %s, and does not change the payload', async (_, way) => {
    expect(await sent(typed(user), Object.freeze({ ...ann, ...secret }), way)).toEqual(ann);
  });

  it('sends the fields that an entity had at the call, while an asynchronous schema runs', async () => {
    const entity = new Entity();
    const changing: Send = (...args) => {
      const sending = send(...args);
      entity.name = 'Bob';
      return sending;
    };
    expect(await sent(typed(later(user)), entity, changing)).toEqual(ann);
  });

  it('leaves out the undeclared fields of a reply', async () => {
    expect(await answering(user, new Entity())).toEqual(ann);
  });
});

describe('a value that JSON would lose', () => {
  const payload = { lines: [{ items: new Set(['secret']) }] };
  const text = 'the field lines.0.items of the payload is a Set, which JSON would lose: convert it to an array, or use another codec';

  it.each([
    ['the payload is a Map', new Map([['secret', 1]])],
    ['the payload is not a finite number', NaN],
    ['the field sums.1 of the payload is not a finite number', { sums: [null, -Infinity] }],
    ['the field total of the payload is a promise', { total: Promise.resolve('secret') }],
    ['the field pattern of the payload is a RegExp', { pattern: /secret/ }],
    ['the field query of the payload is an object of the type URLSearchParams', { query: new URLSearchParams('secret=1') }],
    ['the field file of the payload is an object of the type ArrayBuffer', { file: new ArrayBuffer(1) }],
    ['the field ids of the payload is an object of the type Set Iterator', { ids: new Set(['secret']).values() }],
    ['the field at of the payload is an invalid Date', { at: new Date(NaN) }],
    ['the field cart.items of the payload is a Set', { cart: { toJSON: () => ({ items: new Set([1]) }) } }],
  ])('is refused by its path: %s', async (start, refused) => {
    const message = expect.stringMatching(new RegExp(`^${start}, (?!.*secret)`)) as unknown;
    await expect(template.send('users', refused)).rejects.toMatchObject({ name: 'InvalidInput', message });
  });

  it.each(ways)('is refused by %s', async (_, way) => {
    await expect(way('users', payload, { tag: 'refused' })).rejects.toThrow(text);
  });

  it.each([springCodec, wrapping, cloudEventsCodec({ source: 'shop' })])('is refused by every JSON codec (%#)', async (codec) => {
    await expect(template.send('users', payload, { codec })).rejects.toThrow(text);
  });

  it('is refused in an event and in a reply', async () => {
    const log = jest.spyOn(Logger.prototype, 'error');
    const client = new RocketMQClient({ connection });
    await expect(lastValueFrom(client.emit('users', payload)).finally(() => client.close())).rejects.toThrow(text);
    await expect(answering(z.unknown(), payload)).rejects.toThrow('its reply could not be sent');
    expect(JSON.stringify(log.mock.calls)).toContain(text);
  });

  const request: Send = (...args) => template.sendAndReceive(...args);
  it.each([...ways.slice(0, 3), ['sendAndReceive', request] as const])('is reported if nobody awaits %s', async (_, way) => {
    const refusals: [Destination, unknown, string][] = [
      ['users', NaN, 'not a finite number'],
      [typed(z.number()), NaN, 'is not valid'],
      [typed(z.unknown()), NaN, 'not a finite number'],
      ['users', 1n, 'BigInt'],
      ['users', Buffer.alloc(65 << 20), 'maxMessageSize'],
    ];
    for (const [destination, refused, reason] of refusals) {
      const report = jest.spyOn(connection.unwrap().failedSends, 'report');
      void way(destination, refused, { tag: 'refused' });
      await eventually(() => report.mock.calls.length > 0);
      expect(connection.unwrap().failedSends.problems.at(-1)?.reason).toContain(reason);
      report.mockRestore();
    }
  });

  it('fails the transaction of a send that nobody awaits', async () => {
    await expect(transaction(() => Promise.resolve(void template.send('users', payload)))).rejects.toThrow(text);
  });

  it('is not confused with values that JSON keeps', async () => {
    const tags = Object.assign(new Set([1]), { toJSON: () => [1] });
    const hidden = Object.defineProperty({}, 'cache', { value: new Set([1]) });
    const inherited: unknown = Object.create({ limit: Infinity });
    const kept = { none: null, text: 'NaN {}', map: new Map(), tags, hidden, inherited, money: { rate: NaN, toJSON: () => '1 EUR' } };
    expect(await sent('users', kept)).toEqual({
      none: null,
      text: 'NaN {}',
      map: {},
      tags: [1],
      hidden: {},
      inherited: {},
      money: '1 EUR',
    });
  });

  it('is left to a codec that is not JSON', async () => {
    const codec = { ...rawCodec, encode: (set: unknown) => Buffer.from(JSON.stringify([...(set as Set<unknown>)])) };
    expect(await sent('users', new Set([null]), (to, set, options) => template.send(to, set, { ...options, codec }))).toEqual([null]);
  });

  it.each(['users', typed(z.unknown(), wrapping)])('is sent if the application has silenced json-payload (%#)', async (destination) => {
    const options: RocketMQConnectionOptions = { ...connection.options, silencedWarnings: ['json-payload'] };
    const lenient = new RocketMQConnection('lenient', options);
    const received = sent(destination, payload, (...args) => new RocketMQTemplate(lenient).send(...args));
    expect(await received.finally(() => lenient.close())).toEqual({ lines: [{ items: {} }] });
  });
});
