import type { ClientInstance, Producer, PushConsumerOptions } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { Cluster } from '../../../../libs/rocketmq-core/test/client/cluster.js';
import { runLine } from './terminal.js';

const topic = 'orders';
const group = 'billing';

let cluster: Cluster;
let client: ClientInstance;
let producer: Producer;
const run = (line: string) => runLine(line, { env: { NAMESRV_ADDR: cluster.namesrvAddr } });
const succeeds = async (line: string) => expect(await run(line)).toMatchObject({ code: 0 });
const refusal = (text: string) => ({ code: 2, stderr: expect.stringMatching(new RegExp(`${text}.*--force`)) });
const onBoth = <T>(read: (address: string) => Promise<T>) => Promise.all(['a', 'b'].map((name) => read(cluster.broker(name).address)));
const exists = async (name: string) => (await client.admin().topics.route(name)) !== undefined;

/** Runs the group until it has received this many messages. */
async function consume(
  count: number,
  outcome: PushConsumerOptions['onMessage'] = () => undefined,
  options: Partial<PushConsumerOptions> = {},
): Promise<void> {
  let received = 0;
  const onMessage: PushConsumerOptions['onMessage'] = (...args) => ((received += 1), outcome(...args));
  const consumer = client.pushConsumer({ group, subscriptions: new Map([[topic, '*']]), onMessage, ...options });
  await consumer.start();
  await eventually(() => received >= count);
  await consumer.shutdown();
}

beforeEach(async () => {
  cluster = await Cluster.start(['a', 'b'], { transactionOpBatchInterval: 10, recallMessageEnable: true });
  client = await cluster.client();
  await client.admin().topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
  producer = client.producer({ group: 'shop' });
  await producer.start();
});
afterEach(() => cluster.stop());

describe('a change keeps what it does not name', () => {
  it('in a group, separately on each broker', async () => {
    await succeeds(`updateSubGroup -g ${group} -o true -d true --attributes +priority.factor=50`);
    await succeeds(`updateSubGroup -g ${group} -s false --brokerName b`);
    await succeeds(`updateSubGroup -g ${group} -r 20`);
    await client.admin().groups.createOrUpdate({ groupName: group, retryQueueNums: 2 });
    const attributes = new Map([['priority.factor', '50']]);
    const kept = { consumeMessageOrderly: true, consumeBroadcastEnable: true, retryMaxTimes: 20, retryQueueNums: 2, attributes };
    expect(await onBoth((address) => client.admin().groups.config(group, address))).toMatchObject([
      { ...kept, consumeEnable: true },
      { ...kept, consumeEnable: false },
    ]);
  });

  it('in a topic, separately on each broker', async () => {
    await succeeds(`updateTopic -t ${topic} -w 2 -o true`);
    await succeeds(`updateTopic -t ${topic} -w 3 --brokerName b`);
    await succeeds(`updateTopic -t ${topic} -p 4`);
    await succeeds(`updateTopic -t ${topic} -a +message.type=FIFO`);
    await client.admin().topics.createOrUpdate({ topic });
    expect(await onBoth((address) => client.admin().topics.config(topic, address))).toMatchObject([
      { readQueueNums: 2, writeQueueNums: 2, perm: 4, order: true },
      { readQueueNums: 3, writeQueueNums: 3, perm: 4, order: true },
    ]);
    expect([...((await client.admin().orderConf.get(topic)) ?? [])].join(';')).toBe('a,2;b,3');
  });

  it('in a consume mode', async () => {
    await succeeds(`updateSubGroup -g ${group}`);
    await succeeds(`setConsumeMode -g ${group} -t ${topic} -m POP -q 3`);
    await succeeds(`setConsumeMode -g ${group} -t ${topic} -m PULL`);
    const { brokers } = await client.admin().metadata.export();
    expect(brokers[0]?.consumeModes).toMatchObject([{ mode: 'PULL', popShareQueueNum: 3 }]);
  });
});

