import 'reflect-metadata';
import { Body, Controller, Injectable, Logger, Module, Post, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  defineTopics,
  jsonCodec,
  payloadOf,
  RocketMQDeadLetters,
  RocketMQListener,
  RocketMQServer,
  RocketMQTemplate,
  springCodec,
  type Codec,
  type Outcome,
  type RocketMQConnectionOptions,
} from '../../src/index.js';
import type { StandardSchema } from '../../src/topics/standard-schema.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { daySchema } from '../kit/day-schema.js';

interface Page<T> {
  readonly items: readonly T[];
}
interface Day {
  readonly day: Date;
}

/** Creates the schema of a generic type from that of its argument. */
function pageOf<Item>(item: StandardSchema<unknown, Item>): StandardSchema<Page<unknown>, Page<Item>> {
  const validate = async (value: unknown) => {
    const results = await Promise.all((value as Page<unknown>).items.map(async (one) => item['~standard'].validate(one)));
    const issues = results.flatMap((result) => result.issues ?? []);
    return issues.length > 0 ? { issues } : { value: { items: results.map((result) => (result as { value: Item }).value) } };
  };
  return { '~standard': { version: 1, vendor: 'test', validate } };
}

/** JSON with the name of its codec, which shows the writer and the reader. */
const named = (name: string): Codec => ({
  encode: (payload) => Buffer.from(`${name}:${JSON.stringify(payload)}`),
  decode: (body) => {
    const [writer, ...json] = body.toString().split(':');
    if (writer !== name) throw new Error(`${name} does not read what ${writer} has written`);
    return JSON.parse(json.join(':')) as unknown;
  },
});

