import 'reflect-metadata';
import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { RocketMQConnection } from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';
import pg from 'pg';
import request from 'supertest';
import { Postgres } from '../../../../libs/rocketmq-core/test/kit/postgres.js';
import { Database } from '../../src/database/database.js';
import type { OrderPlaced } from '../../src/orders/order-messages.js';
import { PointsService } from '../../src/points/points.service.js';
import { startOrderService } from '../order-service.js';
import { ordersSuite } from '../orders.suite.js';
import { startShop } from '../shop.js';

describe('the order service on PostgreSQL', () => {
  let postgres: Postgres;

  beforeAll(async () => {
    postgres = await Postgres.start();
  });
  // Runs after the `afterAll` of the suite, which closes the connections.
  afterAll(() => postgres.stop());

  it('migrates once when several processes start together', async () => {
    const databases = await Promise.all([1, 2, 3].map(() => Database.postgres(postgres.url)));
    expect(await databases[0]?.queries.execute('SELECT FROM drizzle.__drizzle_migrations')).toMatchObject({ rowCount: 6 });
    await Promise.all(databases.map((database) => database.onApplicationShutdown()));
  });

  it('gives the points of earlier payments and refunds their entries', async () => {
    const old = new pg.Client({ connectionString: postgres.url });
    await old.connect();
    await old.query(`DROP TABLE points_entries; DELETE FROM drizzle.__drizzle_migrations WHERE id > 5; INSERT INTO points VALUES ('old', 11110);
      INSERT INTO orders (id, idempotency_key, customer, sku, quantity, status) SELECT status, status, 'old', 'book', quantity, status
      FROM (VALUES (1, 'PAID'), (10, 'REFUNDED'), (100, 'CANCELLED'), (1000, 'CONFIRMED')) AS earlier (quantity, status)`);
    await old.end();
    const database = await Database.postgres(postgres.url);
    const points = new PointsService(database);
    // The new group also gets the changes that the broker still has.
    for (const orderId of ['PAID', 'REFUNDED']) await points.add({ orderId, event: 'paid', customer: 'old', amount: 70 });
    expect(await points.balance('old').finally(() => database.onApplicationShutdown())).toBe(10);
  });

  describe('by URL', () => {
    ordersSuite((testing) => startOrderService(testing, { DATABASE_URL: postgres.url }));
  });

  it('keeps the table of placements, and decides the transactions that were left open in the former topic', async () => {
    const old = new pg.Client({ connectionString: postgres.url });
    await old.connect();
    await old.query(
      'DROP SCHEMA IF EXISTS drizzle CASCADE; CREATE TABLE placements (order_id text PRIMARY KEY, is_placed boolean NOT NULL)',
    );
    await old.query(`BEGIN; INSERT INTO placements VALUES ('on-its-way', true)`);
    const testing = await RocketMQTesting.start();
    const service = await startShop({ DATABASE_URL: postgres.url, NAMESRV_ADDR: testing.namesrvAddr });
    const former = await new RocketMQConnection('former', { namesrvAddr: testing.namesrvAddr }).start();
    const undecided = { executeLocalTransaction: () => 'unknown' as const, checkLocalTransaction: () => 'unknown' as const };
    const producer = former.transactionProducer({
      group: 'order-service-transactions',
      listeners: { OrderTransactionListener: undecided, 'rocketmq-transaction-log': undecided },
    });
    await producer.start();
    for (const orderId of ['never-stored', 'on-its-way']) {
      const body = JSON.stringify({ orderId, customer: 'ada', sku: 'book', quantity: 1 });
      await producer.sendInTransaction({ topic: 'orders', tags: 'placed', body }, undefined, { listener: 'OrderTransactionListener' });
    }
    const logged = await producer.sendInTransaction({ topic: 'orders', body: '{}' }, undefined, { listener: 'rocketmq-transaction-log' });
    await former.shutdown(1000);
    const isWaiting = async () => (await old.query('SELECT FROM pg_locks WHERE NOT granted')).rowCount !== 0;
    await testing.advance(70_000);
    while (!(await isWaiting()));
    await old.query('COMMIT');
    await testing.waitFor('orders');
    expect((await testing.published<OrderPlaced>('orders')).map(({ payload }) => payload.orderId)).toEqual(['on-its-way']);
    const rollback = `SELECT FROM rocketmq_transactions WHERE id = $1 AND state = 'rollback'`;
    while ((await old.query(rollback, [logged.transactionId])).rowCount === 0);
    await old.end();
    await service.stop();
    await testing.stop();
  });

  it('logs an error and accepts the next order after PostgreSQL terminates its connections', async () => {
    const service = await startShop({ DATABASE_URL: postgres.url });
    const place = () =>
      request(service.app.getHttpServer() as Parameters<typeof request>[0])
        .post('/orders')
        .send({ customer: 'ada', sku: 'book', quantity: 1 })
        .expect(201);
    await place();
    const logError = jest.spyOn(Logger.prototype, 'error').mockImplementation(() => undefined);
    // `pg` passes the error to the running statement instead of emitting it, and the outbox relay may be using any connection that is in the pool.
    const pool = Reflect.get(service.app.get(Database).queries, '$client') as pg.Pool;
    const [reserved, idle] = await Promise.all([pool.connect(), pool.connect()]);
    idle.release();
    const ended = new Promise((resolve) => reserved.once('end', resolve));
    const other = new pg.Client({ connectionString: postgres.url });
    await other.connect();
    // With a timeout, the function waits until each backend has exited, so the next order cannot get a connection that is still closing.
    await other.query(
      'SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()',
    );
    await other.end();
    await ended;
    reserved.release();
    expect(logError).toHaveBeenCalledWith(expect.stringMatching(/^PostgreSQL closed a connection/));
    await place();
    await service.stop();
    jest.restoreAllMocks();
  });
});
