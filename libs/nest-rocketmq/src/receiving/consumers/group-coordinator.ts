import { bySql, type ListenerShare, type ListenerShares, type MessageAddress, type MessageSelector } from 'rocketmq-core/client';
import { isRetryTopic } from 'rocketmq-core/internal/protocol';
import type { ListenerEndpoint } from '../../listener/listener-endpoint.js';
import type { ListenerSettings } from '../../listener/listener-options.js';
import { conflict, consumerSettings, startsAutomatically, type ConsumerSettings } from './consumer-settings.js';

/** The consumer of one group, and the listener that gets each message. */
export interface GroupPlan {
  readonly group: string;
  readonly subscriptions: ReadonlyMap<string, string | MessageSelector>;
  readonly consumer: ConsumerSettings;
  /** One share for each listener, in the order of the listeners. */
  readonly shares: ListenerShares;
  /** Whether one of the listeners takes batches. The others then get batches of one message. */
  readonly batch: boolean;
  /** Whether the group starts when the application is ready. */
  readonly startsAutomatically: boolean;
  route(message: MessageAddress): ListenerEndpoint | undefined;
}

/** Returns the topics of a listener under the names that its messages have. */
type TopicsOf = (endpoint: ListenerEndpoint) => readonly string[];

const ALL_TAGS = '*';
/** Time for a handler to end after its signal has fired, before it counts as hung. */
const ABORT_GRACE_MS = 1000;

const PATTERN_REMEDY =
  '. Give each handler its own group in the extras of its decorator. Handlers with identical extras can share a group, ' +
  'unless they have the same pattern and one of them is a @MessagePattern';

interface Subscriber {
  readonly endpoint: ListenerEndpoint;
  /** Undefined for a listener of all tags. */
  readonly tags: ReadonlySet<string> | undefined;
  /** An SQL92 expression instead of tags. */
  readonly sql: string | undefined;
}

function subscriberOf(endpoint: ListenerEndpoint): Subscriber {
  const { selector } = endpoint.settings;
  if ('sql' in selector) return { endpoint, tags: undefined, sql: selector.sql };
  const expression = selector.tag.trim();
  if (expression === '' || expression === ALL_TAGS) return { endpoint, tags: undefined, sql: undefined };
  const tags = expression.split('||').map((tag) => tag.trim());
  return { endpoint, tags: new Set(tags.filter((tag) => tag !== '')), sql: undefined };
}

export const selectsTagOf = (endpoint: ListenerEndpoint, message: MessageAddress): boolean =>
  matchesTag(subscriberOf(endpoint).tags, message);

function conflictReason(topic: string, a: Subscriber, b: Subscriber): string | undefined {
  // The broker evaluates the expressions and does not report which of them was true.
  if (a.sql !== undefined || b.sql !== undefined)
    return `a listener with an SQL92 selector must be the only one in its group that subscribes to ${topic}`;
  const remedy = [a, b].every(({ endpoint }) => endpoint.patternHandler !== undefined)
    ? PATTERN_REMEDY
    : '. Give each listener its own group';
  const both = `both listeners subscribe to the same messages in ${topic}, and each message would be delivered to only one of them${remedy}`;
  if (a.tags === undefined || b.tags === undefined) return both;
  for (const tag of a.tags) if (b.tags.has(tag)) return both;
  return undefined;
}

function byTopic(group: string, endpoints: readonly ListenerEndpoint[], topicsOf: TopicsOf): Map<string, Subscriber[]> {
  const topics = new Map<string, Subscriber[]>();
  for (const subscriber of endpoints.map(subscriberOf)) {
    for (const topic of topicsOf(subscriber.endpoint)) {
      const others = topics.get(topic) ?? [];
      const rival = others.find((other) => conflictReason(topic, other, subscriber) !== undefined);
      const reason = rival && conflictReason(topic, rival, subscriber);
      if (rival && reason !== undefined) throw conflict(group, rival.endpoint, subscriber.endpoint, reason);
      topics.set(topic, [...others, subscriber]);
    }
  }
  return topics;
}

