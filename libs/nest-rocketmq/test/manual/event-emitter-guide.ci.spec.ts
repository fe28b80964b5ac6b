import 'reflect-metadata';
import { Injectable, Logger, type Type } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, freeListenPort } from 'rocketmq-core/internal/testing';
import { EmbeddedRocketMQ } from '../../src/embedded/index.js';
import { RocketMQDatabase, RocketMQModule } from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { Arrivals } from '../kit/listening.js';
import { EventEmitter2, OnEvent } from '../recipes/events.js';

@Injectable()
class Audit {
  readonly events = new Arrivals<unknown>();

  @OnEvent('*', 'audit')
  record(event: unknown) {
    this.events.add(event);
  }
}

@Injectable()
class Mails {
  readonly attempts = new Arrivals<unknown>();

  @OnEvent(['order.created', 'order.paid'], 'mails')
  send(event: unknown) {
    this.attempts.add(event);
    if (this.attempts.items.length === 1) throw new Error('the mail server is busy');
  }
}

@Injectable()
class Board {
  readonly events = new Arrivals<string>();
  release: () => void = () => undefined;

  @OnEvent('order.created', 'board')
  @OnEvent(['order.paid'], 'board')
  async show(event: string) {
    if (event === 'held') await new Promise<void>((resolve) => (this.release = resolve));
    this.events.add(event);
  }
}

describe('the guide for users of @nestjs/event-emitter', () => {
  let testing: RocketMQTesting;
  let apps: TestingModule[];
  let warnings: Arrivals<string>;

  beforeEach(async () => {
    Logger.overrideLogger(false);
    testing = await RocketMQTesting.start({ topics: ['events'] });
    [apps, warnings] = [[], new Arrivals()];
  });

  afterEach(async () => {
    for (const app of apps) await app.close();
    await testing.stop();
  });

  async function start(...listeners: Type[]) {
    const imports = [RocketMQTestingModule.forRoot({ testing, standInDatabase: true })];
    const ignore = () => undefined;
    const app = await Test.createTestingModule({ imports, providers: [EventEmitter2, ...listeners] })
      .setLogger({ log: ignore, error: ignore, warn: (text: string) => warnings.add(text) })
      .compile();
    apps.push(await app.init());
    return { app, emitter: app.get(EventEmitter2) };
  }

  it('restores dates, leaves strings alone, and accepts an event without a payload', async () => {
    const { app, emitter } = await start(Audit);
    const { events } = app.get(Audit);
    const event = { at: new Date(5000), text: new Date(5000).toISOString(), items: [{ at: new Date(0) }, null] };
    emitter.emit('order.created', event);
    await events.atLeast(1);
    emitter.emit('cache.cleared');
    await events.atLeast(2);
    expect(events.items).toEqual([event, null]);
  });

  it('handles the events of stacked decorators in the order of their emission, without a warning', async () => {
    const { app, emitter } = await start(Board);
    const expected = Array.from({ length: 50 }, (_, id) => [`created ${id}`, `paid ${id}`]);
    for (const [created, paid] of expected) {
      emitter.emit('order.created', created);
      emitter.emit('stock.reserved', 'unwanted');
      emitter.emit('order.paid', paid);
    }
    await app.get(Board).events.atLeast(100);
    expect([app.get(Board).events.items, warnings.items]).toEqual([expected.flat(), []]);
  });

  it('lets an event overtake only those with another key', async () => {
    const { app, emitter } = await start(Board);
    const board = app.get(Board);
    await emitter.emitAsync('order.created', 'held', { key: '1' });
    await emitter.emitAsync('order.paid', 'same key', { key: '1' });
    await emitter.emitAsync('order.paid', 'other key', { key: '2' });
    await board.events.atLeast(1);
    await eventually(() => (board.release(), board.events.items.length === 3));
    expect(board.events.items).toEqual(['other key', 'held', 'same key']);
  });

  it('refuses stacked decorators with different groups', () => {
    const declare = () => {
      class Twice {
        @OnEvent('order.created', 'one')
        @OnEvent('order.paid', 'other')
        take() {}
      }
      return Twice;
    };
    expect(declare).toThrow('take has two groups');
  });

  it('retries a failed listener without repeating the others', async () => {
    const { app, emitter } = await start(Audit, Mails);
    await emitter.emitAsync('order.paid', 1);
    await emitter.emitAsync('user.created', 2);
    await testing.drain();
    await testing.advance(12_000);
    await app.get(Mails).attempts.atLeast(2);
    await testing.drain();
    expect(app.get(Mails).attempts.items).toEqual([1, 1]);
    expect(app.get(Audit).events.items.toSorted()).toEqual([1, 2]);
  });

  it('keeps an event for a listener that is deployed later', async () => {
    await (await start(Mails)).emitter.emitAsync('user.created', 1);
    await testing.drain();
    const { events } = (await start(Mails, Audit)).app.get(Audit);
    await events.atLeast(1);
    expect(events.items).toEqual([1]);
  });

  it('emits an event only if its transaction commits', async () => {
    const { app, emitter } = await start(Audit);
    const database = app.get(RocketMQDatabase);
    const rolledBack = database.transaction(() => {
      emitter.emit('order.created', 1);
      return Promise.reject(new Error('out of stock'));
    });
    await expect(rolledBack).rejects.toThrow('out of stock');
    await database.transaction(() => Promise.resolve(emitter.emit('order.created', 2)));
    await app.get(Audit).events.atLeast(1);
    await testing.drain();
    expect(app.get(Audit).events.items).toEqual([2]);
  });

  it('delivers an event that is emitted while the servers restart', async () => {
    const options = {
      dataDir: await mkdtemp(join(tmpdir(), 'events-')),
      namesrvPort: await freeListenPort(),
      brokerPort: await freeListenPort(),
    };
    let servers = await EmbeddedRocketMQ.start(options);
    const { namesrvAddr } = servers;
    const imports = [RocketMQModule.forRoot({ namesrvAddr, ensureTopics: 'create' })];
    const app = await Test.createTestingModule({ imports, providers: [EventEmitter2, Audit] }).compile();
    try {
      app.useLogger(false);
      await app.init();
      await servers.onApplicationShutdown();
      app.get(EventEmitter2).emit('user.created', 1);
      await expect(app.get(EventEmitter2).emitAsync('user.created', 2)).rejects.toMatchObject({ retriable: true });
      servers = await EmbeddedRocketMQ.start(options);
      await app.get(Audit).events.atLeast(1);
      expect(app.get(Audit).events.items).toEqual([1]);
    } finally {
      await app.close();
      await servers.onApplicationShutdown();
      await rm(options.dataDir, { recursive: true });
    }
  });

  it('logs a failure of emit, and rejects a failed emitAsync', async () => {
    const { emitter } = await start();
    emitter.emit('order.created', 1n);
    await warnings.atLeast(1);
    expect(warnings.items).toEqual([expect.stringMatching(/^failed to send an event/)]);
    await expect(emitter.emitAsync('order.created', 1n)).rejects.toThrow('BigInt');
  });

  it('refuses a wildcard that no tag would match', () => {
    expect(() => OnEvent('order.*', 'orders')).toThrow('list the events of order.* by name');
  });
});
