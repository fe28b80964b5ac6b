import 'reflect-metadata';
import { Controller, Injectable, Logger, Module, type INestApplicationContext, type ModuleMetadata } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern } from '@nestjs/microservices';
import { Broker } from 'rocketmq-core/broker';
import { eventually, MemoryFileSystem } from 'rocketmq-core/internal/testing';
import { z } from 'zod';
import { RocketMQHealthIndicator } from '../../../src/health/index.js';
import {
  defineTopics,
  Idempotent,
  MemoryIdempotencyStore,
  Reject,
  Retry,
  RocketMQServer,
  RocketMQListener,
  type RocketMQConnectionOptions,
} from '../../../src/index.js';
import { problemCounter } from '../../../src/telemetry/problem-gauge.js';
import { RocketMQTesting, RocketMQTestingModule, type RocketMQTestingOptions } from '../../../testing/index.js';
import { signal } from '../../kit/listening.js';
import { Billing, expectLossesFound, idsOf, type ListenerOptions, missingIn, type Order, QUICK_COMMITS } from './billing.js';
import { auditConf, fatesSuite } from './fates.suite.js';
import { groupStartSuite } from './group-start.suite.js';

const HOUR_MS = 3_600_000;
const byId = { key: ({ id }: Order) => id };

let shared: RocketMQTesting;
let topics = 0;
const cleanups: (() => Promise<unknown>)[] = [];
beforeAll(async () => {
  Logger.overrideLogger(false);
  shared = await RocketMQTesting.start({ broker: auditConf });
});
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});
afterAll(() => shared.stop());

async function ownBroker(options: RocketMQTestingOptions = {}): Promise<RocketMQTesting> {
  const testing = await RocketMQTesting.start(options);
  cleanups.push(() => testing.stop());
  return testing;
}

async function start(testing = shared, options: RocketMQConnectionOptions = {}): Promise<INestApplicationContext> {
  const root = RocketMQTestingModule.forRoot({ testing, standInDatabase: true, options });
  const app = await NestFactory.createApplicationContext(root, { logger: false, abortOnError: false });
  cleanups.push(() => app.close());
  return app;
}

async function open(listener: ListenerOptions = {}, testing = shared, options: RocketMQConnectionOptions = {}): Promise<Billing> {
  const billing = new Billing(await start(testing, options), `orders-${(topics += 1)}`, listener);
  await billing.admin.topics.createOrUpdate({ topic: billing.topic, readQueueNums: 2, writeQueueNums: 2 });
  return billing;
}

async function application(metadata: ModuleMetadata) {
  @Module({
    imports: [RocketMQTestingModule.forRoot({ testing: shared, standInDatabase: true })],
    ...metadata,
  })
  class App {}
  const app = await NestFactory.create(App, { logger: false, abortOnError: false });
  cleanups.push(() => app.close());
  return app;
}

const deployed = async (...options: Parameters<typeof open>) => (await open(...options)).deploy();

