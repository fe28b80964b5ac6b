import type { ConsumerConnection, ConsumerRunningInfo } from 'rocketmq-core/client';
import { isDlqTopic, isScheduledName, versionName } from 'rocketmq-core/internal/protocol';
import { abandonedTransactions } from '../../server/routes/abandoned-transactions.js';
import { problemsOfMember } from '../../server/routes/reported-problems.js';
import { undecidedTransactions } from '../../server/routes/undecided-transactions.js';
import { defineCommand, optional, required, unsupported, type ValuesOf } from '../definition/command.js';
import { NotFound } from '../definition/errors.js';
import type { Session } from '../definition/session.js';
import { address, name } from '../definition/values.js';
import { expiredBacklogs } from './expired-backlogs.js';
import { incompleteReplicas } from './incomplete-replicas.js';
import { askBrokers, findRoute, groupOption, topicOption } from './lookups.js';
import { refusingBrokers } from './refusing-brokers.js';
import { dateOf, placeOf, sortedBy, sortedByName, sortedByQueue } from './rows.js';
import { waitingSlaves } from './waiting-slaves.js';

const consumerOptions = { consumerGroup: groupOption, brokerAddr: optional('b', address, 'query only this broker') };

/** One row for each client, although it has a connection to each broker. */
function clientRows(connections: ConsumerConnection['connectionSet']) {
  const byClient = sortedByName(new Map(connections.map((connection) => [connection.clientId, connection])));
  return [...byClient.values()].map(({ clientId, clientAddr, language, version }) => ({
    clientId,
    address: clientAddr,
    language,
    version: versionName(version),
  }));
}

const subscriptionRows = (subscriptions: Iterable<ConsumerRunningInfo['subscriptionSet'][number]>) =>
  sortedBy(subscriptions, ({ topic }) => topic).map(({ topic, subString }) => ({ topic, expression: subString }));

async function findConsumers({ consumerGroup, brokerAddr }: ValuesOf<typeof consumerOptions>, session: Session) {
  const answers = await askBrokers(session, { brokerAddr }, 'masters', (address) =>
    session.admin.groups.connections(consumerGroup, address),
  );
  const online = answers.find((answer) => answer !== undefined);
  if (online === undefined) throw new NotFound(`group ${consumerGroup} has no online consumers`);
  const { subscriptionTable, consumeType, messageModel, consumeFromWhere } = online;
  const consumers = clientRows(answers.flatMap((answer) => answer?.connectionSet ?? []));
  return { consumers, subscriptions: subscriptionRows(subscriptionTable.values()), consumeType, messageModel, consumeFromWhere };
}

const consumerConnection = defineCommand({
  name: 'consumerConnection',
  summary: 'List the consumers and subscriptions of a group',
  options: consumerOptions,
  run: findConsumers,
});

const statusOf = ({ properties, subscriptionSet, mqTable, mqPopTable, statusTable }: ConsumerRunningInfo) => ({
  properties: sortedByName(properties),
  subscriptions: subscriptionRows(subscriptionSet),
  queues: sortedByQueue(mqTable.map(([queue, state]) => ({ queue, state }))).map(({ queue, state }) => ({
    topic: queue.topic,
    ...placeOf(queue),
    offset: state.commitOffset,
    cached: state.cachedMsgCount,
    locked: state.locked,
    lastConsumed: dateOf(state.lastConsumeTimestamp),
  })),
  ...(mqPopTable.length > 0 && {
    popped: sortedByQueue(mqPopTable.map(([queue, state]) => ({ queue, state }))).map(({ queue, state }) => ({
      topic: queue.topic,
      brokerName: queue.brokerName,
      unacknowledged: state.waitAckCount,
      lastPop: dateOf(state.lastPopTimestamp),
    })),
  }),
  rates: [...sortedByName(statusTable)].map(([topic, rates]) => ({ topic, ...rates })),
});

const consumerStatus = defineCommand({
  name: 'consumerStatus',
  summary: 'Show the settings, queues and rates of running consumers',
  options: {
    ...consumerOptions,
    clientId: optional('i', name, 'show only the consumer with this client id'),
    jstack: unsupported('s', 'Java stack dumps'),
  },
  async run({ clientId: wanted, ...choice }, session) {
    const group = choice.consumerGroup;
    const chosen = (await findConsumers(choice, session)).consumers.filter(({ clientId }) => wanted === undefined || clientId === wanted);
    if (chosen.length === 0) throw new NotFound(`consumer ${wanted} was not found in group ${group}`);
    const consumers = await session.each('consumers', chosen, async ({ clientId, version }) => ({
      clientId,
      version,
      ...statusOf(await session.admin.clients.runningInfo({ group, clientId })),
    }));
    if (wanted !== undefined) return { consumers };
    return { consumers, sameSubscriptions: (await session.admin.members.ofGroup(group)).conflicts.length === 0 };
  },
});

