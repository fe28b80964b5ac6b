import 'reflect-metadata';
import { NestFactory } from '@nestjs/core';
import { RocketMQConnection, RocketMQDeadLetters, RocketMQTemplate } from 'nest-rocketmq';
import { once } from 'node:events';
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import request from 'supertest';
import { freeListenPort } from '../../../libs/rocketmq-core/testing/free-ports.js';
import { hasDemo } from '../demo/demo.module.js';
import { ShopModule } from '../demo/shop.module.js';
import { lockFolder } from '../src/database/folder-lock.js';
import { OrdersRepository } from '../src/orders/orders.repository.js';
import { OrdersService } from '../src/orders/orders.service.js';
import { nextDelivery } from './order-service.js';
import { startShop, withSettings, type Shop } from './shop.js';

const paths = ['/', '/demo/news', '/console/', '/console/api/topics'];

describe('the demonstration page and the console', () => {
  let service: Shop;

  beforeAll(async () => {
    service = await startShop();
  });
  afterAll(() => service.stop());

  const http = (app = service.app) => request(app.getHttpServer() as Parameters<typeof request>[0]);

  it('answer this machine', async () => {
    await http()
      .get('/')
      .expect(200, /Order service/);
    await http()
      .get('/console/api/topics')
      .expect(200, /order-events/);
  });

  it('do not show the former topic in a new installation', async () => {
    const { text } = await http().get('/console/api/topics').expect(200);
    expect([text.includes('"new-orders"'), text.includes('"orders"')]).toEqual([true, false]);
  });

  /** Restarts the service with the former topic, which an existing data folder may contain. */
  async function addFormerTopic(): Promise<void> {
    const { topics } = service.app.get(RocketMQConnection).unwrap().admin();
    if ((await topics.route('orders')) !== undefined) return;
    await topics.createOrUpdate({ topic: 'orders', readQueueNums: 1, writeQueueNums: 1 });
    await service.stop(true);
    service = await startShop({ DATA_DIR: service.folder });
  }

  it('cancel an order whose reminder was left in the former topic', async () => {
    await addFormerTopic();
    const orders = service.app.get(OrdersService);
    const [, { id }] = await Promise.all([
      nextDelivery(service, 'order-confirmation'),
      orders.place({ customer: 'ada', sku: 'book', quantity: 1 }, 'old'),
    ]);
    await Promise.all([nextDelivery(service, 'order-confirmation'), http().post(`/demo/orders/${id}/duplicate`).expect(204)]);
    const reminder = service.app.get(RocketMQTemplate).send('orders:payment-due', { orderId: id }, { delayMs: 1 });
    await Promise.all([nextDelivery(service, 'order-confirmation'), reminder]);
    expect(await orders.find(id)).toMatchObject({ status: 'CANCELLED', confirmations: 1 });
  });

  it.each([
    ['Host', 'shop.example'],
    ['Origin', 'http://shop.example'],
    ['X-Forwarded-For', '192.0.2.1'],
  ])('refuse a request with %s: %s, which the orders accept', async (name, value) => {
    for (const path of paths) await http().get(path).set(name, value).expect(403);
    await http().post('/demo/orders/none/duplicate').set(name, value).expect(403);
    await http().get('/points?customer=ada').set(name, value).expect(200);
  });

  it('refuse an unknown order and an unknown fault', async () => {
    await http().post('/demo/orders/none/duplicate').expect(404);
    await http().post('/demo/orders/none/pay/down').expect(404);
    await http().post('/demo/orders/none/pay/late').expect(400);
    await http().post('/demo/orders/none/refund/lost-result').expect(404);
    await http().post('/demo/orders/none/refund/late').expect(400);
  });

  it.each([
    [{ HTTP_HOST: 'localhost' }, true],
    [{ HTTP_HOST: '::1' }, true],
    [{ HTTP_HOST: '::' }, false],
    [{ HTTP_HOST: '127.0.0.1.example' }, false],
    [{ DEMO_PAGES: 'off' }, false],
  ])('with %j exist: %s', (env, expected) => {
    expect(hasDemo(env)).toBe(expected);
  });

  it('notify the customer once for a duplicate, with a key outside the database', async () => {
    const order = { customer: 'linus', sku: 'book', quantity: 2 };
    const [, { id }] = await Promise.all([nextDelivery(service, 'order-notices'), service.app.get(OrdersService).place(order, 'twice')]);
    const [{ end }] = await Promise.all([
      nextDelivery(service, 'order-notices', id),
      http().post(`/demo/orders/${id}/duplicate`).expect(204),
    ]);
    expect(end).toBe('returned Ack');
  });

  it('handle an order once that was left in the former topic', async () => {
    await addFormerTopic();
    const payload = { orderId: 'earlier', customer: 'edsger', sku: 'book', quantity: 1 };
    const { orderId: id, ...order } = payload;
    await service.app.get(OrdersRepository).insert({ id, ...order, status: 'PLACED' }, id);
    for (const copy of [1, 2]) {
      const delivery = nextDelivery(service, 'order-confirmation', payload.orderId);
      await service.app.get(RocketMQTemplate).send('orders:placed', payload, { keys: payload.orderId });
      const { fate, end } = await delivery;
      expect([fate, end === 'returned Ack']).toEqual(['consumed', copy === 2]);
    }
  });

  it('ship a refused order when its dead letter is sent again', async () => {
    const orders = service.app.get(OrdersService);
    const { id } = await orders.place({ customer: 'ada', sku: 'book', quantity: 1 }, 'refused');
    await Promise.all([nextDelivery(service, 'order-shipping-refused'), http().post(`/demo/orders/${id}/pay/refusing`).expect(204)]);
    await Promise.all([nextDelivery(service, 'order-shipping'), service.app.get(RocketMQDeadLetters).redrive('order-shipping')]);
    expect(await orders.find(id)).toMatchObject({ status: 'PAID', shipping: 'SHIPPED' });
  });

  it('find their orders and answer their keys after a restart that first finds its HTTP port taken', async () => {
    const post = () =>
      http().post('/orders').set('Idempotency-Key', 'kept').send({ customer: 'grace', sku: 'ship', quantity: 3 }).expect(201);
    const response = await post();
    await service.stop(true);

    const taken = createServer().listen(0, '127.0.0.1');
    await once(taken, 'listening');
    const { port } = taken.address() as AddressInfo;
    const env = { DATA_DIR: service.folder, HTTP_PORT: String(port), NAMESRV_PORT: String(await freeListenPort()) };
    await expect(startShop(env)).rejects.toMatchObject({ code: 'EADDRINUSE' });
    await once(taken.close(), 'close');

    // The same ports and folder again: this fails if the failed start has left a name server, a broker or a database running.
    service = await startShop(env);
    expect((await post()).body).toEqual(response.body);
  });

  it('touch no file of a locked database, and name a remedy for a damaged one', async () => {
    await service.stop(true);
    const folder = join(service.folder, 'orders');
    const start = () => startShop({ DATA_DIR: service.folder });
    const files = () =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => [name, statSync(join(folder, name)).mtimeMs]);
    const [before, unlock] = [files(), lockFolder(folder)];
    // With this file, the start would begin by deleting the folder.
    writeFileSync(`${folder}.unpacking`, '');
    await expect(start().finally(unlock)).rejects.toThrow(`is in use by process ${process.pid}`);
    expect(files()).toEqual(before);
    rmSync(`${folder}.unpacking`);

    const control = join(folder, 'global/pg_control');
    const intact = readFileSync(control);
    writeFileSync(control, Buffer.alloc(intact.length));
    await expect(start()).rejects.toThrow(/cannot be opened: .*restore it from a backup/);
    writeFileSync(control, intact);
  });

  it('do not exist in a service for a public address', async () => {
    await service.stop(true);
    const app = await withSettings({ HTTP_HOST: '0.0.0.0', DATA_DIR: service.folder }, async () =>
      NestFactory.create(await ShopModule.register(), { logger: ['error'] }),
    );
    try {
      // The setting decides, so the test can stay on loopback.
      await app.listen(0, '127.0.0.1');
      for (const path of paths) await http(app).get(path).expect(404);
      await http(app).post('/orders').send({ customer: 'ada', sku: 'book', quantity: 1 }).expect(201);
    } finally {
      await app.close();
    }
  });
});
