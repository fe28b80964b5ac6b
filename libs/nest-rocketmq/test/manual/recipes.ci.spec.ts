import 'reflect-metadata';
import { Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { AggregateRoot, CommandHandler, EventBus, EventPublisher, EventsHandler } from '@nestjs/cqrs';
import { Test } from '@nestjs/testing';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freeListenPort } from 'rocketmq-core/internal/testing';
import { lastValueFrom } from 'rxjs';
import {
  RocketMQDeadLetters,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQServer,
  RocketMQTemplate,
  templateToken,
  type RocketMQClient,
} from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { Ledger, topics } from '../recipes/changing-a-payload.js';
import { EventFeed } from '../recipes/cqrs-event-feed.js';
import { OrderEventsModule, OrderPaid, OrderPlaced, ShipOrder } from '../recipes/cqrs-events.js';
import { Mails, MailModule } from '../recipes/from-golevelup.js';
import { Payments as KafkaPayments, paymentsModule } from '../recipes/from-kafka-transport.js';
import { AppModule as SpringModule, InvoiceListener, Orders } from '../recipes/from-rocketmq-spring.js';
import { OrdersController, start } from '../recipes/hybrid-app.js';
import { reportFailures } from '../recipes/sentry.js';
import { Bridge, clusters } from '../recipes/several-clusters.js';

const pages = join(import.meta.dirname, '../../../../docs');
const code = join(import.meta.dirname, '../recipes');
const block = /<!-- code: ([\w.-]+\.ts) -->\n(?:\n```ts\n[\s\S]*?\n```\n)?/g;

