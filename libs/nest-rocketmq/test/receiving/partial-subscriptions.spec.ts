import 'reflect-metadata';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Controller, Injectable, type INestApplication } from '@nestjs/common';
import { eventually } from 'rocketmq-core/internal/testing';
import { lastValueFrom } from 'rxjs';
import {
  RocketMQConnection,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQServer,
  RocketMQTemplate,
  type RocketMQListenerOptions,
} from '../../src/index.js';
import { Arrivals } from '../kit/listening.js';
import { onEvent, PatternApps } from '../kit/pattern-apps.js';

const apps = new PatternApps();
const consumeFrom = 'first';
const connect = (app: INestApplication) => app.connectMicroservice({ strategy: app.get(RocketMQServer) });

async function sendBacklog(app: INestApplication, topic: string, tags: readonly string[]) {
  await apps.testing.createTopic(topic, 1);
  for (const tag of tags) await app.get(RocketMQTemplate).send(topic, tag, { tag });
}

describe('a group with listeners on a provider and a controller', () => {
  async function created(
    topic: string,
    onController = RocketMQListener({ topic, group: () => topic, selector: { tag: 'returned' } }),
    options = {},
  ) {
    const [seen, audited] = [new Arrivals<string>(), new Arrivals<string>()];
    @Injectable()
    class Loans {
      @RocketMQListener({ topic, group: topic, selector: { tag: 'lent' }, consumeFrom })
      lend(tag: string) {
        seen.add(tag);
      }
      @RocketMQListener({ topic, group: `${topic}-audit`, consumeFrom })
      audit(tag: string) {
        audited.add(tag);
      }
    }
    @Controller()
    class Returns {
      @onController
      take(tag: string) {
        seen.add(tag);
      }
    }
    const app = await apps.created({ providers: [Loans], controllers: [Returns] }, options);
    await sendBacklog(app, topic, ['returned', 'lent']);
    return { app, seen, audited, state: () => app.get(RocketMQListenerRegistry).get('Loans.lend')?.state };
  }

  it.each([
    ['listener', undefined],
    ['pattern', onEvent('pattern:returned', { group: 'pattern' })],
  ])("waits for the controller's %s and keeps its backlog, while other groups run", async (topic, decorator) => {
    const { app, seen, audited, state } = await created(topic, decorator);
    connect(app);
    await app.init();
    await audited.atLeast(2);
    expect(state()).toBe('waiting');
    await app.startAllMicroservices();
    expect((await seen.atLeast(2)).toSorted()).toEqual(['lent', 'returned']);
    expect(apps.warnings).toEqual([]);
  });

  it('also waits for a microservice that is connected after the start', async () => {
    const { app, seen, state } = await created('late');
    await app.init();
    expect(state()).toBe('waiting');
    await connect(app).listen();
    expect((await seen.atLeast(2)).toSorted()).toEqual(['lent', 'returned']);
    await app.close();
    expect(apps.warnings).toEqual([]);
  });

  it.each(['fail', 'background'])('starts when a test drains without starting the microservice (startup: %s)', async (startup) => {
    const { app, state } = await created(startup, undefined, { ...apps.testing.connectionOptions, startup });
    connect(app);
    await app.init();
    await eventually(() => app.get(RocketMQConnection).status.hasStarted);
    await apps.testing.drain();
    expect(state()).toBe('running');
    expect(await app.get(RocketMQListenerRegistry).lag(startup)).toBe(0);
  });

  it('starts when a test waits for a message that has not been published yet', async () => {
    const { app, state } = await created('awaited', undefined, apps.testing.connectionOptions);
    connect(app);
    await app.init();
    await apps.testing.waitFor('awaited');
    expect(state()).toBe('waiting');
    await apps.testing.waitFor('awaited', () => state() === 'running');
  });

  it.each(['before', 'after'])('waits if a hook starts it by hand, and the microservice starts %s the application', async (topic) => {
    const seen = new Arrivals<string>();
    const onTag = (tag: string) => RocketMQListener({ topic, group: topic, selector: { tag }, consumeFrom, autoStart: false });
    @Injectable()
    class Loans {
      onApplicationBootstrap(): Promise<void> {
        return app.get(RocketMQListenerRegistry).start(topic);
      }
      @onTag('lent')
      lend(tag: string) {
        seen.add(tag);
      }
    }
    @Controller()
    class Returns {
      @onTag('returned')
      take(tag: string) {
        seen.add(tag);
      }
    }
    const app = await apps.created({ providers: [Loans], controllers: [Returns] });
    await sendBacklog(app, topic, ['returned', 'lent']);
    connect(app);
    if (topic === 'before') await app.startAllMicroservices();
    await app.init();
    if (topic === 'after') await app.startAllMicroservices();
    expect(apps.warnings).toEqual([]);
    expect((await seen.atLeast(2)).toSorted()).toEqual(['lent', 'returned']);
  });

  it.each(['started', 'connected'])('stays stopped with a problem, and keeps its backlog, until the microservice is %s', async (step) => {
    const { app, seen, audited, state } = await created(step);
    const problem = () => app.get(RocketMQListenerRegistry).get('Loans.lend')?.problem;
    if (step === 'started') connect(app);
    await app.init();
    await audited.atLeast(2);
    await eventually('the problem', () => Promise.resolve(problem()), Boolean, { timeoutMs: 60_000 });
    expect([state(), problem()?.remedy]).toEqual(['waiting', expect.stringContaining('connect and start the microservice')]);
    expect(apps.warnings).toEqual([expect.stringContaining('Returns.take will not consume')]);
    if (step === 'connected') connect(app);
    await app.startAllMicroservices();
    expect((await seen.atLeast(2)).toSorted()).toEqual(['lent', 'returned']);
    expect(problem()).toBeUndefined();
  });
});

