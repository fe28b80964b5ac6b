import 'reflect-metadata';
import { Controller, Injectable, Logger, Module, UseInterceptors, type CallHandler, type INestApplication } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern, MessagePattern } from '@nestjs/microservices';
import { map } from 'rxjs';
import { z } from 'zod';
import {
  defineTopics,
  jsonCodec,
  rawCodec,
  RejectException,
  RocketMQListener,
  RocketMQModule,
  RocketMQServer,
  RocketMQTemplate,
  type Codec,
  type DeliveryReport,
  type IncomingAbout,
} from '../../src/index.js';
import { Cluster } from '../kit/listening.js';

const dated = z.object({ at: z.date() });
const coerced = z.object({ at: z.coerce.date() });
const payload = { at: new Date(0) };
const reviving: Codec = { ...jsonCodec, decode: (body) => coerced.parse(jsonCodec.decode(body)) };

const topics = defineTopics({
  local: { topic: 'checks', tag: 'local', payload: dated },
  handled: { topic: 'checks', tag: 'handled', payload: coerced },
  clock: { topic: 'checks', tag: 'clock', payload: z.null(), reply: dated },
  echo: { topic: 'checks', tag: 'echo', payload: z.string(), codec: { ...jsonCodec, reply: rawCodec } },
});
const unheard = (tag: string, schema: z.ZodType, codec: Codec = jsonCodec) =>
  defineTopics({ one: { topic: 'checks', tag, payload: schema, codec } }).one;

const options = { group: 'checks', consumeFrom: 'first' } as const;
const on = (tag: string, more = {}) => RocketMQListener({ ...options, topic: 'checks', selector: { tag }, ...more });

describe('the checks of a payload', () => {
  let cluster: Cluster;
  let app: INestApplication;
  let template: RocketMQTemplate;
  const waiting = new Map<unknown, (end: string) => void>();
  const warnings: string[] = [];
  const warningCount = (text: string) => warnings.filter((line) => line.includes(text)).length;
  let received: unknown;

  @Injectable()
  class Listeners {
    @RocketMQListener(topics.local, options)
    local(value: unknown) {
      received = value;
    }
    @RocketMQListener(topics.clock, options)
    clock() {
      return payload;
    }
    @RocketMQListener(topics.echo, options)
    echo(text: string) {
      return text;
    }
    @on('all', { globalEnhancers: true })
    all(value: unknown) {
      return value;
    }
    @on('listed', { globalEnhancers: ['pipes'] })
    listed(value: unknown) {
      return value;
    }
    @on('wrapped')
    @UseInterceptors({ intercept: (_: unknown, next: CallHandler<unknown>) => next.handle().pipe(map((data) => ({ data }))) })
    wrapped() {
      return new RejectException('closed');
    }
    @on('batch', { group: 'batches', batch: { size: 1 } })
    batch() {
      return [new RejectException('closed')];
    }
  }

  @Controller()
  class Handlers {
    @MessagePattern('checks:record', { ...options, group: 'handlers' })
    record(value: number) {
      return { key: 'a', value };
    }
    @EventPattern(topics.handled, { ...options, group: 'handlers', codec: jsonCodec })
    handle(value: unknown) {
      received = value;
    }
  }

  async function endOf(tag: string): Promise<string> {
    const ended = new Promise<string>((resolve) => waiting.set(tag, resolve));
    await template.send('checks', payload, { tag });
    return ended;
  }

  beforeAll(async () => {
    cluster = await Cluster.start();
    const { namesrvAddr } = cluster.embedded;
    const observers = [{ ended: ({ end, context }: DeliveryReport) => waiting.get(context.getMessage().tags)?.(end) }];
    const root = RocketMQModule.forRoot({ namesrvAddr, ensureTopics: 'create', observers });
    @Module({ imports: [root], providers: [Listeners], controllers: [Handlers] })
    class App {}
    const logger = { log: () => undefined, error: () => undefined, warn: (text: unknown) => void warnings.push(String(text)) };
    app = await NestFactory.create(App, { logger, abortOnError: false });
    app.useGlobalPipes({ transform: () => 'piped' });
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    await app.startAllMicroservices();
    await app.init();
    template = app.get(RocketMQTemplate);
  });
  afterAll(async () => {
    await app.close();
    await cluster.stop();
    Logger.overrideLogger(false);
  });

  it('refuses what a listener of the application would reject', async () => {
    await expect(template.send(topics.local, payload)).rejects.toThrow('z.coerce.date()');
  });

  it.each([
    ['date', dated, payload],
    ['bytes', z.instanceof(Buffer), Buffer.of(255)],
  ])('refuses a send to unknown receivers (%s)', async (tag, schema, value) => {
    const results = await Promise.allSettled([1, 2].map(() => template.send(unheard(tag, schema), value)));
    const refused = results.filter(({ status }) => status === 'rejected');
    expect([refused.length, warningCount(`checks:${tag}`)]).toEqual([2, 0]);
  });

  it('treats a reply in the same way', async () => {
    const reply = await template.sendAndReceive('checks:clock', null).catch(() => 'refused');
    expect([reply, warningCount('the reply to checks:clock')]).toEqual(['refused', 0]);
  });

  it('decodes with a custom codec, and reports its failure once', async () => {
    let calls = 0;
    const decode = () => Promise.reject(new Error(`failure ${(calls += 1)}`));
    await template.sendBatch(unheard('broken', dated, { ...jsonCodec, decode }), [payload, payload]);
    expect([calls, warningCount('failed to decode it: failure')]).toEqual([2, 1]);
  });

  it('gives the codec the properties of the send', async () => {
    const decode = (_: Buffer, { properties }: IncomingAbout) => properties.get('unit') ?? null;
    await template.send(unheard('unit', z.string(), { ...jsonCodec, decode }), 'kg', { properties: { unit: 'kg' } });
    expect(warningCount('checks:unit')).toBe(0);
  });

  it("decodes with the topic's codec when a call has its own", async () => {
    await template.send(unheard('revived', dated, reviving), payload, { codec: jsonCodec });
    await template.send(unheard('plain', dated), payload, { codec: reviving });
    expect([warningCount('checks:revived'), warningCount('checks:plain')]).toEqual([0, 1]);
  });

  it('applies the schema to a handler with its own codec', async () => {
    await endOf('handled');
    expect(received).toEqual(payload);
  });

  it("uses the reply codec of a topic's codec", async () => {
    expect(await template.sendAndReceive(topics.echo, 'hello')).toEqual(Buffer.from('hello'));
  });

  it('warns once about a reply that another transport would unwrap', async () => {
    for (const value of [1, 2]) expect(await template.sendAndReceive('checks:record', value)).toEqual({ key: 'a', value });
    expect(warningCount('Handlers.record returned')).toBe(1);
  });

  it('runs global pipes on an undecorated payload', async () => {
    expect(await template.sendAndReceive('checks:listed', 'sent')).toBe('piped');
    const reply = await template.sendAndReceive('checks:all', 'sent');
    expect([reply, warningCount('payload of Listeners.all')]).toEqual(['piped', 0]);
  });

  it.each(['wrapped', 'batch'])('understands an exception that is returned (%s)', async (tag) => {
    expect(await endOf(tag)).toBe('returned Reject');
  });
});
