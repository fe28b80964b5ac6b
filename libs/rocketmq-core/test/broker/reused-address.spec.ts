import { Broker } from '../../src/broker/index.js';
import { ClientInstance, type PushConsumerOptions } from '../../src/client/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import {
  BatchAckMessage,
  ConsumerSendMsgBack,
  encodeBatchAckMessageRequestBody,
  encodeLockBatchRequestBody,
  GetMaxOffset,
  LockBatchMq,
  QueryConsumerOffset,
  ResponseCode,
  SendMessageV2,
  SysFlag,
  UpdateConsumerOffset,
} from '../../src/protocol/index.js';
import { silentLogger, sleep } from '../../src/runtime/index.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import { MemoryNetwork } from '../../testing/memory-network.js';
import { Scheduler, SimulatedProcess } from '../../testing/scheduler.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { BrokerFixture } from './broker-fixture.js';

describe('a request that names another broker', () => {
  const fixture = new BrokerFixture();
  const queue = { topic: 'T', queueId: 0 };
  const refusal = {
    code: ResponseCode.SERVICE_NOT_AVAILABLE,
    remark: 'the request is for another broker: it names other, but has reached b',
  };

  beforeAll(async () => {
    await fixture.start();
    await fixture.client().send('T', 'first', { bname: 'b' });
  });
  afterAll(() => fixture.close());

  it('is refused and has no effect', async () => {
    const client = fixture.client();
    const position = { ...queue, consumerGroup: 'G' };
    const locks = { consumerGroup: 'G', clientId: 'c', mqSet: [{ ...queue, brokerName: 'other' }], onlyThisBroker: false };
    const answers = await Promise.all([
      client.send('T', 'second', { bname: 'other' }),
      client.pull('T', 0, { bname: 'other' }),
      client.call(GetMaxOffset, { ...queue, bname: 'other' }),
      client.call(QueryConsumerOffset, { ...position, bname: 'other' }),
      client.call(UpdateConsumerOffset, { ...position, commitOffset: 1, bname: 'other' }),
      client.call(ConsumerSendMsgBack, { offset: 0, group: 'G', delayLevel: 0, bname: 'other' }),
      client.call(LockBatchMq, {}, { body: encodeLockBatchRequestBody(locks) }),
      client.call(BatchAckMessage, {}, { body: encodeBatchAckMessageRequestBody({ brokerName: 'other', acks: [] }) }),
    ]);
    expect(answers).toMatchObject(answers.map(() => refusal));
    expect((await client.call(GetMaxOffset, queue)).header.offset).toBe(1);
    expect((await client.call(QueryConsumerOffset, { ...position, setZeroIfNotFound: false })).code).toBe(ResponseCode.QUERY_NOT_FOUND);
  });

  it('is stored if it is a one-way send, whose producer could not repeat it', async () => {
    const client = fixture.client();
    const header = { producerGroup: 'P', defaultTopic: 'TBW102', defaultTopicQueueNums: 4, sysFlag: 0, bornTimestamp: 1, flag: 0 };
    await client.oneway(SendMessageV2, { ...header, ...queue, queueId: 1, bname: 'other' }, Buffer.from('first'));
    expect((await client.send('T', 'second', { queueId: 1 })).header.queueOffset).toBe(1);
  });

  it('is stored if it is a send from Java, which keeps the old name when it repeats an asynchronous send at another broker', async () => {
    const answer = await fixture.client('java', [], 'JAVA').send('T', 'repeated', { queueId: 2, bname: 'other' });
    expect(answer).toMatchObject({ code: ResponseCode.SUCCESS, header: { queueId: 2, queueOffset: 0 } });
  });

  it('is refused if it is a pull or a half message from Java', async () => {
    const java = fixture.client('java', [], 'JAVA');
    expect(await java.pull('T', 0, { bname: 'other' })).toMatchObject(refusal);
    expect(await java.send('T', 'half', { bname: 'other', sysFlag: SysFlag.TRANSACTION_PREPARED })).toMatchObject(refusal);
  });
});

