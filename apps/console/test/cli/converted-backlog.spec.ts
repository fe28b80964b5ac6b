import type { ClientInstance } from 'rocketmq-core/client';
import { Broker } from 'rocketmq-core/broker';
import { DeleteExpiredCommitlog } from 'rocketmq-core/internal/protocol';
import { eventually, MemoryFileSystem } from 'rocketmq-core/internal/testing';
import { Cluster } from '../../../../libs/rocketmq-core/test/client/cluster.js';
import { jsonRows, runLine } from './terminal.js';

const SEGMENT_SIZE = 1 << 16;

let cluster: Cluster;
let broker: Broker;
let client: ClientInstance;

afterEach(async () => {
  await client.shutdown(0);
  await broker.stop(0);
  await cluster.stop();
});

it('lists a backlog that has become dead letters with the gap of its orderly group, until the printed command has returned them', async () => {
  cluster = await Cluster.start([]);
  const env = { NAMESRV_ADDR: cluster.namesrvAddr };
  const files = new MemoryFileSystem();
  const sizes = { mappedFileSizeCommitLog: SEGMENT_SIZE, maxHashSlotNum: 100, maxIndexNum: 1000, timerWheelEnable: false };
  const retention = { fileReservedTime: 0, deleteWhen: '', cleanResourceInterval: 100, flushConsumeQueueThoroughInterval: 100 };
  broker = new Broker({
    config: { ...sizes, ...retention, listenPort: 0, storePathRootDir: '/store', namesrvAddr: env.NAMESRV_ADDR },
    files,
  });
  await broker.start();
  client = await cluster.client();
  await client.admin().topics.createOrUpdate({ topic: 'accounts', readQueueNums: 1, writeQueueNums: 1 });
  const producer = client.producer({ group: 'bank', compressMsgBodyOverHowmuch: SEGMENT_SIZE });
  await producer.start();
  const booked: string[] = [];
  const subscriptions = new Map([['accounts', '*']]);
  const journal = () =>
    client.pushConsumer({ group: 'journal', orderly: true, subscriptions, onMessage: ({ body }) => void booked.push(body.toString()) });
  const first = journal();
  await first.start();
  await first.shutdown();
  for (const body of ['1', '2', '3']) await producer.send({ topic: 'accounts', body });
  for (let sent = 0; sent < 3; sent += 1) await producer.send({ topic: 'traffic', body: 'x'.repeat(30_000) });
  files.space.free = files.space.total * 0.15 - SEGMENT_SIZE / 2;
  await client['calls'].ask(broker.address, DeleteExpiredCommitlog, {}, { timeoutMs: 5000 });
  const isListed = async () => (await client.admin().cluster.runtimeInfo(broker.address)).has('convertedBacklogs');
  await eventually(isListed);
  files.space.free = files.space.total;
  const problems = () => jsonRows('problems -g journal', { env });
  const stopped = expect.stringMatching(/dead letters of 3 messages of the topic accounts.* If the group consumes in order/) as unknown;
  expect(await problems()).toEqual([{ kind: 'converted-backlog', group: 'journal', text: stopped }]);

  await journal().start();
  await producer.send({ topic: 'accounts', body: '4' });
  await eventually(() => booked.length > 0);
  const text = String((await problems())[0]?.text);
  expect(text).toMatch(/The group consumes in order and continues behind a gap.* this group alone, in their order/);
  expect(await runLine(/"rocketmq (.*?)"/.exec(text)?.[1] ?? '', { env })).toMatchObject({ code: 0 });
  await eventually(async () => booked.length === 4 && !(await isListed()));
  expect([booked, await problems()]).toEqual([['4', '1', '2', '3'], []]);
});
