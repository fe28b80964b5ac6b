// Sends and hooks inside a transaction that the application opens with its database library alone. Every real backend has to pass these tests.
import type { INestApplicationContext } from '@nestjs/common';
import { eventually } from 'rocketmq-core/internal/testing';
import {
  RocketMQClient,
  RocketMQConnection,
  RocketMQOutbox,
  RocketMQTimers,
  type RocketMQDatabase,
  type RocketMQTemplate,
} from '../../../src/index.js';
import { Destinations } from '../../../src/database/outbox/destinations.js';
import { limitHeldMessages } from '../../../src/database/outbox/held-limit.js';
import type { WithRows } from '../../../src/database/outbox/outbox-store.js';
import { RocketMQHealthIndicator } from '../../../src/health/index.js';
import { signal } from '../../kit/listening.js';

/** One way to open a transaction with the library. */
export interface ApplicationTransaction {
  readonly begin: (work: () => Promise<void>) => Promise<unknown>;
  readonly isManual: boolean;
  /** Whether `database.transaction` becomes a part of it. */
  readonly isAmbient?: boolean;
}

export interface ApplicationTransactionStage {
  readonly app: INestApplicationContext;
  readonly database: RocketMQDatabase<unknown>;
  readonly template: RocketMQTemplate;
  readonly warnings: string[];
  readonly topic: string;
  readonly ways: readonly ApplicationTransaction[];
  /** Whether a send inside a database.transaction belongs to that one, even while its code has begun another by hand. */
  readonly isFlat?: true;
  /** Waits for the relay, and returns the payloads of the topic. */
  readonly published: () => Promise<number[]>;
}

const declined = new Error('declined');
const decline = () => Promise.reject(declined);
const KEY = { shardingKey: 'order-1' };

