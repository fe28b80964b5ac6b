// With @nestjs/observe, which `nest new` sets up, every provider is a proxy, and an alias of a provider is a second one.
import 'reflect-metadata';
import { Injectable, Module, type INestApplicationContext, type ModuleMetadata } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { createPool } from 'mysql2/promise';
import pg from 'pg';
import {
  drizzleAdapter,
  mysql2Adapter,
  pgAdapter,
  RocketMQDatabase,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQTemplate,
  type DatabaseAdapter,
} from '../../src/index.js';
import { SqlIdempotencyStore } from '../../src/database/sql/second-database/index.js';
import { RocketMQTestingModule } from '../../testing/index.js';
import { instrumented } from '../kit/instrumented.js';
import { signal } from '../kit/listening.js';

const { proxyOf, inRequest } = instrumented();

describe('an application whose providers are proxies', () => {
  let app: INestApplicationContext;
  afterEach(() => (app as INestApplicationContext | undefined)?.close());

  async function start(metadata: ModuleMetadata): Promise<string[]> {
    @Module(metadata)
    class App {}
    const warnings: string[] = [];
    const warn = (text: unknown) => warnings.push(String(text));
    const logger = { log: () => undefined, warn, error: warn };
    app = await NestFactory.createApplicationContext(App, { logger, abortOnError: false, instrument: { instanceDecorator: proxyOf } });
    return warnings;
  }

  @Injectable()
  class Billing {
    @RocketMQListener({ topic: 'orders', group: 'billing' })
    bill(): void {}
  }

  it('refuses a listener whose connection does not exist', async () => {
    @Injectable()
    class Audit {
      @RocketMQListener({ topic: 'orders', group: 'audit', connection: 'archive' })
      note(): void {}
    }
    await expect(start({ imports: [RocketMQTestingModule.forRoot()], providers: [Audit] })).rejects.toThrow(/Audit.note.*archive/);
  });

  it('names the listeners of an application without RocketMQModule', async () => {
    expect(await start({ providers: [Billing] })).toEqual([expect.stringContaining('Billing.bill will not consume messages')]);
  });

  it('does not end the process for a refused send that nobody awaits and whose transaction has failed', async () => {
    await start({ imports: [RocketMQTestingModule.forRoot({ standInDatabase: true })] });
    const [database, template, refusal] = [app.get(RocketMQDatabase), app.get(RocketMQTemplate), new Error('out of stock')];
    const failed = signal();
    let sent: Promise<unknown> | undefined;
    const place = () => {
      void failed.fired.then(() => void (sent = template.send('orders', 1, { selector: ([queue]) => queue as never })));
      throw refusal;
    };
    await expect(inRequest(() => database.transaction(place))).rejects.toBe(refusal);
    failed.fire();
    // Node reports an unhandled rejection at the end of this turn of the event loop.
    await new Promise(setImmediate);
    await expect(sent).rejects.toThrow('cannot join');
  });

  it('starts a listener once, although several providers hold its instance', async () => {
    const billing = new Billing();
    const providers = [
      { provide: 'made', useFactory: () => billing },
      { provide: 'given', useValue: billing },
      { provide: 'alias', useExisting: 'made' },
    ];
    expect(await start({ imports: [RocketMQTestingModule.forRoot()], providers })).toEqual([]);
    expect(app.get(RocketMQListenerRegistry).list()).toMatchObject([{ name: 'Billing.bill' }]);
  });
});

describe('a database object behind a proxy', () => {
  // A pool connects only for its first statement.
  const onPg = () => new pg.Pool();

  it.each<[string, () => object, (client: never) => DatabaseAdapter<never>]>([
    ['pg', onPg, pgAdapter],
    ['mysql2', () => createPool({}), mysql2Adapter],
    ['drizzle', () => drizzle(onPg()), ((db: never) => drizzleAdapter(db, sql)) as never],
  ])('is recognized as the ordinary client of %s, which outbox.add warns about', (_name, create, adapterOf) => {
    const client = create();
    const { guard } = adapterOf(proxyOf(client) as never);
    const candidates = [client, proxyOf(client), proxyOf(proxyOf(client)), proxyOf(create())];
    expect(candidates.map((candidate) => guard?.isOrdinaryClient(candidate as never))).toEqual([true, true, true, false]);
  });

  it('claims the keys of a batch together in a SqlIdempotencyStore, unless a subclass overrides run', () => {
    class Prefixing extends SqlIdempotencyStore<unknown> {
      override run: SqlIdempotencyStore<unknown>['run'] = (entry, work) => super.run({ ...entry, key: `shop-${entry.key}` }, work);
    }
    const stores = [SqlIdempotencyStore, Prefixing].map((Store) => proxyOf(new Store({ adapter: pgAdapter(onPg()) })));
    expect(stores.map((store) => typeof store.claimBatch)).toEqual(['function', 'undefined']);
  });
});
