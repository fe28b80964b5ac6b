import type { BrokerConfig } from '../../src/broker/index.js';
import {
  type ClientInstance,
  type ClientOptions,
  type PolicySettings,
  type PushConsumerOptions,
  backlogOf,
} from '../../src/client/index.js';
import { encodeLockBatchRequestBody, LockBatchMq } from '../../src/protocol/index.js';
import { RemotingClient } from '../../src/remoting/index.js';
import { silentLogger, SystemClock } from '../../src/runtime/index.js';
import { eventually, nextMillisecond } from '../../testing/index.js';
import { Cluster, Inbox } from './cluster.js';

const keysOf = (accessKey: string) => ({ accessKey, secretKey: `secret-of-${accessKey}` });
const allow = (...resources: string[]) => resources.map((resource): PolicySettings => ({ resource, actions: ['Sub'], decision: 'Allow' }));

let cluster: Cluster;
let root: ClientInstance;
/** The warnings and errors of the consuming client. */
let lines: Record<string, unknown>[];

async function start(config: Partial<BrokerConfig>, options: Partial<ClientOptions> = {}): Promise<void> {
  cluster = await Cluster.withFixedPort('broker-a', config);
  root = await cluster.client(options);
  lines = [];
  for (const topic of ['orders', 'news']) await createTopic(topic);
}
afterEach(() => cluster.stop());

const createTopic = (topic: string, more = {}) =>
  root.admin().topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2, ...more });

const loggingClient = (options: Partial<ClientOptions> = {}) =>
  cluster.client({
    ...options,
    logger: { log: (level, text, fields) => void (['warn', 'error'].includes(level) && lines.push({ text, ...fields })) },
  });

async function send(topic: string, ...bodies: string[]): Promise<void> {
  const producer = root.producer({ group: 'senders' });
  await producer.start();
  for (const body of bodies) await producer.send({ topic, body }, { shardingKey: 'one' });
}

async function listen(client: ClientInstance, group: string, topics: readonly string[], options: Partial<PushConsumerOptions> = {}) {
  const inbox = new Inbox<string>();
  const consumer = client.pushConsumer({
    group,
    subscriptions: new Map(topics.map((topic) => [topic, '*'])),
    consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
    onMessage: ({ body }) => inbox.add(body.toString()),
    ...options,
  });
  await consumer.start();
  return { inbox, consumer };
}

describe('a consumer that cannot receive', () => {
  const createGroup = (more = {}) => root.admin().groups.createOrUpdate({ groupName: 'billing', consumeEnable: true, ...more });

  it.each([
    {
      what: 'a missing group',
      topic: 'orders',
      arrange: () => undefined,
      mend: createGroup,
      remedy: 'updateSubGroup -c <cluster> -g billing',
    },
    {
      what: 'a disabled group',
      topic: 'orders',
      arrange: () => createGroup({ consumeEnable: false }),
      mend: createGroup,
      remedy: 'consumeEnable',
    },
    {
      what: 'a missing topic',
      topic: 'bills',
      arrange: createGroup,
      mend: () => createTopic('bills'),
      remedy: 'updateTopic -c <cluster> -t bills',
    },
  ])('names $what once, and recovers without a restart', async ({ topic, arrange, mend, remedy }) => {
    await start({ autoCreateSubscriptionGroup: false, autoCreateTopicEnable: false });
    await arrange();
    const { consumer, inbox } = await listen(await loggingClient(), 'billing', [topic]);
    await eventually(() => consumer.problems.length > 0);
    const problem = { topic, cause: expect.any(String), remedy: expect.stringContaining(remedy) };
    expect(consumer.problems).toEqual([problem]);
    await mend();
    await eventually(() => consumer.problems.length === 0);
    await send(topic, 'a');
    await inbox.until(1);
    expect(lines).toEqual([{ text: 'a consumer cannot receive messages', group: 'billing', ...problem }]);
  });

  it('names a missing group as a pull consumer, too', async () => {
    await start({ autoCreateSubscriptionGroup: false });
    const consumer = (await loggingClient()).litePullConsumer({ group: 'billing' });
    await consumer.subscribe('orders');
    await consumer.start();
    await eventually(() => consumer.problems.length > 0);
    expect(consumer.problems).toMatchObject([{ cause: expect.stringContaining('the group billing does not exist') }]);
  });

  it('names queues that nobody can read, but not a topic that its first message will create', async () => {
    await start({});
    await createTopic('closed', { perm: 2 });
    await createTopic('wide', { writeQueueNums: 3 });
    const { consumer } = await listen(await loggingClient(), 'billing', ['later', 'closed', 'wide']);
    await eventually(() => consumer.problems.length >= 2);
    expect(consumer.problems.map(({ cause }) => cause)).toEqual([
      'the topic closed has no readable queue',
      expect.stringMatching(/^producers write to wide.*2, which is not readable$/),
    ]);
  });

  it('names a strategy that throws', async () => {
    await start({});
    const allocateMessageQueueStrategy = () => {
      throw new Error('no room');
    };
    const { consumer } = await listen(await loggingClient(), 'billing', ['orders'], { allocateMessageQueueStrategy });
    await eventually(() => consumer.problems.length > 0);
    expect(consumer.problems).toEqual([
      {
        topic: 'orders',
        cause: 'the allocation strategy failed: no room',
        remedy: "correct the consumer's allocateMessageQueueStrategy setting",
      },
    ]);
  });
});