export function applicationTransactions(start: () => Promise<ApplicationTransactionStage>): void {
  describe('a transaction of the library alone', () => {
    it('withdraws every kind of send with its rollback, and releases it with its commit, whether or not it is awaited', async () => {
      const { app, template, warnings, topic, ways, published } = await start();
      const events = new RocketMQClient({ connection: app.get(RocketMQConnection) });
      const sendAll = async (first: number) => {
        await template.send(topic, first);
        await template.sendBatch(topic, [first + 1]);
        void template.sendOneway(topic, first + 2);
        void template.send(topic, first + 3, KEY);
        events.emit(topic, first + 4);
      };
      for (const { begin } of ways) {
        await expect(begin(() => sendAll(0).then(decline))).rejects.toBe(declined);
        await begin(() => sendAll(5));
      }
      expect([(await published()).sort(), warnings]).toEqual([[5, 6, 7, 8, 9].flatMap((value) => ways.map(() => value)), []]);
    });

    it('undoes the changes of timers with its rollback and keeps them with its commit, also inside a database.transaction', async () => {
      const { app, database, template, warnings, topic, ways, isFlat } = await start();
      const timers = app.get(RocketMQTimers);
      const later = { delayMs: 3_600_000 };
      const change = (from: string, to: string) =>
        Promise.all([timers.cancel(from), template.send(topic, 1), timers.set(to, topic, 1, later)]);
      const surroundings = [(work: () => Promise<void>) => work(), (work: () => Promise<void>) => database.transaction(work)];
      const surroundingsOf = ({ isManual }: ApplicationTransaction) => surroundings.slice(0, isManual && isFlat ? 1 : 2);
      let name = 'timer';
      await timers.set(name, topic, 1, later);
      for (const [{ begin }, surround] of ways.flatMap((way) => surroundingsOf(way).map((surround) => [way, surround] as const))) {
        await surround(() => expect(begin(() => change(name, 'undone').then(decline))).rejects.toBe(declined));
        await surround(async () => void (await begin(async () => void (await change(name, (name += '+'))))));
        expect((await timers.list()).timers.map((timer) => timer.name)).toEqual([name]);
      }
      expect(warnings).toEqual([]);
    });

    it('keeps the order of a key among its sends, and for a send that follows its commit', async () => {
      const { template, topic, ways, published } = await start();
      const expected: number[] = [];
      const send = () => template.send(topic, expected.push(expected.length) - 1, KEY);
      for (const { begin } of ways) {
        await begin(async () => void (void send(), await send(), void send()));
        await send();
      }
      expect(await published()).toEqual(expected);
    });

    it('runs its hooks after its end, where their sends leave', async () => {
      const { database, template, warnings, topic, ways, published } = await start();
      for (const { begin } of ways) {
        const seen: unknown[] = [];
        const addHooks = async () => {
          const { length } = seen;
          await database.afterCommit(() => seen.push('committed'));
          await database.afterCompletion((isCommitted) => template.send(topic, 1).then(() => seen.push(isCommitted)));
          expect(seen).toHaveLength(length);
        };
        await expect(begin(() => addHooks().then(decline))).rejects.toBe(declined);
        await eventually(() => seen.length === 1);
        await begin(addHooks);
        await eventually(() => seen.length === 3);
        expect(seen).toEqual([false, 'committed', true]);
      }
      expect([(await published()).length, warnings]).toEqual([2 * ways.length, []]);
    });

    it('refuses a send that the outbox cannot store, and rolls back even if nobody awaits that send', async () => {
      const { database, template, topic, ways, published } = await start();
      const selector = <Queue>(queues: readonly Queue[]) => queues[0] as Queue;
      for (const { begin } of ways) {
        const select = async () => void (await template.send(topic, 1), void template.send(topic, 2, { selector }));
        await expect(begin(select)).rejects.toThrow('a send with a selector cannot join');
        const mistaken = async () =>
          void (void template.send(topic, NaN), await database.outside(() => template.send(`${topic}-other`, 1)));
        await expect(begin(mistaken)).rejects.toThrow('not a finite number');
        await expect(database.transaction(mistaken)).rejects.toThrow('not a finite number');
        const transactional = () => database.sendInTransaction({ destination: topic, payload: 3 }, () => Promise.resolve());
        await expect(begin(transactional)).rejects.toThrow('a transactional send cannot join');
      }
      expect(await published()).toEqual([]);
    });

    it('holds back a send that outlasts its failed callback, but not a report of the failure', async () => {
      const { app, template, topic, ways, published } = await start();
      for (const { begin, isManual } of ways) {
        const ended = signal();
        let late: Promise<unknown> = Promise.resolve();
        await begin(() => {
          if (!isManual) late = ended.fired.then(() => template.send(topic, 1));
          return decline();
        }).catch(() => template.send(topic, 2));
        ended.fire();
        await late;
      }
      const { messages } = await app.get<RocketMQOutbox<unknown>>(RocketMQOutbox).listFailed();
      expect(messages.map(({ isDoubtful }) => isDoubtful)).toEqual(ways.flatMap(({ isManual }) => (isManual ? [] : true)));
      expect(await published()).toEqual(ways.map(() => 2));
    });

    it('lists a held message as a problem without degrading the health, and deletes only the oldest beyond the limit of its topic', async () => {
      const { app, database, template, topic } = await start();
      const ended = signal();
      let late: Promise<unknown> = Promise.resolve();
      const sendLate = async () => {
        await ended.fired;
        for (const id of ['a', 'b', 'c']) await template.send(topic, 1, { keys: id });
        await template.send(`${topic}-other`, 1, { keys: 'd' });
      };
      const work = () => {
        late = sendLate();
        return decline();
      };
      await expect(database.transaction(work)).rejects.toBe(declined);
      ended.fire();
      await late;

      const connection = app.get(RocketMQConnection);
      expect(await connection.problems.reportFor('any')).toEqual([
        { kind: 'outbox-doubtful', text: expect.stringContaining('(count: 4)') },
      ]);
      expect((await app.get(RocketMQHealthIndicator).check()).rocketmq).toMatchObject({ status: 'up', outbox: { doubtful: 4 } });

      const outbox = app.get<RocketMQOutbox<unknown>>(RocketMQOutbox);
      const { withRows } = outbox as unknown as { withRows: WithRows };
      const reports: unknown[] = [];
      const logger = { log: (level: string, _: string, fields?: object) => void reports.push({ level, ...fields }) };
      await limitHeldMessages({ withRows, scope: new Destinations(connection).scope, logger, signal: connection.stores.shutdown }, 1);
      const { messages } = await outbox.listFailed();
      expect(messages.flatMap(({ attributes }) => attributes.keys)).toEqual(['c', 'd']);
      expect(reports).toEqual([{ level: 'error', topic, count: 2 }]);
    });

    it('does not withdraw the sends of code that starts together with it, or of an independent transaction inside it', async () => {
      const { database, template, warnings, topic, ways, published } = await start();
      const send = () => template.send(topic, 1);
      for (const { begin, isAmbient } of ways) {
        const opened = signal();
        let beside: Promise<unknown> | undefined;
        const failing = begin(async () => void (opened.fire(), await beside, await decline()));
        await Promise.all([expect(failing).rejects.toBe(declined), send(), (beside = opened.fired.then(send))]);
        const inner = () => database.transaction(() => send().then(() => database.afterCommit(send)));
        if (isAmbient !== true) await expect(begin(() => inner().then(decline))).rejects.toBe(declined);
      }
      const independent = ways.filter(({ isAmbient }) => isAmbient !== true);
      expect([(await published()).length, warnings]).toEqual([2 * (ways.length + independent.length), []]);
    });

    it('becomes a part of a database.transaction that is wrapped around it', async () => {
      const { database, template, warnings, topic, ways, published } = await start();
      for (const { begin } of ways) {
        await expect(database.transaction(() => begin(() => template.send(topic, 1).then(decline)))).rejects.toBe(declined);
        await database.transaction(() => begin(async () => void (await template.send(topic, 2))));
      }
      expect([await published(), warnings]).toEqual([ways.map(() => 2), []]);
    });

    it('lets a send leave at once in database.outside, after its commit, and in code that runs beside it', async () => {
      const { database, template, warnings, topic, ways } = await start();
      const offsets: number[] = [];
      const send = async () => void offsets.push((await template.send(topic, 1)).queueOffset);
      for (const { begin } of ways) {
        const [opened, sent, ended] = [signal(), signal(), signal()];
        let late: Promise<unknown> | undefined;
        const transaction = begin(async () => {
          late = ended.fired.then(send);
          await database.outside(send);
          opened.fire();
          await sent.fired;
        });
        await opened.fired;
        await send();
        sent.fire();
        await transaction;
        await send();
        // The next transaction may get the same connection.
        await begin(async () => void (await (ended.fire(), late)));
      }
      expect([offsets.filter((offset) => offset >= 0).length, warnings]).toEqual([ways.length * 4, []]);
    });
  });
}
