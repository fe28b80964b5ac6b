import { Logger } from '@nestjs/common';
import { databaseSchema, type DatabaseDialect } from '../../../src/index.js';
import { RocketMQTesting } from '../../../testing/index.js';
import type { Library, OpenLibrary } from './libraries.js';
import { execute, select, Service, type ServiceOptions } from './service.js';

export interface DatabaseServer {
  readonly url: string;
  restart(whileDown?: () => Promise<unknown>): Promise<void>;
  stop(): Promise<void>;
}

const TABLES = ['effects', 'rocketmq_idempotency', 'rocketmq_outbox', 'rocketmq_outbox_timers', 'rocketmq_transactions'];

/** Gives each test of a `describe` block empty tables and two new topics, and closes its services. */
export class World {
  testing!: RocketMQTesting;
  library!: Library;
  private services: Service[] = [];
  private tests = 0;

  constructor(
    readonly dialect: DatabaseDialect,
    open: () => ReturnType<OpenLibrary>,
  ) {
    beforeAll(async () => {
      Logger.overrideLogger(false);
      [this.testing, this.library] = await Promise.all([RocketMQTesting.start(), open()]);
      await this.execute('CREATE TABLE IF NOT EXISTS effects (value int)', ...databaseSchema(dialect, {}, { timers: true }));
    });
    beforeEach(() => this.renew());
    afterEach(() => this.stop());
    afterAll(() => Promise.all([this.testing.stop(), this.library.close()]));
  }

  async renew(): Promise<void> {
    this.tests += 1;
    await this.testing.createTopic(this.topic);
    await this.testing.createTopic(this.nextTopic);
    await this.execute(...TABLES.map((table) => `DELETE FROM ${table}`));
  }

  get topic(): string {
    return `first-${this.tests}`;
  }

  get nextTopic(): string {
    return `next-${this.tests}`;
  }

  async start(options: ServiceOptions = {}, library = this.library): Promise<Service> {
    const service = await Service.start(this.testing, library, options);
    this.services.push(service);
    return service;
  }

  /** Closes the services of the current test. */
  async stop(): Promise<void> {
    await Promise.all(this.services.splice(0).map(({ app }) => app.close()));
  }

  execute(...texts: string[]): Promise<void> {
    return execute(this.library, ...texts);
  }

  async count(rows: string): Promise<number> {
    return Number((await select<{ total: unknown }>(this.library, `SELECT count(*) AS total FROM ${rows}`))[0]?.total);
  }

  /** How many sessions are in an insert into the table. Only one that waits for a lock stays there. */
  inserting(table: string): Promise<number> {
    const statements =
      this.dialect === 'mysql'
        ? 'information_schema.processlist WHERE upper(info)'
        : `pg_stat_activity WHERE state = 'active' AND upper(query)`;
    return this.count(`${statements} LIKE 'INSERT%${table.toUpperCase()}%'`);
  }

  /** How many sessions wait for a key of the outbox. */
  waitingForKeys(): Promise<number> {
    return this.dialect === 'mysql'
      ? this.count(`information_schema.processlist WHERE info LIKE '%INTO rocketmq_outbox_locks%' AND id <> connection_id()`)
      : this.count(`pg_locks WHERE locktype = 'advisory' AND NOT granted`);
  }

  /** The payloads of `topic`, in the order of each queue. */
  async published<T = number>(): Promise<T[]> {
    return (await this.testing.published<T>(this.topic)).map(({ payload }) => payload);
  }
}
