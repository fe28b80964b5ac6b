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
const examples = [...readFileSync(join(repository, 'README.md'), 'utf8').matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map(
  ([, code = '']) => code,
);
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

  function run(checkout: string): Promise<unknown> {
    const rehearsal = exampleWith('await rehearse(').replace('postgres://localhost/shop_test', server.url);
    writeFileSync(join(folder, 'checkout.ts'), IMPORT + checkout);
    writeFileSync(join(folder, 'rehearsal.ts'), `${IMPORT}${rehearsal}export { result };`);
    return import(join(folder, 'rehearsal.ts'));
  }

  async function loadApplication(namesrvAddr: string, redisPort: number) {
    const names = ['shipping', 'refunds', 'checkout', 'app.module'];
    for (const name of names) {
      const code = exampleWith(`// src/${name}.ts`).replace('127.0.0.1:9876', namesrvAddr).replace('postgres://localhost/shop', server.url);
      writeFileSync(join(folder, `${name}.ts`), IMPORT + code.replace('Redis(6379)', `Redis(${redisPort}, '127.0.0.1')`));
    }
    writeFileSync(join(folder, 'index.ts'), names.map((name) => `export * from './${name}.js';`).join('\n'));
    return (await import(join(folder, 'index.ts'))) as {
      AppModule: Type;
      Shipping: { prototype: Record<'ship' | 'track', (payload: unknown) => unknown> };
      Checkout: Type<{ place(order: object): Promise<void> }>;
    };
  }

  // The testing module could hide a missing option, so the application gets only the addresses of the servers.
  it('run together as one application, which logs no warning', async () => {
    const [broker, redis] = await Promise.all([RocketMQTesting.start(), RedisServer.start()]);
    const problems: unknown[] = [];
    const note = (text: unknown) => void problems.push(text);
    const logger = { log: () => undefined, warn: note, error: note };
    const limit = { timeoutMs: 60_000 };
    let app: INestApplicationContext | undefined;
    try {
      const { AppModule, Checkout, Shipping } = await loadApplication(broker.namesrvAddr, redis.port);
      const received = (['ship', 'track'] as const).map(
        (method) => new Promise((resolve) => jest.spyOn(Shipping.prototype, method).mockImplementation(resolve)),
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
    expect(await run(exampleWith('// src/checkout.ts'))).toMatchObject({ result: 1 });
  });

  it('name the listener, the message and the fault when @Idempotent() is removed', async () => {
    await expect(run(exampleWith('// src/checkout.ts').replace('@Idempotent()', ''))).rejects.toThrow(
      /Checkout\.bill: the message orders \{"id":"o1","total":100\} was redelivered/,
    );
  });
});