describe('an audit', () => {
  fatesSuite(open);

  it('works in a namespace, whose names the repair has', async () => {
    const billing = await open({}, shared, { client: { namespace: 'dev' } });
    await expectLossesFound(billing);
    await billing.deploy({
      selector: { tag: 'placed' },
      handler: ({ id }) => (id === 'dead' ? Reject('no card') : Retry({ delayLevel: 4 })),
    });
    await billing.skip(['skipped']);
    await billing.send(['dead', 'failing']);
    await billing.passed();
    expect(await billing.audit()).toMatchObject({ complete: true, dead: 1, retrying: 1, missingCount: 1 });
    expect((await billing.problems())[0]?.text).toContain(`-g dev%${billing.group} -t dev%${billing.topic} `);
  });

  it('counts a skipped duplicate as handled, and a message whose key is null as exempt', async () => {
    const billing = await deployed({ idempotent: { key: ({ id }: Order) => (id === 'free' ? null : id) } });
    await billing.send(['twice', 'twice', 'free']);
    await billing.passed();
    expect(await billing.audit()).toMatchObject({ complete: true, checked: 3, handled: 2, exempt: 1, missing: [] });
  });

  it('tells a message from another one that has the same id', async () => {
    const billing = await deployed();
    const producer = await billing.connection.producer();
    const send = (id: string) =>
      producer.send({ topic: billing.topic, keys: [id], body: JSON.stringify({ id }) }, { messageId: 'AB'.repeat(16) });
    for (const id of ['first', 'second']) await send(id);
    await billing.passed();
    await billing.registry.stop('bill');
    await send('third');
    await billing.skip([]);
    expect(await billing.audit()).toMatchObject({ handled: 2, missing: [{ keys: ['third'] }] });
  });

  it('gives the key function the payload of a typed topic, and counts a payload that its schema rejects as a dead letter', async () => {
    const { placed } = defineTopics({ placed: { topic: 'typed', payload: z.object({ id: z.string().min(3).toUpperCase() }) } });
    @Injectable()
    class Listener {
      @Idempotent(byId)
      @RocketMQListener(placed, { group: 'billing-typed', consumer: QUICK_COMMITS })
      bill({ id }: Order) {
        billing.charges.push(id);
      }
    }
    await shared.createTopic('typed');
    const billing = new Billing(await (await application({ providers: [Listener] })).init(), 'typed');
    await billing.send(['charged', 'x']);
    await billing.passed();
    await billing.skip(['skipped']);
    expect(billing.charges).toEqual(['CHARGED']);
    expect(await billing.audit()).toMatchObject({ complete: true, handled: 1, dead: 1, missing: [{ keys: ['skipped'] }] });
  });

  it('checks the key of every handler of an event pattern', async () => {
    @Controller()
    class Handlers {
      @Idempotent({ scope: 'bill' })
      @EventPattern('events:placed', { group: 'shop', consumer: QUICK_COMMITS })
      bill(_order: Order) {}

      @Idempotent({ scope: 'ship' })
      @EventPattern('events:placed', { group: 'shop', consumer: QUICK_COMMITS, retry: { ackOn: [RangeError] } })
      ship({ id }: Order) {
        if (id === 'unshipped') throw new RangeError('known');
      }
    }
    await shared.createTopic('events');
    const app = await application({ controllers: [Handlers] });
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    await app.startAllMicroservices();
    const events = new Billing(await app.init(), 'events');
    await events.send(['shipped', 'unshipped']);
    const audit = () => events.registry.audit('shop', { since: events.since });
    const report = await eventually('the offsets', audit, ({ waiting }) => waiting === 0);
    expect(report).toMatchObject({ checked: 2, handled: 1, missing: [{ keys: ['unshipped'] }] });
    for (const listener of report.listeners) await events.registry.reset(listener, report.missing[0]!.storedAt, { direction: 'backward' });
    expect(report.listeners).toHaveLength(2);
  });

  it('does not take a message for missing while another process handles it for the owner of its queue', async () => {
    const [begun, ended] = [new Set<string>(), signal()];
    const handler = ({ id }: Order) => {
      begun.add(id);
      return ended.fired;
    };
    const billing = await deployed({ selector: { tag: 'placed' }, handler });
    await new Billing(await start(), billing.topic).deploy({ selector: { tag: 'other' } });
    await shared.rebalance(billing.group);
    await billing.send(idsOf('forwarded', 4));
    await eventually(() => begun.size === 4);
    expect(await billing.audit()).toMatchObject({ complete: true, waiting: 4, missing: [] });
    ended.fire();
    await billing.passed();
    expect(await billing.audit()).toMatchObject({ handled: 4, missing: [] });
  });
});

