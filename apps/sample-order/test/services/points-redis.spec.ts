import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { Redis } from 'ioredis';
import { RocketMQTemplate } from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';
import { topics } from '../../src/orders/order-messages.js';
import { OrdersService } from '../../src/orders/orders.service.js';
import { PointsService } from '../../src/points/points.service.js';
import { freePort } from '../free-port.js';
import { nextDelivery, startOrderService, type OrderService } from '../order-service.js';
import { startRedis } from './redis.js';

describe('points with Redis', () => {
  let port: number;
  let stopRedis: () => Promise<void>;
  let testing: RocketMQTesting;
  let service: OrderService;

  beforeAll(async () => {
    port = await freePort();
    stopRedis = await startRedis(port);
    testing = await RocketMQTesting.start();
    service = await startOrderService({ NAMESRV_ADDR: testing.namesrvAddr, REDIS_URL: `redis://127.0.0.1:${port}` });
  }, 120_000);
  afterAll(async () => {
    await service.stop();
    await testing.stop();
    await stopRedis();
  });

  const deliveries = () => Promise.all(['order-points', 'order-confirmation'].map((group) => nextDelivery(service, group)));
  const balance = (customer: string) => service.app.get(PointsService).balance(customer);

  it('suppresses duplicates until the key expires, while the confirmation does so for good', async () => {
    const order = { customer: 'ada', sku: 'book', quantity: 2 };
    const orders = service.app.get(OrdersService);
    const [, { id }] = await Promise.all([deliveries(), orders.place(order, 'first')]);
    const duplicate = () => Promise.all([deliveries(), service.app.get(RocketMQTemplate).send(topics.placed, { orderId: id, ...order })]);
    await duplicate();
    expect(await balance('ada')).toBe(20);

    const redis = new Redis(port, '127.0.0.1');
    const key = `rocketmq:idempotency:order-points:${id}`;
    const ttlSeconds = await redis.ttl(key);
    await redis.expire(key, 0);
    await redis.quit();
    expect(Math.round(ttlSeconds / 3600)).toBe(24);

    await duplicate();
    expect(await balance('ada')).toBe(40);
    expect(await orders.find(id)).toMatchObject({ confirmations: 1 });
  });

  it('confirms orders while Redis is down, and awards their points afterwards', async () => {
    Logger.overrideLogger(false);
    await stopRedis();
    const order = { customer: 'grace', sku: 'book', quantity: 1 };
    const [reports] = await Promise.all([deliveries(), service.app.get(OrdersService).place(order, 'second')]);
    expect(reports.map(({ fate }) => fate)).toEqual(['retry', 'consumed']);
    expect(await balance('grace')).toBe(0);

    stopRedis = await startRedis(port);
    while ((await balance('grace')) === 0) {
      await testing.advance(11_000);
      await testing.drain({ timeoutMs: 30_000 });
    }
    expect(await balance('grace')).toBe(10);
  });
});
