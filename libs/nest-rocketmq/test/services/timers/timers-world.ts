import { Logger, Module, type INestApplicationContext, type Provider } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RocketMQHealthIndicator, RocketMQHealthModule } from '../../../src/health/index.js';
import {
  RocketMQDatabaseModule,
  RocketMQTimers,
  type RocketMQConnectionOptions,
  type RocketMQDatabaseOptions,
} from '../../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../../testing/index.js';
import { compileNest } from '../../kit/compiled-nest.js';
import { openDatabase, type DatabaseKind, type TestDatabase } from './database.js';
import { searchTimers } from './search.js';

/** For an application that uses the rows of other processes, as one outside a test does. */
export const IN_PRODUCTION = { testRun: undefined };

export interface Server {
  readonly url: string;
  stop(): Promise<void>;
}

async function startService(
  testing: RocketMQTesting,
  options: Parameters<typeof RocketMQDatabaseModule.forRoot>[0],
  providers: Provider[],
  rocketmq: RocketMQConnectionOptions,
) {
  const imports = [
    RocketMQTestingModule.forRoot({ testing, options: rocketmq }),
    RocketMQDatabaseModule.forRoot(options),
    RocketMQHealthModule.register({ timeoutMs: 3_600_000 }),
  ];
  @Module({ imports, providers })
  class App {}
  const warnings: unknown[] = [];
  const warn = (text: unknown) => warnings.push(text);
  const app = await NestFactory.createApplicationContext(App, {
    logger: { log: () => undefined, warn, error: warn },
    abortOnError: false,
  });
  return {
    app,
    warnings,
    timers: app.get(RocketMQTimers),
    health: async () => (await app.get(RocketMQHealthIndicator).check()).rocketmq,
  };
}

/** What `database.ts` imports to open Knex and Kysely. */
const BUILDER_FILES = ['builders', 'installed', 'ordinary-code', 'versions'].map((name) => `test/services/database/${name}`);

/** Gives each test of a `describe` block an empty database and a new broker. */
export function timersWorld(kind: DatabaseKind, startServer: () => Promise<Server>) {
  let server: Server;
  let testing: RocketMQTesting;
  let database: TestDatabase;
  let folder: string;
  let program: string;
  const apps: INestApplicationContext[] = [];
  const stopAll = () => Promise.all(apps.splice(0).map((app) => app.close()));

  beforeAll(async () => {
    Logger.overrideLogger(false);
    folder = await mkdtemp(join(tmpdir(), 'timers-'));
    [server, [program = '']] = await Promise.all([
      startServer(),
      compileNest(folder, ['test/services/timers-child', 'test/services/timers/database', 'test/kit/node-require', ...BUILDER_FILES]),
    ]);
    database = await openDatabase(kind, server.url);
  });
  afterAll(async () => {
    await database.close();
    await Promise.all([server.stop(), rm(folder, { recursive: true })]);
  });
  beforeEach(async () => ([testing] = await Promise.all([RocketMQTesting.start({ topics: ['due', 'ticks'] }), database.reset()])));
  afterEach(() => stopAll().then(() => testing.stop()));

  async function start(
    options: Partial<RocketMQDatabaseOptions> = { createTables: true },
    providers: Provider[] = [],
    rocketmq: RocketMQConnectionOptions = {},
  ) {
    const service = await startService(testing, { ...options, adapter: database.adapter }, providers, rocketmq);
    apps.push(service.app);
    return service;
  }

  const search = async (trustsClock: boolean) => {
    const options = { createTables: true, keepSentMs: 3_600_000 };
    await start(options).then(stopAll);
    return searchTimers(
      { kind, url: server.url, program, testing, database, finish: async () => (await start(options, [], IN_PRODUCTION)).timers },
      trustsClock,
    );
  };

  return {
    start,
    stopAll,
    search,
    get testing() {
      return testing;
    },
    get database() {
      return database;
    },
  };
}
