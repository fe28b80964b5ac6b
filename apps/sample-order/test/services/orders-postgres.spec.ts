import 'reflect-metadata';
import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import pg from 'pg';
import request from 'supertest';
import { Postgres } from '../../../../libs/rocketmq-core/test/kit/postgres.js';
import { OrdersService } from '../../src/orders/orders.service.js';
import { startOrderService } from '../order-service.js';
import { ordersSuite } from '../orders.suite.js';

describe('the order service on PostgreSQL', () => {
  let postgres: Postgres;

  beforeAll(async () => {
    postgres = await Postgres.start();
  });
  // Runs after the `afterAll` of the suite, which closes the connections.
  afterAll(() => postgres.stop());

  describe('by URL', () => {
    ordersSuite(() => startOrderService({ DATABASE_URL: postgres.url }));
  });

  it('waits for an order that another process is storing before it answers for it', async () => {
    const service = await startOrderService({ DATABASE_URL: postgres.url });
    const other = new pg.Client({ connectionString: postgres.url });
    await other.connect();
    await other.query('BEGIN');
    await other.query(`INSERT INTO placements VALUES ('on-its-way', true)`);
    const placed = service.app.get(OrdersService).settlePlacement('on-its-way');
    const isWaiting = async () => (await other.query('SELECT FROM pg_locks WHERE NOT granted')).rowCount === 1;
    while (!(await isWaiting()));
    await other.query('COMMIT');
    expect(await placed).toBe(true);
    await other.end();
    await service.stop();
  });

  it('lives on when PostgreSQL ends its connections', async () => {
    const service = await startOrderService({ DATABASE_URL: postgres.url });
    const place = () =>
      request(service.app.getHttpServer() as Parameters<typeof request>[0])
        .post('/orders')
        .send({ customer: 'ada', sku: 'book', quantity: 1 })
        .expect(201);
    await place();
    const logged = new Promise<void>((resolve) =>
      jest.spyOn(Logger.prototype, 'error').mockImplementation((message) => {
        if (String(message).startsWith('PostgreSQL closed a connection')) resolve();
      }),
    );
    const other = new pg.Client({ connectionString: postgres.url });
    await other.connect();
    await other.query(
      'SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()',
    );
    await other.end();
    await logged;
    await place();
    await service.stop();
    jest.restoreAllMocks();
  });
});