describe('deleteSubGroup', () => {
  it('refuses while dead letters are pending, and deletes the group when they are dismissed', async () => {
    for (const body of ['1', '2']) await producer.send({ topic, body });
    await consume(2, () => ({ deadLetter: true }));
    expect(await run(`deleteSubGroup -g ${group}`)).toMatchObject(refusal('2 pending dead letters'));
    await expect(client.admin().groups.delete(group, { deleteTopics: true })).rejects.toMatchObject({ field: 'force' });
    expect(await run(`deleteTopic -t %DLQ%${group}`)).toMatchObject(refusal('2 pending dead letters'));
    expect(await onBoth((address) => client.admin().groups.config(group, address))).not.toContain(undefined);
    await client.deadLetters().dismiss(group);
    await succeeds(`deleteSubGroup -g ${group}`);
    expect(await exists(`%DLQ%${group}`)).toBe(false);
  });

  it('refuses while a retry waits, unless it is forced', async () => {
    await producer.send({ topic, body: '1' });
    await consume(1, () => Promise.reject(new Error('the database is down')));
    expect(await run(`deleteSubGroup -g ${group}`)).toMatchObject(refusal('1 waiting retry'));
    await succeeds(`deleteSubGroup -g ${group} --force`);
    expect(await exists(`%RETRY%${group}`)).toBe(false);
  });

  it('deletes an abandoned group, whose backlog then no longer protects the topic', async () => {
    await producer.send({ topic, body: '1' });
    await consume(1);
    for (const body of ['2', '3']) await producer.send({ topic, body });
    expect(await run(`deleteTopic -t ${topic}`)).toMatchObject(refusal(`2 messages that group ${group} has not consumed`));
    await succeeds(`deleteSubGroup -g ${group} --force`);
    await succeeds(`deleteTopic -t ${topic}`);
  });

  it('refuses while the group has a backlog, also on a single broker', async () => {
    await producer.send({ topic, body: '1' });
    await consume(1);
    for (const body of ['2', '3', '4', '5']) await producer.send({ topic, body });
    const backlog = (count: number) => refusal(`${count} messages that group ${group} has not consumed in ${topic}`);
    expect(await run(`deleteSubGroup -g ${group}`)).toMatchObject(backlog(4));
    expect(await run(`deleteSubGroup -g ${group} -b ${cluster.broker('a').address}`)).toMatchObject(backlog(2));
    await consume(4);
    await succeeds(`deleteSubGroup -g ${group}`);
  });

  it('refuses, as deleteTopic does, for a subscription without offsets, also while the group runs without the topic', async () => {
    await consume(0, undefined, { subscriptions: new Map([['refunds', '*']]) });
    await succeeds('updateTopic -t refunds');
    await producer.send({ topic: 'refunds', body: '1' });
    const lines = [`deleteSubGroup -g ${group}`, 'deleteTopic -t refunds'];
    const backlog = refusal(`1 message that group ${group} has not consumed in refunds`);
    for (const line of lines) expect(await run(line)).toMatchObject(backlog);
    const consumer = client.pushConsumer({ group, subscriptions: new Map([[topic, '*']]), onMessage: () => undefined });
    await consumer.start();
    for (const line of lines) expect(await run(line)).toMatchObject(backlog);
    await consumer.shutdown();
    await succeeds(`group unsubscribe ${group} refunds`);
    for (const line of lines) await succeeds(line);
  });

  it('needs no force when a group is renamed under traffic, as the manual describes it', async () => {
    const [sent, handled] = [[] as string[], [] as string[]];
    const send = () => producer.send({ topic, body: String(sent.push(String(sent.length + 1))) });
    const step = async (line: string) => (await send(), succeeds(line));
    const handle: PushConsumerOptions['onMessage'] = ({ body }) => void handled.push(body.toString());
    for (let count = 0; count < 4; count += 1) await send();
    await consume(4, (message, context) => (message.body.toString() === '1' ? { deadLetter: true } : handle(message, context)));
    await step('updateSubGroup -g invoicing');
    await step(`cloneGroupOffset -s ${group} -d invoicing -t ${topic}`);
    await step(`dlq move ${group} invoicing`);
    await consume(3, handle, { group: 'invoicing' });
    await step(`group unsubscribe ${group} ${topic}`);
    await step(`deleteSubGroup -g ${group}`);
    await step('dlq resend invoicing');
    await consume(4, handle, { group: 'invoicing' });
    expect(handled.toSorted()).toEqual(sent.toSorted());
  });
});