describe('a payload on its way', () => {
  let testing: RocketMQTesting;

  beforeEach(async () => {
    Logger.overrideLogger(false);
    testing = await RocketMQTesting.start({ topics: ['payloads'] });
  });
  afterEach(() => testing.stop());

  const moduleOf = (providers: readonly Type[], options: RocketMQConnectionOptions = {}, controllers: readonly Type[] = []) => {
    @Module({ imports: [RocketMQTestingModule.forRoot({ testing, options })], providers: [...providers], controllers: [...controllers] })
    class App {}
    return App;
  };
  async function running(providers: readonly Type[], options?: RocketMQConnectionOptions) {
    const app = await NestFactory.createApplicationContext(moduleOf(providers, options), { logger: false, abortOnError: false });
    return { app, template: app.get(RocketMQTemplate) };
  }

  it('is what JSON makes', async () => {
    const got: unknown[] = [];
    @Injectable()
    class Listener {
      @RocketMQListener({ topic: 'payloads', group: 'payloads', consumeFrom: 'first' })
      take(payload: unknown) {
        got.push(payload);
      }
    }
    const { app, template } = await running([Listener]);
    const day = new Date('2020-01-02T03:04:05.678Z');
    await template.send('payloads', { day, nothing: undefined, none: null, bytes: Buffer.from([1, 255]), map: new Map() });
    await template.send('payloads', Buffer.from('{"as":"it is"}'));
    for (const refused of [7n, { total: 7n }]) await expect(template.send('payloads', refused)).rejects.toThrow(TypeError);
    await testing.drain();
    expect(got).toHaveLength(2);
    expect(got).toEqual(
      expect.arrayContaining([
        { day: '2020-01-02T03:04:05.678Z', none: null, bytes: { type: 'Buffer', data: [1, 255] }, map: {} },
        { as: 'it is' },
      ]),
    );
    expect(got.map((payload) => Object.keys(payload as object).includes('nothing'))).toEqual([false, false]);
    expect(await testing.published('payloads')).toHaveLength(2);
    await app.close();
  });

  it('is what its schema makes', async () => {
    const topics = defineTopics({
      pages: { topic: 'payloads', tag: 'pages', payload: pageOf(daySchema) },
      days: { topic: 'payloads', tag: 'days', payload: daySchema },
      plain: { topic: 'payloads', tag: 'plain', payload: payloadOf<Page<{ readonly day: string }>>() },
    });
    const got: unknown[] = [];
    @Injectable()
    class Listener {
      @RocketMQListener(topics.pages, { group: 'pages', consumeFrom: 'first' })
      page({ items }: Page<Day>) {
        got.push(items.map(({ day }) => day.getUTCFullYear()));
      }
      @RocketMQListener(topics.plain, { group: 'pages', consumeFrom: 'first' })
      plain({ items }: Page<{ readonly day: string }>) {
        got.push(items.map(({ day }) => day));
      }
      @RocketMQListener({
        topic: 'payloads',
        selector: { tag: 'days' },
        group: 'days',
        consumeFrom: 'first',
        codec: topics.days.codec,
        batch: { size: 10 },
      })
      days(all: readonly Day[]): readonly Outcome[] | undefined {
        got.push(...all.map(({ day }) => day.getUTCMonth()));
        return undefined;
      }
    }
    const { app, template } = await running([Listener]);
    await template.send(topics.pages, { items: [{ day: '2020-01-02' }, { day: '2021-01-02' }] });
    await template.send(topics.plain, { items: [{ day: '2020-01-02' }] });
    await template.send('payloads:pages', { items: [{ day: '2020-01-02' }, { day: 'never' }] });
    for (const day of ['2020-03-01', 'never', '2020-05-01']) await template.send('payloads:days', { day }, { shardingKey: 'one' });
    await testing.drain();
    expect(got.map(String).sort()).toEqual(['2', '2020,2021', '2020-01-02', '4']);
    const letters = app.get(RocketMQDeadLetters);
    for (const [group, payload] of [
      ['pages', { items: [{ day: '2020-01-02' }, { day: 'never' }] }],
      ['days', { day: 'never' }],
    ] as const) {
      const dead = await testing.published(`%DLQ%${group}`);
      expect(dead.map((letter) => letter.payload)).toEqual([payload]);
      expect((await letters.peek(group)).letters[0]?.reason).toContain('is no date');
    }
    await app.close();
  });

  it('goes by the nearest codec', async () => {
    const topics = defineTopics({ typed: { topic: 'payloads', tag: 'typed', payload: payloadOf<number>(), codec: named('topic') } });
    const got: string[] = [];
    @Injectable()
    class Listener {
      @RocketMQListener({ topic: 'payloads', selector: { tag: 'plain' }, group: 'payloads', consumeFrom: 'first' })
      plain(payload: number) {
        got.push(`connection ${payload}`);
      }
      @RocketMQListener({ topic: 'payloads', selector: { tag: 'own' }, group: 'payloads', codec: named('listener') })
      own(payload: number) {
        got.push(`listener ${payload}`);
      }
      @RocketMQListener(topics.typed, { group: 'payloads' })
      typed(payload: number) {
        got.push(`topic ${payload}`);
      }
    }
    const { app, template } = await running([Listener], { codec: named('connection') });
    await template.send('payloads:plain', 1);
    await template.send('payloads:own', 2, { codec: named('listener') });
    await template.send(topics.typed, 3);
    // The listener with this codec cannot read it.
    await template.send('payloads:plain', 4, { codec: named('call') });
    await testing.drain();
    expect(got.sort()).toEqual(['connection 1', 'listener 2', 'topic 3']);
    const bodies = (await testing.published('payloads')).map(({ body }) => body.toString());
    expect(bodies.sort()).toEqual(['call:4', 'connection:1', 'listener:2', 'topic:3']);
    expect((await testing.published('%DLQ%payloads')).map(({ body }) => body.toString())).toEqual(['call:4']);
    await app.close();
  });

  it('is the text that a Java service has sent, in both directions', async () => {
    const greetings = defineTopics({ java: { topic: 'payloads', tag: 'java', payload: payloadOf<string>(), codec: springCodec } });
    const got: unknown[] = [];
    @Injectable()
    class Listener {
      @RocketMQListener({ topic: 'payloads', selector: { tag: 'plain' }, group: 'greetings', consumeFrom: 'first' })
      plain(text: string) {
        got.push(text);
      }
      @RocketMQListener(greetings.java, { group: 'greetings' })
      java(text: string) {
        got.push(text);
      }
    }
    const { app, template } = await running([Listener]);
    await template.send('payloads:plain', 'Hello, World!', { codec: springCodec });
    await template.send(greetings.java, '42');
    await testing.drain();
    expect(got.sort()).toEqual(['42', 'Hello, World!']);
    expect((await testing.published('payloads')).map(({ body }) => body.toString()).sort()).toEqual(['42', 'Hello, World!']);
    await app.close();
  });

  it('is no matter of other JSON', async () => {
    const got: unknown[] = [];
    const dates: Codec = {
      encode: jsonCodec.encode,
      decode: (body) => JSON.parse(body.toString(), (key, value: unknown) => (key === 'at' ? new Date(value as string) : value)) as unknown,
    };
    @Controller('visits')
    class Visits {
      constructor(private readonly template: RocketMQTemplate) {}
      @Post()
      async visit(@Body() body: { readonly at: unknown }) {
        await this.template.send('payloads', body);
        return { isText: typeof body.at === 'string', at: new Date(0) };
      }
      @RocketMQListener({ topic: 'payloads', group: 'visits', consumeFrom: 'first' })
      take({ at }: { readonly at: unknown }) {
        got.push(at);
      }
    }
    const app = await NestFactory.create(moduleOf([], { codec: dates }, [Visits]), { logger: false, abortOnError: false });
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    await app.startAllMicroservices();
    await app.listen(0, '127.0.0.1');
    const headers = { 'content-type': 'application/json' };
    const answer = await fetch(`${await app.getUrl()}/visits`, { method: 'POST', headers, body: '{"at":"2020-01-02"}' });
    expect(await answer.text()).toBe('{"isText":true,"at":"1970-01-01T00:00:00.000Z"}');
    await testing.drain();
    expect(got).toEqual([new Date('2020-01-02')]);
    expect([JSON.stringify, JSON.parse].map((one) => /\[native code\]/.test(Function.prototype.toString.call(one)))).toEqual([true, true]);
    expect(['toJSON' in BigInt.prototype, 'toJSON' in Map.prototype]).toEqual([false, false]);
    await app.close();
  });
});