describe('tags that are registered at run time', () => {
  const tags = ['a', 'b', 'c'];
  const localOffsetStoreDir = mkdtempSync(join(tmpdir(), 'offsets-'));
  afterAll(() => rmSync(localOffsetStoreDir, { recursive: true }));

  async function registered(topic: string, options: Partial<RocketMQListenerOptions>) {
    const { app } = await apps.started({});
    await sendBacklog(app, topic, tags);
    const [registry, seen] = [app.get(RocketMQListenerRegistry), new Arrivals<string>()];
    const listener = { topic, group: topic, ...options, handler: (tag: string) => seen.add(tag) };
    for (const tag of tags) await registry.register({ ...listener, id: tag, selector: { tag } });
    return { registry, seen };
  }

  it.each<[string, Partial<RocketMQListenerOptions>]>([
    ['default', {}],
    ['first', { consumeFrom }],
    ['timed', { consumeFrom: { timestamp: new Date(1) } }],
  ])('are refused if their group is already consuming the topic (%s)', async (topic, options) => {
    await expect(registered(topic, options)).rejects.toThrow(/^b would miss its earlier messages.*autoStart: false/);
  });

  it.each<[string, Partial<RocketMQListenerOptions>]>([
    ['last', { consumeFrom: 'last' }],
    ['broadcast', { broadcasting: true, consumer: { localOffsetStoreDir } }],
  ])('join a running group that has asked only for later messages (%s)', async (topic, options) => {
    const { registry } = await registered(topic, options);
    expect([registry.list().map(({ state }) => state), apps.warnings]).toEqual([['running', 'running', 'running'], []]);
  });

  it('get their backlog in a running group if they have another topic', async () => {
    const { registry, seen } = await registered('own', { autoStart: false });
    await registry.start('own');
    await sendBacklog((await apps.started({})).app, 'other', ['d']);
    await registry.register({ id: 'd', topic: 'other', group: 'own', autoStart: false, handler: (tag: string) => seen.add(tag) });
    expect((await seen.atLeast(4)).toSorted()).toEqual([...tags, 'd']);
  });

  it('keep their backlog if the group is started after the last one', async () => {
    const { registry, seen } = await registered('together', { autoStart: false });
    await registry.start('together');
    expect((await seen.atLeast(3)).toSorted()).toEqual(tags);
    expect(apps.warnings).toEqual([]);
  });
});

it('warns once about a pattern that a process receives but has no handler for', async () => {
  let isHandled = false;
  @Controller()
  class Books {
    @onEvent('books', { consumeFrom, concurrency: 1 })
    take() {
      isHandled = true;
    }
  }
  await apps.testing.createTopic('books', 1);
  const { client } = await apps.started({ controllers: [Books] });
  for (const pattern of ['books:lost', 'books:lost', 'books']) await lastValueFrom(client.emit(pattern, 1));
  await eventually(() => isHandled);
  expect(apps.warnings).toEqual([expect.stringMatching(/is skipping messages in books:lost.*'literal-pattern'/)]);
});

it('leaves a new pattern to the process that has its handler during a deployment', async () => {
  const refunds = new Arrivals<number>();
  const options = { consumeFrom, group: 'tills' } as const;
  @Controller()
  class Sales {
    @onEvent('sales', options)
    take() {}
  }
  @Controller()
  class Refunds {
    @onEvent('sales:refunded', options)
    take(id: number) {
      refunds.add(id);
    }
  }
  await apps.testing.createTopic('sales', 4);
  const old = await apps.started({ controllers: [Sales] });
  const { client } = await apps.started({ controllers: [Sales, Refunds] });
  const ids = Array.from({ length: 8 }, (_, id) => id);
  for (const id of ids) await lastValueFrom(client.emit('sales:refunded', id));
  const waiting = () => old.connection.unwrap().admin().delayed.retries();
  await eventually('the old process has met its share', waiting, ({ items }) => items.length + refunds.items.length === ids.length);
  expect(refunds.items.length).toBeLessThan(ids.length);
  await old.app.close();
  await apps.testing.advance(60_000);
  expect((await refunds.atLeast(ids.length)).toSorted((a, b) => a - b)).toEqual(ids);
  expect(apps.warnings.filter((text) => text.includes('is skipping'))).toEqual([]);
});
