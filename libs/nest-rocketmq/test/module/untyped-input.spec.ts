import 'reflect-metadata';
import { jest } from '@jest/globals';
import { Injectable, Logger } from '@nestjs/common';
import { EmbeddedRocketMQ } from '../../src/embedded/index.js';
import { RocketMQHealthIndicator } from '../../src/health/index.js';
import {
  MemoryIdempotencyStore,
  RocketMQConnection,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQTemplate,
} from '../../src/index.js';
import { OutboxRelay } from '../../src/database/outbox/relay-loop.js';
import { checkedCommonOptions } from '../../src/database/sql/backend/database.options.js';
import { Arrivals, Cluster } from '../kit/listening.js';

describe('input that the compiler does not see', () => {
  let cluster: Cluster;
  let warnings: unknown[];
  let payloads: Arrivals<unknown>;

  beforeAll(async () => {
    cluster = await Cluster.start();
    await cluster.createTopic('orders');
  });
  afterAll(() => cluster.stop());
  beforeEach(() => {
    warnings = [];
    payloads = new Arrivals();
    jest.spyOn(Logger.prototype, 'warn').mockImplementation((text) => void warnings.push(text));
  });
  afterEach(() => void jest.restoreAllMocks());

  function start(listener: object, connection: object = {}) {
    @Injectable()
    class Billing {
      @RocketMQListener({ topic: 'orders', group: 'billing', ...listener })
      bill(payload: unknown) {
        payloads.add(payload);
      }
    }
    return cluster.application([Billing], connection);
  }

  it('reads numbers and switches from their text', async () => {
    const app = await start({ concurrency: () => '8', handlerTimeoutMs: '' }, { autoStart: 'false', drainTimeoutMs: '5000' });
    const listeners = app.get(RocketMQListenerRegistry).list();
    const { drainTimeoutMs } = app.get(RocketMQConnection);
    await app.close();
    expect(listeners).toMatchObject([{ state: 'waiting', concurrency: 8 }]);
    expect([drainTimeoutMs, warnings]).toEqual([5000, []]);
  });

  it.each([
    ['false', 'excluded', false],
    ['true', 'running', true],
  ])('reads %p as a switch in the options that select listeners and their behaviour', async (text, state, orderly) => {
    const app = await start({ orderly: text, globalEnhancers: text }, { listeners: text, client: { tls: 'false' } });
    const listeners = app.get(RocketMQListenerRegistry).list();
    await app.close();
    expect([listeners, warnings]).toMatchObject([[{ state, orderly }], []]);
  });

  it("does not need the settings of a listener with listeners: 'false'", async () => {
    const app = await start({ group: undefined }, { listeners: 'false' });
    expect(app.get(RocketMQListenerRegistry).list()).toEqual([]);
    await app.close();
  });

  it("turns off the relay, the gRPC gateway and a global module with 'false'", async () => {
    const off = 'false' as never;
    expect(checkedCommonOptions({ adapter: {}, relay: off }).relay).toBe(false);
    expect(RocketMQModule.forRoot({ isGlobal: off }).global).toBe(false);
    const embedded = await EmbeddedRocketMQ.start({ dataDir: `${cluster.folder}/plain`, namesrvPort: 0, brokerPort: 0, grpc: off });
    const { grpcEndpoint } = embedded;
    await embedded.onApplicationShutdown();
    expect(grpcEndpoint).toBeUndefined();
  });

  it.each([
    [{ selector: 'placed' }, {}, 'Billing.bill: selector is "placed", but must be { tag } or { sql }'],
    [{ selector: { tags: 'placed' } }, {}, 'must be { tag } or { sql }'],
    [{ topic: 'orders:placed' }, {}, 'specify the tag with selector'],
    [{ consumeFrom: 'earliest' }, {}, "Billing.bill: consumeFrom is 'earliest', but must be one of last, first"],
    [{ consumeFrom: { timestamp: 'yesterday' } }, {}, 'must be { timestamp: Date }'],
    [{ batch: 10 }, {}, 'batch is 10, but must be { size }'],
    [{ handlerTimeoutMs: '5s' }, {}, "handlerTimeoutMs is '5s'"],
    [{ handlerTimeoutMs: 0 }, {}, 'Billing.bill: handlerTimeoutMs is 0, but must be a number of at least 1'],
    [{ handlerTimeoutMs: NaN }, {}, 'Billing.bill: handlerTimeoutMs is NaN, but must be a number of at least 1'],
    [{}, { startup: 'wait' }, "startup is 'wait', but must be one of retry, fail, background"],
    [{}, { ensureTopics: 'false' }, "ensureTopics is 'false', but must be one of off, check, create"],
  ])('ends the start for a listener with %j and a connection with %j', async (listener, connection, message) => {
    await expect(start(listener, connection)).rejects.toThrow(message);
  });

  it.each([-1, NaN, '5s'])('refuses each numeric option that is set to %p, and names it', async (value) => {
    const app = await cluster.application([]);
    const [connection, registry] = [app.get(RocketMQConnection), app.get(RocketMQListenerRegistry)];
    const store = new MemoryIdempotencyStore();
    const listen = (id: string, options: object) =>
      registry.register({ id, group: id, topic: 'orders', handler: () => undefined, ...options });
    const relay = {
      store: { lease: () => Promise.resolve(undefined) },
      transport: { send: () => Promise.resolve() },
      clock: connection.clock,
      logger: console,
    };
    const owners: [string[], (options: object, id: string) => unknown][] = [
      [
        ['ttlMs', 'leaseMs', 'outageTimeoutMs', 'revision'],
        (options, id) => listen(id, { autoStart: false, idempotent: { store, ...options } }),
      ],
      [['backoff', 'pauseTimeoutMs'], (retry, id) => listen(id, { autoStart: false, retry })],
      [['handlerTimeoutMs', 'consumeTimeoutMs'], (options, id) => listen(id, options)],
      [['entriesMax'], (options) => new MemoryIdempotencyStore(options)],
      [['pollIntervalMs', 'batchSize', 'backoffMs', 'backoffMaxMs'], (options) => new OutboxRelay({ ...relay, options })],
      [['lagMax', 'outboxAgeMaxMs', 'timeoutMs'], (options) => new RocketMQHealthIndicator(connection, registry, options)],
    ];
    const errors: unknown[] = [];
    for (const [fields, create] of owners)
      for (const field of fields)
        try {
          await create({ [field]: value }, `numbers-${field}`);
        } catch (error) {
          errors.push((error as Error).message);
        }
    await app.close();
    expect(errors).toEqual(owners.flatMap(([fields]) => fields.map((field): unknown => expect.stringContaining(field))));
    expect(warnings).toEqual([]);
  });

  it.each([NaN, 0])('refuses a ttlMs of %p', async (ttlMs) => {
    const app = await cluster.application([]);
    const listener = { id: 'lifetime', group: 'lifetime', topic: 'orders', idempotent: { store: new MemoryIdempotencyStore(), ttlMs } };
    const registered = app.get(RocketMQListenerRegistry).register({ ...listener, handler: () => undefined });
    await expect(registered.finally(() => app.close())).rejects.toMatchObject({ name: 'InvalidInput', field: 'ttlMs' });
  });

  it.each([
    ['5000', 5000],
    ['', 86_400_000],
  ])('passes a ttlMs of %p to the store as %d', async (given: unknown, ttlMs) => {
    const [app, store, id] = [await cluster.application([]), new MemoryIdempotencyStore(), `lifetime${ttlMs}`];
    const run = jest.spyOn(store, 'run');
    await cluster.createTopic(id, 1);
    await cluster.send(id, ['1']);
    const listener = { id, group: id, topic: id, idempotent: { store, ttlMs: given as number } };
    await app.get(RocketMQListenerRegistry).register({ ...listener, consumeFrom: 'first', handler: (payload) => payloads.add(payload) });
    await payloads.atLeast(1);
    await app.close();
    expect([run.mock.calls[0]?.[0].ttlMs, warnings]).toEqual([ttlMs, []]);
  });

  it.each([
    [{}, { namespace: 'dev' }, 'has no option namespace: use client.namespace'],
    [{}, { instanceName: 'one' }, 'has no option instanceName: use client.instanceName'],
    [{}, { client: { nameSpace: 'dev' } }, 'client has no option nameSpace: use namespace'],
    [{}, { client: { clientId: 'one' } }, 'client has no option clientId: use instanceName'],
    [{}, { ensureTopic: 'check' }, 'has no option ensureTopic: use ensureTopics'],
    [{ tag: 'placed' }, {}, 'Billing.bill has no option tag: use selector.tag'],
  ])('refuses a misplaced or misspelled option (%j, %j)', async (listener, connection, refusal) => {
    await expect(start(listener, connection)).rejects.toThrow(refusal);
  });

  it('only warns of the fields that an object of options has for other code', async () => {
    const app = await start({}, { port: 3000, env: 'production', namespace: undefined, accessKey: '', secretKey: null });
    await app.close();
    expect(warnings).toEqual(['port', 'env', 'namespace', 'accessKey', 'secretKey'].map((name) => `ignoring the unknown option ${name}`));
  });

  it('does not take the options of the module for unknown ones', async () => {
    await (await start({}, { connection: 'default', isGlobal: true })).close();
    expect(warnings).toEqual([]);
  });

  it('warns of tags that are not joined by ||', async () => {
    const app = await start({ selector: { tag: [7, 'placed, paid'] } });
    await app.close();
    expect(warnings).toEqual([
      `the selector treats "placed, paid" as one literal tag: join several tags with ||. To silence this warning, add 'literal-pattern' to the connection's option silencedWarnings`,
    ]);
  });

  it('refuses a listener whose connection does not exist', async () => {
    await expect(start({ connection: 'archive' })).rejects.toThrow(
      'Billing.bill cannot consume messages: it uses the connection archive, which is not configured (available connections: default)',
    );
  });

  it.each([
    ['topic', undefined, {}],
    ['body', 'orders', Promise.resolve({ id: 1 })],
  ])('refuses a send whose %s is missing or not awaited', async (field, destination, payload) => {
    const app = await cluster.application([]);
    const sent = app.get(RocketMQTemplate).send(destination as string, payload);
    await expect(sent.finally(() => app.close())).rejects.toMatchObject({ name: 'InvalidInput', field });
  });

  it('receives ids that JavaScript would round as strings', async () => {
    await cluster.send('orders', ['{"lines":[{"id":1234567890123456789}]}', '[{"id":1234567890123456788}]']);
    const app = await start({ group: 'ids', consumeFrom: 'first' });
    await payloads.atLeast(2);
    await app.close();
    expect(payloads.items).toEqual(expect.arrayContaining([{ lines: [{ id: '1234567890123456789' }] }, [{ id: '1234567890123456788' }]]));
    expect(warnings).toEqual([]);
  });

  it.each([{ aclEnable: true }, { flushDiskType: 'sync' }])('starts no embedded broker with %j', async (broker: object) => {
    const options = { dataDir: `${cluster.folder}/second`, namesrvPort: 0, brokerPort: 0, broker };
    await expect(EmbeddedRocketMQ.start(options)).rejects.toThrow(/ is (not allowed|invalid): /);
  });
});
