// Processes of the last release and of today's code share a table of keys and call each other, while the table is migrated.
import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from 'rocketmq-core/internal/testing';
import { lastValueFrom, toArray } from 'rxjs';
import { lastRelease } from '../../../../../tools/capture-release/releases.mjs';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { AlreadyHandledError, databaseSchema, RocketMQClient } from '../../../src/index.js';
import { RocketMQTesting } from '../../../testing/index.js';
import { compileNest } from '../../kit/compiled-nest.js';
import { driver } from '../database/libraries.js';
import { execute } from '../database/service.js';
import { BankProcess } from './bank-process.js';
import { bookingsOf, pay, PAYMENTS_TABLE } from './tellers.js';

const TIMEOUT_MS = 180_000;
let folder: string;
let programs: string[];
beforeAll(async () => {
  Logger.overrideLogger(false);
  folder = await mkdtemp(join(tmpdir(), 'upgraded-replies-'));
  const child = ['test/services/teller-child'];
  programs = [...(await compileNest(join(folder, 'old'), child, lastRelease())), ...(await compileNest(join(folder, 'new'), child))];
}, TIMEOUT_MS);
afterAll(() => rm(folder, { recursive: true, force: true }));

it.each(['postgres', 'mysql'] as const)(
  'books each payment once on %s, and repeats replies as soon as the table has the column',
  async (dialect) => {
    const [server, testing] = await Promise.all([dialect === 'mysql' ? MySql.start() : Postgres.start(), RocketMQTesting.start()]);
    const [library, client] = [driver(dialect, server.url), new RocketMQClient({ namesrvAddr: testing.namesrvAddr })];
    await execute(library, ...databaseSchema(dialect), 'ALTER TABLE rocketmq_idempotency DROP COLUMN reply', PAYMENTS_TABLE);
    const tellers = ['old', 'new'].map((topic, at) => new BankProcess(programs[at]!, [server.url, testing.namesrvAddr, folder, topic]));
    const ask = (topic: string, id: number) => lastValueFrom(pay(client, topic, { id, lines: 2 }).pipe(toArray()));
    const askFromOld = (id: number) => lastValueFrom(client.send<unknown>('via-old', { to: 'new', payment: { id, lines: 2 } }));
    const bookings = (id: number) => bookingsOf(library, { id, lines: 2 });
    try {
      await eventually('the tellers', () => Promise.resolve(tellers.every(({ isReady }) => isReady)), Boolean, {
        timeoutMs: TIMEOUT_MS / 2,
      });
      expect([await ask('new', 1)]).toEqual(await bookings(1));
      await expect(ask('new', 1)).rejects.toThrow(AlreadyHandledError);
      expect(await askFromOld(1)).toMatchObject({ error: { name: 'AlreadyHandledError' } });

      const migration = await eventually(
        'the warning',
        () => Promise.resolve(/Run (ALTER TABLE .*?) in a migration/.exec(tellers[1]!.log)?.[1] ?? ''),
        Boolean,
      );
      await execute(library, migration);
      const old = await ask('old', 2);
      expect([await ask('new', 2), ...(await bookings(2))]).toEqual([old, old]);
      const reply = await ask('new', 3);
      expect([await ask('old', 3), await askFromOld(3), ...(await bookings(3))]).toEqual([reply, reply, reply]);
    } finally {
      await Promise.all([client.close(), library.close(), ...tellers.map((one) => one.stop())]);
      await Promise.all([server.stop(), testing.stop()]);
    }
  },
  TIMEOUT_MS,
);
