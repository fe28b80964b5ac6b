import { createHash } from 'node:crypto';
import type { Producer, ReceivedMessage } from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';
import { sharingScenes } from '../client/message-sharing.suite.js';
import { startJavaProxy } from '../kit/java-cluster.js';
import { JavaDriver } from '../kit/java-driver.js';
import { itInLongSet } from '../kit/sizes.js';
import { apacheServers, type Cluster } from './clusters.js';
import { idsRetriesAndReplies } from './ids-retries-replies.suite.js';
import { createTopic, OurClient } from './our-clients.js';

const md5 = (body: Uint8Array): string => createHash('md5').update(body).digest('hex');
const numbered = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, at) => `${prefix}-${at}`);
const lacksPop = { responseCode: 3, message: expect.stringContaining('does not support load balancing by message') as unknown };
const keysOf = (messages: readonly ReceivedMessage[]): string[] => messages.map(({ keys }) => keys.join(' ')).sort();

describe.each(apacheServers)('our client with $title', (server) => {
  let cluster: Cluster;
  let java: JavaDriver;
  let ours: OurClient;
  let producer: Producer;

  beforeAll(async () => {
    cluster = await server.start();
    java = await JavaDriver.start(server.clientVersion, cluster.nameServers);
    await java.producer({ name: 'p', compressOver: 1000 });
    ours = await OurClient.start({ namesrvAddr: cluster.nameServers });
    producer = ours.instance.producer({ group: 'our-producer', sendMsgTimeoutMs: 20_000, compressMsgBodyOverHowmuch: 1000 });
    await producer.start();
  }, 240_000);

  afterAll(async () => {
    await ours.stop();
    await java.stop();
    await cluster.stop();
  }, 240_000);

  it('keeps the id of each message that the outbox relay sends in one request', async () => {
    const [topic, ids] = ['together', ['A', 'B', 'C'].map((digit) => digit.repeat(32))];
    await producer.sendTogether(
      ids.map((messageId) => ({ message: { topic, body: messageId }, messageId })),
      { shardingKey: 'order 7' },
    );
    await java.routed(topic);
    await java.consumer({ name: topic, group: topic, topic });
    await java.until('all received', () => java.received(topic).length >= ids.length);
    expect(
      java
        .received(topic)
        .map(({ msgId }) => msgId)
        .sort(),
    ).toEqual(ids);
  });

  idsRetriesAndReplies(server, () => ({ cluster, ours, producer }));

  it('sends in every way, and a Java consumer receives all as it was sent', async () => {
    const topic = 'from-ours';
    const message = (key: string, size = 0) => ({
      topic,
      tags: 'A',
      keys: key,
      body: key.padEnd(size),
      properties: { colour: 'grün', 'a b=c': '\t1 2' },
    });
    const sync = [];
    for (const key of numbered('sync', 20)) sync.push(await producer.send(message(key)));
    const async = await Promise.all(numbered('async', 50).map((key) => producer.send(message(key))));
    const big = await Promise.all(numbered('big', 2).map((key) => producer.send(message(key, 100_000))));
    const batch = await producer.sendBatch(numbered('batch', 30).map((key) => message(key)));
    for (const key of numbered('oneway', 20)) await producer.sendOneway(message(key));
    const chosen = await Promise.all(
      numbered('chosen', 5).map((key) => producer.send(message(key), { selector: (queues) => queues[2] ?? fail() })),
    );
    expect(chosen.map(({ queue }) => queue.queueId)).toEqual([2, 2, 2, 2, 2]);

    await java.routed(topic);
    await java.consumer({ name: 'c', group: 'java-group', topic });
    await java.until('all received', () => java.received('c').length >= 127);
    const received = new Map(java.received('c').map((one) => [one.keys, one]));
    const keys = [
      ...numbered('sync', 20),
      ...numbered('async', 50),
      ...numbered('big', 2),
      ...numbered('batch', 30),
      ...numbered('oneway', 20),
      ...numbered('chosen', 5),
    ];
    expect([...received.keys()].sort()).toEqual(keys.sort());
    for (const [key = '', one] of received) {
      const body = Buffer.from(key.padEnd(key.startsWith('big') ? 100_000 : 0));
      expect(one).toMatchObject({
        tags: 'A',
        bodyLength: body.length,
        bodyMd5: md5(body),
        properties: { colour: 'grün', 'a b=c': '\t1 2' },
      });
    }
    const results = [...sync, ...async, ...big, ...chosen];
    const resultKeys = [...numbered('sync', 20), ...numbered('async', 50), ...numbered('big', 2), ...numbered('chosen', 5)];
    for (const [at, { status, messageId, queue, queueOffset }] of results.entries()) {
      expect(status).toBe('SEND_OK');
      expect(received.get(resultKeys[at])).toMatchObject({ msgId: messageId, queueId: queue.queueId, queueOffset });
    }
    for (const [at, item] of batch.entries()) {
      if (!item.sent) throw item.error;
      const { messageId, queueOffset, queue } = item.result;
      expect(received.get(`batch-${at}`)).toMatchObject({ msgId: messageId, queueId: queue.queueId, queueOffset });
    }
    await java.stopConsumer('c');
  }, 240_000);

  it('receives what Java sent, as it was sent', async () => {
    const topic = 'from-java';
    const common = { name: 'p', topic, tags: 'A,B', properties: { colour: 'grün' } };
    const { results } = await java.send({ ...common, prefix: 'sync', count: 30 });
    await java.send({ ...common, mode: 'async', prefix: 'async', count: 30 });
    await java.send({ ...common, mode: 'batch', prefix: 'batch', count: 10 });
    await java.send({ ...common, mode: 'sync', prefix: 'big', count: 2, size: 100_000 });
    await java.routed(topic);
    const { consumer, received } = await ours.consumer({ group: 'our-group', topic });
    await ours.until('all received', () => received.length >= 72);
    expect(keysOf(received)).toEqual(
      [...numbered('sync', 30), ...numbered('async', 30), ...numbered('batch', 10), ...numbered('big', 2)].sort(),
    );
    for (const message of received) {
      const [key = ''] = message.keys;
      expect(message.body.toString()).toBe(key.padEnd(key.startsWith('big') ? 100_000 : 0));
      expect(message.tags).toBe(Number(key.split('-')[1]) % 2 === 0 ? 'A' : 'B');
      expect(message.properties.get('colour')).toBe('grün');
      expect(message.reconsumeTimes).toBe(0);
    }
    for (const { keys, msgId, queueId, queueOffset } of results) {
      expect(received.find((message) => message.keys[0] === keys)).toMatchObject({ messageId: msgId, queueOffset, queue: { queueId } });
    }
    await consumer.shutdown();
    // What was committed at the end is where the next one begins. An Apache broker may let the offset that came with the last pull overtake that of
    // the end: of one queue or another some messages are seen again.
    const again = await ours.consumer({ group: 'our-group', topic });
    await java.send({ ...common, prefix: 'more', count: 8 });
    const isComplete = () => numbered('more', 8).every((key) => again.received.some(({ keys }) => keys[0] === key));
    await ours.until('the new ones', isComplete);
    expect(again.received.length).toBeLessThan(72);
    await again.consumer.shutdown();
  }, 240_000);

  // A broker of 4.9 lacks the timer and several requests, for which the client has other ways.

  it('receives the first message of a topic that did not exist when its consumer started', async () => {
    const topic = 'appears';
    const patient = await OurClient.start({ namesrvAddr: cluster.nameServers, pollNameServerIntervalMs: 600_000 });
    const { received } = await patient.consumer({ group: 'appears-group', topic, rebalanceIntervalMs: 600_000 });
    await producer.send({ topic, keys: 'first', body: 'first' });
    await patient.until('the first message', () => received.length > 0);
    expect(keysOf(received)).toEqual(['first']);
    await patient.stop();
  }, 240_000);

  it('filters by tag', async () => {
    const topic = 'tags';
    await java.send({ name: 'p', topic, prefix: 'tagged', count: 30, tags: 'A,B,C' });
    await java.routed(topic);
    const { consumer, received } = await ours.consumer({ group: 'tag-group', topic, expression: 'A || C' });
    await ours.until('all received', () => received.length >= 20);
    await java.send({ name: 'p', topic, prefix: 'late', count: 2, tags: 'B,A' });
    await ours.until('the late one', () => received.length >= 21);
    expect(new Set(received.map(({ tags }) => tags))).toEqual(new Set(['A', 'C']));
    await consumer.shutdown();
  }, 240_000);

  it('delivers again what the listener refused', async () => {
    const topic = 'refused';
    await createTopic(cluster.nameServers, topic);
    const { consumer, received } = await ours.consumer({
      group: 'refused-group',
      topic,
      refuse: ({ reconsumeTimes }) => reconsumeTimes === 0,
    });
    await producer.send({ topic, keys: 'again', body: 'again' });
    await ours.until('the second delivery', () => received.length >= 2, 90_000);
    expect(received.map(({ topic, keys, reconsumeTimes, body }) => ({ topic, keys, reconsumeTimes, body: body.toString() }))).toEqual(
      [0, 1].map((reconsumeTimes) => ({ topic, keys: ['again'], reconsumeTimes, body: 'again' })),
    );
    expect(received[1]?.messageId).toBe(received[0]?.messageId);
    await consumer.shutdown();
  }, 240_000);

  it('splits a batch that is too large for the broker', async () => {
    const generous = ours.instance.producer({ group: 'generous', sendMsgTimeoutMs: 20_000, maxMessageSize: 8 * 1024 * 1024 });
    await generous.start();
    const results = await generous.sendBatch(numbered('large', 6).map((keys) => ({ topic: 'large', keys, body: 'x'.repeat(800_000) })));
    expect(results.filter(({ sent }) => !sent)).toEqual([]);
  }, 240_000);

  // A broker of 4.9 lacks the timer and several requests, for which the client has other ways.
  if (server.clientVersion === '4.9.8') {
    it('moves a stopped group only back without force, and deletes its offsets with it', async () => {
      const { offsets, groups, catalog, topics } = ours.instance.admin();
      const brokerName = (await topics.route('tags'))?.queueDatas[0]?.brokerName ?? '';
      const queue = { topic: 'tags', brokerName, queueId: 0 };
      await groups.createOrUpdate({ groupName: 'stopped' });
      for (const queueId of [0, 1, 2, 3]) await offsets.commit('stopped', { ...queue, queueId }, 1);
      await offsets.reset('stopped', 'tags', { force: false });
      expect(await offsets.consumerOffset('stopped', queue)).toBe(1);
      await expect(offsets.search(queue, 0, { boundary: 'UPPER' })).rejects.toThrow('does not support offset lookup');
      await groups.delete('stopped', { cleanOffset: true });
      expect((await catalog.progress('stopped')).items).toEqual([]);
    }, 240_000);

    it('refuses to start a consumer that shares messages', async () => {
      await expect(ours.consumer({ group: 'sharing', topic: 'tags', loadBalancing: 'message' })).rejects.toMatchObject(lacksPop);
    }, 240_000);

    it('refuses a delay that the broker would ignore', async () => {
      const problem = expect.stringContaining('has no timer support and would deliver the message immediately');
      await expect(producer.send({ topic: 'tags', body: 'x', delayMs: 90_000 })).rejects.toMatchObject({ message: problem });
    }, 240_000);
  } else {
    // 4.9 has no such topics.
    it('receives the messages of a batch that is stored as one record, and one of them again', async () => {
      const topic = 'batch-records';
      await createTopic(cluster.nameServers, topic, new Map([['+queue.type', 'BatchCQ']]));
      const { consumer, received } = await ours.consumer({
        group: 'batch-group',
        topic,
        refuse: ({ keys, reconsumeTimes }) => keys[0] === 'batch-1' && reconsumeTimes === 0,
      });
      await java.send({ name: 'p', topic, mode: 'batch', prefix: 'batch', count: 5 });
      await ours.until('the second delivery', () => received.length >= 6, 90_000);
      expect(keysOf(received)).toEqual([...numbered('batch', 5), 'batch-1'].sort());
      const firsts = received.filter(({ reconsumeTimes }) => reconsumeTimes === 0);
      expect(firsts.map(({ queueOffset, body }) => `${queueOffset} ${body.toString()}`)).toEqual(
        [0, 1, 2, 3, 4].map((at) => `${at} batch-${at}`),
      );
      await consumer.shutdown();

      const { queue } = firsts[0] ?? fail();
      const reader = ours.instance.litePullConsumer({ group: 'batch-reader', autoCommit: false });
      await reader.assign([queue]);
      await reader.start();
      await reader.seek(queue, 3);
      expect(keysOf(await reader.poll(60_000))).toEqual(['batch-3', 'batch-4']);
      await reader.shutdown();
    }, 240_000);
  }

  it('shares the queues of a group with Java and takes them over', async () => {
    const topic = 'shared';
    const group = 'shared-group';
    await createTopic(cluster.nameServers, topic);
    const others = await Promise.all([
      OurClient.start({ namesrvAddr: cluster.nameServers }),
      OurClient.start({ namesrvAddr: cluster.nameServers }),
    ]);
    const lists = await Promise.all(others.map((client) => client.consumer({ group, topic })));
    await java.consumer({ name: 'member', group, topic });
    const byMember = (prefix: string): { key: string; queueId: number }[][] =>
      [
        ...lists.map(({ received }) => received.map(({ keys, queue }) => ({ key: keys[0] ?? '', queueId: queue.queueId }))),
        java.received('member').map(({ keys = '', queueId }) => ({ key: keys, queueId })),
      ].map((messages) => messages.filter(({ key }) => key.startsWith(`${prefix}-`)));
    const complete = (prefix: string, count: number) => () =>
      new Set(
        byMember(prefix)
          .flat()
          .map(({ key }) => key),
      ).size === count;
    const send = async (prefix: string, count: number): Promise<void> => {
      for (const key of numbered(prefix, count)) await producer.send({ topic, keys: key, body: key });
      const watching = [
        ...others.map((client) => client.until(prefix, complete(prefix, count))),
        java.until(prefix, complete(prefix, count)),
      ];
      await Promise.race(watching.map((one) => one.catch(() => new Promise<void>(() => undefined))));
    };
    // While the queues change hands a message may be seen twice, or all of them by one member: rounds are sent until one is shared as it should be.
    const isShared = (prefix: string, count: number): boolean => {
      const members = byMember(prefix);
      const queues = members.flatMap((messages) => [...new Set(messages.map(({ queueId }) => queueId))]);
      return members.every(({ length }) => length > 0) && members.flat().length === count && queues.sort().join() === '0,1,2,3';
    };
    let rounds = 0;
    do await send(`round-${rounds}`, 40);
    while (!isShared(`round-${rounds}`, 40) && ++rounds < 50);
    expect(rounds).toBeLessThan(50);
    await others[1].stop();
    await java.stopConsumer('member');
    await send('alone', 8);
    expect(new Set(byMember('alone')[0]?.map(({ key }) => key)).size).toBe(8);
    await others[0].stop();
  }, 240_000);

  it('administers topics and reads the state of the broker', async () => {
    const { topics, groups, cluster: clusterAdmin } = ours.instance.admin();
    const topic = 'administered';
    await topics.createOrUpdate({ topic, readQueueNums: 6, writeQueueNums: 3 }, 'all', { timeoutMs: 60_000 });
    // 4.9 does not know the request for one topic's settings.
    const settings = (await topics.configs(cluster.brokerAddress)).get(topic);
    expect(settings).toMatchObject({
      topicName: topic,
      readQueueNums: 6,
      writeQueueNums: 3,
      perm: 6,
    });
    await java.routed(topic);
    await eventually(
      'the new topic in the list',
      () => topics.list(),
      (names) => names.includes(topic),
    );
    for (const key of numbered('stat', 9)) await producer.send({ topic, body: key });
    // 4.9 leaves out the queues that are only read.
    const written = await eventually(
      'all in the queues',
      async () => (await topics.stats(topic)).filter(([{ queueId }]) => queueId < 3).sort(([a], [b]) => a.queueId - b.queueId),
      (rows) => rows.reduce((sum, [, { maxOffset }]) => sum + maxOffset, 0) >= 9,
    );
    expect(written.map(([{ queueId }, { minOffset, maxOffset }]) => ({ queueId, minOffset, maxOffset }))).toEqual(
      [0, 1, 2].map((queueId) => ({ queueId, minOffset: 0, maxOffset: 3 })),
    );
    const info = await clusterAdmin.info();
    expect(info.brokerAddrTable.get('broker-a')).toMatchObject({ cluster: 'DefaultCluster', brokerName: 'broker-a' });
    expect((await clusterAdmin.runtimeInfo(cluster.brokerAddress)).get('brokerVersionDesc')).toMatch(/^V\d/);
    expect(await clusterAdmin.brokerConfig(cluster.brokerAddress)).toContain('brokerName=broker-a');
    const progress = await groups.progress('tag-group', 'tags');
    expect(progress.map(({ queue }) => queue.queueId).sort()).toEqual([0, 1, 2, 3]);
    expect(progress.reduce((sum, { offsets }) => sum + offsets.brokerOffset, 0)).toBe(32);
    await topics.delete(topic, 'all', { force: true });
    await eventually(
      'the list without the topic',
      () => topics.list(),
      (names) => !names.includes(topic),
    );
  }, 240_000);

  if (server.title === 'Apache 5.5.1') {
    // All at once, because each waits seconds for Apache's redeliveries.
    it('serves consumers that share messages', async () => {
      await Promise.all(sharingScenes.map(({ play }) => play({ namesrvAddr: cluster.nameServers })));
    }, 240_000);

    itInLongSet(
      'sends with a sharding key, and FIFO messages, through a proxy',
      async () => {
        const proxy = await startJavaProxy({ version: '5.5.1', nameServers: cluster.nameServers });
        try {
          for (const type of ['NORMAL', 'FIFO'])
            await createTopic(cluster.nameServers, `proxied-${type}`, new Map([['+message.type', type]]));
          const client = await OurClient.start({ namesrvAddr: proxy.address });
          const { received } = await client.consumer({ group: 'proxied-group', topic: 'proxied-NORMAL' });
          for (const [type, fifoShardingKey] of [
            ['NORMAL', false],
            ['FIFO', true],
          ] as const) {
            const sharding = client.instance.producer({ group: `sharding-${type}`, sendMsgTimeoutMs: 20_000, fifoShardingKey });
            await sharding.start();
            const send = () => sharding.send({ topic: `proxied-${type}`, keys: type, body: 'x' }, { shardingKey: 'order 7' });
            const [first, second] = [await send(), await send()];
            expect(second).toMatchObject({ status: 'SEND_OK', queue: first.queue, queueOffset: first.queueOffset + 1 });
            const batch = ['a', 'b'].map((body) => ({ topic: `proxied-${type}`, body }));
            expect(await sharding.sendBatch(batch, { shardingKey: 'order 7' })).toMatchObject([{ sent: true }, { sent: true }]);
          }
          await expect(client.instance.admin().offsets.reset('proxied-group', 'proxied-NORMAL')).rejects.toThrow('proxy');
          const sharing = client.consumer({ group: 'proxied-sharing', topic: 'proxied-NORMAL', loadBalancing: 'message' });
          await expect(sharing).rejects.toMatchObject(lacksPop);
          await client.until('both normal messages', () => received.length >= 2);
          await client.stop();
        } finally {
          await proxy.kill();
        }
      },
      240_000,
    );
  }

  // An Apache broker takes ten seconds and more to end.
  itInLongSet(
    'keeps its promises while the broker is restarted',
    async () => {
      const topic = 'restarted';
      await createTopic(cluster.nameServers, topic);
      const { consumer, received } = await ours.consumer({ group: 'restarted-group', topic });
      const acknowledged = new Map<string, string>();
      const sending = { on: true };
      const sender = (async () => {
        for (let number = 0; sending.on; number++) {
          const key = `restarted-${number}`;
          const sent = await producer.send({ topic, keys: key, body: key }).catch(() => undefined);
          if (sent !== undefined) acknowledged.set(key, `${sent.queue.queueId}:${sent.queueOffset}`);
          await new Promise((resolve) => setTimeout(resolve, sent === undefined ? 50 : 5));
        }
      })();
      await ours.until('the first messages', () => received.length >= 50);
      await cluster.restartBroker();
      const before = acknowledged.size;
      await ours.until('messages after the restart', () => acknowledged.size >= before + 50);
      sending.on = false;
      await sender;
      const seen = new Set<string>();
      const missing = (): string[] => {
        for (const { keys } of received.splice(0)) seen.add(keys[0] ?? '');
        return [...acknowledged].flatMap(([key, place]) => (seen.has(key) ? [] : [`${key} at ${place}`]));
      };
      await ours.until('every acknowledged message', () => missing().length === 0).catch(() => undefined);
      expect(missing()).toEqual([]);
      await consumer.shutdown();
    },
    240_000,
  );
});

function fail(): never {
  throw new Error('no such queue');
}