describe('the period of an audit', () => {
  it('includes only the messages from since to until', async () => {
    const testing = await ownBroker();
    const billing = await deployed({}, testing);
    const times: Date[] = [];
    for (const id of ['early', 'inside', 'late']) {
      await billing.skip([id]);
      await testing.advance(1000);
      times.push(new Date(testing.now() - 1));
    }
    const [since, until] = times as [Date, Date];
    expect(await billing.audit({ since, until })).toMatchObject({ since, until, limitedBy: undefined, missing: [{ keys: ['inside'] }] });
  });

  it('begins where keys can still exist, and knows a duplicate of a message whose key has expired since', async () => {
    const testing = await ownBroker();
    const billing = await deployed({ idempotent: { ...byId, ttlMs: HOUR_MS } }, testing);
    await billing.skip(['old', 'twice']);
    await testing.advance(HOUR_MS / 2);
    await billing.skip(['twice', 'skipped']);
    await testing.advance(HOUR_MS * 0.75);
    const report = await billing.audit();
    expect(report).toMatchObject({ complete: true, limitedBy: 'key-lifetime', checked: 2, handled: 1, missing: [{ keys: ['skipped'] }] });
    expect(report.since.getTime()).toBeGreaterThan(report.until.getTime() - HOUR_MS);
  });

  it('finds a loss if the keys never expire', async () => {
    const billing = await deployed({ idempotent: { ttlMs: Infinity } });
    await billing.skip(['skipped']);
    expect(await billing.audit()).toMatchObject({ complete: true, limitedBy: undefined, handled: 0, missingCount: 1 });
  });

  it.each(['last', 'timestamp'])('begins where a group with consumeFrom: %s has started, also after a restart', async (from) => {
    const testing = await ownBroker({ broker: { accessMessageInMemoryMaxRatio: 0 } });
    const billing = await open({}, testing);
    const deploy = () => billing.deploy({ consumeFrom: from === 'last' ? from : { timestamp: new Date(testing.now()) } });
    await billing.send(idsOf('before', 4));
    await testing.advance(60_000);
    await deploy();
    expect(await billing.audit()).toMatchObject({ complete: true, limitedBy: 'group-start', checked: 0 });
    await testing.advance(1000);
    await billing.send(['charged']);
    await billing.passed();
    await billing.skip(['skipped']);
    await testing.advance(60_000);
    await deploy();
    expect(await billing.audit()).toMatchObject({ limitedBy: 'group-start', checked: 2, missing: [{ keys: ['skipped'] }] });
  });

  it('includes the time before a late listener had its first message, if another listener shows that the group had started', async () => {
    const testing = await ownBroker({ broker: { accessMessageInMemoryMaxRatio: 0 } });
    const billing = await deployed({ selector: { tag: 'placed' }, consumeFrom: 'last' }, testing);
    const { registry, topic, group, since } = billing;
    await billing.send(['charged']);
    await billing.send(['late'], 'imported');
    await billing.passed();
    await testing.advance(1000);
    await billing.deploy();
    await registry.register({ id: 'import', topic, group, selector: { tag: 'imported' }, idempotent: {}, handler: () => undefined });
    expect(await registry.audit('import', { since })).toMatchObject({
      listeners: ['import'],
      unaudited: ['bill'],
      checked: 1,
      missing: [{ keys: ['late'] }],
    });
  });

  groupStartSuite(open, () => shared);

  it('begins with the messages that retention has left', async () => {
    const deleteWhen = Array.from({ length: 24 }, (_, hour) => String(hour).padStart(2, '0')).join(';');
    const testing = await ownBroker({ broker: { mappedFileSizeCommitLog: 4096, maxMessageSize: 2048, fileReservedTime: 0, deleteWhen } });
    const billing = await deployed({ consumeFrom: 'first' }, testing);
    await billing.skip(idsOf('deleted', 30));
    await billing.skip(['kept']);
    const audit = () => testing.advance(10_000).then(() => billing.audit());
    const report = await eventually('the deletion', audit, ({ limitedBy }) => limitedBy === 'retention', { timeoutMs: 20_000 });
    expect([report.complete, report.since > billing.since, report.checked < 31]).toEqual([true, true, true]);
    expect(missingIn(report)).toContain('kept');
  });
});

