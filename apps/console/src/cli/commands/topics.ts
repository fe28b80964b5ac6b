import { backlogOf, topicKind } from 'rocketmq-core/internal/client';
import { isDlqTopic, isRetryTopic } from 'rocketmq-core/internal/protocol';
import { defineCommand, flag, optional } from '../definition/command.js';
import type { Session } from '../definition/session.js';
import { name } from '../definition/values.js';
import { warnOfStopped } from './absent-brokers.js';
import { clusterOption, findQueues, findRoute, findListedScope, topicOption } from './lookups.js';
import { dateOf, placeOf, sortedBy, sumOf } from './rows.js';

/** Without the retry and dead-letter topics of groups. */
async function ordinaryTopics({ admin }: Session): Promise<string[]> {
  return (await admin.topics.list()).filter((topic) => !isRetryTopic(topic) && !isDlqTopic(topic)).sort();
}

const internalOption = flag('', 'include internal topics, which are hidden by default when the output is a terminal');

/** Scripts get all topics. */
async function shownTopics({ admin, output }: Session, topics: readonly string[], withInternal = false): Promise<readonly string[]> {
  if (withInternal || !output.isInteractive) return topics;
  const brokers = await admin.cluster.brokers();
  const shown = topics.filter((topic) => topicKind(topic, brokers) === 'normal');
  if (shown.length < topics.length) output.note(`${topics.length - shown.length} internal topics are hidden; use --internal to show them`);
  return shown;
}

async function clustersOf(session: Session, topic: string) {
  return [...new Set((await findRoute(session, topic)).brokerDatas.map(({ cluster }) => cluster))].sort();
}

const topicList = defineCommand({
  name: 'topicList',
  summary: 'List the topics',
  options: { clusterModel: flag('c', 'also show the clusters and consumer groups of each topic'), internal: internalOption },
  async run({ clusterModel, internal }, session) {
    if (!clusterModel) return shownTopics(session, (await session.admin.topics.list()).toSorted(), internal);
    return session.each('topics', await shownTopics(session, await ordinaryTopics(session), internal), async (topic) => ({
      clusters: await clustersOf(session, topic),
      topic,
      groups: (await session.admin.topics.groups(topic)).toSorted(),
    }));
  },
});

const topicRoute = defineCommand({
  name: 'topicRoute',
  summary: 'Show the brokers and queue counts of a topic',
  options: { topic: topicOption, list: flag('l', 'print the route as a table with one row per broker') },
  async run({ topic, list }, session) {
    const { brokerDatas, queueDatas, orderTopicConf } = await findRoute(session, topic);
    warnOfStopped(session, await findListedScope(session, {}, topic));
    if (!list) return { orderTopicConf, brokerDatas, queueDatas };
    return sortedBy(queueDatas, ({ brokerName }) => brokerName).map(({ brokerName, readQueueNums, writeQueueNums, perm }) => {
      const broker = brokerDatas.find((data) => data.brokerName === brokerName);
      const addresses = [...(broker?.brokerAddrs ?? [])].map(([id, address]) => `${id}=${address}`);
      return { cluster: broker?.cluster, brokerName, addresses, readQueueNums, writeQueueNums, perm };
    });
  },
});

const topicStatus = defineCommand({
  name: 'topicStatus',
  summary: 'Show the offset range of each queue in a topic',
  options: { topic: topicOption, cluster: clusterOption },
  async run(choice, session) {
    return (await findQueues(session, choice)).map(({ queue, minOffset, maxOffset, lastUpdateTimestamp }) => ({
      ...placeOf(queue),
      minOffset,
      maxOffset,
      lastUpdated: dateOf(lastUpdateTimestamp),
    }));
  },
});

const topicClusterList = defineCommand({
  name: 'topicClusterList',
  summary: 'List the clusters that host a topic',
  options: { topic: topicOption },
  async run({ topic }, session) {
    const clusters = await clustersOf(session, topic);
    warnOfStopped(session, await findListedScope(session, {}, topic));
    return clusters;
  },
});

async function trafficOf(session: Session, topic: string) {
  const { topics, figures, catalog } = session.admin;
  const addresses = await topics.brokersOf(topic);
  const counter = async (name: string, key: string) => {
    const stats = await Promise.all(addresses.map((address) => figures.stats(address, { name, key })));
    const counted = stats.filter((data) => data !== undefined);
    return {
      tps: sumOf(counted, ({ statsMinute }) => statsMinute?.tps ?? 0),
      // The longer windows of a young broker are still empty. As Java: StatsAllSubCommand.compute24HourSum.
      day: sumOf(counted, ({ statsDay, statsHour, statsMinute }) => statsDay?.sum || statsHour?.sum || statsMinute?.sum || 0),
    };
  };
  const put = await counter('TOPIC_PUT_NUMS', topic);
  const unconsumed = { topic, group: undefined, lag: 0, inTps: put.tps, outTps: 0, inLastDay: put.day, outLastDay: 0 };
  const rows = [];
  for (const group of (await topics.groups(topic)).toSorted()) {
    const got = await counter('GROUP_GET_NUMS', `${topic}@${group}`);
    const lag = sumOf(session.itemsOf(await catalog.progress(group, { topic })), ({ offsets }) => backlogOf(offsets).lag);
    rows.push({ ...unconsumed, group, lag, outTps: got.tps, outLastDay: got.day });
  }
  return rows.length > 0 ? rows : [unconsumed];
}

const statsAll = defineCommand({
  name: 'statsAll',
  summary: 'Show throughput and lag by topic and consumer group',
  options: {
    topic: optional('t', name, 'show only this topic'),
    activeTopic: flag('a', 'show only topics with traffic in the last 24 hours'),
    internal: internalOption,
  },
  async run({ topic, activeTopic, internal }, session) {
    if (topic !== undefined) await findRoute(session, topic);
    const rows = await session.each(
      'topics',
      topic === undefined ? await shownTopics(session, await ordinaryTopics(session), internal) : [topic],
      (one) => trafficOf(session, one),
    );
    return rows.flat().filter(({ inLastDay, outLastDay }) => !activeTopic || inLastDay + outLastDay > 0);
  },
});

export const topicCommands = [topicList, topicRoute, topicStatus, topicClusterList, statsAll];
