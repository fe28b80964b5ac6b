// Reads a store through a broker and a client, both from the given modules.

/** Small files, so that the store has several of each kind. A store is opened with the sizes with which it was written. */
export const STORE_SIZES = {
  mappedFileSizeCommitLog: 8192,
  maxMessageSize: 4096,
  mappedFileSizeConsumeQueue: 20 * 16,
  mappedFileSizeTimerLog: 52 * 20,
  maxHashSlotNum: 64,
  maxIndexNum: 256,
};

/** Runs at the speed of real time, from another date. */
export function clockAt(startMs) {
  const begin = performance.now();
  return {
    now: () => Math.trunc(startMs + performance.now() - begin),
    monotonic: () => performance.now(),
    after: (delayMs, callback) => {
      const timer = setTimeout(callback, delayMs);
      return { cancel: () => clearTimeout(timer) };
    },
    nextTurn: (callback) => void setImmediate(callback),
  };
}

/** `modules`: `client`, `broker` and `namesrv` of rocketmq-core. @returns a running broker on the store, and a client of it */
export async function openStore({ client, broker, namesrv }, storePathRootDir, { clock, config = {} }) {
  const nameServer = new namesrv.NameServer({ config: { listenPort: 0 } });
  await nameServer.start();
  const settings = { ...STORE_SIZES, storePathRootDir, listenPort: 0, namesrvAddr: nameServer.address, ...config };
  const server = new broker.Broker({ config: settings, clock });
  await server.start();
  const instance = new client.ClientInstance({ namesrvAddr: nameServer.address });
  await instance.start();
  const close = async () => {
    await instance.shutdown(1000);
    await server.stop(5000);
    await nameServer.stop(1000);
  };
  return { instance, server, address: server.address, close };
}

const lineOf = ({ queue, queueOffset, body, keys, tags, properties }) =>
  `queue ${queue.queueId} at ${queueOffset}: ${body.toString()}, keys ${keys.join(' ')}, tags ${tags}, number ${properties.get('number')}`;

/** Messages that consumers have before them, by topic and queue. */
export async function messagesOf(instance, topics) {
  const consumer = instance.litePullConsumer({ group: 'observer', autoCommit: false });
  await consumer.start();
  const found = {};
  for (const topic of topics) {
    const queues = await consumer.fetchMessageQueues(topic);
    const counts = await Promise.all(
      queues.map(async (queue) => (await instance.admin().offsets.max(queue)) - (await instance.admin().offsets.min(queue))),
    );
    await consumer.assign(queues);
    for (const queue of queues) await consumer.seekToBegin(queue);
    const messages = [];
    const wanted = counts.reduce((sum, count) => sum + count, 0);
    while (messages.length < wanted) messages.push(...(await consumer.poll(1000)));
    found[topic] = messages.map(lineOf).sort();
  }
  await consumer.shutdown(1000);
  return found;
}

/** Settings and offsets that the broker has kept. */
export async function tablesOf(instance, address) {
  const { topics, groups } = instance.admin();
  const named = ([name]) =>
    !/^(TBW102|SELF_TEST|DefaultCluster|broker-a|BenchmarkTest|OFFSET_MOVED|rmq_|RMQ_|SCHEDULE|CID_|TOOLS|FILTERSRV|observer|.*observer$)/.test(
      name,
    );
  const sorted = (entries) => Object.fromEntries([...entries].filter(named).sort(([a], [b]) => (a < b ? -1 : 1)));
  const progress = {};
  for (const group of ['billing', 'stepping', 'retrying', 'burying'])
    progress[group] = (await groups.progress(group))
      .map(({ queue, offsets }) => `${queue.topic}/${queue.queueId}: ${offsets.consumerOffset} of ${offsets.brokerOffset}`)
      .sort();
  const topicOf = ({ readQueueNums, writeQueueNums, perm, order }) =>
    `${readQueueNums} to read, ${writeQueueNums} to write, permission ${perm}, order ${order}`;
  const groupOf = ({ retryMaxTimes, consumeBroadcastEnable, consumeMessageOrderly }) =>
    `${retryMaxTimes} retries, broadcast ${consumeBroadcastEnable}, order ${consumeMessageOrderly}`;
  return {
    topics: sorted([...(await topics.configs(address))].map(([name, config]) => [name, topicOf(config)])),
    groups: sorted([...(await groups.configs(address))].map(([name, config]) => [name, groupOf(config)])),
    progress,
  };
}

const TWO_HOURS = 7_200_000;
const TOPICS = ['orders', 'steps', 'batches', 'delayed', 'failing', 'paid', '%DLQ%burying'];

/** Opens a store on the day on which it was written, and two hours later, when all delays have passed. */
export async function observeStore(modules, folder, writtenAt) {
  const opened = await openStore(modules, folder, { clock: clockAt(writtenAt) });
  const tables = await tablesOf(opened.instance, opened.address);
  const messages = await messagesOf(opened.instance, TOPICS);
  await opened.close();

  const config = { transactionCheckInterval: 200, transactionTimeOut: 100 };
  const later = await openStore(modules, folder, { clock: clockAt(writtenAt + TWO_HOURS), config });
  const listener = { executeLocalTransaction: () => 'unknown', checkLocalTransaction: () => 'commit' };
  const producer = later.instance.transactionProducer({ group: 'payments', listeners: { payments: listener }, topics: ['paid'] });
  await producer.start();
  const waited = { delayed: 2, paid: 2, '%RETRY%retrying': 1 };
  for (const [topic, count] of Object.entries(waited)) await arrived(later.instance, topic, count);
  const arrivals = await messagesOf(later.instance, Object.keys(waited));
  await later.close();
  return { tables, messages, twoHoursLater: arrivals };
}

/** Resolves when the topic has so many messages. It has no deadline: the test runner sets one. */
async function arrived(instance, topic, count) {
  for (let found = 0; found < count;) {
    const queues = await instance.admin().topics.stats(topic);
    found = queues.reduce((sum, [, { minOffset, maxOffset }]) => sum + maxOffset - minOffset, 0);
    if (found < count) await new Promise((resolve) => setTimeout(resolve, 50));
  }
}
