import type { ClientOptions, Producer, SendFailed } from '../../src/client/index.js';
import { NameServer, type NameServerOptions } from '../../src/namesrv/index.js';
import { RequestCode } from '../../src/protocol/index.js';
import { eventually, MemoryFileSystem } from '../../testing/index.js';
import { Cluster } from './cluster.js';

const topic = 'parcels';
const keys = ['0', '1', '2', '3'];
const HOME = ['a:0', 'a:1', 'b:0', 'b:1'];
const HELD = ['a:0', 'a:1', 'failed', 'failed'];
const MOVED = ['a:0', 'a:1', 'a:0', 'a:1'];
const quick = { pollNameServerIntervalMs: 50 };

let cluster: Cluster;
afterEach(() => cluster.stop());

async function start(options?: NameServerOptions) {
  cluster = await Cluster.start([]);
  await cluster.restartNameServer(options);
  for (const brokerName of ['a', 'b']) await cluster.startBroker({ brokerName });
  const admin = (await cluster.client()).admin();
  await admin.topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 });
  return admin;
}

async function producerOf(options: ClientOptions = {}): Promise<Producer> {
  const producer = (await cluster.client(options)).producer({ group: 'shop' });
  await producer.start();
  return producer;
}

const placeOf = (producer: Producer, shardingKey: string) =>
  producer.send({ topic, body: 'x' }, { shardingKey, timeoutMs: 500 }).then(
    ({ queue }) => `${queue.brokerName}:${queue.queueId}`,
    (error: SendFailed) => error.outcome,
  );
const placesOf = (producer: Producer) => Promise.all(keys.map((key) => placeOf(producer, key)));
const moves = (producer: Producer) => eventually(async () => String(await placesOf(producer)) === String(MOVED));

it('moves all keys to the successor of the only broker', async () => {
  cluster = await Cluster.start(['old']);
  const producer = await producerOf(quick);
  const createTopic = async () => (await cluster.client()).admin().topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 });
  await createTopic();
  expect(await placesOf(producer)).toEqual(['old:0', 'old:1', 'old:0', 'old:1']);
  await cluster.stopBroker('old');
  await cluster.startBroker({ brokerName: 'a' });
  await createTopic();
  await moves(producer);
});

describe('while a broker is away', () => {
  it('its keys fail for old and new producers, while other messages are sent', async () => {
    await start();
    const old = await producerOf(quick);
    expect(await placesOf(old)).toEqual(HOME);
    await cluster.stopBroker('b');
    for (const producer of [await producerOf(), old]) {
      expect(await placesOf(producer)).toEqual(HELD);
      for (const body of keys) await producer.sendOneway({ topic, body });
    }
    const refusal = { attempts: 1, message: expect.stringContaining('rocketmq broker remove b --gone') };
    await expect(old.send({ topic, body: 'x' }, { shardingKey: '2', failsFast: true })).rejects.toMatchObject(refusal);
  });

  it('the sends of a key wait for it, and then arrive in their order', async () => {
    await start();
    await cluster.stopBroker('b');
    const producer = await producerOf();
    const sends = Promise.all(keys.map((body) => producer.send({ topic, body }, { shardingKey: '2', timeoutMs: 10_000 })));
    expect(await placeOf(producer, '3')).toBe('failed');
    await cluster.startBroker({ brokerName: 'b' });
    expect((await sends).map(({ queue, queueOffset }) => `${queue.brokerName}${queueOffset}`)).toEqual(['b0', 'b1', 'b2', 'b3']);
  });

  it.each([{ config: { kvConfigPath: '/kv.json' } }, { queueRecordsPath: '/queues.json' }])(
    'a name server with %j remembers it after a restart of all servers',
    async (storage) => {
      const options = { ...storage, files: new MemoryFileSystem() };
      await start(options);
      for (const name of ['a', 'b']) await cluster.stopBroker(name);
      await cluster.restartNameServer(options);
      await cluster.startBroker({ brokerName: 'a' });
      expect(await placesOf(await producerOf())).toEqual(HELD);
    },
  );

  it('a new name server learns of it from a peer', async () => {
    await start();
    await cluster.stopBroker('b');
    const peer = new NameServer({ config: { listenPort: 0, namesrvPeers: cluster.namesrvAddr } });
    await peer.start();
    await cluster.stopBroker('a');
    await cluster.startBroker({ brokerName: 'a', namesrvAddr: peer.address });
    expect(await placesOf(await producerOf({ namesrvAddr: peer.address })).finally(() => peer.stop(0))).toEqual(HELD);
  });

  it('a running producer remembers it when the name server does not, until it is declared gone', async () => {
    const { topics, procedures } = await start();
    const producer = await producerOf(quick);
    expect(await placesOf(producer)).toEqual(HOME);
    await expect(procedures.forgetBroker('b')).rejects.toThrow('b is running');
    await cluster.stopBroker('b');
    await cluster.restartNameServer();
    await eventually(async () => (await topics.route(topic).catch(() => undefined)) !== undefined);
    // The first round lasts for several refreshes of the route.
    expect([await placesOf(producer), await placesOf(producer)]).toEqual([HELD, HELD]);
    await procedures.forgetBroker('b');
    await moves(producer);
  });

  it('a send does not create its topics on another broker', async () => {
    const { topics } = await start();
    await topics.createOrUpdate({ topic: 'letters' }, { brokerName: 'b' });
    await cluster.stopBroker('b');
    const producer = await producerOf();
    for (const options of [{}, { shardingKey: '1' }])
      await expect(producer.send({ topic: 'letters', body: 'x' }, options)).rejects.toThrow('broker b has no master');
    expect(await topics.route('letters')).toBeUndefined();
  });
});

it.each(['removed', 'declared gone'])('a broker that has been %s releases its keys', async (how) => {
  const { procedures } = await start();
  const old = await producerOf(quick);
  expect(await placesOf(old)).toEqual(HOME);
  if (how === 'removed') await procedures.removeBroker('b', { moveKeys: true, leaveUnread: true, settleMs: 0 });
  await cluster.stopBroker('b');
  if (how !== 'removed') await procedures.forgetBroker('b');
  expect(await placesOf(await producerOf())).toEqual(MOVED);
  await moves(old);
});

it.each(['GET_KV_CONFIG', 'GET_BROKER_CLUSTER_INFO'] as const)(
  'a producer that is not allowed to send %s keeps and releases keys as the name server says',
  async (refused) => {
    const initAuthenticationUser = '{"username":"admin","password":"secret-of-admin"}';
    const authenticationWhitelist = String(Object.values(RequestCode).filter((code) => code !== RequestCode[refused]));
    cluster = await Cluster.start(
      ['a', 'b'],
      { autoCreateTopicEnable: false },
      { authenticationEnabled: true, initAuthenticationUser, authenticationWhitelist },
    );
    const { topics, procedures } = (await cluster.client({ credentials: { accessKey: 'admin', secretKey: 'secret-of-admin' } })).admin();
    await topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 });
    const producer = await producerOf(quick);
    expect(await placesOf(producer)).toEqual(HOME);
    if (refused === 'GET_KV_CONFIG') {
      await cluster.stopBroker('b');
      expect(await placesOf(producer)).toEqual(HELD);
      await procedures.forgetBroker('b');
    } else {
      await topics.delete(topic);
      await topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 }, { brokerName: 'a' });
    }
    await moves(producer);
  },
);
