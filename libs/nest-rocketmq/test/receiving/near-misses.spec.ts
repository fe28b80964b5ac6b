import 'reflect-metadata';
import {
  Controller,
  Injectable,
  Logger,
  Module,
  UseGuards,
  UsePipes,
  ValidationPipe,
  type ExecutionContext,
  type INestApplicationContext,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern, MqttRecord, NatsRecord, RmqRecord } from '@nestjs/microservices';
import { lastValueFrom } from 'rxjs';
import { z } from 'zod';
import {
  Ack,
  clusterPlan,
  cloudEventsCodec,
  defineTopics,
  Idempotent,
  jsonCodec,
  MemoryIdempotencyStore,
  OrderlyListener,
  patternTopic,
  Reject,
  Retry,
  RocketMQClient,
  RocketMQConnection,
  RocketMQHandlersModule,
  RocketMQListener,
  RocketMQModule,
  RocketMQRecord,
  RocketMQServer,
  RocketMQTemplate,
  type DeliveryReport,
} from '../../src/index.js';
import { Cluster } from '../kit/listening.js';

const dated = z.object({ at: z.date() });
const topics = defineTopics({
  strict: { topic: 'dates', payload: dated },
  event: { topic: 'dates', payload: dated, codec: cloudEventsCodec({ source: '/shop' }) },
  coerced: { topic: 'dates', payload: z.object({ at: z.coerce.date() }) },
  sealed: { topic: 'dates', payload: dated, codec: { ...jsonCodec, decode: () => Promise.reject(new Error('no private key')) } },
});

const httpGuard = {
  canActivate: (context: ExecutionContext) => context.switchToHttp().getRequest<{ headers: { user: string } }>().headers.user !== '',
};
const on = (tag: string, more = {}) =>
  RocketMQListener({ topic: 'orders', group: 'billing', selector: { tag }, consumeFrom: 'first', maxReconsumeTimes: 0, ...more });

@Injectable()
class Billing {
  @on('placed')
  @UsePipes(new ValidationPipe())
  placed(order: { at: Date }) {
    return order.at.getTime();
  }

  @on('guarded')
  @UseGuards(httpGuard)
  guarded() {
    return Ack;
  }

  @on('once')
  @Idempotent({ store: new MemoryIdempotencyStore(), key: () => 'same' })
  once(kind: string) {
    if (kind === 'thrown') throw Reject('closed') as unknown;
    return kind === 'uncalled' ? Retry : Ack;
  }

  @on('batch', { group: 'batches', batch: { size: 1 } })
  @UsePipes(ValidationPipe)
  batch(orders: unknown[]) {
    return orders.map(() => Retry);
  }

  @OrderlyListener({ topic: 'parcels', group: 'tracking', selector: { tag: 'moved' } })
  track() {
    return Ack;
  }
}

