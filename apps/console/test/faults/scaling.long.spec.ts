// From one broker to three and back, by the two commands alone, while messages of every kind flow.
import type { ClientInstance, PushConsumerOptions, ReceivedMessage } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { Cluster } from '../../../../libs/rocketmq-core/test/client/cluster.js';
import { sizes } from '../../../../libs/rocketmq-core/test/kit/sizes.js';
import { credentials, login, secured } from '../cli/metadata-fill.js';
import { jsonRows } from '../cli/terminal.js';

const config = {
  ...secured,
  autoCreateTopicEnable: false,
  messageDelayLevel: '1s 1s 1s 1s',
  timerPrecisionMs: 100,
  transactionTimeOut: 200,
  transactionCheckInterval: 200,
  transactionOpBatchInterval: 50,
  transactionCheckMax: 10_000,
};
const added = ['broker-b', 'broker-c'];
const KEYS = 7;

/** Sends one message of each kind in a round. A failed send fails the test. */
async function startLoad(client: ClientInstance) {
  const listener = {
    executeLocalTransaction: (_: unknown, isLate: unknown) => (isLate === true ? ('unknown' as const) : ('commit' as const)),
    checkLocalTransaction: () => 'commit' as const,
  };
  const producer = client.transactionProducer({ group: 'shop', topics: ['orders'], listeners: { listener }, sendMsgTimeoutMs: 30_000 });
  await producer.start();
  const load = { sent: [] as string[], rounds: 0, isStopped: false };
  const order = (kind: string) => {
    load.sent.push(`${kind} ${load.rounds}`);
    return { topic: 'orders', body: `${kind} ${load.rounds}` };
  };
  const done = (async () => {
    for (; !load.isStopped; load.rounds++) {
      await producer.send({ topic: 'steps', body: String(load.rounds) }, { shardingKey: `key-${load.rounds % KEYS}` });
      for (const kind of ['plain', 'failing', 'dead']) await producer.send(order(kind));
      await producer.send({ ...order('timer'), delayMs: 1500 });
      await producer.send({ ...order('level'), delayTimeLevel: 1 });
      await producer.sendInTransaction(order('transaction'), load.rounds % 2 === 0);
      await producer.sendBatch([order('batch-1'), order('batch-2')]);
    }
  })();
  const continues = () => {
    const end = load.rounds + sizes.scalingRounds;
    return Promise.race([done, eventually(() => load.rounds >= end)]);
  };
  return Object.assign(load, { done, continues });
}

/** A group that can be started several times. With `fails`, it fails some messages once, and gives others up. */
function groupOf(
  client: ClientInstance,
  group: string,
  { fails = false, ...options }: { fails?: boolean } & Pick<PushConsumerOptions, 'orderly' | 'loadBalancing'> = {},
) {
  const bodies: string[] = [];
  const brokers = new Set<string>();
  const onMessage = ({ body, reconsumeTimes, queue }: ReceivedMessage) => {
    if (fails && body.includes('failing') && reconsumeTimes === 0) return { retry: true, delayMs: 1000 } as const;
    bodies.push(String(body));
    brokers.add(queue.brokerName);
    return fails && body.includes('dead') ? ({ deadLetter: true } as const) : undefined;
  };
  const start = async (topic = 'orders') => {
    const consumer = client.pushConsumer({
      group,
      subscriptions: new Map([[topic, '*']]),
      persistConsumerOffsetIntervalMs: 100,
      onMessage,
      ...options,
    });
    await consumer.start();
    return consumer;
  };
  return { group, bodies, brokers, start };
}

let cluster: Cluster;
afterEach(() => cluster.stop());

it('a cluster grows to three brokers and shrinks to one without losing a message or the order of a key', async () => {
  cluster = await Cluster.start(['broker-a'], config);
  const rocketmq = (line: string) => jsonRows(line, { env: { ...login, NAMESRV_ADDR: cluster.namesrvAddr } });
  const admin = (await cluster.client({ credentials })).admin();
  for (const topic of ['orders', 'steps']) await rocketmq(`topic create ${topic} -r 3 -w 3`);
  await admin.users.create({ username: 'shop', password: 'secret-of-shop' });
  await admin.acls.put('shop', [{ resource: '*', actions: ['All'], decision: 'Allow' }]);
  const client = await cluster.client({ credentials: { accessKey: 'shop', secretKey: 'secret-of-shop' }, pollNameServerIntervalMs: 200 });
  const failing = [groupOf(client, 'pulling', { fails: true }), groupOf(client, 'popping', { fails: true, loadBalancing: 'message' })];
  const [nightly, orderly] = [groupOf(client, 'nightly'), groupOf(client, 'orderly', { orderly: true })];
  for (const group of failing) await group.start();
  const [firstNight, steps] = [await nightly.start(), await orderly.start('steps')];
  const load = await startLoad(client);
  await load.continues();
  await firstNight.shutdown();
  steps.pause();

  for (const brokerName of added) {
    await cluster.startBroker({ ...config, brokerName });
    expect(await rocketmq(`broker add ${brokerName}`)).toMatchObject([{ orderedTopics: [{ topic: 'steps' }] }]);
    await eventually(() => failing.every(({ brokers }) => brokers.has(brokerName)));
    await load.continues();
  }
  steps.resume();
  expect(JSON.stringify(await rocketmq('broker remove broker-b --dryRun'))).toMatch(/nightly.*dead letters of popping/);
  await nightly.start();
  for (const brokerName of added) {
    expect(await rocketmq(`broker remove ${brokerName} --settle 1s`)).toMatchObject([{ to: 'broker-a', remaining: [] }]);
    await cluster.stopBroker(brokerName);
  }
  await load.continues();
  load.isStopped = true;
  await load.done;

  const complete = (what: string, wanted: readonly string[], read: () => Promise<string[]> | string[]) => {
    const missing = async () => {
      const found = new Set(await read());
      return wanted.filter((body) => !found.has(body));
    };
    return eventually(what, missing, ({ length }) => length === 0, { pauseMs: 500 });
  };
  for (const { group, bodies } of [...failing, nightly]) await complete(`the messages of ${group}`, load.sent, () => bodies);
  const dead = load.sent.filter((body) => body.startsWith('dead'));
  for (const { group } of failing)
    await complete(`the dead letters of ${group}`, dead, async () =>
      (await rocketmq(`dlq show ${group} --state pending --maxNum 1000000`)).map(({ body }) => String(body)),
    );
  await eventually(() => orderly.bodies.length >= load.rounds);
  const byKey = (numbers: number[]) => numbers.sort((a, b) => (a % KEYS) - (b % KEYS));
  expect(byKey(orderly.bodies.map(Number))).toEqual(byKey([...Array(load.rounds).keys()]));
}, 900_000);
