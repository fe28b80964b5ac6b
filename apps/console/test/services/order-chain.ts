import 'reflect-metadata';
import { Module, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { createPool } from 'mysql2/promise';
import {
  mysql2Adapter,
  pgAdapter,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQTemplate,
  type DatabaseAdapter,
  type IdempotentOptions,
  type Observer,
  type RocketMQDatabaseOptions,
} from 'nest-rocketmq';
import { randomUUID } from 'node:crypto';
import pg from 'pg';

export interface Order {
  readonly id: number;
}

interface Pool {
  readonly adapter: DatabaseAdapter<unknown>;
  query(text: string): Promise<unknown>;
  end(): Promise<void>;
}

function connect(url: string): Pool {
  if (url.startsWith('mysql')) {
    const pool = createPool(url);
    return { adapter: mysql2Adapter(pool), query: async (text) => (await pool.query(text))[0], end: () => pool.end() };
  }
  const pool = new pg.Pool({ connectionString: url }).on('error', () => undefined);
  return { adapter: pgAdapter(pool), query: async (text) => (await pool.query<object>(text)).rows, end: () => pool.end() };
}

export interface Release extends Pick<RocketMQDatabaseOptions, 'relay'> {
  readonly group?: string;
  readonly idempotent?: IdempotentOptions;
  /** Runs before an order is handled. The listener ends early with any outcome that it returns. */
  readonly before?: (order: Order) => unknown;
}

/** A service with its own database, which records each order in the table `effects` and passes it on. */
export class ChainService {
  /** For each skipped duplicate, whether it differed from the original. */
  readonly skipped: boolean[] = [];
  private app: INestApplicationContext | undefined;
  private group: string;

  private constructor(
    private readonly name: string,
    private readonly topics: { readonly from?: string; readonly to?: string },
    readonly pool: Pool,
  ) {
    this.group = name;
  }

  static async create(serverUrl: string, name: string, topics: ChainService['topics']): Promise<ChainService> {
    const server = connect(serverUrl);
    await server.query(`CREATE DATABASE ${name}`).finally(() => server.end());
    const pool = connect(serverUrl.replace(/\w+$/, name));
    // A unique key would hide a second effect.
    await pool.query('CREATE TABLE effects (id int)');
    await pool.query('CREATE INDEX by_id ON effects (id)');
    return new ChainService(name, topics, pool);
  }

  async deploy(namesrvAddr: string, { group = this.name, idempotent = {}, before, relay }: Release = {}): Promise<void> {
    await this.stop();
    const observers: Observer[] = [{ duplicateSkipped: ({ differs }) => void this.skipped.push(differs) }];
    @Module({
      imports: [
        RocketMQModule.forRoot({ namesrvAddr, observers }),
        RocketMQDatabaseModule.forRoot({ adapter: this.pool.adapter, createTables: true, keepSentMs: 86_400_000, relay }),
      ],
    })
    class App {}
    this.app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
    this.group = group;
    const { from: topic } = this.topics;
    const handler = async (order: Order) => (await before?.(order)) ?? this.record(order);
    const consumer = { persistConsumerOffsetIntervalMs: 100 };
    if (topic !== undefined)
      await this.app
        .get(RocketMQListenerRegistry)
        .register({ id: group, topic, group, consumeFrom: 'first', idempotent, handler, consumer });
  }

  async place(order: Order, shardingKey?: string): Promise<void> {
    await this.app?.get(RocketMQDatabase).transaction(() => this.record(order, shardingKey));
  }

  async idsIn(table: string): Promise<unknown[]> {
    return ((await this.pool.query(`SELECT id FROM ${table} ORDER BY id`)) as { id: unknown }[]).map(({ id }) => id);
  }

  async isIdle(): Promise<boolean> {
    const lag = this.topics.from === undefined ? 0 : await this.app?.get(RocketMQListenerRegistry).lag(this.group);
    return lag === 0 && (await this.idsIn('rocketmq_outbox')).length === 0;
  }

  /** @returns a function that restores the backup */
  async backUp(): Promise<() => Promise<void>> {
    const tables = ['effects', 'rocketmq_idempotency', 'rocketmq_outbox', 'rocketmq_outbox_sent'];
    for (const table of tables) await this.pool.query(`CREATE TABLE copy_of_${table} AS SELECT * FROM ${table}`);
    return async () => {
      for (const table of tables) {
        await this.pool.query(`DELETE FROM ${table}`);
        await this.pool.query(`INSERT INTO ${table} SELECT * FROM copy_of_${table}`);
      }
    };
  }

  async stop(): Promise<void> {
    await this.app?.close();
    this.app = undefined;
  }

  private async record({ id }: Order, shardingKey = 'customer'): Promise<void> {
    await this.pool.query(`INSERT INTO effects VALUES (${id})`);
    const [{ to }, receipt] = [this.topics, randomUUID()];
    if (to !== undefined) await this.app?.get(RocketMQTemplate).send(to, { id, receipt, at: new Date() }, { keys: receipt, shardingKey });
  }
}
