import 'reflect-metadata';
import {
  BadRequestException,
  ClassSerializerInterceptor,
  Injectable,
  Logger,
  Module,
  Scope,
  StandardSchemaSerializerInterceptor,
  type ClassSerializerContextOptions,
  type ExecutionContext,
  type Provider,
} from '@nestjs/common';
import { APP_INTERCEPTOR, NestFactory, Reflector } from '@nestjs/core';
import { Exclude, Expose, instanceToPlain, plainToInstance, Transform, Type } from 'class-transformer';
import type * as MongoosePackage from 'mongoose';
import { map, of } from 'rxjs';
import { z } from 'zod';
import { RocketMQListener, RocketMQModule, RocketMQTemplate } from '../../src/index.js';
import { RocketMQTesting } from '../../testing/index.js';
import { nodeRequire } from '../kit/node-require.js';

// Inside the sandbox of Jest, Mongoose would warn about its timers.
const { Mongoose, Schema, Types } = nodeRequire(import.meta.url)('mongoose') as typeof MongoosePackage;

let testing: RocketMQTesting;
let requests = 0;
beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start();
});
afterAll(() => testing.stop());

async function replyOf(result: unknown, serializer: Provider, payload: unknown = 1): Promise<unknown> {
  requests += 1;
  const topic = `replies-${requests}`;
  @Injectable()
  class Finder {
    @RocketMQListener({ topic, group: topic })
    find() {
      return result;
    }
  }
  @Module({ imports: [RocketMQModule.forRoot({ ...testing.connectionOptions, ensureTopics: 'create' })], providers: [Finder, serializer] })
  class App {}
  const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
  const reply = await app.get(RocketMQTemplate).sendAndReceive(topic, payload, { timeoutMs: 20_000 }).catch(String);
  await app.close();
  return reply;
}

const serializerWith = (options: ClassSerializerContextOptions = {}): Provider => ({
  provide: APP_INTERCEPTOR,
  useValue: new ClassSerializerInterceptor(new Reflector(), options),
});

const ID = '0123456789abcdef01234567';
const id = new Types.ObjectId(ID);

