import {
  type ConsumerConnection,
  DefaultReason,
  dlqTopic,
  GetTopicStatsInfo,
  type MessageExt,
  popRetryTopic,
  PropertyName,
  RETRY_REASON,
  retryTopic,
  ROUTES_RESENT_LETTERS,
  topicOfPopRetry,
} from '../../protocol/index.js';
import type { AdminCall } from '../admin/admin-call.js';
import { namesOf } from '../admin/broker-scope.js';
import { unlessCallRefused } from '../admin/cluster-result.js';
import type { Target } from '../producer/sender.js';

/** Where a dead letter is sent so that its group receives it. */
export interface RetryPlace {
  readonly topic: string;
  readonly target: Target;
  /** For a group that pops: its name in the cluster. */
  readonly owner?: string;
  /** Replaces the letter's own key in deciding which letters are sent one after the other. */
  readonly orderKey?: string;
}

/** @param failedTopic the topic from which the group received the message */
export type RetryRoute = (letter: MessageExt, failedTopic: string) => RetryPlace | Promise<RetryPlace>;

interface RouteParts {
  readonly call: AdminCall;
  readonly refresh: (topic: string) => Promise<unknown>;
}

export interface LetterBroker {
  readonly brokerName: string;
  readonly address: string;
  /** The members of the group at this broker. Those behind Apache's proxy are not among them. */
  readonly online: ConsumerConnection | undefined;
}

/**
 * The route for the dead letters on one broker. Push consumers read `%RETRY%<group>`, also when they pop. Simple consumers and the gRPC clients
 * behind Apache's proxy read only the POP retry topics. Our broker knows which kind a group is, and passes the message on. At Apache's the connected
 * members tell, or else the way in which the message has failed.
 * @throws CallRefused, OperationFailed
 */
export async function retryRouteAt(parts: RouteParts, group: string, { brokerName, address, online }: LetterBroker): Promise<RetryRoute> {
  const { call } = parts;
  const ordinary = retryTopic(group);
  if (online?.subscriptionTable.has(ordinary) === true) return () => ({ topic: ordinary, target: 'any' });
  const { ext } = await call.broker(address, GetTopicStatsInfo, { topic: dlqTopic(group) });
  const owner = call.nameInCluster(group);
  const brokers = new Map<string, string>();
  return async ({ properties }, failedTopic) => {
    const namesPopRetry = topicOfPopRetry(group, properties.get(PropertyName.RETRY_TOPIC) ?? '') !== undefined;
    const wasPopped = properties.get(PropertyName.ORIGIN_GROUP) === owner || namesPopRetry;
    const pops = online === undefined ? wasPopped : online.consumeType === 'CONSUME_POP';
    // A stopped group may consume in order, and a backlog that has become letters does not say from which queues it came.
    const keepsOrder = online === undefined && properties.get(RETRY_REASON) === DefaultReason.DISK_FULL;
    if (!pops) return { ...placeAt(brokerName, ordinary), ...(keepsOrder && { orderKey: group }) };
    const popped = brokers.get(failedTopic) ?? (await brokerWith(parts, failedTopic, brokerName));
    brokers.set(failedTopic, popped);
    // Apache refuses a send to a name of version 2, and reads version 1 with either setting.
    const topic = ext.has(ROUTES_RESENT_LETTERS) ? ordinary : popRetryTopic(group, call.nameInCluster(failedTopic), 1);
    return { ...placeAt(popped, topic), owner };
  };
}

/** Names the queue, because a retry topic may not have a route yet. */
export const placeAt = (brokerName: string, topic: string): RetryPlace => ({ topic, target: () => ({ topic, brokerName, queueId: 0 }) });

/** A group pops retries only at the brokers of their topic, and the removal of a broker can move a dead letter to any other one. */
async function brokerWith({ call, refresh }: RouteParts, topic: string, preferred: string): Promise<string> {
  const names = namesOf((await call.brokers({}, topic).catch(unlessCallRefused)) ?? []);
  if (names[0] === undefined || names.includes(preferred)) return preferred;
  await refresh(topic);
  return names[0];
}