describe('dlq move', () => {
  it.each(['queue', 'message'] as const)('gives the pending letters of a group that shares by %s to another one', async (loadBalancing) => {
    for (const body of ['1', '2', '3']) await producer.send({ topic, body, keys: body });
    await consume(3, () => ({ deadLetter: true, reason: 'a bug' }), { loadBalancing });
    const letters = client.deadLetters();
    await eventually(
      'the letters',
      () => letters.list([group]),
      ([count]) => count?.pending === 3,
    );
    await letters.dismiss(group, { key: '2' });
    expect(await run(`dlq move ${group} invoicing`)).toMatchObject({ code: 3 });
    for (const line of ['updateSubGroup -g invoicing', `cloneGroupOffset -s ${group} -d invoicing -t ${topic}`]) await succeeds(line);
    const move = async () => JSON.parse((await run(`dlq move ${group} invoicing --json`)).stdout) as unknown;
    expect([await move(), await move()]).toEqual([{ moved: 2 }, { moved: 0 }]);
    await succeeds(`deleteSubGroup -g ${group}`);

    const { items } = await letters.browse('invoicing');
    const lines = items.map(({ message, state, reason, originTopic }) => `${message.body.toString()} ${state} ${reason} ${originTopic}`);
    expect(lines.toSorted()).toEqual(['1 pending a bug orders', '3 pending a bug orders']);
    await succeeds('dlq resend invoicing');
    const bodies: string[] = [];
    await consume(2, ({ body }) => void bodies.push(body.toString()), { group: 'invoicing', loadBalancing });
    expect(bodies.toSorted()).toEqual(['1', '3']);
  });
});

describe('deleteTopic', () => {
  it('deletes a topic whose messages are consumed', async () => {
    await producer.send({ topic, body: '1' });
    await consume(1);
    await succeeds(`deleteTopic -t ${topic}`);
    expect(await exists(topic)).toBe(false);
  });

  it('deletes a topic that only a broadcasting group reads', async () => {
    await producer.send({ topic, body: '1' });
    const subscriptions = new Map([[topic, '*']]);
    await client.pushConsumer({ group, subscriptions, messageModel: 'BROADCASTING', onMessage: () => undefined }).start();
    await succeeds(`deleteTopic -t ${topic}`);
  });

  it('refuses while a delayed message waits, although another one has been recalled twice', async () => {
    const queue = { topic, brokerName: 'a', queueId: 0 };
    const { recallHandle = '' } = await producer.send({ topic, body: 'recalled', delaySec: 3600 }, { queue });
    await producer.send({ topic, body: 'waits', delaySec: 3600 }, { queue });
    for (let times = 0; times < 2; times++) await producer.recall(topic, recallHandle);
    const timer = () => client.admin().cluster.runtimeInfo(cluster.broker('a').address);
    await eventually('the timer has read the recalls', timer, (info) => info.get('timerOffsetBehind') === '0');
    await eventually(
      'only one is counted',
      () => run(`deleteTopic -t ${topic}`),
      ({ stderr }) => stderr.includes('has 1 delayed message:'),
    );
  });

  it('discards the delayed messages, which no command promises afterwards', async () => {
    const { messageId } = await producer.send({ topic, body: 'level', keys: 'early', delayTimeLevel: 18 });
    const timed = await producer.send({ topic, body: 'timer', keys: 'early', delaySec: 3600 });
    await succeeds(`deleteTopic -t ${topic} --force`);
    const waiting = async () => (await client.admin().delayed.list()).items.map(({ message }) => message.body.toString());
    expect(await waiting()).toEqual([]);
    await succeeds(`updateTopic -t ${topic} -r 1 -w 1`);
    for (const id of [messageId, timed.messageId]) expect((await run(`find ${id}`)).stdout).toContain('discarded');
    expect((await run(`story ${timed.messageId}`)).stdout).toContain('discarded, because its topic was deleted');
    await succeeds(`deleteTopic -t ${topic}`);
    await succeeds(`updateTopic -t ${topic} -r 1 -w 1`);
    await producer.send({ topic, body: 'later', delaySec: 3600 });
    await eventually('the new message waits', waiting, (bodies) => bodies.length > 0);
    expect(await waiting()).toEqual(['later']);
  });

  it('refuses while delayed messages and transactions wait for this topic, unless it is forced', async () => {
    await succeeds('updateTopic -t other');
    await producer.send({ topic, body: 'level', delayTimeLevel: 18 });
    await producer.send({ topic, body: 'timer', delaySec: 3600 });
    const listeners = { default: { executeLocalTransaction: () => 'unknown' as const, checkLocalTransaction: () => 'unknown' as const } };
    const transactions = client.transactionProducer({ group: 'payments', listeners });
    await transactions.start();
    await transactions.sendInTransaction({ topic, body: 'half' }, undefined);
    expect(await run(`deleteTopic -t ${topic}`)).toMatchObject(refusal('1 undecided transaction'));
    await expect(client.admin().topics.delete(topic)).rejects.toThrow('2 delayed messages');
    await succeeds('deleteTopic -t other');
    await succeeds(`deleteTopic -t ${topic} --force`);
    expect(await exists(topic)).toBe(false);
  });
});
