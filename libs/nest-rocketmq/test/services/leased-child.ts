// A worker whose jobs run without a transaction and never end, so that a test can kill it during a call.
import 'reflect-metadata';
import { Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { createPool } from 'mysql2/promise';
import pg from 'pg';
import { Idempotent, mysql2Adapter, pgAdapter, RocketMQDatabaseModule, RocketMQListener, RocketMQModule } from '../../src/index.js';

const [url = '', namesrvAddr, topic = ''] = process.argv.slice(2);
const adapter = url.startsWith('mysql') ? mysql2Adapter(createPool(url)) : pgAdapter(new pg.Pool({ connectionString: url }));

@Injectable()
class Jobs {
  @Idempotent({ transaction: false, key: String, leaseMs: 4000 })
  @RocketMQListener({ topic, group: topic, consumeFrom: 'first' })
  run(): Promise<void> {
    return new Promise(() => process.send?.('running'));
  }
}

@Module({
  imports: [RocketMQModule.forRoot({ namesrvAddr }), RocketMQDatabaseModule.forRoot({ adapter })],
  providers: [Jobs],
})
class App {}

// eslint-disable-next-line no-restricted-properties -- this program must not outlive its test
process.on('disconnect', () => process.exit());
void NestFactory.createApplicationContext(App, { logger: ['error'] });
