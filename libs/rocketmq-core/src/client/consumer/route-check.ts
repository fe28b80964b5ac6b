import type { RouteFinder } from '../instance/route-finder.js';
import type { RouteTable } from '../instance/route-table.js';
import { queueKey } from '../message-queues.js';
import { type Obstacle, unknownTopic, unreadableQueue } from '../problems/obstacles.js';

interface RouteCheckParts {
  readonly table: Pick<RouteTable, 'has' | 'isAssumed' | 'publishQueues' | 'subscribeQueues'>;
  readonly routes: Pick<RouteFinder, 'createsTopics'>;
}

/** Finds what keeps every consumer from messages of a topic. A missing topic that its first message will create is in order. */
export async function routeObstacle(topic: string, { table, routes }: RouteCheckParts): Promise<Obstacle | undefined> {
  // Brokers create the topics of retries and dead letters when they need them.
  if (!table.has(topic) || table.isAssumed(topic))
    return topic.startsWith('%') || (await routes.createsTopics()) ? undefined : unknownTopic(topic);
  const readable = new Set(table.subscribeQueues(topic).map(queueKey));
  if (readable.size === 0) return unreadableQueue(topic);
  const unread = table.publishQueues(topic).find((queue) => !readable.has(queueKey(queue)));
  return unread && unreadableQueue(topic, unread);
}