class Decimal {
  readonly #value: number;
  readonly digits = [19, 99];
  constructor(value: number) {
    this.#value = value;
  }
  toFixed(digits: number) {
    return this.#value.toFixed(digits);
  }
  toJSON() {
    return String(this.#value);
  }
}
const price = new Decimal(19.99);

const withoutPassword = (_: unknown, { name, addresses }: Record<string, unknown>) => ({ name, addresses });
const fields = { name: String, password: String, addresses: [new Schema({ city: String }, { _id: false })] };
const Member = new Mongoose().model('Member', new Schema(fields, { toJSON: { transform: withoutPassword } }));
const document = new Member({ name: 'ann', password: 'secret', addresses: [{ city: 'Oslo' }] });
const member = { name: 'ann', addresses: [{ city: 'Oslo' }] };

class Page {
  @Exclude() cursor = 'secret';
  constructor(readonly items: unknown[]) {}
}

class Account {
  @Expose() name = 'ann';
  @Expose() password = 'secret';
  @Exclude() token = 'secret';
  toJSON() {
    return { name: this.name, token: this.token };
  }
}

class Team {
  lead = new Account();
  all = [new Account()];
  some = [new Account(), new Account()];
  toJSON() {
    return { lead: this.lead.toJSON(), all: this.all.map((one) => one.toJSON()), some: this.some.slice(1).map((one) => one.toJSON()) };
  }
}

class Product {
  @Expose({ name: 'cost' }) price = price;
  @Expose() @Transform(({ value }) => (value as Decimal).toFixed(1)) rounded = price;
  @Expose() @Type(() => Number) count = '2';
  readonly #seller = document;
  @Expose() get seller() {
    return this.#seller;
  }
}

class SelfTransforming {
  @Expose({ name: 'cents' }) @Transform(({ value }) => Number(value) * 100) amount = 2;
  @Transform(({ value }) => Number(value) + 1) version = 1;
  @Exclude() password = 'secret';
  toJSON() {
    return instanceToPlain(this);
  }
}

class Summary {
  @Expose() @Transform(({ value }) => String(value)) id!: string;
}

class Entity {
  id = id;
  password = 'secret';
}

class Receipt {
  @Expose() @Transform(({ obj }) => (obj as Entity).id.toHexString(), { toClassOnly: true }) number!: string;
  @Expose() @Transform(({ value }) => (value as Decimal).toFixed(1), { toClassOnly: true }) total!: string;
  @Expose() price!: Decimal;
}

class Login {
  name = 'ann';
  @Exclude() password = 'secret';
}

/** Has a `toJSON` that returns what the given function makes of the instance. */
function sessionWith(form: (session: { login: Login; all: Map<string, Login>; key: string }) => unknown): object {
  class Session {
    login = new Login();
    all = new Map([['a', new Login()]]);
    @Exclude() key = 'secret';
    toJSON() {
      return form(this);
    }
  }
  return new Session();
}

class Vault {
  readonly #kind = 'vault';
  name = 'ann';
  @Exclude() key = 'secret';
  toJSON() {
    return { kind: this.#kind, name: this.name, hash: this.key };
  }
}

class Profile {
  password = 'secret';
  @Expose() pin = '1234';
  @Expose() @Transform(({ obj }) => (obj as Profile).password === 'secret' && (obj as Profile).pin === '1234') isProtected?: boolean;
  @Transform(({ value }) => structuredClone(value as object)) settings = { tags: ['a'] };
  toJSON() {
    return { settings: this.settings };
  }
}

const product = { cost: '19.99', rounded: '20.0', count: 2 };

it.each<[string, unknown, unknown, ClassSerializerContextOptions?]>([
  ['a document with subdocuments', document, member],
  ['a document in an instance of a class', new Page([document]), { items: [member] }],
  ['a document in a stream, a Map and a frozen object', of(Object.freeze({ by: new Map([['a', document]]) })), { by: { a: member } }],
  ['a class with both toJSON and @Exclude', new Page([{ account: new Account() }]), { items: [{ account: { name: 'ann' } }] }],
  ['a toJSON that converts its relations', new Team(), { lead: { name: 'ann' }, all: [{ name: 'ann' }], some: [{ name: 'ann' }] }],
  ['an exposed field that toJSON hides', new Account(), { name: 'ann' }, { strategy: 'excludeAll' }],
  ['an excluded field that toJSON renames', [sessionWith(({ key }) => ({ hash: key, price }))], [{ price: '19.99' }]],
  ['an instance that toJSON spreads', sessionWith(({ login }) => ({ ...(login as object) })), { name: 'ann' }],
  ['an instance that toJSON moves', sessionWith(({ login }) => ({ data: login })), { data: { name: 'ann' } }],
  ['items that toJSON copies', sessionWith(({ all }) => structuredClone([...all.values()])), [{ name: 'ann' }]],
  ['values that toJSON derives from an excluded field', sessionWith(({ key }) => ({ isSet: Boolean(key), text: `${key}!` })), {}],
  ['a toJSON that reads a private and an excluded field', new Vault(), { name: 'ann' }],
  ['a @Transform that reads omitted fields or clones its value', new Profile(), { isProtected: true, settings: { tags: ['a'] } }],
  ['a decimal', price, '19.99'],
  ['scalars in plain data', { price, id, url: new URL('https://shop.example/') }, { price: '19.99', id: ID, url: 'https://shop.example/' }],
  ['scalars in an instance of a class', new Page([price, { id }]), { items: ['19.99', { id: ID }] }],
  ['decorated fields and getters', new Product(), { ...product, seller: member }],
  ['an exposed decimal', new Product(), { ...product, seller: {} }, { excludeExtraneousValues: true }],
  ['a toJSON that calls class-transformer', [new SelfTransforming()], [{ cents: 200, version: 2 }]],
  ['an entity that is converted to another class', new Entity(), { id: ID }, { type: Summary, excludeExtraneousValues: true }],
  [
    'scalars whose methods a conversion calls',
    { id, total: price, price },
    { number: ID, total: '20.0', price: '19.99' },
    { type: Receipt, excludeExtraneousValues: true },
  ],
  ['plain data with the strategy excludeAll', { name: 'ann' }, {}, { strategy: 'excludeAll' }],
  [
    'an exception',
    { failure: new BadRequestException({ field: 'sku' }) },
    { failure: expect.objectContaining({ status: 400, response: { field: 'sku' } }) as unknown },
  ],
])('serializes the reply with %s', async (_, result, expected, options = {}) => {
  expect(await replyOf(result, serializerWith(options))).toEqual(expected);
});

it.each([
  ['no schema', {}],
  ['a schema that keeps unknown fields', { schema: z.object({ owner: z.looseObject({}), price: z.instanceof(Decimal) }) }],
])('follows toJSON in a reply that is serialized with %s', async (_, options) => {
  const serializer = { provide: APP_INTERCEPTOR, useValue: new StandardSchemaSerializerInterceptor(new Reflector(), options) };
  expect(await replyOf({ owner: document, price }, serializer)).toEqual({ owner: member, price: '19.99' });
});

it('lets a subclass of the serializer convert the JSON form of a document to another class', async () => {
  class Converting extends ClassSerializerInterceptor {
    override serialize(reply: { toJSON(): object }, options: ClassSerializerContextOptions) {
      return super.serialize(plainToInstance(Summary, reply.toJSON()), options);
    }
  }
  const Reference = new Mongoose().model('Reference', new Schema({ id: Schema.Types.ObjectId }, { _id: false }));
  const serializer = { provide: APP_INTERCEPTOR, useValue: new Converting(new Reflector()) };
  expect(await replyOf(new Reference({ id }), serializer)).toEqual({ id: ID });
});

it('lets a subclass of the serializer convert an entity with an ObjectId to another class', async () => {
  class Converting extends ClassSerializerInterceptor {
    override transformToPlain(reply: object) {
      return instanceToPlain(plainToInstance(Summary, reply, { excludeExtraneousValues: true }));
    }
  }
  expect(await replyOf(new Entity(), { provide: APP_INTERCEPTOR, useValue: new Converting(new Reflector()) })).toEqual({ id: ID });
});

describe.each([Scope.DEFAULT, Scope.REQUEST])('a subclass of the serializer (scope %d)', (scope) => {
  @Injectable()
  class ForHttp extends ClassSerializerInterceptor {
    readonly #hidden = 'internal';

    override async intercept(...args: Parameters<ClassSerializerInterceptor['intercept']>) {
      return (await super.intercept(...args)).pipe(map((data: unknown) => ({ data })));
    }

    override transformToPlain(...args: Parameters<ClassSerializerInterceptor['transformToPlain']>) {
      return { ...super.transformToPlain(...args), [this.#hidden]: undefined };
    }

    protected override getContextOptions(context: ExecutionContext) {
      return { groups: [context.switchToHttp().getRequest<{ query: { view: string } }>().query.view] };
    }
  }

  class User {
    name = 'ann';
    internal = 'secret';
    @Expose({ groups: ['admin'] }) role = 'owner';
  }

  it.each([1, { query: { view: 'admin' } }])(
    'hides its fields, but neither wraps the reply nor takes %j for a request',
    async (payload) => {
      expect(await replyOf(new User(), { provide: APP_INTERCEPTOR, useClass: ForHttp, scope }, payload)).toEqual({ name: 'ann' });
    },
  );
});