function selectorOf(subscribers: readonly Subscriber[]): string | MessageSelector {
  const sql = subscribers[0]?.sql;
  if (sql !== undefined) return bySql(sql);
  const tags = subscribers.flatMap((subscriber) => (subscriber.tags ? [...subscriber.tags] : [ALL_TAGS]));
  return tags.includes(ALL_TAGS) ? ALL_TAGS : tags.sort().join(' || ');
}

/**
 * Joins the listeners of one group into one consumer with the union of their subscriptions. Brokers would take two consumers of one group
 * and client for one member.
 * @param defaults the options of the connection
 * @throws ListenerConflictError when two listeners contradict each other; it names both
 */
export function planGroup(
  group: string,
  endpoints: readonly ListenerEndpoint[],
  defaults: { readonly autoStart?: boolean } = {},
  topicsOf: TopicsOf = ({ settings }) => settings.topics,
): GroupPlan {
  const topics = byTopic(group, endpoints, topicsOf);
  const route = (message: MessageAddress) => topics.get(subscribedTopic(message))?.find(({ tags }) => matchesTag(tags, message))?.endpoint;
  return {
    group,
    subscriptions: new Map([...topics].map(([topic, subscribers]) => [topic, selectorOf(subscribers)])),
    consumer: consumerSettings(group, endpoints),
    batch: endpoints.some(({ settings }) => settings.batch !== undefined),
    shares: sharesOf(endpoints, route, topicsOf),
    startsAutomatically: startsAutomatically(group, endpoints, defaults),
    route,
  };
}

/** The topics and tags of the batch listeners. They never reply, so the event handlers of other groups need not wait for them. */
export function batchDestinations(endpoints: readonly ListenerEndpoint[], topicsOf: TopicsOf): string[] {
  const subscribers = endpoints.filter(({ settings }) => settings.batch !== undefined).map(subscriberOf);
  return subscribers.flatMap(({ endpoint, tags = [ALL_TAGS] }) =>
    topicsOf(endpoint).flatMap((topic) => [...tags].map((tag) => `${topic}:${tag}`)),
  );
}

function sharesOf(endpoints: readonly ListenerEndpoint[], route: GroupPlan['route'], topicsOf: TopicsOf): ListenerShares {
  const numbers = new Map(endpoints.map((endpoint, number) => [endpoint, number]));
  return {
    all: endpoints.map((endpoint) => shareOf({ ...endpoint.settings, topics: topicsOf(endpoint) })),
    of: (message) => {
      const endpoint = route(message);
      // A message without a listener counts for listener 0 and becomes a dead letter there.
      return (endpoint && numbers.get(endpoint)) ?? 0;
    },
  };
}

function shareOf({ topics, concurrency, batch, rateLimit, orderly, handlerTimeoutMs }: ListenerSettings): ListenerShare {
  return {
    topics,
    ...(concurrency !== undefined && { concurrency }),
    ...(rateLimit !== undefined && { rateLimit }),
    ...(orderly && handlerTimeoutMs !== undefined && { hungAfterMs: Math.min(Math.ceil(handlerTimeoutMs) + ABORT_GRACE_MS, 0x7fffffff) }),
    ...(batch !== undefined && { consumeMessageBatchMaxSize: batch.size }),
    ...(batch?.waitMs !== undefined && { consumeMessageBatchWaitMs: batch.waitMs }),
  };
}

/**
 * The topic that the group subscribes to. A retry is stored in a retry topic, and carries the subscribed one. A dead letter is stored in the subscribed
 * topic, and carries the one that it was first sent to. Runs for every message, whose fields are decoded on access, so it reads as few as possible.
 */
const subscribedTopic = (message: MessageAddress): string => (isRetryTopic(message.queue.topic) ? message.topic : message.queue.topic);

function matchesTag(tags: ReadonlySet<string> | undefined, message: MessageAddress): boolean {
  if (tags === undefined) return true;
  const { tags: tag } = message;
  return tag !== undefined && tags.has(tag);
}
