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
} from '../../../src/index.js';
import type { RocketMQTesting } from '../../../testing/index.js';

interface Stage {
  readonly testing: RocketMQTesting;
  readonly topic: string;
  readonly nextTopic: string;
}

interface Database {
  readonly module: (relay: false | undefined) => DynamicModule;
  /** Leaves the rows of the outbox as a release without marks has stored them. */
  readonly deleteMarks: () => Promise<unknown>;
  readonly whileDown: (work: () => Promise<unknown>) => Promise<unknown>;
}

const KEY = { shardingKey: 'order-1' };
const PATIENT = { ...KEY, timeoutMs: 60_000 };

export function orderedSends(stage: Stage, { module, deleteMarks, whileDown }: Database): void {
  const apps: INestApplicationContext[] = [];

  /** Without the testing module, which knows that no other process exists. */
  async function start({ hasRelay = false } = {}) {
    const { namesrvAddr } = stage.testing;
    const events = new RocketMQClient({ namesrvAddr });
    @Module({
      imports: [RocketMQModule.forRoot({ namesrvAddr, producer: { group: 'shop' } }), module(hasRelay ? undefined : false)],
      providers: [{ provide: 'shop', useValue: { events, onApplicationShutdown: () => events.close() } }],
    })
    class App {}
    const warnings: string[] = [];
    const warn = (text: unknown) => warnings.push(JSON.stringify(text));
    const app = await NestFactory.createApplicationContext(App, { logger: { log: () => undefined, warn, error: warn } });
    apps.push(app);
    const [template, database] = [app.get(RocketMQTemplate), app.get<RocketMQDatabase>(RocketMQDatabase)];
    const send = (payload: number) => template.send(stage.topic, payload, KEY);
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

    it('stays behind the outbox with every method, in a commit hook, and from a client with its own connection', async () => {
      const { template, database, events, send } = await start();
      const { topic } = stage;
      await database.transaction(() => send(1).then(() => database.afterCommit(() => send(2))));
      await Promise.all([send(3), send(4)]);
      await template.sendOneway(topic, 5, KEY);
      await template.sendBatch(topic, [new RocketMQRecord(6, KEY)]);
      await lastValueFrom(events.emit(topic, new RocketMQRecord(7, KEY)));
      expect(await published(0)).toEqual([]);
      await start({ hasRelay: true });
      expect(await published(7)).toEqual([1, 2, 3, 4, 5, 6, 7]);
    });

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
      await second.send(3);
      await start({ hasRelay: true });
      expect(await published(3)).toEqual([1, 2, 3]);
    });

    it.each([true, false])('stays behind the messages from before a restart (marked: %s)', async (isMarked) => {
      const earlier = await start();
      await earlier.place(1);
      await earlier.app.close();
      if (!isMarked) await deleteMarks();
      await (await start()).send(2);
      await start({ hasRelay: true });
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
      const { events, send, place, warnings } = await start();
      await place(1);
      await events.connect();
      await whileDown(async () => {
        events.emit(stage.topic, new RocketMQRecord(2, KEY));
        void send(0);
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

    it.each([true, false])('is reported at the shutdown with relay: false unless another process has a relay (%s)', async (hasOther) => {
      if (hasOther) await start({ hasRelay: true });
      const { app, send, place, warnings } = await start();
      await place(1);
      await send(2);
      if (hasOther) await published(2);
      await app.close();
      expect(warnings).toEqual(hasOther ? [] : [expect.stringContaining('because it has relay: false')]);
    });
  });
}