describe('a client whose user has few permissions', () => {
  const credentials = keysOf('root');
  const access = {
    authenticationEnabled: true,
    authorizationEnabled: true,
    innerClientAuthenticationCredentials: JSON.stringify(credentials),
  };

  async function startWithUser(policies: readonly PolicySettings[]): Promise<ClientInstance> {
    await start(access, { credentials });
    await root.admin().users.create({ username: 'shop', password: keysOf('shop').secretKey });
    await root.admin().acls.put('shop', policies);
    return loggingClient({ credentials: keysOf('shop'), heartbeatBrokerIntervalMs: 1000 });
  }

  it.each([
    [
      'another group',
      [
        ['reader', 'news'],
        ['billing', 'orders'],
      ],
    ],
    ['the same group', [['billing', 'news', 'orders']]],
  ] as const)('keeps receiving when it loses a topic of %s', async (_, groups) => {
    const shop = await startWithUser(allow('Topic:orders', 'Topic:news', 'Group:billing', 'Group:reader'));
    const listeners = [];
    for (const [group, ...topics] of groups) listeners.push(await listen(shop, group, topics));
    const [refused, served] = [listeners[0]!, listeners.at(-1)!];
    await eventually(() => refused.consumer.figures().some(({ queue }) => queue.topic === 'news'));
    await root.admin().acls.delete('shop', { resource: 'Topic:news' });
    // After a restart the broker knows only what it accepts from now on.
    const listenPort = Number(cluster.broker().address.split(':')[1]);
    await cluster.stopBroker();
    await cluster.startBroker({ ...access, brokerName: 'broker-a', listenPort });
    await send('orders', 'a');
    await served.inbox.until(1);
    await eventually(() => refused.consumer.problems.length > 0);
    expect(refused.consumer.problems).toMatchObject([
      { topic: 'news', remedy: expect.stringContaining('the Sub permission on the topic news') },
    ]);
    expect(shop.reachability).toBe('connected');
    expect(lines.filter(({ text }) => text === 'a consumer cannot receive messages')).toHaveLength(1);
  });

  it('starts at a time without Get on the topic', async () => {
    const shop = await startWithUser(allow('Topic:orders', 'Group:billing'));
    await send('orders', 'old 1', 'old 2', 'old 3');
    await nextMillisecond();
    const consumeTimestamp = Date.now();
    await send('orders', 'new 1', 'new 2');
    const { inbox } = await listen(shop, 'billing', ['orders'], {
      consumeFromWhere: 'CONSUME_FROM_TIMESTAMP',
      consumeTimestamp,
      orderly: true,
    });
    expect(await inbox.until(2)).toEqual(['new 1', 'new 2']);
  });

  it('reads the lag of a group that has no retry topic, also where it may not ask for statistics', async () => {
    const shop = await startWithUser([...allow('Group:billing'), { resource: 'Topic:orders', actions: ['Sub', 'Get'], decision: 'Allow' }]);
    await send('orders', 'a', 'b', 'c');
    expect([await root.admin().groups.lag('billing', 'orders'), await shop.admin().groups.lag('billing', 'orders')]).toEqual([3, 3]);
  });
});

