import { enumeration, list, long, string } from './body-kinds.js';
import { always, defineBody, type BodyOf } from './define-body.js';

/** `active`: a member reads the topic. `dropped`: the group runs without it. `stopped`: the group has no member. `broadcast`: nothing is kept. */
const states = ['active', 'dropped', 'stopped', 'broadcast'] as const;

const SubscriptionRow = defineBody('SubscriptionRow', {
  group: always(string, ''),
  lag: always(long, 0),
  state: always(enumeration(states), 'stopped'),
  topic: always(string, ''),
});
export type SubscriptionRow = BodyOf<typeof SubscriptionRow>;

/** Not in Java. The subscriptions that a broker stores, or the one that it has removed. */
export const SubscriptionList = defineBody('SubscriptionList', { subscriptions: always(list(SubscriptionRow.kind), []) });