describe('the recipes', () => {
  beforeAll(() => {
    Logger.overrideLogger(['fatal']);
  });

  // Every client reads this variable, and the files of a worker share their environment.
  afterEach(() => {
    delete process.env.NAMESRV_ADDR;
  });

  // The code of the recipe pages is compiled, checked and run here.
  it('stand in the pages as they are run', () => {
    const shown: string[] = [];
    for (const page of readdirSync(pages, { recursive: true, encoding: 'utf8' }).filter((name) => /^(?!zh-CN|api).*\.md$/.test(name))) {
      const text = readFileSync(join(pages, page), 'utf8');
      const expected = text.replace(block, (_all, file: string) => {
        shown.push(file);
        return `<!-- code: ${file} -->\n\n\`\`\`ts\n${readFileSync(join(code, file), 'utf8')}\`\`\`\n`;
      });
      if (process.env.UPDATE_DOCS === '1') writeFileSync(join(pages, page), expected);
      expect(readFileSync(join(pages, page), 'utf8')).toBe(expected);
    }
    expect(shown.sort()).toEqual(readdirSync(code).sort());
  });

  it('run: HTTP and messages', async () => {
    const testing = await RocketMQTesting.start({ topics: ['orders'] });
    const port = await freeListenPort();
    const app = await start(testing.namesrvAddr, port);
    const body = JSON.stringify({ id: '1', total: 5 });
    const answer = await fetch(`http://127.0.0.1:${port}/orders`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
    });
    expect(answer.status).toBe(201);
    await testing.drain();
    expect(app.get(OrdersController).billed).toEqual([{ id: '1', total: 5 }]);
    await app.close();
    await testing.stop();
  });

  it('run: events of @nestjs/cqrs', async () => {
    const testing = await RocketMQTesting.start({ broker: { autoCreateTopicEnable: false } });
    process.env.NAMESRV_ADDR = testing.namesrvAddr;
    const handled: object[] = [];
    const attempts: string[] = [];
    class Order extends AggregateRoot {}
    class Viewed {
      readonly page = 'home';
    }
    @EventsHandler(OrderPlaced, OrderPaid, Viewed)
    class History {
      handle = (event: object) => handled.push(event);
    }
    @CommandHandler(ShipOrder)
    class Carrier {
      execute = ({ orderId }: ShipOrder) => (attempts.push(orderId) === 1 ? Promise.reject(new Error('closed')) : Promise.resolve());
    }
    @Module({ imports: [OrderEventsModule], providers: [EventFeed, History, Carrier] })
    class Shop {}
    const app = await NestFactory.createApplicationContext(Shop, { logger: ['fatal'], abortOnError: false });
    await app.get(EventBus).publish(new Viewed());
    const order = app.get(EventPublisher).mergeObjectContext(new Order());
    order.apply(new OrderPlaced('7'));
    const paid = Object.assign(new OrderPaid('7'), { cents: 500 });
    order.apply(paid);
    await order.commit();
    expect((await testing.published('order-events')).map(({ tag }) => tag)).toEqual(['placed', 'paid']);
    await testing.drain();
    await testing.advance(12_000);
    await testing.waitFor('%RETRY%shipping');
    await testing.drain();
    expect(handled).toStrictEqual([new Viewed(), new OrderPlaced('7'), paid]);
    expect(attempts).toEqual(['7', '7']);
    await app.close();
    await testing.stop();
  });

  it('run: a changed payload is sent in its given form, and arrives in its new form', async () => {
    const imports = [RocketMQTestingModule.forRoot({ topics: ['payments'] })];
    const app = await (await Test.createTestingModule({ imports, providers: [Ledger] }).compile()).init();
    const payloads = [
      { id: 'old', euros: 19.99 },
      { id: 'new', cents: 500 },
    ];
    const annotated = payloads.map((payload) => ({ ...payload, note: 'not in the schema' }));
    for (const payload of annotated) await app.get(RocketMQTemplate).send(topics.paid, payload, { shardingKey: 'all' });
    const testing = app.get(RocketMQTesting);
    await testing.drain();
    expect((await testing.published('payments')).map(({ payload }) => payload)).toEqual(payloads);
    expect(Object.fromEntries(app.get(Ledger).booked)).toEqual({ old: 1999, new: 500 });
    await app.close();
  });

  it('run: a root module starts without a broker, and with a fake template', async () => {
    const namesrvAddr = `127.0.0.1:${await freeListenPort()}`;
    const imports = [RocketMQModule.forRoot({ namesrvAddr, startup: 'background' })];
    const app = await Test.createTestingModule({ imports, providers: [OrdersController] })
      .overrideProvider(RocketMQTemplate)
      .useValue({ send: () => ({ messageId: 'fake' }) })
      .compile();
    await app.init();
    expect(await app.get(OrdersController).place({ id: '1', total: 5 })).toEqual({ messageId: 'fake' });
    await app.close();
  });

  it('run: several clusters', async () => {
    const topics = ['orders', 'orders-of-all-time', 'archive-questions'];
    const [main, archive] = [await RocketMQTesting.start({ topics }), await RocketMQTesting.start({ topics })];
    @Module({
      imports: clusters(main.namesrvAddr, archive.namesrvAddr),
      providers: [Bridge],
    })
    class App {}
    const app = await NestFactory.createApplicationContext(App, { logger: ['fatal'], abortOnError: false });
    await app.get(RocketMQTemplate).send('orders', { id: '7' });
    expect((await archive.waitFor('orders-of-all-time')).keys).toEqual(['7']);
    expect(await main.published('orders-of-all-time')).toEqual([]);
    const other = app.get<RocketMQTemplate>(templateToken('archive'));
    expect(await other.sendAndReceive('archive-questions', { id: '7' })).toEqual({ known: true });
    await app.close();
    await Promise.all([main.stop(), archive.stop()]);
  });

  it('run: from the Kafka transport', async () => {
    const testing = await RocketMQTesting.start({ topics: ['payments', 'fees'] });
    const app = await NestFactory.create(paymentsModule(testing.namesrvAddr), { logger: ['fatal'], abortOnError: false });
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    await app.startAllMicroservices();
    await app.init();
    const payments = app.get(KafkaPayments);
    expect(await payments.pay({ id: 'p' })).toEqual({ cents: 30 });
    const [paid] = await testing.published('payments');
    expect(paid).toMatchObject({ keys: ['p'], payload: { id: 'p' } });
    expect(paid?.properties.get('source')).toBe('web');
    const client = app.get<RocketMQClient>('PAYMENTS');
    const refused: unknown = await lastValueFrom(client.send('fees', { id: '' })).catch((error: unknown) => error);
    expect(refused).toMatchObject({ code: 404, message: 'no such payment' });
    // The first two attempts fail because the order is incomplete; the third succeeds.
    await lastValueFrom(client.emit('payments', { id: '' }));
    for (const attempt of [0, 1]) {
      await testing.drain();
      await testing.advance(2000);
      await testing.waitFor('%RETRY%booking', ({ queueOffset }) => queueOffset === attempt);
    }
    await testing.drain();
    await testing.advance(60_000);
    expect(await testing.published('%RETRY%booking')).toHaveLength(2);
    expect(await testing.published('%DLQ%booking')).toEqual([]);
    await app.close();
    await testing.stop();
  });

  it('run: from golevelup', async () => {
    const testing = await RocketMQTesting.start({ topics: ['mail', 'mail-count'] });
    process.env.NAMESRV_ADDR = testing.namesrvAddr;
    const app = await NestFactory.createApplicationContext(MailModule, { logger: ['fatal'], abortOnError: false });
    const mails = app.get(Mails);
    expect(await mails.greet({ to: 'ada@example.org' })).toBeGreaterThanOrEqual(0);
    await testing.drain();
    expect(mails.sent).toEqual(['ada@example.org']);
    const template = app.get(RocketMQTemplate);
    await template.send('mail:digest', { to: 'all@example.org' });
    await template.send('mail:welcome', { to: '' });
    await template.send('mail:welcome', { to: 'bob@example.test' });
    await testing.waitFor('%DLQ%mail-welcome');
    await testing.drain();
    expect(mails.sent).toEqual(['ada@example.org', 'all@example.org']);
    const [dead] = (await app.get(RocketMQDeadLetters).peek('mail-welcome')).letters;
    expect(dead?.reason).toBe('returned Reject: no address');
    await testing.advance(6000);
    await testing.waitFor('%RETRY%mail-welcome');
    await testing.drain();
    expect(mails.sent).toEqual(['ada@example.org', 'all@example.org', 'bob@example.test']);
    await app.close();
    await testing.stop();
  });

  it('run: failures in Sentry', async () => {
    const testing = await RocketMQTesting.start({ topics: ['orders'] });
    const events: unknown[] = [];
    const observer = reportFailures({ withIsolationScope: (run) => run(), captureException: (...event) => events.push(event) });
    const root = RocketMQModule.forRoot({ ...testing.connectionOptions, observers: [observer] });
    const app = await NestFactory.createApplicationContext(root, { logger: ['fatal'], abortOnError: false });
    const declined = new Error('card declined');
    const handler = (isPaid: boolean) => (isPaid ? undefined : Promise.reject(declined));
    await app.get(RocketMQListenerRegistry).register({ id: 'bill', topic: 'orders', group: 'billing', maxReconsumeTimes: 0, handler });
    await app.get(RocketMQTemplate).send('orders', true);
    const { messageId } = await app.get(RocketMQTemplate).send('orders', false);
    await testing.drain();
    expect(events).toEqual([[declined, { level: 'error', tags: { topic: 'orders', listener: 'bill', messageId, fate: 'dead letter' } }]]);
    await app.close();
    await testing.stop();
  });

  it('run: from rocketmq-spring', async () => {
    const testing = await RocketMQTesting.start({ topics: ['order-paid', 'order-steps'] });
    process.env.NAMESRV_ADDR = testing.namesrvAddr;
    const app = await NestFactory.createApplicationContext(SpringModule, { logger: ['fatal'], abortOnError: false });
    const { invoiced } = app.get(InvoiceListener);
    const tags = async () => (await testing.published('order-paid')).map(({ tag }) => tag).sort();
    await app.get(Orders).pay('7');
    await testing.drain();
    // The message with tag B has a delay of 30 s.
    expect(await tags()).toEqual(['A']);
    expect(invoiced).toEqual(['7', '7']);
    await testing.advance(32_000);
    await testing.waitFor('order-paid', ({ tag }) => tag === 'B');
    await testing.drain();
    expect(await tags()).toEqual(['A', 'B']);
    expect(invoiced).toEqual(['7', '7', '7']);
    expect(app.get(RocketMQListenerRegistry).get('InvoiceListener.onStep')).toMatchObject({ group: 'steps', orderly: true });
    await app.close();
    await testing.stop();
  });
});
