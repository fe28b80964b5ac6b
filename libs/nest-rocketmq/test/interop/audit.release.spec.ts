import 'reflect-metadata';
import { Module, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import pg from 'pg';
import { eventually } from 'rocketmq-core/internal/testing';
import { Postgres } from '../../../rocketmq-core/test/kit/postgres.js';
import { pgAdapter, RocketMQDatabaseModule, RocketMQModule } from '../../src/index.js';
import { Billing } from '../receiving/audit/billing.js';
import { auditConf, fatesSuite } from '../receiving/audit/fates.suite.js';
import type { FeatureCluster } from '../features/feature-world.js';
import { startApache } from './apache-cluster.js';

describe('an audit at Apache 5.5.1 with PostgreSQL', () => {
  let apache: FeatureCluster;
  let postgres: Postgres;
  let pool: pg.Pool;
  let app: INestApplicationContext;
  let topics = 0;

  beforeAll(async () => {
    [apache, postgres] = await Promise.all([startApache({ conf: { ...auditConf, mappedFileSizeCommitLog: 16 << 20 } }), Postgres.start()]);
    pool = new pg.Pool({ connectionString: postgres.url });
  }, 240_000);
  afterEach(() => app.close());
  afterAll(async () => {
    await pool.end();
    await Promise.all([apache.stop(), postgres.stop()]);
  });

  fatesSuite(async (options) => {
    const client = { mqClientApiTimeoutMs: 20_000, pollNameServerIntervalMs: 500 };
    @Module({
      imports: [
        RocketMQModule.forRoot({ namesrvAddr: apache.namesrvAddr, client, producer: { sendMsgTimeoutMs: 20_000 } }),
        RocketMQDatabaseModule.forRoot({ adapter: pgAdapter(pool), createTables: true }),
      ],
    })
    class App {}
    app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
    const billing = new Billing(app, `orders-${(topics += 1)}`, options);
    const { admin, topic } = billing;
    await admin.topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 });
    await eventually('the route', () => admin.topics.route(topic), Boolean);
    return billing;
  });
});
