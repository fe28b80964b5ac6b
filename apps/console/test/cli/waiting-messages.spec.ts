import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '../../../../libs/rocketmq-core/test/client/cluster.js';
import { eventually } from '../../../../libs/rocketmq-core/testing/index.js';
import { jsonRows, runLine } from './terminal.js';

let cluster: Cluster;
const options = () => ({ env: { NAMESRV_ADDR: cluster.namesrvAddr } });
const rows = (line: string) => jsonRows(line, options());

beforeEach(async () => {
  cluster = await Cluster.start(['broker-a', 'broker-b']);
  for (const topic of ['orders', 'refunds']) await rows(`updateTopic -t ${topic} -r 16 -w 16`);
  const client = await cluster.client();
  await client.pushConsumer({ group: 'billing', subscriptions: new Map([['orders', '*']]), onMessage: () => undefined }).start();
  const queue = { topic: 'refunds', brokerName: 'broker-b', queueId: 15 };
  await client.admin().offsets.commit('billing', queue, 0);
  const producer = client.producer({ group: 'shop' });
  await producer.start();
  await producer.send({ topic: 'refunds', body: 'waiting' }, { queue });
});
afterEach(() => cluster.stop());

it('updateTopic hides a queue only if -r is given', async () => {
  const { stdout, stderr } = await runLine('updateTopic -t refunds -w 8 -p 4 --json', options());
  expect(JSON.parse(stdout)).toMatchObject([{ readQueueNums: 16 }, { readQueueNums: 16 }]);
  expect(stderr).toContain('refunds keeps its 16 read queues');
  expect(await rows('updateTopic -t refunds -r 8')).toMatchObject([{ readQueueNums: 8 }, { readQueueNums: 8 }]);
});

it('topic create makes every write queue readable, and warns if -r prevents that', async () => {
  expect(await rows('topic create parcels -w 16')).toMatchObject([{ readQueueNums: 16 }, { readQueueNums: 16 }]);
  expect((await runLine('topic create mails -w 16 -r 8', options())).stderr).toContain('consumers will read only 8 of the 16 queues');
});

it('import says that it moves a running group back, also in a dry run', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'rocketmq-import-'));
  const file = join(folder, 'cluster.json');
  const { groups, offsets } = (await cluster.client()).admin();
  await groups.createOrUpdate({ groupName: 'audit' });
  const queue = { topic: 'refunds', brokerName: 'broker-b', queueId: 15 };
  try {
    await offsets.commit('audit', queue, 0);
    await rows(`export --to ${file} --only offsets`);
    for (const group of ['audit', 'billing']) await offsets.commit(group, queue, 1);
    for (const [flag, offset] of [
      [' --dryRun', 1],
      ['', 0],
    ] as const) {
      const { stderr } = await runLine(`import --from ${file} --overwrite${flag}`, options());
      expect(stderr).toContain('refunds@billing queue 15: changed: the running group moves back from offset 1 to 0');
      expect(stderr).toContain('refunds@audit queue 15: changed: the group moves back');
      expect(await offsets.consumerOffset('billing', queue)).toBe(offset);
    }
  } finally {
    await rm(folder, { recursive: true });
  }
});

it('broker remove names a command that skips the backlog of a dropped topic, even in a queue that is no longer writable', async () => {
  await rows('updateTopic -t refunds -r 16 -w 8 -p 4');
  const remaining = async () => (await runLine('broker remove broker-b --dryRun', options())).stdout;
  const skip = 'skipAccumulatedMessage -g billing -t refunds';
  expect(await remaining()).toContain(skip);
  await rows(skip);
  expect(await remaining()).not.toContain('has not consumed');
});

it('broker remove counts the messages in a queue that is writable but not readable', async () => {
  await rows('updateTopic -t orders -r 8 -w 16');
  await rows('send orders hidden -b broker-b -i 15');
  const { stdout } = await runLine('broker remove broker-b --dryRun', options());
  expect(stdout).toMatch(/2 messages that group billing has not consumed.*give orders as many read queues/);
});

it('broker remove says that the topics remain closed if the broker stops before it is empty', async () => {
  const removal = runLine('broker remove broker-b --settle 1s', options());
  const { topics } = (await cluster.client()).admin();
  await eventually(async () => (await topics.route('SELF_TEST_TOPIC'))?.queueDatas.some(({ perm }) => perm === 4) === true);
  await cluster.stopBroker('broker-b');
  const { code, stderr } = await removal;
  expect([code, stderr]).toEqual([1, expect.stringContaining('topics of broker-b that were closed to producers remain closed')]);
  expect(stderr).not.toContain('nothing was done');
});