describe('a client with outdated routes', () => {
  const [A, B, NS, CLIENT] = ['10.0.0.1', '10.0.0.2', '10.0.1.1', '10.0.2.1'] as const;
  const namesrvAddr = `${NS}:9876`;
  let scheduler: Scheduler;
  let network: MemoryNetwork;

  function processOn(host: string, files = new MemoryFileSystem()) {
    const clock = new SimulatedProcess(scheduler);
    files.latency = () => new Promise((resolve) => clock.after(0, resolve));
    return { clock, files, random: network.random, logger: silentLogger, network: network.attach(host, clock) };
  }

  async function startBroker(brokerName: string, host: string, files = new MemoryFileSystem()) {
    const small = { mappedFileSizeCommitLog: 65_536, maxHashSlotNum: 16, maxIndexNum: 64, timerWheelEnable: false, scrubBytesPerSecond: 0 };
    const config = { ...small, bindAddress: host, allowAnonymous: true, brokerName, storePathRootDir: '/store', namesrvAddr };
    const broker = new Broker({ ...processOn(host, files), config });
    await scheduler.until(broker.start());
    return { files, stop: () => scheduler.until(broker.stop(1000)) };
  }

  async function startClient() {
    const runtime = processOn(CLIENT);
    const client = new ClientInstance({ ...runtime, namesrvAddr, clientIP: CLIENT });
    await client.start();
    await client.admin().topics.createOrUpdate({ topic: 'T', readQueueNums: 1, writeQueueNums: 1 }, 'all');
    const producer = client.producer({ group: 'P' });
    await producer.start();
    return { client, producer, clock: runtime.clock };
  }

  beforeEach(async () => {
    scheduler = new Scheduler();
    network = new MemoryNetwork(scheduler, new SeededRandom(1));
    await scheduler.until(
      new NameServer({ ...processOn(NS), config: { bindAddress: NS, listenPort: 9876, allowAnonymous: true } }).start(),
    );
  });

  it.each<[string, Partial<PushConsumerOptions>]>([
    ['concurrently', {}],
    ['in order', { orderly: true }],
  ])('consumes its whole backlog %s after two brokers have exchanged their addresses', async (_, options) => {
    const [a, b] = [await startBroker('a', A), await startBroker('b', B)];
    const { client, producer, clock } = await scheduler.until(startClient());
    const bodies = Array.from({ length: 120 }, (__, at) => String(at));
    for (const body of bodies) await scheduler.until(producer.send({ topic: 'T', body }));
    const received = new Set<string>();
    const onMessage = ({ body }: { body: Buffer }) => sleep(clock, 400).then(() => void received.add(body.toString()));
    const slow = { concurrency: 2, pullBatchSize: 2, pullThresholdForQueue: 2, consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' } as const;
    const consumer = client.pushConsumer({ ...slow, ...options, group: 'G', subscriptions: new Map([['T', '*']]), onMessage });
    await scheduler.until(consumer.start());
    await scheduler.advance(2000);
    await a.stop();
    await b.stop();
    await scheduler.advance(1000);
    await startBroker('a', B, a.files);
    await startBroker('b', A, b.files);
    await scheduler.advance(90_000);
    await scheduler.until(client.shutdown(1000));
    expect(received).toEqual(new Set(bodies));
  });

  it.each([undefined, 'a key'])('sends with the sharding key %s to a broker that has been renamed', async (shardingKey) => {
    const { files, stop } = await startBroker('a', A);
    const { client, producer } = await scheduler.until(startClient());
    const send = () => scheduler.until(producer.send({ topic: 'T', body: 'order' }, { shardingKey }));
    await send();
    await stop();
    await startBroker('renamed', A, files);
    await scheduler.advance(3000);
    expect(await send()).toMatchObject({ queue: { brokerName: 'renamed' }, queueOffset: 1 });
    await scheduler.until(client.shutdown(1000));
  });
});
