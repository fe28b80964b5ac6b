import 'reflect-metadata';
import { type INestApplicationContext, Logger, type Type } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { HeartBeat } from '../../../rocketmq-core/src/protocol/index.js';
import { BROKER, ROUND_TRIP_MS, SimulatedCluster } from '../../../rocketmq-core/test/client/simulated-cluster.js';
import { RocketMQListener, RocketMQListenerRegistry, RocketMQModule, type RocketMQModuleOptions } from '../../src/index.js';

type ListenerOptions = Parameters<typeof RocketMQListener>[0];

const range = (length: number) => Array.from({ length }, (_, number) => number);
const groupsOf = (numbers: readonly number[]) => new Set(numbers.map((number) => `group-${number}`));

describe('the start of many groups', () => {
  let cluster: SimulatedCluster;
  let requests: number[];
  let receivers: Set<string>;
  const apps: INestApplicationContext[] = [];
  const until = <T>(work: Promise<T>) => cluster.scheduler.until(work);
  const heartbeats = () => requests.filter((code) => code === HeartBeat.code).length;

  beforeEach(async () => {
    Logger.overrideLogger(false);
    cluster = await SimulatedCluster.start(2, { enablePropertyFilter: true });
    requests = [];
    receivers = new Set();
  });
  afterEach(async () => {
    for (const app of apps.splice(0)) await until(app.close());
    cluster.stop();
  });

  /** Each listener has a group of its own. */
  function listeners(count: number, optionsOf: (number: number) => object = () => ({})): Type[] {
    return range(count).map((number) => {
      const group = `group-${number}`;
      class Listener {
        @RocketMQListener({ id: group, topic: 'orders', group, ...optionsOf(number) } as ListenerOptions)
        take() {
          receivers.add(group);
        }
      }
      return Listener;
    });
  }

  async function compile(providers: Type[], options: RocketMQModuleOptions = {}) {
    const remote = cluster.remote((code) => requests.push(code));
    const imports = [RocketMQModule.forRoot({ ...remote, ...options })];
    const app = await Test.createTestingModule({ imports, providers }).compile();
    app.useLogger(false);
    apps.push(app);
    return app;
  }

  /** The groups that are connected to the broker, among the first ones. */
  async function members(count: number): Promise<Set<string>> {
    const groups = [...groupsOf(range(count))];
    const lists = await until(Promise.all(groups.map((group) => cluster.admin.groups.connections(group, BROKER))));
    return new Set(groups.filter((_, at) => (lists[at]?.connectionSet.length ?? 0) > 0));
  }

  it.each<[string, RocketMQModuleOptions, object]>([
    ['with the default options', {}, {}],
    ['that check their topics', { ensureTopics: 'create' }, {}],
    ['that are orderly', {}, { orderly: true }],
    ['that share messages', {}, { loadBalancing: 'message' }],
  ])('takes at most 20 round trips in a row and 15 heartbeats for fifty listeners %s', async (_, options, mode) => {
    const providers = listeners(50, (number) => ({ topic: `topic-${number}`, ...mode }));
    const first = await compile(providers, { ensureTopics: 'create' });
    await until(first.init());
    await cluster.scheduler.advance(2000);
    await until(first.close());
    const app = await compile(providers, options);
    requests.length = 0;
    const beganMs = cluster.scheduler.nowMs;
    await until(app.init());
    const trips = (cluster.scheduler.nowMs - beganMs) / ROUND_TRIP_MS;
    await cluster.scheduler.advance(2000);
    expect(trips).toBeLessThanOrEqual(20);
    expect(heartbeats()).toBeGreaterThan(0);
    expect(heartbeats()).toBeLessThanOrEqual(15);
    expect(await members(50)).toEqual(groupsOf(range(50)));
  });

  it('creates a topic that all groups share, and delivers its first message to each', async () => {
    await until(cluster.admin.topics.delete('orders'));
    await until((await compile(listeners(40), { ensureTopics: 'create' })).init());
    await cluster.send(1);
    await cluster.scheduler.advance(5000, () => receivers.size === 40);
    expect(receivers).toEqual(groupsOf(range(40)));
  });

  describe('when two groups fail', () => {
    const filters = new Map([
      [2, 'first mistake'],
      [4, 'second mistake'],
    ]);
    const failing = () => listeners(40, (number) => (filters.has(number) ? { selector: { sql: filters.get(number) } } : {}));
    beforeEach(() => cluster.send(4));

    it.each(['fail', 'retry'] as const)('throws the first error and touches no later group with startup %s', async (startup) => {
      const error = await until((await compile(failing(), { startup })).init()).catch((thrown: unknown) => thrown);
      apps.length = 0;
      const alone = await compile(failing().slice(2, 3), { startup });
      apps.length = 0;
      expect(error).toMatchObject({ responseCode: 23 });
      await expect(until(alone.init())).rejects.toThrow(error as Error);
      requests.length = 0;
      await cluster.scheduler.advance(40_000);
      expect([requests, await members(40)]).toEqual([[], new Set()]);
      expect(['group-0', 'group-1']).toEqual(expect.arrayContaining([...receivers]));
      const known = await until(cluster.admin.groups.configs(BROKER));
      expect(new Set([...known.keys()].filter((group) => group.startsWith('group-')))).toEqual(groupsOf([0, 1]));
    });

    it('starts all other groups in the background', async () => {
      await until((await compile(failing(), { startup: 'background' })).init());
      await cluster.scheduler.advance(2000);
      expect(receivers).toEqual(groupsOf(range(40).filter((number) => !filters.has(number))));
    });
  });

  it('starts every group when a cluster that was unreachable returns', async () => {
    await cluster.send(1);
    const app = await compile(listeners(40));
    const heal = cluster.cutOffRemote();
    const started = app.init();
    await cluster.scheduler.advance(10_000);
    expect(requests).toEqual([]);
    heal();
    await until(started);
    await cluster.scheduler.advance(5000, () => receivers.size === 40);
    expect(receivers).toEqual(groupsOf(range(40)));
  });

  it('leaves every group and sends nothing more when the application closes during the start', async () => {
    await cluster.send(4);
    const app = await compile(listeners(40), { startup: 'background' });
    await until(app.init());
    // The first heartbeat checks the access, and the second one introduces the groups.
    await cluster.scheduler.advance(1000, () => heartbeats() === 2);
    await until(app.close());
    requests.length = 0;
    await cluster.scheduler.advance(40_000);
    expect([requests, receivers, await members(40)]).toEqual([[], new Set(), new Set()]);
    expect(
      new Set(
        app
          .get(RocketMQListenerRegistry)
          .list()
          .map(({ state }) => state),
      ),
    ).toEqual(new Set(['drained']));
  });
});
