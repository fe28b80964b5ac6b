import 'reflect-metadata';
import { ConflictException, Global, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { eventually } from 'rocketmq-core/testing';
import { DataSource } from 'typeorm';
import { MySql } from '../../../rocketmq-core/test/kit/mysql.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { CreateTables1700000000000, Order, Orders, OrdersModule } from '../recipes/mysql-orders.js';

it('runs the recipe for MySQL and TypeORM: a paid order is shipped, and an unpaid one cancelled', async () => {
  const server = await MySql.start();
  const source = new DataSource({
    type: 'mysql',
    url: server.url,
    entities: [Order],
    migrations: [CreateTables1700000000000],
    migrationsRun: true,
  });
  @Global()
  @Module({
    imports: [RocketMQTestingModule.forRoot({ topics: ['orders', 'order-events', 'shipments'] }), OrdersModule],
    providers: [{ provide: DataSource, useFactory: () => source.initialize() }],
    exports: [DataSource],
  })
  class App {}
  const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
  const [orders, testing] = [app.get(Orders), app.get<RocketMQTesting>(RocketMQTesting)];
  const read = () => source.query<object[]>('SELECT order_id, status FROM order_history ORDER BY order_id, position');
  const history = (length: number) => eventually('the history', read, (rows) => rows.length >= length);
  try {
    for (const id of ['a', 'b']) await orders.place(id, 'book');
    await expect(orders.place('a', 'pen')).rejects.toThrow('Duplicate entry');
    await history(2);
    await orders.pay('a');
    await history(3);
    await testing.advance(16 * 60_000);
    expect((await history(4)).map((row) => Object.values(row).join(' '))).toEqual(['a CONFIRMED', 'a PAID', 'b CONFIRMED', 'b CANCELLED']);
    await expect(orders.pay('b')).rejects.toThrow(ConflictException);
    expect(await testing.published('shipments')).toMatchObject([{ payload: { id: 'a' } }]);
    expect((await testing.published('orders')).filter(({ tag }) => tag === 'placed')).toHaveLength(2);
  } finally {
    await app.close();
    await source.destroy();
    await server.stop();
  }
});
