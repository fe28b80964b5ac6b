import { ClientInstance, createReply, type SendFailed } from '../../src/client/index.js';
import { DeleteSubscriptiongroup, ResponseCode } from '../../src/protocol/index.js';
import { eventually } from '../../testing/eventually.js';
import { signedBy, SigningClient } from '../access/access-fixture.js';
import { Cluster } from './cluster.js';
import { ScriptedBroker } from './scripted-broker.js';

// Like Apache's proxy, the scripted broker answers for the name servers and serves only sending and consuming.
describe('a client behind a proxy', () => {
  let proxy: ScriptedBroker;
  let client: ClientInstance;
  let warnings: string[];

  beforeEach(async () => {
    proxy = await ScriptedBroker.start();
    warnings = [];
    client = new ClientInstance({
      namesrvAddr: proxy.namesrvAddr,
      logger: { log: (level, text) => void (level === 'warn' && warnings.push(text)) },
    });
    await client.start();
  });
  afterEach(async () => {
    await client.shutdown(100);
    await proxy.stop();
  });

  it('names the proxy in the errors of what it cannot do', async () => {
    const producer = client.producer({ group: 'P' });
    await producer.start();
    await expect(client.deadLetters().list()).rejects.toThrow('proxy');
    await expect(client.admin().offsets.reset('G', 'T')).rejects.toThrow('proxy');
    await expect(producer.request({ topic: 'T', body: 'x' }, { timeoutMs: 2000 })).rejects.toThrow(/^no reply.*proxy/);
    proxy.send = () => ({ code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED, remark: ' request type 325 not supported' });
    const properties = new Map(Object.entries({ CLUSTER: 'C', CORRELATION_ID: '1', REPLY_TO_CLIENT: 'c' }));
    await expect(producer.send({ ...createReply({ properties }, 'x'), topic: 'T' })).rejects.toThrow('proxy');
  });

  it('consumes with followQueueDoubling, and says that it cannot follow', async () => {
    const options = { group: 'G', subscriptions: new Map([['T', '*']]), followQueueDoubling: true, orderly: true };
    await client.pushConsumer({ ...options, onMessage: () => undefined }).start();
    await eventually(() => proxy.requests.includes('PULL_MESSAGE'));
    expect(warnings).toEqual([expect.stringContaining('followQueueDoubling has no effect behind a proxy')]);
  });
});

describe('a client of a broker with the limits and ways of older installations', () => {
  let cluster: Cluster;
  let client: ClientInstance;
  const queue = { topic: 'T', brokerName: 'broker-a', queueId: 0 };

  beforeEach(async () => {
    cluster = await Cluster.start(['broker-a'], { maxMessageSize: 65_536, useServerSideResetOffset: false });
    client = await cluster.client();
    await client.admin().topics.createOrUpdate({ topic: 'T', readQueueNums: 1, writeQueueNums: 1 });
    await client.admin().groups.createOrUpdate({ groupName: 'G' });
    await eventually('the route', () => client.admin().topics.route('T'), Boolean);
  });
  afterEach(() => cluster.stop());

  async function sendBatch(sizes: readonly number[]) {
    const producer = client.producer({ group: 'P', compressMsgBodyOverHowmuch: 1_000_000 });
    await producer.start();
    return producer.sendBatch(sizes.map((size) => ({ topic: 'T', body: 'x'.repeat(size) })));
  }

  it('splits a batch until it fits, in order, and fails only the message that is too large', async () => {
    const results = await sendBatch([...Array<number>(200).fill(1000), 70_000, 10]).then(
      () => [],
      (error: SendFailed) => error.results ?? [],
    );
    const offsets = results.map((item) => (item.sent ? item.result.queueOffset : 'failed'));
    expect(offsets).toEqual([...Array(200).keys(), 'failed', 200]);
  });

  it('moves a stopped group only back without force, and previews the same', async () => {
    const { offsets } = client.admin();
    await sendBatch([1, 1, 1, 1, 1]);
    await offsets.commit('G', queue, 2);
    for (const force of [false, 'false'] as boolean[]) {
      expect(await offsets.previewReset('G', 'T', { force })).toMatchObject({ items: [{ target: 2 }], skipped: 0 });
      expect(await offsets.reset('G', 'T', { force })).toEqual([[queue, 2]]);
    }
    expect(await offsets.consumerOffset('G', queue)).toBe(2);
    expect(await offsets.reset('G', 'T', { force: false, to: 0 })).toEqual([[queue, 0]]);
    expect(await offsets.reset('G', 'T')).toEqual([[queue, 5]]);
  });

  it('deletes the offsets of a group also for mqadmin 4.9, which names the field removeOffset', async () => {
    const { offsets } = client.admin();
    await sendBatch([1, 1]);
    await offsets.commit('G', queue, 2);
    const mqadmin = new SigningClient(cluster.broker('broker-a').address, signedBy('anybody'));
    await mqadmin.call(DeleteSubscriptiongroup, { groupName: 'G', removeOffset: true });
    await mqadmin.close();
    expect((await offsets.consumerOffset('G', queue)) ?? 0).toBe(0);
  });
});
