import { type BrokerNode, type ClusterResult, isOperationFailed } from 'rocketmq-core/client';
import { acrossBrokers, topicKind } from 'rocketmq-core/internal/client';
import { isDlqTopic, isRetryTopic } from 'rocketmq-core/internal/protocol';
import { sleep, SystemClock } from 'rocketmq-core/internal/runtime';
import type { PendingList, TopicKind, TopicOnBroker, TopicRow } from '../../api/index.js';
import { ApiError, complete, problemsOf } from '../api-error.js';
import { rounded } from '../cluster/broker-monitor.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { ttlBySize } from '../cluster/read-cache.js';
import type { Handlers } from './handlers.js';

const TTL_MS_PER_TOPIC = 3;
const REGISTRATION_POLLS = 30;
const REGISTRATION_PAUSE_MS = 100;

const noTopic = (topic: string) => new ApiError('not-found', `topic ${topic} was not found on any running broker`, 'topic');

/** @returns the names of the topic's brokers @throws ApiError `not-found`; OperationFailed if only stopped brokers have it */
export async function requireTopic({ admin }: ClusterView, topic: string): Promise<string[]> {
  const scope = await admin.cluster.scope({ topic });
  if (scope.readers.length > 0) return scope.readers.map(({ brokerName }) => brokerName);
  scope.assertPresent();
  throw noTopic(topic);
}

async function kindOf({ brokers }: ClusterView, topic: string): Promise<TopicKind> {
  return topicKind(topic, await brokers.registered());
}

interface TopicListing extends Pick<ClusterResult<unknown>, 'failures'> {
  readonly topics: readonly TopicRow[];
}

/** `topics.list` fails if it has to ask the brokers and one of them does not answer. The page then shows the topics of the others. */
async function listTopics({ admin, brokers }: ClusterView): Promise<TopicListing> {
  const nodes = await brokers.registered();
  const { items, failures } = await admin.topics.list().then(
    (names) => ({ items: names, failures: [] }),
    async (error: unknown) => {
      if (!isOperationFailed(error)) throw error;
      const found = await admin.catalog.topics();
      return { ...found, items: (found.items.length > 0 ? found : complete(found)).items.map(({ topic }) => topic) };
    },
  );
  return { topics: items.toSorted().map((topic) => ({ topic, kind: topicKind(topic, nodes) })), failures };
}

export const allTopics = (view: ClusterView): Promise<TopicListing> =>
  view.cache.read(
    'topics',
    () => listTopics(view),
    ({ topics }) => ttlBySize(topics.length, TTL_MS_PER_TOPIC),
  );

/** @param names default: all @throws ApiError when one of them has no master */
async function requireMasters({ brokers }: ClusterView, names: readonly string[] | undefined): Promise<readonly BrokerNode[]> {
  const masters = (await brokers.masters()).filter(({ brokerName }) => names?.includes(brokerName) ?? true);
  const missing = names?.find((name) => !masters.some(({ brokerName }) => brokerName === name));
  if (missing !== undefined) throw new ApiError('not-found', `no master is registered for ${missing}`, 'brokerNames');
  if (masters.length === 0) throw new ApiError('broker-unreachable', 'no master is registered with the name servers');
  return masters;
}

function configsOf({ admin }: ClusterView, topic: string, brokers: readonly BrokerNode[]) {
  return acrossBrokers(brokers, async (broker) => {
    const config = await admin.topics.config(topic, broker.address);
    return config === undefined ? [] : [{ ...broker, ...config }];
  });
}

async function inRateOf({ admin }: ClusterView, topic: string, brokers: readonly BrokerNode[]): Promise<number | undefined> {
  const { items, failures } = await acrossBrokers(brokers, async ({ address }) => [
    (await admin.figures.stats(address, { name: 'TOPIC_PUT_NUMS', key: topic }))?.statsMinute?.tps ?? 0,
  ]);
  return failures.length > 0 ? undefined : rounded(items.reduce((sum, rate) => sum + rate, 0));
}

/** A broker confirms a topic before it registers it, and the page opens the topic at once. */
async function awaitRegistration({ admin, connection }: ClusterView, topic: string, brokerCount: number): Promise<void> {
  const { clock = new SystemClock() } = connection;
  for (let poll = 0; poll < REGISTRATION_POLLS && (await admin.topics.brokersOf(topic)).length < brokerCount; poll++) {
    await sleep(clock, REGISTRATION_PAUSE_MS);
  }
}

type QueueCounts = Pick<TopicOnBroker, 'readQueueNums' | 'writeQueueNums'>;

/** Fills in an omitted number of read queues, so that every queue that is or was writable stays readable. */
function withReadQueues<S extends { readQueueNums?: number | undefined; writeQueueNums: number }>(settings: S, current?: QueueCounts) {
  const { writeQueueNums, readQueueNums = Math.max(writeQueueNums, current?.readQueueNums ?? 0, current?.writeQueueNums ?? 0) } = settings;
  return { ...settings, readQueueNums };
}

