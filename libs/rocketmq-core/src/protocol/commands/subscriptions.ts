// Apache does not have these requests. docs/formats/extensions.md
import { defineCommand, group, optional, required, topic } from '../command.js';
import { RequestCode } from '../request-codes.js';

export const ListSubscriptions = defineCommand({
  code: RequestCode.LIST_SUBSCRIPTIONS,
  name: 'LIST_SUBSCRIPTIONS',
  actions: 'Get',
  request: { consumerGroup: optional(group) },
  response: {},
});

export const RemoveSubscription = defineCommand({
  code: RequestCode.REMOVE_SUBSCRIPTION,
  name: 'REMOVE_SUBSCRIPTION',
  actions: 'Update',
  request: { consumerGroup: required(group), topic: required(topic) },
  response: {},
});
