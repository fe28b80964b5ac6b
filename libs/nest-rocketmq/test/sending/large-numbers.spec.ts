import 'reflect-metadata';
import { Injectable, Logger, Module, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  cloudEventsCodec,
  longAsTextCodec,
  Reject,
  Retry,
  RocketMQDeadLetters,
  RocketMQListener,
  RocketMQModule,
  RocketMQTemplate,
  type RocketMQContext,
} from '../../src/index.js';
import { RocketMQTesting } from '../../testing/index.js';

/** The shortest digits of this number are not its exact value. */
const NANOS = 1_800_000_000_123 * 1e6;
const DIGITS = String(NANOS);
const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };

const attempts: unknown[] = [];

@Injectable()
class Clocks {
  @RocketMQListener({ topic: 'echo', group: 'echo' })
  echo(payload: unknown) {
    return payload;
  }

  @RocketMQListener({ topic: 'failing', group: 'failing', consumeFrom: 'first' })
  fail(payload: unknown, context: RocketMQContext) {
    attempts.push(payload);
    if (attempts.length > 2) return undefined;
    return context.getMessage().reconsumeTimes === 0 ? Retry({ delayMs: 10 }) : Reject();
  }
}

let testing: RocketMQTesting;
let app: INestApplicationContext;
let template: RocketMQTemplate;
let topics = 0;
beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start();
  @Module({ imports: [RocketMQModule.forRoot({ ...testing.connectionOptions, ensureTopics: 'create' })], providers: [Clocks] })
  class App {}
  app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
  template = app.get(RocketMQTemplate);
});
afterAll(async () => {
  await app.close();
  await testing.stop();
});

async function sent(payload: unknown, options: Parameters<RocketMQTemplate['send']>[2] = {}) {
  topics += 1;
  const topic = `numbers-${topics}`;
  await testing.createTopic(topic);
  await template.send(topic, payload, options);
  return testing.waitFor(topic);
}

it.each<[string, unknown, unknown]>([
  ['a large number as that number', { at: [NANOS] }, { at: [NANOS] }],
  ['a foreign long as its digits', Buffer.from(`{"id":${DIGITS}}`), { id: DIGITS }],
  ['a long that was written with JSON.rawJSON as its digits', { id: rawJSON(DIGITS) }, { id: DIGITS }],
])('delivers %s', async (_, payload, expected) => {
  expect((await sent(payload)).payload).toEqual(expected);
});

it('changes no byte of the body, and marks only a message that needs it', async () => {
  const large = await sent({ at: NANOS });
  const small = await sent({ at: 1 });
  expect(large.body.toString()).toBe(`{"at":${DIGITS}}`);
  expect([large, small].map(({ properties }) => properties.has('NEST_JSON_NUMBERS'))).toEqual([true, false]);
});

it('ignores a mark that was forwarded with another body', async () => {
  const properties = { NEST_JSON_NUMBERS: (await sent({ at: NANOS })).properties.get('NEST_JSON_NUMBERS')! };
  expect((await sent(Buffer.from('{"id":9007199254740993}'), { properties })).payload).toEqual({ id: '9007199254740993' });
});

it('keeps the number in a CloudEvent, but not with longAsTextCodec', async () => {
  const codec = cloudEventsCodec({ source: 'shop' });
  const { body, properties } = await sent({ at: NANOS }, { codec });
  const about = { topic: 'numbers', tags: undefined, properties };
  expect([codec.decode(body, about), longAsTextCodec.decode(body, about)]).toEqual([{ at: NANOS }, { at: DIGITS }]);
});

it('keeps the number in a request and in its reply', async () => {
  expect(await template.sendAndReceive('echo', { at: NANOS }, { timeoutMs: 20_000 })).toEqual({ at: NANOS });
});

it('keeps the number in a retry, a dead letter and a redriven message', async () => {
  await template.send('failing', NANOS);
  await testing.drain();
  await testing.advance(2000);
  await testing.drain();
  expect((await testing.published('%DLQ%failing')).map(({ payload }) => payload)).toEqual([NANOS]);
  await app.get(RocketMQDeadLetters).redrive('failing');
  await testing.drain();
  expect(attempts).toEqual([NANOS, NANOS, NANOS]);
});
