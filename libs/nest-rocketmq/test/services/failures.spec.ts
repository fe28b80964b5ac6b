import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { pgAdapter, RocketMQDatabaseModule, RocketMQModule } from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';
import pg from 'pg';
import { Postgres } from '../../../rocketmq-core/test/kit/postgres.js';
import { failuresSuite } from '../contract/failures.suite.js';

let [server, testing] = [] as unknown as [Postgres, RocketMQTesting];
let pool: pg.Pool;
beforeAll(async () => {
  Logger.overrideLogger(false);
  [server, testing] = await Promise.all([Postgres.start(), RocketMQTesting.start()]);
  pool = new pg.Pool({ connectionString: server.url });
  await pool.query('CREATE TABLE work (id text)');
}, 120_000);
afterAll(async () => {
  await pool.end();
  await Promise.all([server.stop(), testing.stop()]);
});

failuresSuite({
  imports: (options) => [
    RocketMQModule.forRoot({ ...testing.connectionOptions, ...options }),
    RocketMQDatabaseModule.forRoot({ adapter: pgAdapter(pool), createTables: true }),
  ],
  write: (_, id) => pool.query('INSERT INTO work VALUES ($1)', [id]),
  has: async (id) => (await pool.query('SELECT FROM work WHERE id = $1', [id])).rowCount === 1,
});
