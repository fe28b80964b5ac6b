import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { Redis } from 'ioredis';
import { RocketMQTemplate } from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';
import { Postgres } from '../../../../libs/rocketmq-core/test/kit/postgres.js';
import { RedisServer } from '../../../../libs/rocketmq-core/test/kit/redis-server.js';
import { topics } from '../../src/orders/order-messages.js';
import { OrdersService } from '../../src/orders/orders.service.js';
import { nextDelivery } from '../order-service.js';
import { startShop, type Shop } from '../shop.js';

describe('notices with Redis', () => {
  let server: RedisServer;
  let postgres: Postgres;
  let testing: RocketMQTesting;
  let service: Shop;

  beforeAll(async () => {
    // PostgreSQL, because the embedded database needs ten times as long to start.
    [server, postgres] = await Promise.all([RedisServer.start(), Postgres.start()]);
    testing = await RocketMQTesting.start();
    service = await startShop({
      NAMESRV_ADDR: testing.namesrvAddr,
      DATABASE_URL: postgres.url,
      REDIS_URL: `redis://127.0.0.1:${server.port}`,
    });
  });
  afterAll(async () => {
    await service.stop();
    await Promise.all([testing.stop(), server.stop(), postgres.stop()]);
  });

  const deliveries = () => Promise.all(['order-notices', 'order-confirmation'].map((group) => nextDelivery(service, group)));

  it('suppresses duplicates until the key expires, while the confirmation keeps its own key', async () => {
    const order = { customer: 'ada', sku: 'book', quantity: 2 };
    const orders = service.app.get(OrdersService);
    const [, { id }] = await Promise.all([deliveries(), orders.place(order, 'first')]);
    const areSkipped = async () => {
      const [reports] = await Promise.all([deliveries(), service.app.get(RocketMQTemplate).send(topics.placed, { orderId: id, ...order })]);
      return reports.map(({ end }) => end === 'returned Ack');
    };
    expect(await areSkipped()).toEqual([true, true]);

    const redis = new Redis(server.port, '127.0.0.1');
    const key = `rocketmq:idempotency:order-notices:${id}`;
    const ttlSeconds = await redis.ttl(key);
    await redis.expire(key, 0);
    await redis.quit();
    expect(Math.round(ttlSeconds / 3600)).toBe(7 * 24);

    expect(await areSkipped()).toEqual([false, true]);
    expect(await orders.find(id)).toMatchObject({ confirmations: 1 });
  });

  it('confirms orders while Redis is down, and sends their notices afterwards', async () => {
    Logger.overrideLogger(false);
    await server.stop();
    const order = { customer: 'grace', sku: 'book', quantity: 1 };
    let isNotified = false;
    const notified = nextDelivery(service, 'order-notices').finally(() => (isNotified = true));
    const confirmed = nextDelivery(service, 'order-confirmation');
    await service.app.get(OrdersService).place(order, 'second');
    expect((await confirmed).fate).toBe('consumed');
    expect(isNotified).toBe(false);

    server = await RedisServer.start(server.port);
    expect((await notified).fate).toBe('consumed');
  });
});
