// A process that books payments on request, and replies with a stream of lines that differ in each call. It also runs on the last release.
// Arguments: URL of the database, name servers, a folder for markers, its topic and group, and how that group shares its messages.
/* eslint-disable no-restricted-properties -- a program, not a library: it ends its own process */
import 'reflect-metadata';
import { Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { createPool } from 'mysql2/promise';
import { randomUUID } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import pg from 'pg';
import { catchError, map, of, range, toArray } from 'rxjs';
import {
  Idempotent,
  mysql2Adapter,
  pgAdapter,
  RocketMQClient,
  RocketMQConnection,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListener,
  RocketMQModule,
  type DatabaseAdapter,
} from '../../src/index.js';
import type { Payment } from './ledger/tellers.js';

const [url = '', namesrvAddr, folder = '', topic = '', loadBalancing] = process.argv.slice(2);
const adapter: DatabaseAdapter<unknown> = url.startsWith('mysql')
  ? mysql2Adapter(createPool(url))
  : pgAdapter(new pg.Pool({ connectionString: url }));
const sharing = loadBalancing === 'message' ? ({ loadBalancing, invisibleTimeMs: 5000 } as const) : ({ loadBalancing: 'queue' } as const);

/** The first call for a payment stops at its step until the test has done its damage. */
async function reach(step: Payment['stopsAt'], { id, stopsAt }: Payment): Promise<void> {
  if (step !== stopsAt || existsSync(join(folder, `${id} released`))) return;
  writeFileSync(join(folder, `${id} reached`), '');
  while (!existsSync(join(folder, `${id} released`))) await pause(20);
}

@Injectable()
class Teller {
  private readonly client: RocketMQClient;

  constructor(
    private readonly database: RocketMQDatabase<unknown>,
    connection: RocketMQConnection,
  ) {
    this.client = new RocketMQClient({ connection });
  }

  @Idempotent({ key: ({ id }: Payment) => id, keyGroup: 'tellers' })
  @RocketMQListener({ topic, group: topic, consumeFrom: 'first', ...sharing })
  async pay(payment: Payment) {
    const receipt = randomUUID();
    await reach('before the write', payment);
    await adapter.query(this.database.current(), `INSERT INTO payments VALUES (${payment.id}, '${receipt}')`, []);
    await reach('after the write', payment);
    await this.database.afterCommit(() => reach('after the commit', payment));
    return range(0, payment.lines).pipe(map((line) => `${receipt} ${line}`));
  }

  /** Makes this process the caller. */
  @RocketMQListener({ topic: `via-${topic}`, group: `via-${topic}`, consumeFrom: 'first' })
  forward({ to, payment }: { to: string; payment: Payment }) {
    return this.client.send(to, payment).pipe(
      toArray(),
      catchError((error: unknown) => of({ error })),
    );
  }
}

@Module({
  imports: [RocketMQModule.forRoot({ namesrvAddr, ensureTopics: 'create' }), RocketMQDatabaseModule.forRoot({ adapter })],
  providers: [Teller],
})
class App {}

process.on('disconnect', () => process.exit());
void NestFactory.createApplicationContext(App, { logger: ['warn'] }).then(() => process.send?.('ready'));
