import 'reflect-metadata';
import type { INestApplicationContext } from '@nestjs/common';
import * as prometheus from 'prom-client';
import { eventually } from 'rocketmq-core/internal/testing';
import { RocketMQHealthIndicator } from '../../src/health/index.js';
import {
  HandlerTimeoutError,
  type IdempotencyStore,
  MemoryIdempotencyStore,
  rawCodec,
  RocketMQConnection,
  RocketMQListenerRegistry,
  type RocketMQModuleOptions,
  type RuntimeListener,
} from '../../src/index.js';
import { RocketMQMetricsModule } from '../../src/metrics/index.js';
import { Arrivals, Cluster } from '../kit/listening.js';

const EVENTS = ['created', 'paid', 'packed'];
const refused = () => new TypeError('fetch failed', { cause: Object.assign(new Error('connect'), { code: 'ECONNREFUSED' }) });

describe('a listener whose dependency is down', () => {
  let cluster: Cluster;
  let app: INestApplicationContext;
  let sceneCount = 0;

  beforeAll(async () => void (cluster = await Cluster.start()));
  afterAll(() => cluster.stop());
  afterEach(() => app.close());

  /** Starts a listener that has no attempt to spare, with three waiting events. */
  async function scene(listener: Partial<RuntimeListener>, options: Partial<RocketMQModuleOptions> = {}) {
    const id = `outage${sceneCount++}`;
    const register = new prometheus.Registry();
    await cluster.createTopic(id, 1);
    await cluster.send(id, EVENTS);
    app = await cluster.application([], options, [RocketMQMetricsModule.register({ prometheus, register, lag: false })]);
    const registry = app.get(RocketMQListenerRegistry);
    const common = { id, topic: id, group: id, codec: rawCodec, consumeFrom: 'first', maxReconsumeTimes: 0 } as const;
    await registry.register({ ...common, handler: () => undefined, ...listener });
    const state = async () => ({
      outage: registry.get(id)?.outage,
      health: (await new RocketMQHealthIndicator(app.get(RocketMQConnection), registry).check()).rocketmq,
      gauge: /^rocketmq_group_paused_listeners\{.*\} (\d+)$/m.exec(await register.metrics())?.[1],
    });
    const letters = async () => (await app.get(RocketMQConnection).unwrap().deadLetters().peek(id)).letters.length;
    return { id, state, letters };
  }

  it('hides the password that its error quotes from the health check', async () => {
    const handler = () => Promise.reject(new TypeError('cannot reach postgres://shop:secret@db'));
    const { state } = await scene({ handler, retry: { pauseOn: [TypeError] } });
    const { health } = await eventually('the pause', state, (found) => found.health.status === 'degraded');
    expect(health.error).toContain('cannot reach postgres://***@db');
  });

  it.each<[string, Partial<RuntimeListener>, Partial<RocketMQModuleOptions>, () => unknown]>([
    ['in order', { orderly: true, retry: { pauseOn: ['ECONNREFUSED'] } }, {}, () => Promise.reject(refused())],
    [
      'in batches, by the policy of the connection',
      { batch: { size: 3 } },
      { retry: { pauseOn: [TypeError] } },
      () => Promise.reject(refused()),
    ],
    ['at its timeout', { handlerTimeoutMs: 50, retry: { pauseOn: [HandlerTimeoutError] } }, {}, () => new Promise(() => undefined)],
  ])('pauses %s, shows it, and resumes without having used an attempt', async (_, listener, options, fail) => {
    const [failures, handled] = [new Arrivals<true>(), new Arrivals<string>()];
    let isDown = true;
    const handler = (payload: unknown) => {
      if (isDown) failures.add(true);
      else for (const body of [payload].flat()) handled.add(String(body));
      return isDown ? fail() : undefined;
    };
    const { id, state, letters } = await scene({ ...listener, handler }, options);
    await failures.atLeast(5);
    expect(await state()).toEqual({
      outage: { cause: expect.stringMatching(/fetch failed|50 ms/), since: expect.any(Date) },
      health: { status: 'degraded', error: expect.stringContaining(`${id} has been paused since`) },
      gauge: '1',
    });
    isDown = false;
    const bodies = await handled.atLeast(3);
    expect(listener.orderly === true ? bodies : EVENTS.filter((event) => bodies.includes(event))).toEqual(EVENTS);
    expect([await state(), await letters()]).toEqual([{ outage: undefined, health: { status: 'up' }, gauge: '0' }, 0]);
  });

  it('treats the error as any other after pauseTimeoutMs', async () => {
    const retry = { pauseOn: ['ECONNREFUSED'], pauseTimeoutMs: 200 };
    const { letters } = await scene({ orderly: true, retry, handler: () => Promise.reject(refused()) });
    expect(await eventually('a dead letter', letters, (count) => count > 0, { pauseMs: 200 })).toBeGreaterThan(0);
  });

  it('pauses in the same way for its idempotency store', async () => {
    const memory = new MemoryIdempotencyStore();
    const [failures, handled] = [new Arrivals<true>(), new Arrivals<string>()];
    let isDown = true;
    const run: IdempotencyStore['run'] = (entry, work) => {
      if (isDown) failures.add(true);
      return isDown ? Promise.reject(new Error('Connection terminated')) : memory.run(entry, work);
    };
    const { id, state, letters } = await scene({ idempotent: { store: { run } }, handler: (body) => handled.add(String(body)) });
    await failures.atLeast(4);
    expect(await state()).toMatchObject({
      outage: { cause: `${id} is waiting for its idempotency store: Connection terminated` },
      gauge: '1',
    });
    isDown = false;
    expect([(await handled.atLeast(3)).length, await letters()]).toEqual([3, 0]);
  });

  it.each([{ pauseOn: TypeError }, { pauseOn: 'ECONNREFUSED' }, { pauseTimeoutMs: -1 }])('refuses the policy %p', async (retry) => {
    await expect(scene({ retry: retry as never })).rejects.toThrow(Object.keys(retry)[0]);
  });
});