/** @throws OperationFailed if a broker is absent, because its messages could then not be counted */
export async function allMasters({ admin }: ClusterView, topic?: string): Promise<string[]> {
  const scope = await admin.cluster.scope({ topic });
  scope.assertPresent();
  return scope.masters.map(({ address }) => address);
}

export const topicHandlers = {
  async 'GET topics'(_, view) {
    const listed = await allTopics(view);
    return { topics: listed.topics, problems: problemsOf(listed) };
  },

  'GET topic': ({ topic }, view) =>
    view.cache.read(`topic ${topic}`, async () => {
      const { catalog, topics } = view.admin;
      const names = await requireTopic(view, topic);
      const brokers = (await view.brokers.onePerSet()).filter(({ brokerName }) => names.includes(brokerName));
      const [configs, queues, groups, inRate] = await Promise.all([
        configsOf(view, topic, brokers),
        catalog.queues(topic),
        acrossBrokers(brokers, ({ address }) => topics.groupsAt(topic, address)),
        inRateOf(view, topic, brokers),
      ]);
      return {
        topic,
        kind: await kindOf(view, topic),
        brokers: configs.items.map(({ brokerName, readQueueNums, writeQueueNums, perm, attributes }) => ({
          brokerName,
          readQueueNums,
          writeQueueNums,
          perm,
          messageType: attributes.get('message.type'),
        })),
        queues: queues.items.map(({ queue: { brokerName, queueId }, minOffset, maxOffset, lastUpdateTimestamp }) => ({
          brokerName,
          queueId,
          minOffset,
          maxOffset,
          lastStoredAt: lastUpdateTimestamp > 0 ? lastUpdateTimestamp : undefined,
        })),
        messages: queues.items.reduce((sum, { minOffset, maxOffset }) => sum + maxOffset - minOffset, 0),
        inRate,
        groups: [...new Set(groups.items)].sort(),
        problems: problemsOf(configs, queues, groups),
      };
    }),

  async 'GET topic/producers'({ topic }, { admin, cache }) {
    const found = await cache.read(`producers ${topic}`, () => admin.members.producersOf(topic));
    // The page does not show when a producer last sent, which is all that a notice can concern.
    return {
      producers: found.items.map(({ language = '', ...producer }) => ({ ...producer, language })),
      problems: problemsOf({ failures: found.failures }),
    };
  },

  async 'POST topic'({ brokerNames, messageType, ...settings }, view) {
    const { topics } = view.admin;
    const { topic } = settings;
    if (isDlqTopic(topic) || isRetryTopic(topic))
      throw new ApiError('invalid-input', 'names that begin with %DLQ% or %RETRY% are reserved for the topics of consumer groups', 'topic');
    if ((await topics.route(topic)) !== undefined) throw new ApiError('already-exists', `topic ${topic} already exists`, 'topic');
    const masters = await requireMasters(view, brokerNames);
    const attributes = messageType && new Map([['+message.type', messageType]]);
    for (const { address } of masters) await topics.createOrUpdate({ ...withReadQueues(settings), attributes }, { address });
    await awaitRegistration(view, topic, masters.length);
  },

  async 'PUT topic'({ topic, brokerNames, moveKeys, ...changes }, view) {
    const { topics } = view.admin;
    await requireTopic(view, topic);
    const scope = await view.admin.cluster.scope({ topic });
    const masters = await requireMasters(view, brokerNames ?? scope.masters.map(({ brokerName }) => brokerName));
    const configs = complete(await configsOf(view, topic, masters)).items;
    const brokers = new Map(masters.map(({ brokerName }) => [brokerName, changes]));
    const [move] = moveKeys === true ? [] : await view.admin.procedures.keyMoves([{ topic, brokers }]);
    if (move?.breaksOrder === true)
      throw new ApiError(
        'refused',
        `${move.warning}. Stop its producers and wait for its consumers to catch up, or allow the keys to move`,
        'moveKeys',
      );
    for (const { address } of masters) {
      const config = configs.find((one) => one.address === address);
      await topics.createOrUpdate({ topic, ...withReadQueues(changes, config) }, { address });
    }
    if (brokerNames === undefined) scope.assertComplete('save the settings again');
  },

  async 'GET topic/pending'({ topic }, view): Promise<PendingList> {
    const { topics } = view.admin;
    const masters = await allMasters(view, topic);
    return { ...(await topics.pending(topic, masters)), orphaned: await topics.orphaned(topic, masters) };
  },

  async 'DELETE topic'({ topic, force }, view) {
    await requireTopic(view, topic);
    if ((await kindOf(view, topic)) === 'system')
      throw new ApiError('refused', `${topic} is a system topic and cannot be deleted`, 'topic');
    await view.admin.topics.delete(topic, 'all', { force });
  },
} satisfies Partial<Handlers>;
