import 'reflect-metadata';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { jest } from '@jest/globals';
import { Logger, type INestApplicationContext, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Redis } from 'ioredis';
import { DataSource } from 'typeorm';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { RedisServer } from '../../../../rocketmq-core/test/kit/redis-server.js';
import { RocketMQTemplate } from '../../../src/index.js';
import { RocketMQTesting } from '../../../testing/index.js';

const repository = resolve(import.meta.dirname, '../../../../..');
const pages = ['README.md', 'docs/nest/testing.md'].map((page) => readFileSync(join(repository, page), 'utf8')).join('');
const examples = [...pages.matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map(([, code = '']) => code);
const exampleWith = (text: string) => examples.find((code) => code.includes(text)) as string;

// The README leaves the entities to the reader.
const ENTITIES = `
import { Column, Entity, PrimaryColumn, PrimaryGeneratedColumn } from 'typeorm';
@Entity() export class Order { @PrimaryColumn() id!: string; @Column() total!: number; }
@Entity() export class Charge { @PrimaryGeneratedColumn() id!: number; @Column() orderId!: string; @Column() amount!: number; }
`;
const IMPORT = `import { Charge, Order } from './entities.js';\n`;

describe('the examples in the README', () => {
  let server: Postgres;
  let folder: string;

  beforeAll(async () => {
    Logger.overrideLogger(false);
    server = await Postgres.start();
  });
  afterAll(() => server.stop());
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'readme-'));
    symlinkSync(join(repository, 'node_modules'), join(folder, 'node_modules'));
    writeFileSync(join(folder, 'entities.ts'), ENTITIES);
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  function write(name: string, code: string): string {
    writeFileSync(join(folder, `${name}.ts`), IMPORT + code);
    return join(folder, `${name}.ts`);
  }

  /** Adds the checkout to the root module of the first program, as the README tells its reader to. */
  function rootModule(namesrvAddr: string): string {
    const database = `TypeOrmModule.forRoot({ type: 'postgres', url: '${server.url}', entities: [Order, Charge] })`;
    const module = exampleWith('// src/main.ts')
      .replace('127.0.0.1:9876', namesrvAddr)
      .replace('imports: [', `imports: [${database}, CheckoutModule,`)
      .replace('console.log', 'void ')
      .replace('void bootstrap();', 'export { AppModule, Shipping };');
    return `import { TypeOrmModule } from '@nestjs/typeorm'; import { CheckoutModule } from './checkout.js';\n${module}`;
  }

  /** Runs the rehearsal of the guide, after removing a text from the application. */
  async function rehearseWithout(text: string): Promise<void> {
    write('checkout', exampleWith('// src/checkout.ts').replace(text, ''));
    write('main', rootModule('127.0.0.1:1').replace(text, ''));
    const prelude = `import { AppModule } from './main.js'; import { Checkout } from './checkout.js';
      const order = { id: 'o1', total: 100 }; const it = (_: string, test: () => unknown) => test;`;
    const code = exampleWith('await rehearse(')
      .replace("it('", "export const test = it('")
      .replace("get(RocketMQTemplate).send('orders', order)", 'get(Checkout).place(order)')
      .replace('module: AppModule,', "$& skip: ({ listener }) => listener === 'Shipping.ship', log: () => {},");
    await ((await import(write('rehearsal', prelude + code))) as { test(): Promise<void> }).test();
  }

  async function loadApplication(namesrvAddr: string, redisPort: number) {
    const names = ['tracking', 'refunds', 'checkout'];
    for (const name of names) write(name, exampleWith(`// src/${name}.ts`));
    const imports = `import { Redis } from 'ioredis'; import { Refunds } from './refunds.js'; import { Tracking } from './tracking.js';`;
    const redis = `{ provide: Redis, useFactory: () => new Redis(${redisPort}, '127.0.0.1') }`;
    write('main', imports + rootModule(namesrvAddr).replace('providers: [', `providers: [Tracking, Refunds, ${redis},`));
    return (await import(write('index', [...names, 'main'].map((name) => `export * from './${name}.js';`).join('\n')))) as {
      AppModule: Type;
      Shipping: { prototype: { ship(payload: unknown): unknown } };
      Tracking: { prototype: { track(payload: unknown): unknown } };
      Checkout: Type<{ place(order: object): Promise<void> }>;
    };
  }

  it('begin with a program that needs only a broker', async () => {
    const broker = await RocketMQTesting.start();
    const code = exampleWith('// src/main.ts')
      .replace('127.0.0.1:9876', broker.namesrvAddr)
      .replace('console.log', 'lines.push')
      .replace('const app =', 'app =')
      .replace('void bootstrap();', 'export let app; export const lines = []; await bootstrap();');
    try {
      const { app, lines } = (await import(write('main', code))) as { app: INestApplicationContext; lines: string[] };
      await broker.drain({ timeoutMs: 60_000 }).finally(() => app.close());
      expect(lines).toEqual(['shipping o1']);
    } finally {
      await broker.stop();
    }
  });

  // The testing module could hide a missing option, so the application gets only the addresses of the servers.
  it('run together as one application, which logs no warning', async () => {
    const [broker, redis] = await Promise.all([RocketMQTesting.start(), RedisServer.start()]);
    const problems: unknown[] = [];
    const note = (text: unknown) => void problems.push(text);
    const logger = { log: () => undefined, warn: note, error: note };
    const limit = { timeoutMs: 60_000 };
    let app: INestApplicationContext | undefined;
    try {
      const { AppModule, Checkout, Shipping, Tracking } = await loadApplication(broker.namesrvAddr, redis.port);
      const received = [jest.spyOn(Shipping.prototype, 'ship'), jest.spyOn(Tracking.prototype, 'track')].map(
        (spy) => new Promise((resolve) => spy.mockImplementation(resolve)),
      );
      app = await NestFactory.createApplicationContext(AppModule, { logger, abortOnError: false });
      await app.get(DataSource).synchronize();

      await app.get(Checkout).place({ id: 'o2', total: 70 });
      await app.get(RocketMQTemplate).send('parcels', { status: 'packed' }, { shardingKey: 'o2' });
      await app.get(RocketMQTemplate).sendInTransaction({ destination: 'refunds', payload: { id: 'o2' } });
      for (const topic of ['orders', 'refunds']) await broker.waitFor(topic, () => true, limit);
      await broker.drain(limit);

      expect(await app.get(DataSource).query(`SELECT amount FROM charge WHERE "orderId" = 'o2'`)).toEqual([{ amount: 70 }]);
      expect(await Promise.all(received)).toEqual([{ id: 'o2', total: 70 }, { status: 'packed' }]);
      expect(problems).toEqual([]);
    } finally {
      app?.get(Redis).disconnect();
      await app?.close();
      await Promise.all([broker.stop(), redis.stop()]);
      Logger.overrideLogger(false);
    }
  });

  it('find one charge in every run of the rehearsal', async () => {
    await expect(rehearseWithout('')).resolves.toBeUndefined();
  });

  it.each([
    ['@Idempotent()', /Checkout\.bill: the message orders \{"id":"o1","total":100\} was redelivered.*Add @Idempotent/s],
    ["defaults: '0.6',", /Set defaults: '0\.6' in RocketMQModule/],
  ])('fail the rehearsal without %s and name the remedy', async (text, error) => {
    await expect(rehearseWithout(text)).rejects.toThrow(error);
  });
});