describe('a group that shares messages and postpones some', () => {
  async function postponing() {
    const inbox = new Inbox<string>();
    const { consumer } = await listen(await loggingClient(), 'billing', ['orders'], {
      loadBalancing: 'message',
      invisibleTimeMs: 10_000,
      onMessage: ({ body }) => (body.toString() === 'later' ? { retry: true, delayMs: 600_000 } : inbox.add(body.toString())),
    });
    return { consumer, inbox };
  }

  it('has only those in its lag, whoever counts', async () => {
    await start({});
    await send('orders', 'later', 'a', 'b', 'later', 'c');
    const { consumer } = await postponing();
    const { groups, catalog } = root.admin();
    await eventually(async () => (await groups.lag('billing', 'orders')) === 2);
    expect([await consumer.lag('orders'), await groups.lag('billing')]).toEqual([2, 2]);
    expect((await catalog.lags()).items.find(({ group }) => group === 'billing')).toMatchObject({ lag: 2 });
    const queues = (await catalog.progress('billing')).items.map(({ offsets }) => backlogOf(offsets));
    expect(queues.filter(({ lag }) => lag > 0)).toEqual([{ lag: 2, inFlight: 2 }]);
  });

  it('has a problem while they keep new messages back', async () => {
    await start({ popInflightMessageThreshold: 2, updateBrokerConfigEnable: true });
    await send('orders', 'later', 'later', 'a');
    const { consumer, inbox } = await postponing();
    await eventually(() => consumer.problems.length > 0);
    expect(consumer.problems).toMatchObject([{ topic: 'orders', remedy: expect.stringContaining('popInflightMessageThreshold') }]);
    await root.admin().cluster.updateBrokerConfig(cluster.broker().address, { popInflightMessageThreshold: '3' });
    await inbox.until(1);
    expect(consumer.problems).toEqual([]);
  });
});

describe('an orderly consumer whose predecessor has ended without unlocking', () => {
  async function succeed(config: Partial<BrokerConfig>) {
    await start(config);
    await send('orders', 'a');
    const mqSet = [0, 1].map((queueId) => ({ topic: 'orders', brokerName: 'broker-a', queueId }));
    const body = encodeLockBatchRequestBody({ consumerGroup: 'billing', clientId: 'laptop@41', mqSet, onlyThisBroker: false });
    const predecessor = new RemotingClient({ clock: new SystemClock(), logger: silentLogger });
    await predecessor.invoke(cluster.broker().address, LockBatchMq, {}, { body, timeoutMs: 3000 });
    await predecessor.close(0);
    return listen(await loggingClient(), 'billing', ['orders'], { orderly: true });
  }

  it('names the holder until the locks expire', async () => {
    const { inbox, consumer } = await succeed({ rebalanceLockMaxLiveTime: 12_000 });
    await inbox.until(1);
    expect(lines).toMatchObject([{ cause: 'a queue of orders that is assigned to this consumer is still locked by laptop@41' }]);
    await eventually(() => consumer.problems.length === 0);
  });

  it('does not wait with unlockQueuesOnDisconnect', async () => {
    const { inbox } = await succeed({ unlockQueuesOnDisconnect: true });
    await inbox.until(1);
    expect(lines).toEqual([]);
  });
});
