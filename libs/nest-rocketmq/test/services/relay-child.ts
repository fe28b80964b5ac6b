// The relay of an outbox, which kills its process in the middle of its second batch. Arguments: database, name servers.
import 'reflect-metadata';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import pg from 'pg';
import { pgAdapter, RocketMQDatabaseModule, RocketMQModule, type SendInterceptor } from '../../src/index.js';

const BATCH_SIZE = 20;
const [connectionString, namesrvAddr] = process.argv.slice(2);

let sent = 0;
const die: SendInterceptor = async ({ messages }, next) => {
  const result = await next();
  // eslint-disable-next-line no-restricted-properties -- this program exists to be killed
  if ((sent += messages.length) > 1.5 * BATCH_SIZE) process.kill(process.pid, 'SIGKILL');
  return result;
};

@Module({
  imports: [
    RocketMQModule.forRoot({ namesrvAddr, sendInterceptors: [die] }),
    RocketMQDatabaseModule.forRoot({ adapter: pgAdapter(new pg.Pool({ connectionString })), relay: { batchSize: BATCH_SIZE } }),
  ],
})
class App {}

// eslint-disable-next-line no-restricted-properties -- this program must not outlive its test
process.on('disconnect', () => process.exit());
void NestFactory.createApplicationContext(App, { logger: ['error'] });
