// Callers repeat their requests, while the handlers and the broker are killed at every step of a request.
import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isNoReply, isSendFailed } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { defer, lastValueFrom, retry, tap, throwError, timer, toArray } from 'rxjs';
import { MortalProcess } from '../../../../rocketmq-core/test/faults/mortal-process.js';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { ifLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import { freeListenPort } from '../../../../rocketmq-core/testing/free-ports.js';
import { databaseSchema, RocketMQClient } from '../../../src/index.js';
import { compileNest } from '../../kit/compiled-nest.js';
import { driver, type Library } from '../database/libraries.js';
import { execute } from '../database/service.js';
import type { DatabaseServer } from '../database/world.js';
import { BankProcess } from './bank-process.js';
import { bookingsOf, pay, PAYMENTS_TABLE, type Payment } from './tellers.js';

const STEPS = ['before the write', 'after the write', 'after the commit', 'within the reply', 'after the reply'] as const;
const PATIENCE = { timeoutMs: 120_000, pauseMs: 20 };
const TIMEOUT_MS = 300_000;
/** Long enough for a restart and a redelivery. */
const WAIT_MS = 60_000;
const TOPIC = 'payments';

const until = (what: string, holds: () => boolean) => eventually(what, () => Promise.resolve(holds()), Boolean, PATIENCE);

describe.each([['postgres', 'message'] as const, ...ifLong(['mysql', 'queue'] as const)])(
  'requests on %s, shared by %s',
  (dialect, sharing) => {
    let folder: string;
    let server: DatabaseServer;
    let library: Library;
    let broker: MortalProcess;
    let startBroker: () => Promise<void>;
    let tellers: BankProcess[] = [];
    let client: RocketMQClient;
    let payments = 0;

    beforeAll(async () => {
      Logger.overrideLogger(false);
      folder = await mkdtemp(join(tmpdir(), 'tellers-'));
      const [program = ''] = await compileNest(folder, ['test/services/teller-child']);
      const namesrv = { listenPort: await freeListenPort() };
      const settings = { listenPort: await freeListenPort(), storePathRootDir: join(folder, 'store'), mappedFileSizeCommitLog: 4 << 20 };
      startBroker = async () => {
        broker = new MortalProcess('servers-child.mjs', { folder: join(folder, 'core'), namesrv, settings });
        expect(await broker.ready()).toBe('ready');
      };
      [server] = await Promise.all([dialect === 'mysql' ? MySql.start() : Postgres.start(), startBroker()]);
      library = driver(dialect, server.url);
      await execute(library, ...databaseSchema(dialect), PAYMENTS_TABLE);
      const namesrvAddr = `127.0.0.1:${namesrv.listenPort}`;
      tellers = [0, 1].map(() => new BankProcess(program, [server.url, namesrvAddr, folder, TOPIC, sharing]));
      client = new RocketMQClient({ namesrvAddr });
    }, TIMEOUT_MS);
    beforeEach(() => until('the tellers', () => tellers.every(({ isReady }) => isReady)), TIMEOUT_MS);
    afterAll(async () => {
      await Promise.all([client.close(), ...tellers.map((one) => one.stop()), library.close()]);
      await Promise.all([broker.kill(), server.stop()]);
      await rm(folder, { recursive: true, force: true });
    });

    /** Repeats the request for as long as its outcome is unknown. */
    function insist(payment: Payment, onLine: () => void = () => undefined): Promise<string[]> {
      const delay = (error: unknown) => (isNoReply(error) || isSendFailed(error) ? timer(200) : throwError(() => error));
      return lastValueFrom(defer(() => pay(client, TOPIC, payment, 4000)).pipe(tap(onLine), toArray(), retry({ delay })));
    }

    /** A second caller joins when the damage is done, and a third one asks when all is over. */
    async function expectOnce(stopsAt: (typeof STEPS)[number], ask: typeof insist, damage: () => Promise<void>): Promise<void> {
      const payment = { id: (payments += 1), lines: 30, stopsAt };
      let damaged: Promise<void> | undefined;
      const first = ask(payment, () => void (stopsAt === 'within the reply' && (damaged ??= damage())));
      if (stopsAt === 'after the reply') await first;
      else await until(stopsAt, () => damaged !== undefined || existsSync(join(folder, `${payment.id} reached`)));
      damaged ??= damage();
      await writeFile(join(folder, `${payment.id} released`), '');
      const [, ...replies] = await Promise.all([damaged, first, insist(payment)]);
      replies.push(await insist(payment));
      const bookings = await bookingsOf(library, payment);
      expect(bookings).toHaveLength(1);
      expect(replies).toEqual([bookings[0], bookings[0], bookings[0]]);
    }

    it.each(STEPS)(
      'takes effect once, and replies even to a caller that only waits, when the handlers are killed %s',
      async (step) => {
        const wait: typeof insist = (payment, onLine) => lastValueFrom(pay(client, TOPIC, payment, WAIT_MS).pipe(tap(onLine), toArray()));
        await expectOnce(step, wait, () => Promise.resolve(tellers.forEach((one) => one.kill())));
      },
      TIMEOUT_MS,
    );

    it.each(STEPS)(
      'takes effect once, and gives all callers the same reply, when the broker is killed %s',
      (step) => expectOnce(step, insist, () => broker.kill().then(startBroker)),
      TIMEOUT_MS,
    );
  },
);
