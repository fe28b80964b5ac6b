// One of three services that pass an order on with nothing but repositories and `send`. It kills itself once at each of the given moments.
/* eslint-disable no-restricted-properties -- a program, not a library: it ends its own process */
import 'reflect-metadata';
import { Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { DataSource, EntitySchema } from 'typeorm';
import {
  Idempotent,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQTemplate,
  typeOrmAdapter,
} from '../../src/index.js';

const [url = '', namesrvAddr, folder = '', service = '', ...moments] = process.argv.slice(2);
const Effect = new EntitySchema<{ id: number }>({ name: service, columns: { id: { type: 'int', primary: true } } });
const source = new DataSource({ type: url.startsWith('mysql') ? 'mysql' : 'postgres', url, entities: [Effect] });
const effects = source.getRepository(Effect);

function dieOnce(moment: string): void {
  const marker = join(folder, `${service} ${moment}`);
  if (!moments.includes(moment) || existsSync(marker)) return;
  writeFileSync(marker, '');
  process.kill(process.pid, 'SIGKILL');
}

@Injectable()
class Ordering {
  constructor(
    private readonly database: RocketMQDatabase<unknown>,
    private readonly template: RocketMQTemplate,
  ) {}

  async placeAll(count: number): Promise<void> {
    for (let id = 0; id < count; id += 1)
      await this.database.transaction(async () => {
        if (await effects.existsBy({ id })) return;
        await effects.insert({ id });
        await this.template.send('placed', id);
        dieOnce('before the commit');
      });
  }
}

@Injectable()
class Billing {
  constructor(private readonly template: RocketMQTemplate) {}

  @Idempotent()
  @RocketMQListener({ topic: 'placed', group: 'billing', consumeFrom: 'first' })
  async bill(id: number): Promise<void> {
    await effects.insert({ id });
    await this.template.send('billed', id);
    dieOnce('before the commit');
  }
}

@Injectable()
class Shipping {
  @Idempotent()
  @RocketMQListener({ topic: 'billed', group: 'shipping', consumeFrom: 'first' })
  async ship(id: number): Promise<void> {
    await effects.insert({ id });
    dieOnce('before the commit');
  }
}

async function main(): Promise<void> {
  await source.initialize();
  const observers = [{ sent: () => dieOnce('in the relay'), ended: () => dieOnce('after the commit') }];
  @Module({
    imports: [
      RocketMQModule.forRoot({ namesrvAddr, observers }),
      RocketMQDatabaseModule.forRoot({ adapter: typeOrmAdapter(source), tables: { outbox: `${service}_outbox` } }),
    ],
    providers: [Ordering, Billing, Shipping].filter(({ name }) => name.toLowerCase() === service),
  })
  class App {}
  const app = await NestFactory.createApplicationContext(App, { logger: ['warn'] });
  if (service === 'ordering') process.on('message', ({ end }: { end: number }) => void app.get(Ordering).placeAll(end));
  process.send?.('ready');
  for (const registry = app.get(RocketMQListenerRegistry); ; await pause(100))
    if (service === 'ordering' || (await registry.lag(service).catch(() => NaN)) === 0) process.send?.('idle');
}

process.on('disconnect', () => process.exit());
void main();
