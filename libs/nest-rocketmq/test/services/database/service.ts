import { Module, type INestApplicationContext, type DynamicModule, type Provider } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { eventually } from 'rocketmq-core/internal/testing';
import { RocketMQHealthIndicator, RocketMQHealthModule } from '../../../src/health/index.js';
import {
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListenerRegistry,
  RocketMQOutbox,
  RocketMQTemplate,
  type RocketMQConnectionOptions,
  type RocketMQContext,
  type RocketMQDatabaseOptions,
  type RuntimeListener,
} from '../../../src/index.js';
import { rowsOf } from '../../../src/database/sql/base/database-adapter.js';
import { RocketMQTestingModule, type RocketMQTesting } from '../../../testing/index.js';
import { warningLogger } from '../../kit/warning-logger.js';
import type { Library } from './libraries.js';

export interface ServiceOptions extends Partial<RocketMQDatabaseOptions> {
  readonly rocketmq?: RocketMQConnectionOptions;
  readonly providers?: Provider[];
  readonly imports?: DynamicModule[];
}

export const numbers = (count: number) => Array.from({ length: count }, (_, at) => at);

export const select = <Row>({ adapter }: Library, text: string) =>
  adapter.transaction(async (tx) => rowsOf<Row>(await adapter.query(tx, text, [])));

export const execute = ({ adapter }: Library, ...texts: string[]) =>
  adapter.transaction(async (tx) => {
    for (const text of texts) await adapter.query(tx, text, []);
  });

/** An application with RocketMQDatabaseModule. Its business is to write numbers into the table `effects`. */
export class Service {
  readonly database: RocketMQDatabase<unknown>;
  readonly outbox: RocketMQOutbox<unknown>;
  readonly template: RocketMQTemplate;

  private constructor(
    readonly app: INestApplicationContext,
    private readonly library: Library,
    readonly warnings: string[],
    /** What startup has logged about the weakness of an adapter. */
    readonly startupWarning: string | undefined,
  ) {
    this.database = app.get(RocketMQDatabase);
    this.outbox = app.get(RocketMQOutbox);
    this.template = app.get(RocketMQTemplate);
  }

  static async start(
    testing: RocketMQTesting,
    library: Library,
    { rocketmq, providers, imports = [], ...options }: ServiceOptions,
  ): Promise<Service> {
    @Module({
      imports: [
        RocketMQTestingModule.forRoot({ testing, options: { ...rocketmq, producer: { group: 'service', ...rocketmq?.producer } } }),
        RocketMQDatabaseModule.forRoot({ adapter: library.adapter, ...options }),
        ...imports,
        RocketMQHealthModule.register({ outboxAgeMaxMs: 3_600_000, timeoutMs: 3_600_000 }),
      ],
      providers: providers ?? [],
    })
    class App {}
    const warnings: string[] = [];
    const app = await NestFactory.createApplicationContext(App, { logger: warningLogger(warnings), abortOnError: false });
    const at = warnings.findIndex((text) =>
      [library.adapter, library.adapter.transparent].some((one) => text === JSON.stringify(one?.warning)),
    );
    return new Service(app, library, warnings, at === -1 ? undefined : warnings.splice(at, 1)[0]);
  }

  async write(value: number): Promise<void> {
    await this.library.write(this.database.current(), `INSERT INTO effects VALUES (${value})`);
  }

  /** A query on a second connection. The single connection of PGlite has none. */
  async readOutside(): Promise<void> {
    if (this.library.adapter.poolSize !== 1) await this.database.outside(() => this.library.read());
  }

  async effects(): Promise<number[]> {
    return (await select<{ value: number }>(this.library, 'SELECT value FROM effects ORDER BY value')).map(({ value }) => value);
  }

  /** Adds an idempotent listener with the default concurrency. */
  async listen(
    topic: string,
    handler: (value: number, context: RocketMQContext) => unknown,
    more: Partial<RuntimeListener<number>> = {},
  ): Promise<void> {
    const { group = topic } = more as { group?: string };
    await this.app
      .get(RocketMQListenerRegistry)
      .register({ id: group, topic, group, consumeFrom: 'first', idempotent: {}, handler, ...more });
  }

  async health(): Promise<{ status: string; error?: string; outbox?: { waiting: number } }> {
    return (await this.app.get(RocketMQHealthIndicator).check()).rocketmq;
  }

  outboxSent(): Promise<void> {
    return eventually(async () => (await this.health()).outbox?.waiting === 0);
  }
}
