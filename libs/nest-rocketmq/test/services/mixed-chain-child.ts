// One of three services on different databases, which pass the orders of each customer on in order. It kills itself once at each of the given moments.
/* eslint-disable no-restricted-properties -- a program, not a library: it ends its own process */
import 'reflect-metadata';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import {
  mongooseAdapter,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQTemplate,
  typeOrmAdapter,
} from '../../src/index.js';

const [url = '', namesrvAddr, folder = '', service = '', ...moments] = process.argv.slice(2);
const CUSTOMERS = 4;
const STEP_DOWN_FROM = 20;

function dieOnce(moment: string): void {
  const marker = join(folder, `${service} ${moment}`);
  if (!moments.includes(moment) || existsSync(marker)) return;
  writeFileSync(marker, '');
  process.kill(process.pid, 'SIGKILL');
}

/** Keeps a transaction open, with later messages waiting behind it, until the test has replaced the primary. */
async function awaitStepDown(): Promise<void> {
  writeFileSync(join(folder, `${process.pid} is waiting`), '');
  while (!existsSync(join(folder, 'stepped down'))) await pause(100);
}

interface Effect {
  id: number;
  customer: number;
  /** The number of the customer's earlier effects, which shows their order. */
  turn: number;
}

async function openMongo() {
  const { default: mongoose } = await import('mongoose');
  const connection = await mongoose.createConnection(url).asPromise();
  const effects = connection.model('Effect', new mongoose.Schema({ id: Number, customer: Number, turn: Number }));
  await effects.init();
  return {
    module: RocketMQDatabaseModule.forRoot({ adapter: mongooseAdapter(connection), createTables: true }),
    count: (filter: Partial<Effect>) => effects.countDocuments(filter).exec(),
    insert: (effect: Effect) => effects.create(effect),
  };
}

async function openSql() {
  const { DataSource, EntitySchema } = await import('typeorm');
  const columns = { id: { type: 'int', primary: true }, customer: { type: 'int' }, turn: { type: 'int' } } as const;
  const entity = new EntitySchema<Effect>({ name: 'effects', columns });
  const source = await new DataSource({ type: url.startsWith('mysql') ? 'mysql' : 'postgres', url, entities: [entity] }).initialize();
  return {
    module: RocketMQDatabaseModule.forRoot({ adapter: typeOrmAdapter(source), createTables: true }),
    count: (filter: Partial<Effect>) => source.manager.countBy(entity, filter),
    insert: (effect: Effect) => source.manager.insert(entity, effect),
  };
}

async function main(): Promise<void> {
  const { module, count, insert } = await (url.startsWith('mongodb') ? openMongo() : openSql());
  const observers = [{ sent: () => dieOnce('in the relay'), ended: () => dieOnce('after the commit') }];
  @Module({ imports: [RocketMQModule.forRoot({ namesrvAddr, observers }), module] })
  class App {}
  const app = await NestFactory.createApplicationContext(App, { logger: ['warn'] });
  app.enableShutdownHooks();
  const handler = async (id: number) => {
    const customer = id % CUSTOMERS;
    await insert({ id, customer, turn: await count({ customer }) });
    await app.get(RocketMQTemplate).send(service, id, { shardingKey: String(customer) });
    dieOnce('before the commit');
    if (service === 'billing' && id >= STEP_DOWN_FROM) await awaitStepDown();
  };
  const placeAll = async (end: number) => {
    for (let id = await count({}); id < end; id += 1) await app.get(RocketMQDatabase).transaction(() => handler(id));
  };
  const [registry, topic] = [app.get(RocketMQListenerRegistry), service === 'billing' ? 'ordering' : 'billing'];
  // A message that used an attempt would become a dead letter.
  const options = { consumeFrom: 'first', orderly: true, maxReconsumeTimes: 0, idempotent: {} } as const;
  if (service === 'ordering') process.on('message', ({ end }: { end: number }) => void placeAll(end));
  else await registry.register({ id: service, group: service, topic, handler, ...options });
  process.send?.('ready');
  for (; ; await pause(500)) if (service === 'ordering' || (await registry.lag(service).catch(() => NaN)) === 0) process.send?.('idle');
}

process.on('disconnect', () => process.exit());
void main();