describe('near misses', () => {
  let cluster: Cluster;
  let app: INestApplicationContext;
  let template: RocketMQTemplate;
  let onEnd: (end: string) => void = () => undefined;
  const lines: string[] = [];
  const note = (text: unknown) => void lines.push(String(text));
  const logger = { log: note, warn: note, error: note };
  const linesWith = (text: string) => lines.filter((line) => line.includes(text));

  function start(providers: (typeof Billing)[], more = {}) {
    const observers = [{ ended: ({ end, context }: DeliveryReport) => (context.getTopic() === 'orders' ? onEnd(end) : undefined) }];
    const { namesrvAddr } = cluster.embedded;
    @Module({ imports: [RocketMQModule.forRoot({ namesrvAddr, ensureTopics: 'create', observers, ...more })], providers })
    class App {}
    return NestFactory.createApplicationContext(App, { logger, abortOnError: false });
  }

  async function endOf(tag: string, payload: unknown): Promise<string> {
    const ended = new Promise<string>((resolve) => (onEnd = resolve));
    await template.send('orders', payload, { tag });
    return ended;
  }

  beforeAll(async () => {
    cluster = await Cluster.start();
    app = await start([Billing]);
    template = app.get(RocketMQTemplate);
  });
  afterAll(async () => {
    await app.close();
    await cluster.stop();
    Logger.overrideLogger(false);
  });

  it.each([
    'created the topic parcels for Billing.track',
    'payload of Billing.placed, because its class is unknown',
    'payload of Billing.batch, because it is an array',
  ])('logs "%s" at startup', (text) => {
    expect(linesWith(text)).toHaveLength(1);
  });

  it('reports an application without listeners, and a deserializer that it ignores', async () => {
    await (await start([], { deserializer: {} })).close();
    expect([linesWith('no listeners were found').length, linesWith('ignoring deserializer').length]).toEqual([1, 1]);
  });

  it('stores no idempotency key for an uncalled or thrown outcome', async () => {
    expect(await endOf('once', 'uncalled')).toBe('returned Retry');
    expect(await endOf('once', 'thrown')).toBe('threw RejectException');
    expect(await endOf('once', 'uncalled')).toBe('returned Retry');
  });

  it('understands an uncalled outcome in a batch', async () => {
    expect(await endOf('batch', {})).toBe('returned Retry');
  });

  it.each([
    ['placed', 'arrives as a string'],
    ['guarded', 'meant for HTTP requests'],
  ])('explains the TypeError of the listener %s', async (tag, hint) => {
    await endOf(tag, { at: new Date(0) });
    expect(linesWith(hint)).toHaveLength(1);
  });

  it('refuses a payload that its receiver would reject, whichever codec encodes it', async () => {
    const sender = await start([]);
    const template = sender.get(RocketMQTemplate);
    const payload = { at: new Date(0) };
    await expect(template.send(topics.strict, payload)).rejects.toThrow('z.coerce.date()');
    await expect(template.sendBatch(topics.event, [payload])).rejects.toThrow('z.coerce.date()');
    await expect(template.sendOneway(topics.strict, payload, { codec: jsonCodec })).rejects.toThrow('z.coerce.date()');
    await expect(template.send('dates', { id: 1n })).rejects.toThrow('convert it to a string');
    await template.send(topics.coerced, payload);
    await template.send(topics.sealed, payload);
    await sender.close();
  });

  it('warns once about a misspelled topic or tag', async () => {
    for (const destination of ['ordres', 'orders:plcaed', 'orders:cancelled', 'mails']) await template.sendBatch(destination, [1, 2]);
    expect(linesWith('correct the spelling')).toEqual([expect.stringContaining('ordres'), expect.stringContaining('plcaed')]);
  });

  it('warns once about messages that reach an orderly listener without a sharding key', async () => {
    await template.send('parcels:weighed', 1);
    await template.sendBatch('parcels:moved', [new RocketMQRecord(1, { shardingKey: 'a' })]);
    expect(linesWith('without a sharding key')).toEqual([]);
    await template.sendBatch('parcels:moved', [1, 2], { keys: 'a' });
    expect(linesWith('without a sharding key')).toEqual([expect.stringContaining('Billing.track')]);
  });

  it('names the envelopes of other transports, and options that a shared connection overrides', async () => {
    const client = new RocketMQClient({ connection: app.get(RocketMQConnection), codec: jsonCodec });
    const kafka = { key: 'a', value: 1 };
    for (const data of [{ ...kafka, unit: 'kg' }, new RocketMQRecord(kafka, {})]) await lastValueFrom(client.emit('mails', data));
    expect(linesWith('the data for mails')).toEqual([]);
    for (const data of [kafka, kafka, new RmqRecord(1), new NatsRecord(1), new MqttRecord(1)])
      await lastValueFrom(client.emit('mails', data));
    await client.close();
    expect([linesWith('the data for mails').length, linesWith('ignoring codec').length]).toEqual([4, 1]);
  });

  it('plans the cluster of a standalone server', async () => {
    @Controller()
    class Users {
      @EventPattern('user.created')
      created(user: unknown) {
        return user;
      }
      @RocketMQListener({ topic: 'mails', group: 'mailing' })
      mail() {
        return Ack;
      }
    }
    const strategy = RocketMQServer.standalone({ namesrvAddr: cluster.embedded.namesrvAddr, defaultGroup: 'users' });
    @Module({ imports: [RocketMQHandlersModule.forRoot({ strategy })], controllers: [Users] })
    class App {}
    const service = await NestFactory.createMicroservice(App, { strategy, logger });
    const plan = clusterPlan(service);
    await service.close();
    expect(plan.topics.map(({ topic }) => topic)).toEqual(['mails', patternTopic('user.created')]);
  });
});