describe('an audit that cannot check everything', () => {
  it('reads several brokers, and is incomplete while one of them is stopped', async () => {
    const testing = await ownBroker();
    const config = { brokerName: 'broker-b', listenPort: 0, storePathRootDir: '/store', mappedFileSizeCommitLog: 1 << 20 };
    const second = new Broker({ config: { ...config, namesrvAddr: testing.namesrvAddr }, files: new MemoryFileSystem() });
    await second.start();
    cleanups.push(() => second.stop(0));
    const billing = await deployed({}, testing);
    await billing.skip(idsOf('skipped', 8));
    const progress = await billing.admin.groups.progress(billing.group, billing.topic);
    expect(progress.map(({ offsets }) => offsets.brokerOffset)).toEqual([2, 2, 2, 2]);
    expect(await billing.audit()).toMatchObject({ complete: true, missingCount: 8 });
    await second.stop(0);
    const failures = [expect.stringContaining('broker-b') as string];
    expect(await billing.audit()).toMatchObject({ complete: false, failures, checked: 4, undecided: 4, missing: [] });
    expect(await billing.problems()).toHaveLength(1);
  });

  it('names a key function that throws, and still finds the other messages', async () => {
    const key = ({ id }: Order) => (id === 'odd' ? (JSON.parse('{') as string) : id);
    const billing = await deployed({ idempotent: { key } });
    await billing.skip(['odd', 'skipped']);
    const failures = [expect.stringMatching(/^bill failed to make the key of message \w+: .*JSON/) as string];
    expect(await billing.audit()).toMatchObject({ complete: false, failures, undecided: 1, missing: [{ keys: ['skipped'] }] });
    expect((await billing.problems())[0]?.text).toContain('at least 1 message ');
  });

  it.each<[ListenerOptions, string]>([
    [{ broadcasting: true }, 'bill cannot be audited, because it is a broadcasting listener'],
    [{ idempotent: { store: new MemoryIdempotencyStore() } }, 'bill cannot be audited, because its idempotency keys are in memory'],
    [{ idempotent: undefined }, 'only a listener with @Idempotent'],
  ])('refuses a listener with %j', async (options, message) => {
    await expect((await deployed(options)).audit()).rejects.toMatchObject({
      reason: 'refused',
      message: expect.stringContaining(message) as string,
    });
  });

  it.each([true, false])(
    'needs only the documented permissions and the index, and is incomplete without them (index: %s)',
    async (messageIndexEnable) => {
      const root = { accessKey: 'root', secretKey: 'secret-of-root' };
      const access = {
        authenticationEnabled: true,
        authorizationEnabled: true,
        innerClientAuthenticationCredentials: JSON.stringify(root),
      };
      const testing = await ownBroker({ broker: { ...auditConf, ...access, messageIndexEnable } });
      let credentials = root;
      const app = await start(testing, { client: { credentials: () => credentials } });
      const billing = new Billing(app, 'guarded');
      const { admin, group, topic } = billing;
      await admin.topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 });
      await billing.deploy({ handler: ({ id }) => (id === 'dead' ? Reject('no card') : Retry({ delayLevel: 4 })) });
      await billing.send(['dead', 'failing']);
      await billing.passed();
      await billing.skip(['skipped']);
      await billing.registry.stop(group);
      const auditWith = async (username: string, resources: string[]) => {
        credentials = root;
        await admin.users.create({ username, password: `secret-of-${username}` });
        await admin.acls.put(
          username,
          resources.map((resource) => ({ resource, actions: ['Get', 'Sub'], decision: 'Allow' })),
        );
        credentials = { accessKey: username, secretKey: `secret-of-${username}` };
        return billing.audit();
      };
      const groups = [`Group:${group}`, 'Group:TOOLS_CONSUMER'];
      expect(await auditWith('auditor', [...groups, `Topic:${topic}`])).toMatchObject(
        messageIndexEnable
          ? { failures: [], dead: 1, retrying: 1, missingCount: 1 }
          : { failures: [expect.stringContaining('messageIndexEnable=false') as string], dead: 1, undecided: 2, missingCount: 0 },
      );
      const delayTopics = ['Topic:SCHEDULE_TOPIC_XXXX', 'Topic:rmq_sys_wheel_timer'];
      expect(await auditWith('reader', [...groups, `Topic:${topic}`, ...delayTopics])).toMatchObject({
        failures: [],
        retrying: 1,
        missingCount: 1,
      });
      const failures = [expect.stringMatching(/^failed to read the topic guarded at broker broker-a: .*permission/) as string];
      expect(await auditWith('stranger', groups)).toMatchObject({ complete: false, failures, checked: 0 });
      expect(await billing.problems()).toHaveLength(1);
    },
  );

  it('says that the database has failed', async () => {
    const store = Object.assign(new MemoryIdempotencyStore(), { readKeys: () => Promise.reject(new Error('no route to host')) });
    const billing = await deployed({ idempotent: { store } });
    await billing.skip(['skipped']);
    const failures = ['failed to read the idempotency keys: no route to host'];
    expect(await billing.audit()).toMatchObject({ complete: false, failures, missing: [] });
  });

  it('refuses a cluster behind a proxy', async () => {
    const testing = await ownBroker({ hosted: true, topics: ['hosted'] });
    const billing = new Billing(await start(testing), 'hosted');
    await billing.deploy({ autoStart: false });
    await expect(billing.audit()).rejects.toThrow('billing-hosted cannot be audited, because the cluster is behind a proxy');
  });
});