/** An application whose password the brokers refuse drops out of its groups, and can then no longer be asked. A group may also be obsolete. */
async function noteAbsence({ admin, output }: Session, group: string): Promise<void> {
  const { items } = await admin.catalog.progress(group);
  if (items.some(({ queue, offsets }) => !isDlqTopic(queue.topic) && offsets.brokerOffset > offsets.consumerOffset))
    output.note(
      `the group ${group} has waiting messages, but no consumer to ask: if its application is running, check its credentials and its health check`,
    );
}

async function problemRows(session: Session, group: string) {
  const members = session.itemsOf(await session.admin.members.ofGroup(group));
  // The group of a removed schedule may keep its last tick.
  if (members.length === 0 && !isScheduledName(group)) await noteAbsence(session, group);
  return members.flatMap((member) => {
    const { clientId, isUnresponsive } = member;
    if (isUnresponsive) session.fail(`the list is incomplete, because ${clientId} did not respond`, group);
    return problemsOfMember(group, member).map(({ kind, text, key, reason, group: own }) => ({
      kind,
      group: own && group,
      clientId,
      text,
      key,
      reason,
    }));
  });
}

const problems = defineCommand({
  name: 'problems',
  summary:
    'List brokers that refuse messages, the problems that running applications report through their consumers, kept and deleted backlogs, undecided and abandoned transactions, and incomplete or waiting replicas',
  options: { consumerGroup: optional('g', name, 'ask only the consumers of this group') },
  emptyNote: 'no problems were found',
  async run({ consumerGroup }, session) {
    const { catalog } = session.admin;
    const all = async () => session.itemsOf(await catalog.groups()).flatMap(({ group, isSystem }) => (isSystem ? [] : [group]));
    const groups = consumerGroup === undefined ? await all() : [consumerGroup];
    const rows = await session.each('groups', groups, (group) => problemRows(session, group));
    const undecided = consumerGroup === undefined ? session.itemsOf(await undecidedTransactions(session.admin)) : [];
    const abandoned = consumerGroup === undefined ? session.itemsOf(await abandonedTransactions(session.admin)) : [];
    // Each consumer of a process reports the problems that concern the whole application.
    return [
      ...(consumerGroup === undefined ? await refusingBrokers(session) : []),
      ...new Map(rows.flat().map((row) => [JSON.stringify(row), row])).values(),
      ...undecided,
      ...abandoned.map(({ kind, text }) => ({ kind, text })),
      ...(await expiredBacklogs(session, consumerGroup)),
      ...(consumerGroup === undefined ? [...(await incompleteReplicas(session)), ...(await waitingSlaves(session))] : []),
    ];
  },
});

const producerConnection = defineCommand({
  name: 'producerConnection',
  summary: 'List the producers in a producer group',
  options: { producerGroup: required('g', name, 'the producer group'), topic: topicOption },
  async run({ producerGroup, topic }, session) {
    await findRoute(session, topic);
    const found = await session.admin.members.producersOf(topic);
    // The command does not show `lastSentAt`, which is the only value that can be assumed.
    const producers = session
      .itemsOf({ ...found, notices: found.notices?.filter(({ kind }) => kind !== 'assumed') })
      .filter(({ group }) => group === producerGroup);
    if (producers.length === 0) throw new NotFound(`group ${producerGroup} has no online producers`);
    return producers.map(({ clientId, address, language, version }) => ({ clientId, address, language, version }));
  },
});

const producer = defineCommand({
  name: 'producer',
  summary: 'List the producers that are connected to a broker',
  options: { broker: required('b', address, 'the broker address') },
  async run({ broker }, { admin }) {
    return [...sortedByName(await admin.clients.producers(broker))].flatMap(([group, producers]) =>
      producers.map(({ clientId, remoteIP, language, version }) => ({
        group,
        clientId,
        address: remoteIP.replace(/^\//, ''),
        language,
        version: versionName(version),
      })),
    );
  },
});

export const clientCommands = [consumerConnection, consumerStatus, problems, producerConnection, producer];
