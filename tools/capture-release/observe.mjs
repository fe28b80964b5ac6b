// Reads a store through a broker and a client, both from `core`: the modules of a release, or today's.
import { LOGIN, startClient } from './cluster.mjs';
import { letterStatesOf, poppedOf } from './format-3.mjs';
import { firstMemberOf } from './format-5.mjs';
import { effectsOfRoot } from './format-6.mjs';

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

/** @returns a running broker on the store, and a client of it */
export async function openStore(core, storePathRootDir, { clock, credentials, config = {} }) {
  const nameServer = new core.namesrv.NameServer({ config: { listenPort: 0 } });
  await nameServer.start();
  const namesrvAddr = nameServer.address;
  const settings = { ...STORE_SIZES, ...(credentials && LOGIN), storePathRootDir, listenPort: 0, namesrvAddr, ...config };
  const server = new core.broker.Broker({ config: settings, clock });
  await server.start();
  const instance = await startClient(core, { namesrvAddr, credentials });
  const close = async () => {
    await instance.shutdown(1000);
    await server.stop(5000);
    await nameServer.stop(1000);
  };
  await core.testing.eventually(
    'the broker has registered',
    () => instance.admin().cluster.brokers(),
    (brokers) => brokers.length > 0,
  );
  return { instance, namesrvAddr, address: server.address, close };
}

export const lineOf = ({ queue, queueOffset, body, keys, tags, properties }) =>
  `queue ${queue.queueId} at ${queueOffset}: ${body.toString()}, keys ${keys.join(' ')}, tags ${tags}, number ${properties.get('number')}`;

/** Messages that consumers have before them, by topic and queue. */
export async function messagesOf(instance, topics, textOf = lineOf) {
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
    found[topic] = messages.map(textOf).sort();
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
  const sorted = (entries) => withFillersCounted([...entries].filter(named).sort(([a], [b]) => (a < b ? -1 : 1)));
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

/** The rows of `fillTables` are many and alike, so they are counted. */
function withFillersCounted(rows) {
  const counted = {};
  for (const [name, row] of rows) {
    if (name.startsWith('filler-')) counted[`fillers with ${row}`] = (counted[`fillers with ${row}`] ?? 0) + 1;
    else counted[name] = row;
  }
  return counted;
}

/** The users and policies of a broker, and what they let their users do. The passwords are those of `fillUsers`. */
export async function accessOf(core, { instance, namesrvAddr, address }) {
  const admin = instance.admin();
  const users = {};
  for (const { username, userType, userStatus } of await admin.users.list(address)) {
    const user = await startClient(core, { namesrvAddr, credentials: { accessKey: username, secretKey: `secret-of-${username}` } });
    const reads = [];
    for (const topic of ['orders', 'paid', 'steps']) if (await mayRead(core, user, topic, address)) reads.push(topic);
    await user.shutdown(0);
    users[username] = `${userType}, ${userStatus}, reads ${reads.join(' ') || 'nothing'}`;
  }
  const policies = (await admin.acls.list(address)).flatMap(({ subject, policies }) =>
    policies.flatMap(({ policyType, entries }) =>
      entries.map(
        ({ decision, actions, resource, sourceIps }) =>
          `${subject}, ${policyType}: ${decision} ${actions.join(' ')} on ${resource} from ${sourceIps?.join(' ') || 'anywhere'}`,
      ),
    ),
  );
  return { users, policies: policies.sort() };
}

async function mayRead({ client }, user, topic, address) {
  try {
    return (await user.admin().topics.config(topic, address)) !== undefined;
  } catch (error) {
    if (client.isNoPermission(error)) return false;
    throw error;
  }
}

const TWO_HOURS = 7_200_000;
export const TOPICS = ['orders', 'steps', 'batches', 'delayed', 'failing', 'paid', '%DLQ%burying'];

/** Opens a store on the day on which it was written, and two hours later, when all delays have passed. A store with users has `credentials`. */
export async function observeStore(core, folder, { writtenAt, credentials, format, hasMembers }) {
  const opened = await openStore(core, folder, { clock: clockAt(writtenAt), credentials });
  const found = {};
  try {
    found.tables = await tablesOf(opened.instance, opened.address);
    found.messages = await messagesOf(opened.instance, TOPICS);
    if (credentials !== undefined) found.access = await accessOf(core, opened);
    if (format >= 3) found.deadLetters = await letterStatesOf(opened.instance);
    if (format >= 4) found.recreated = await messagesOf(opened.instance, ['recreated']);
    if (format >= 6) found.effectsOfRoot = await effectsOfRoot(core, opened.instance);
    if (hasMembers) found.firstMember = await firstMemberOf(core, opened.instance);
  } finally {
    await opened.close();
  }
  const config = { transactionCheckInterval: 200, transactionTimeOut: 100, transactionCheckMax: 1000 };
  const later = await openStore(core, folder, { clock: clockAt(writtenAt + TWO_HOURS), credentials, config });
  try {
    found.twoHoursLater = await arrivalsOf(core, later.instance);
    if (format >= 3) found.popped = await poppedOf(core, later.instance);
  } finally {
    await later.close();
  }
  return found;
}

/** Waits for the delayed messages, the open transaction and the retry. */
async function arrivalsOf({ testing }, instance) {
  const listener = { executeLocalTransaction: () => 'unknown', checkLocalTransaction: () => 'commit' };
  await instance.transactionProducer({ group: 'payments', listeners: { payments: listener }, topics: ['paid'] }).start();
  const waited = { delayed: 2, paid: 2, '%RETRY%retrying': 1 };
  const countOf = (queues) => queues.reduce((sum, [, { minOffset, maxOffset }]) => sum + maxOffset - minOffset, 0);
  for (const [topic, count] of Object.entries(waited)) {
    const ask = () => instance.admin().topics.stats(topic);
    await testing.eventually(`${topic} has ${count} messages`, ask, (queues) => countOf(queues) >= count);
  }
  const arrived = await messagesOf(instance, Object.keys(waited));
  // Both are overdue at the start, so either the delay level or the timer may deliver first.
  return { ...arrived, delayed: arrived.delayed.map((line) => line.replace(/ at [01]:/, ':')).sort() };
}