describe('an audit beside traffic', () => {
  it('lists the earliest messages, counts all, reports its progress, and calls no listener or observer', async () => {
    const events: unknown[] = [];
    const billing = await deployed({}, shared, { observers: [{ ended: (end) => void events.push(end) }] });
    await billing.skip(idsOf('skipped', 1100));
    await billing.registry.stop('bill');
    await billing.send(['waiting']);
    const offsets = () => billing.admin.groups.progress(billing.group, billing.topic);
    const [before, progress] = [await offsets(), [] as number[]];
    const report = await billing.audit({ onProgress: ({ checked }) => progress.push(checked) });
    const counts = [report.missingCount, report.missing.length, report.waiting, progress.length, progress.at(-1)];
    expect(counts).toEqual([1100, 1000, 1, 6, 1101]);
    const times = report.missing.map(({ storedAt }) => storedAt.getTime());
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    expect(await billing.audit({ limit: 1 })).toMatchObject({ missingCount: 1100, missing: [{ storedAt: new Date(times[0]!) }] });
    expect([await offsets(), events, billing.charges]).toEqual([before, [], []]);
  });

  it('checks every message although the listener is removed meanwhile', async () => {
    let removal: Promise<void> | undefined;
    const decode = async (body: Buffer) => {
      await (removal ??= billing.registry.unregister('bill'));
      return JSON.parse(String(body)) as unknown;
    };
    const billing = await deployed({ selector: { tag: 'placed' }, idempotent: byId, codec: { encode: () => Buffer.of(), decode } });
    await billing.registry.register({
      id: 'other',
      topic: billing.topic,
      group: billing.group,
      selector: { tag: 'other' },
      consumeFrom: 'last',
      handler: () => undefined,
    });
    await billing.skip(idsOf('skipped', 4));
    expect(await billing.audit()).toMatchObject({ complete: true, unaudited: ['other'], checked: 4, missingCount: 4 });
  });

  it('stops at its signal, and at the shutdown of the application', async () => {
    const billing = await deployed();
    await billing.skip(idsOf('skipped', 4));
    const [controller, reason] = [new AbortController(), new Error('enough')];
    await expect(billing.audit({ signal: controller.signal, onProgress: () => controller.abort(reason) })).rejects.toBe(reason);
    expect(await billing.problems()).toEqual([]);
    const closing = billing.audit({ onProgress: () => void billing.connection.stores.stop(0) });
    await expect(closing).rejects.toMatchObject({ name: 'AbortError' });
  });
});

describe('the finding of an audit', () => {
  it('reaches the health check, the metrics and the admin client, until a complete audit of its period finds nothing', async () => {
    const billing = await deployed();
    const { connection, registry, admin, group, topic } = billing;
    const [health, count] = [new RocketMQHealthIndicator(connection, registry), problemCounter(connection)];
    await billing.skip(idsOf('skipped', 2));
    expect(await health.check()).toMatchObject({ rocketmq: { status: 'up' } });
    const report = await billing.audit();
    const { messageId, storedAt, keys } = report.missing[0]!;
    const text =
      `bill has passed 2 messages in ${topic} without effect, beginning with ${messageId} at ${storedAt.toISOString()}. ` +
      'To fix this: confirm in your data that this message had no effect, ' +
      `run "rocketmq resetOffsetByTime -g ${group} -t ${topic} -s ${storedAt.toISOString()} --direction backward", then audit that period again`;
    expect(await health.check()).toMatchObject({ rocketmq: { status: 'degraded', error: text } });
    expect(await count()).toContainEqual({ labels: { connection: 'default', kind: 'no-effect', group }, value: 1 });
    const { items } = await admin.members.ofGroup(group);
    expect(items[0]?.report?.problems).toEqual([{ kind: 'no-effect', text, group, messageId, key: keys[0] }]);

    await shared.advance(1000);
    expect(await billing.audit({ since: new Date(shared.now() - 1) })).toMatchObject({ complete: true, missing: [] });
    await billing.repair(report);
    await billing.passed();
    expect(await billing.problems()).toHaveLength(1);
    await billing.audit();
    expect(await health.check()).toMatchObject({ rocketmq: { status: 'up' } });
  });
});
