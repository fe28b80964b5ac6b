// No send overtakes an earlier one with its sharding key that waits in the outbox. Every real backend has to pass these tests.
import { Module, type DynamicModule, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { eventually } from 'rocketmq-core/internal/testing';
import { lastValueFrom } from 'rxjs';
import {
  RocketMQClient,
  RocketMQDatabase,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQOutbox,
  RocketMQRecord,
  RocketMQTemplate,
  type RelayOptions,
  type RocketMQConnectionOptions,
  type SendInterceptor,
} from '../../../src/index.js';
import type { RocketMQTesting } from '../../../testing/index.js';

interface Stage {
  readonly testing: RocketMQTesting;
  readonly topic: string;
  readonly nextTopic: string;
}

interface Database {
  readonly module: (relay: RelayOptions | false) => DynamicModule;
  /** Runs the work in a transaction of the database library alone. */
  readonly inApplicationTransaction: (work: () => Promise<unknown>) => Promise<unknown>;
  /** Leaves the rows of the outbox as a release without marks has stored them. */
  readonly deleteMarks: () => Promise<unknown>;
  readonly whileDown: (work: () => Promise<unknown>) => Promise<unknown>;
}

type Options = RocketMQConnectionOptions & { readonly hasRelay?: boolean; readonly relay?: RelayOptions | false };

const KEY = { shardingKey: 'order-1' };
const PATIENT = { ...KEY, timeoutMs: 60_000 };

export function orderedSends(stage: Stage, { module, inApplicationTransaction, deleteMarks, whileDown }: Database): void {
  const apps: INestApplicationContext[] = [];

  /** Without the testing module, which knows that no other process exists. */
  async function start({ hasRelay = false, relay = hasRelay ? {} : false, ...options }: Options = {}) {
    const { namesrvAddr } = stage.testing;
    const events = new RocketMQClient({ namesrvAddr });
    @Module({
      imports: [RocketMQModule.forRoot({ namesrvAddr, producer: { group: 'shop' }, ...options }), module(relay)],
      providers: [{ provide: 'shop', useValue: { events, onApplicationShutdown: () => events.close() } }],
    })
    class App {}
    const warnings: string[] = [];
    const warn = (text: unknown) => warnings.push(JSON.stringify(text));
    const app = await NestFactory.createApplicationContext(App, { logger: { log: () => undefined, warn, error: warn } });
    apps.push(app);
    const [template, database] = [app.get(RocketMQTemplate), app.get<RocketMQDatabase>(RocketMQDatabase)];
    const send = (payload: number) => template.send(stage.topic, payload, PATIENT);
    const place = (payload: number) => database.transaction(() => send(payload));
    return { app, template, database, events, warnings, send, place };
  }

  async function published(count: number): Promise<unknown[]> {
    const read = async () => (await stage.testing.published(stage.topic)).map(({ payload }) => payload);
    await eventually(async () => (await read()).length >= count);
    return read();
  }

  describe('a send with a sharding key outside a transaction', () => {
    afterEach(() => Promise.all(apps.splice(0).map((app) => app.close())));

    it('waits for the outbox with every method, keeps the order of calls that nobody awaits, and then gets an offset', async () => {
      const { template, events, send, place } = await start();
      const { topic } = stage;
      await place(1);
      const waiting = [send(2), template.sendOneway(topic, 3, PATIENT), send(4)];
      const others = [
        template.sendBatch(topic, [new RocketMQRecord(5, KEY)], { timeoutMs: 60_000 }),
        lastValueFrom(events.emit(topic, new RocketMQRecord(5, PATIENT))),
      ];
      await template.send(topic, 9, { ...PATIENT, shardingKey: 'another' });
      expect(await published(0)).toEqual([9]);
      await start({ hasRelay: true });
      await Promise.all([...waiting, ...others]);
      expect((await waiting[0])?.queueOffset).toBeGreaterThan(0);
      expect((await published(7)).filter((value) => value !== 9)).toEqual([1, 2, 3, 4, 5, 5]);
    });

    it('fails without having been sent when its time is up or its signal fires, and waits for as long as waitForBrokerMs allows', async () => {
      const { template, place } = await start({ waitForBrokerMs: 60_000, producer: { group: 'shop', sendMsgTimeoutMs: 1000 } });
      const send = (payload: number, limits: object) => template.send(stage.topic, payload, { ...KEY, ...limits });
      await place(1);
      const patient = send(2, {});
      await expect(send(0, { signal: AbortSignal.timeout(10) })).rejects.toMatchObject({ reason: 'aborted', outcome: 'failed' });
      await expect(send(0, { timeoutMs: 1200 })).rejects.toMatchObject({ reason: 'timeout', outcome: 'failed' });
      await start({ hasRelay: true });
      await patient;
      expect(await published(2)).toEqual([1, 2]);
    });

    it('makes the relay retry an earlier message before its pause has ended', async () => {
      let attempts = 0;
      const sendInterceptors: SendInterceptor[] = [(_, next) => ((attempts += 1) === 1 ? Promise.reject(new Error('not now')) : next())];
      const { app, database, send } = await start({ relay: { backoffMs: 3_600_000, backoffMaxMs: 3_600_000 }, sendInterceptors });
      await database.transaction((tx) => app.get<RocketMQOutbox<unknown>>(RocketMQOutbox).add(tx, stage.topic, 1, KEY));
      await eventually(() => attempts > 0);
      await send(2);
      expect(await published(2)).toEqual([1, 2]);
    });

    it.each(['this', 'another'])(
      'does not wait for a backlog of other keys while %s process relays, which keeps moving',
      async (relaying) => {
        const { testing, topic, nextTopic } = stage;
        const importer = await start();
        const backlog = Array.from({ length: 5000 }, () => 0);
        await importer.database.transaction(() => importer.template.sendBatch(nextTopic, backlog));
        await importer.place(1);
        await importer.database.transaction(() => importer.template.send(nextTopic, 1, KEY));
        await importer.place(2);
        const relay = await start({ relay: { batchSize: 1 } });
        const sender = relaying === 'this' ? relay : importer;
        await sender.send(3);
        const imported = (await testing.published(nextTopic)).map(({ payload }) => payload);
        expect((await testing.published(topic)).map(({ payload }) => payload)).toEqual([1, 2, 3]);
        expect(imported).toContain(1);
        expect(imported.length).toBeLessThan(backlog.length);
        await eventually(async () => (await testing.published(nextTopic)).length > imported.length);
        expect(relay.warnings).toEqual([]);
      },
    );

    it('waits for the outbox if it is a request or a transactional message, and fails when its time is up', async () => {
      const { app, template, database, place } = await start();
      const { topic } = stage;
      await app.get(RocketMQListenerRegistry).register({ id: topic, topic, group: topic, handler: (value: number) => value });
      await place(1);
      await expect(template.sendAndReceive(topic, 0, { ...KEY, timeoutMs: 50 })).rejects.toMatchObject({ outcome: 'failed' });
      expect(await template.sendAndReceive(topic, 9, { shardingKey: 'another', timeoutMs: 60_000 })).toBe(9);
      const waiting = [
        template.sendAndReceive(topic, 2, PATIENT),
        database.sendInTransaction({ destination: topic, payload: 2, ...PATIENT }, () => Promise.resolve()),
      ];
      await start({ hasRelay: true });
      await Promise.all(waiting);
      expect((await published(4)).filter((value) => value !== 9)).toEqual([1, 2, 2]);
    });

    it('stays behind the first message that another instance adds, although it has just sent that topic directly', async () => {
      const [first, second] = [await start(), await start()];
      await second.send(1);
      await first.database.transaction((tx) => first.app.get<RocketMQOutbox<unknown>>(RocketMQOutbox).add(tx, stage.topic, 2, KEY));
      await Promise.all([second.send(3), start({ hasRelay: true })]);
      expect(await published(3)).toEqual([1, 2, 3]);
    });

    it.each([true, false])('stays behind the messages from before a restart (marked: %s)', async (isMarked) => {
      const earlier = await start();
      await earlier.place(1);
      await earlier.app.close();
      if (!isMarked) await deleteMarks();
      await Promise.all([(await start()).send(2), start({ hasRelay: true })]);
      expect(await published(2)).toEqual([1, 2]);
    });

    it('leaves at once in database.outside, with a delay, and for another topic even while the database is down', async () => {
      const { template, database, send, place } = await start();
      const { topic, nextTopic } = stage;
      await place(1);
      await database.transaction(() => template.sendBatch(nextTopic, [1, 2]));
      const results = [await database.outside(() => send(2)), await template.send(topic, 3, { ...KEY, delayMs: 600_000 })];
      await whileDown(async () => results.push(await template.send(nextTopic, 4, KEY), await template.send(topic, 5)));
      expect(results.map(({ queueOffset }) => queueOffset >= 0)).toEqual([true, true, true, true]);
    });

    it('is logged if it fails in an outage and nobody awaits it, whereas an event without a subscriber waits for the database', async () => {
      const { events, template, place, warnings } = await start();
      await place(1);
      await events.connect();
      await whileDown(async () => {
        events.emit(stage.topic, new RocketMQRecord(2, KEY));
        void template.send(stage.topic, 0, KEY);
        await expect(lastValueFrom(events.emit(stage.topic, new RocketMQRecord(0, KEY)))).rejects.toThrow();
        await eventually(() => warnings.some((text) => text.includes('await it to handle the error')));
      });
      await start({ hasRelay: true });
      expect(await published(2)).toEqual([1, 2]);
    });

    it('is relayed before the application ends, even if nobody awaits it', async () => {
      const { app, send, place, warnings } = await start({ hasRelay: true });
      await place(1);
      for (const value of [2, 3]) void send(value);
      await app.close();
      expect([await published(0), warnings]).toEqual([[1, 2, 3], []]);
    });

    it.each([true, false])(
      'has its outbox reported at the shutdown with relay: false unless another process has a relay (%s)',
      async (hasOther) => {
        if (hasOther) await start({ hasRelay: true });
        const { app, send, warnings } = await start();
        await inApplicationTransaction(() => send(1));
        if (hasOther) await published(1);
        await app.close();
        expect(warnings).toEqual(hasOther ? [] : [expect.stringContaining('because it has relay: false')]);
      },
    );
  });
}
