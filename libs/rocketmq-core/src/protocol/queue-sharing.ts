// How the members of a group share the queues of a topic. Clients and brokers of every language must come to the same result.
import type { TopicRouteData } from './bodies/routes.js';
import type { MessageQueue } from './message/message.js';
import { isReadable } from './permission.js';

/** A limit for counts from a server, which could otherwise make the reader of a route allocate any amount of memory. */
const QUEUES_MAX = 65_536;

/** Compares UTF-16 units, as Java: String.compareTo. */
export const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** As Java: MessageQueue.compareTo. */
export function compareQueues(a: MessageQueue, b: MessageQueue): number {
  return compareText(a.topic, b.topic) || compareText(a.brokerName, b.brokerName) || a.queueId - b.queueId;
}

/** The first `count` queues of a topic on one broker. */
export function queuesOf(topic: string, brokerName: string, count: number): MessageQueue[] {
  return Array.from({ length: Math.min(Math.max(count, 0), QUEUES_MAX) }, (_, queueId) => ({ topic, brokerName, queueId }));
}

/** The readable queues of a route, sorted. As Java: MQClientInstance.topicRouteData2TopicSubscribeInfo. */
export function subscribeQueuesOf(topic: string, route: TopicRouteData): MessageQueue[] {
  return route.queueDatas
    .filter((row) => isReadable(row.perm))
    .flatMap((row) => queuesOf(topic, row.brokerName, row.readQueueNums))
    .sort(compareQueues);
}

/** Both lists are sorted, and `clientIds` contains `clientId`. */
interface Sharing {
  readonly clientId: string;
  readonly queues: readonly MessageQueue[];
  readonly clientIds: readonly string[];
}

/** Contiguous parts. When the queues cannot be divided equally, the first members get one more. As Java: AllocateMessageQueueAveragely. */
export function shareAveragely({ clientId, queues, clientIds }: Sharing): readonly MessageQueue[] {
  const index = clientIds.indexOf(clientId);
  const size = Math.floor(queues.length / clientIds.length);
  const rest = queues.length % clientIds.length;
  const start = index * size + Math.min(index, rest);
  return queues.slice(start, start + size + (index < rest ? 1 : 0));
}

/** Each of the n members gets every n-th queue. As Java: AllocateMessageQueueAveragelyByCircle. */
export function shareByCircle({ clientId, queues, clientIds }: Sharing): readonly MessageQueue[] {
  const index = clientIds.indexOf(clientId);
  return queues.filter((_, at) => at % clientIds.length === index);
}
