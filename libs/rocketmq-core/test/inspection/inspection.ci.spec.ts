import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { BrokerConfig } from '../../src/broker/index.js';
import { type BrowseOptions, ClientInstance } from '../../src/client/index.js';
import { offsetMessageId, parseHost, RegisterBroker } from '../../src/protocol/index.js';
import { RemotingClient } from '../../src/remoting/index.js';
import { silentLogger, SystemClock } from '../../src/runtime/index.js';
import { Cluster } from '../client/cluster.js';
import { ScriptedBroker } from '../client/scripted-broker.js';
import { allPages, bodiesOf, Inspected, inspectedConf, settled } from './inspected.js';
import { followGivenUpTransaction, givingUpConf, inspectionSuite } from './suite.js';

describe('inspection of our broker', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start(['broker-a'], inspectedConf);
  });
  afterAll(() => cluster.stop());

  describe('as of Apache', () => inspectionSuite(() => cluster.namesrvAddr));
});

describe('inspection', () => {
  const stops: (() => Promise<unknown>)[] = [];
  const bodies = [...'abcdefghijkl'];
  afterEach(async () => {
    for (const stop of stops.splice(0).reverse()) await stop();
  });

  async function start(brokers = ['a'], config: Partial<BrokerConfig> = {}, namespace?: string) {
    const cluster = await Cluster.start(brokers, config);
    stops.push(() => cluster.stop());
    const world = await Inspected.start(cluster.namesrvAddr, namespace);
    stops.push(() => world.stop());
    const sent = await world.fill(
      'T',
      bodies.map((body) => ({ body, keys: 'k' })),
    );
    return { cluster, world, admin: world.admin, sent };
  }

  /** Registers a broker `b` that drops every connection. A stopped broker would leave the name server at once. */
  async function registerBrokenBroker(cluster: Cluster, topics: readonly string[]) {
    const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const link = new RemotingClient({ clock: new SystemClock(), logger: silentLogger });
    stops.push(() => Promise.all([link.close(0), once(server.close(), 'close')]));
    const brokerAddr = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const topicConfigTable = Object.fromEntries(topics.map((topicName) => [topicName, { topicName }]));
    const body = Buffer.from(JSON.stringify({ topicConfigSerializeWrapper: { topicConfigTable } }));
    const header = { brokerName: 'b', brokerAddr, haServerAddr: brokerAddr, clusterName: 'DefaultCluster', brokerId: 0 };
    await link.invoke(cluster.namesrvAddr, RegisterBroker, header, { body, timeoutMs: 20_000 });
  }

  it('reads more than 32 messages with one request if the limit asks for them', async () => {
    const { admin, world } = await start();
    const sent = await world.fill(
      'Long',
      Array.from({ length: 120 }, () => ({ body: 'x' })),
    );
    expect((await admin.messages.read(sent[0]!.queue, 0, { limit: 36 })).messages).toHaveLength(36);
  });

  it('reads as another group when that of the tools may not', async () => {
    const { admin, sent } = await start();
    await admin.groups.createOrUpdate({ groupName: 'TOOLS_CONSUMER', consumeEnable: false });
    await expect(admin.messages.read(sent[0]!.queue, 0)).rejects.toMatchObject({ responseCode: 16 });
    expect(await admin.messages.read(sent[0]!.queue, 0, { group: 'G' })).toMatchObject({ nextOffset: 4 });
  });

  it.each([
    [true, '1 reset'],
    [false, 'cannot reset a single queue'],
  ])('resets one queue of an online group, or none, with useServerSideResetOffset=%s', async (useServerSideResetOffset, outcome) => {
    const { admin, world, sent } = await start(['a'], { useServerSideResetOffset });
    await world.consume('G', { T: '*' });
    await settled(() => admin.members.ofGroup('G', { reports: false }), { items: [{}] });
    const reset = admin.offsets.reset('G', 'T', { queue: sent[0]!.queue, offset: 1 });
    expect(await reset.then(({ length }) => `${length} reset`, String)).toContain(outcome);
  });

  it('pages through two brokers, undisturbed by new messages', async () => {
    const { admin, world } = await start(['a', 'b']);
    const pages = await allPages(async (cursor) => {
      if (cursor !== undefined) await world.producer.send({ topic: 'T', body: 'new' });
      return admin.messages.browse('T', { cursor, limit: 1 });
    });
    expect(pages.flatMap(bodiesOf).sort()).toEqual(bodies);
    expect((await admin.catalog.topics()).items.find(({ topic }) => topic === 'T')).toMatchObject({ readQueues: 6 });
  });

  it('answers with the other brokers and names the one that is away', async () => {
    const { cluster, admin, world } = await start();
    await registerBrokenBroker(cluster, ['T', '%DLQ%G']);
    const { catalog, delayed, members, messages, offsets, transactions } = admin;
    const filled = await Promise.all([
      admin.cluster.status(),
      catalog.topics(),
      catalog.groups(),
      catalog.lags(),
      catalog.queues('T'),
      catalog.progress('G', { topic: 'T' }),
      messages.browse('T'),
      messages.byKey('T', 'k'),
      offsets.previewReset('G', 'T'),
      delayed.counts(),
      world.client.deadLetters().counts(),
    ]);
    const others = await Promise.all([members.ofGroup('G'), members.producersOf('T'), delayed.list(), transactions.open()]);
    for (const { items } of filled) expect(items).not.toHaveLength(0);
    for (const { failures } of [...filled, ...others]) expect(failures.map(({ brokerName }) => brokerName)).toEqual(['b']);
    await expect(world.client.deadLetters().list()).rejects.toMatchObject({ name: 'OperationFailed' });
  });

  it('continues in the queues of a broker that refused for one page', async () => {
    const { admin } = await start(['a', 'b']);
    const allow = (perm: number) =>
      admin.topics.createOrUpdate({ topic: 'T', readQueueNums: 3, writeQueueNums: 3, perm }, { brokerName: 'b' });
    const first = await admin.messages.browse('T', { limit: 4 });
    await allow(2);
    const second = await admin.messages.browse('T', { limit: 1, cursor: first.cursor });
    expect(second.failures).toMatchObject([{ brokerName: 'b', error: { responseCode: 16 } }]);
    await allow(6);
    const third = await admin.messages.browse('T', { cursor: second.cursor });
    expect([first, second, third].flatMap(bodiesOf).sort()).toEqual(bodies);
  });

  it('ends a page at 32 MiB of bodies', async () => {
    const { admin, world } = await start();
    await world.fill(
      'large',
      bodies.map(() => ({ body: Buffer.alloc(4 * 1024 * 1024) })),
    );
    const pages = await allPages((cursor) => admin.messages.browse('large', { cursor }));
    expect(pages.map(({ items }) => items.length)).toEqual([8, 4]);
  });

  it('refuses bad input, and throws when it is aborted', async () => {
    const { admin, cluster } = await start();
    const bad: BrowseOptions[] = [{ limit: 0 }, { scanMax: 1e7 }, { cursor: 'x' }, { begin: NaN }, { end: 1, begin: 2 }];
    for (const options of bad) await expect(admin.messages.browse('T', options)).rejects.toMatchObject({ field: Object.keys(options)[0] });
    await expect(admin.messages.browse('a b')).rejects.toMatchObject({ field: 'topic' });
    await expect(admin.messages.byId('x')).rejects.toMatchObject({ field: 'topic' });
    // The client asks for its credentials before each request. The third one is the first pull.
    const abort = new AbortController();
    let requests = 0;
    const credentials = () => {
      if (++requests === 3) abort.abort();
      return { accessKey: 'user', secretKey: 'password' };
    };
    const client = new ClientInstance({ namesrvAddr: cluster.namesrvAddr, credentials });
    stops.push(() => client.shutdown());
    await expect(client.admin().messages.browse('T', { signal: abort.signal })).rejects.toMatchObject({ reason: 'aborted' });
  });

  it('does not contact the host in an id', async () => {
    const { admin } = await start();
    const stranger = await ScriptedBroker.start();
    stops.push(() => stranger.stop());
    // The stranger would refuse the request, which would be a failure.
    expect(await admin.messages.byId(offsetMessageId(parseHost(stranger.namesrvAddr)!, 0))).toEqual({ items: [], failures: [] });
  });

  it('uses the names of a namespace', async () => {
    const { admin, sent, world } = await start(['a'], {}, 'dev');
    const { messages } = admin;
    const results = [await messages.browse('T'), await messages.byKey('T', 'k'), await messages.byId(sent[0]!.offsetMessageId)];
    expect(results.map(({ items }) => items[0]?.queue.topic)).toEqual(['T', 'T', 'T']);
    await world.producer.send({ topic: 'T', body: 'x', delayTimeLevel: 18 });
    await settled(() => admin.delayed.list({ topic: 'T' }), { items: [{ topic: 'dev%T' }] });
  });

  it('says that a broker has no timer', async () => {
    const { admin } = await start(['a'], { timerWheelEnable: false });
    expect(await admin.delayed.counts()).toMatchObject({ items: [{ timers: undefined }], failures: [] });
    expect(await admin.delayed.list()).toMatchObject({ items: [], failures: [] });
  });

  it('lists a message once, however often the timer or the transaction check has copied it', async () => {
    const timer = { timerPrecisionMs: 100, timerRollWindowSlot: 4 };
    const { admin, world } = await start(['a'], { ...timer, ...givingUpConf, transactionCheckMax: 10_000 });
    await world.producer.send({ topic: 'T', body: 'x', delaySec: 3600 });
    await world.transact('T', ['unknown']);
    for (const topic of ['rmq_sys_wheel_timer', 'RMQ_SYS_TRANS_HALF_TOPIC'])
      await settled(() => admin.messages.browse(topic, { limit: 2 }), { ended: 'limit' });
    expect((await admin.delayed.list()).items).toHaveLength(1);
    await settled(() => admin.transactions.open(), { items: [{ topic: 'T' }] });
  });

  it('lists a transaction that was given up', async () => followGivenUpTransaction((await start(['a'], givingUpConf)).world));
});
