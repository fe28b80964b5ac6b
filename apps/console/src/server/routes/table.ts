import { brokerHandlers } from './brokers.js';
import { deadLetterHandlers } from './dead-letters.js';
import { failureHandlers } from './failures.js';
import { groupHandlers } from './groups.js';
import type { Handlers } from './handlers.js';
import { messageHandlers } from './messages.js';
import { outboxHandlers } from './outbox.js';
import { permissionHandlers } from './permissions.js';
import { subscriptionHandlers } from './subscriptions.js';
import { topicHandlers } from './topics.js';
import { unblockHandlers } from './unblock.js';
import { userHandlers } from './users.js';
import { waitingHandlers } from './waiting.js';

/** Does not compile while a route of the API lacks its handler. */
export const handlers: Handlers = {
  ...brokerHandlers,
  ...topicHandlers,
  ...groupHandlers,
  ...messageHandlers,
  ...failureHandlers,
  ...deadLetterHandlers,
  ...waitingHandlers,
  ...outboxHandlers,
  ...unblockHandlers,
  ...subscriptionHandlers,
  ...userHandlers,
  ...permissionHandlers,
};
