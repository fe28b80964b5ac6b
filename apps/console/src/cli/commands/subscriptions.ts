import { defineCommand, optional } from '../definition/command.js';
import { name } from '../definition/values.js';
import { changeBrokers, groupOption, targetOptions, topicOption } from './lookups.js';

const listSubscriptions = defineCommand({
  name: 'listSubscriptions',
  summary: 'List the topics whose messages the brokers keep for each group, and whether the group still reads them',
  options: { groupName: optional('g', name, 'show only this consumer group') },
  emptyNote: 'no subscriptions were found',
  async run({ groupName }, session) {
    const rows = session.itemsOf(await session.admin.subscriptions.list({ group: groupName }));
    return rows
      .map(({ group, topic, brokerName, state, lag }) => ({ group, topic, brokerName, state, lag }))
      .sort((a, b) => a.group.localeCompare(b.group) || a.topic.localeCompare(b.topic));
  },
});

const removeSubscription = defineCommand({
  name: 'removeSubscription',
  summary: "Remove a group's subscription to a topic and its offsets there, so that the topic's messages no longer wait for the group",
  options: { groupName: groupOption, topicName: topicOption, ...targetOptions },
  async run({ groupName, topicName, ...named }, session) {
    const rows = await changeBrokers(session, named, 'masters', async (address) => {
      const lag = await session.admin.subscriptions.remove(groupName, topicName, { target: { address } });
      return lag === undefined ? { group: groupName, notFound: topicName } : { group: groupName, removed: topicName, lag };
    });
    if (!session.hasFailures && rows.every((row) => row.notFound !== undefined))
      session.output.note(
        `the group ${groupName} has no subscription to ${topicName}: "rocketmq group subscriptions" lists those that exist`,
      );
    return rows;
  },
});

export const subscriptionCommands = [listSubscriptions, removeSubscription];
