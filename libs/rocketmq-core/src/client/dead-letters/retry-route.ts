import {
  type ConsumerConnection,
  dlqTopic,
  GetTopicStatsInfo,
  type MessageExt,
  popRetryTopic,
  PropertyName,
  retryTopic,
  ROUTES_RESENT_LETTERS,
  topicOfPopRetry,
} from '../../protocol/index.js';
import type { AdminCall } from '../admin/admin-call.js';
import type { Target } from '../producer/sender.js';

/** Where a dead letter is sent so that its group receives it. */
export interface RetryPlace {
  readonly topic: string;
  readonly target: Target;
  /** For a POP retry topic: the name of the group in the cluster. */
  readonly owner?: string;
}

/** @param failedTopic the topic from which the group received the message */
export type RetryRoute = (letter: MessageExt, failedTopic: string) => RetryPlace;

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
export async function retryRouteAt(call: AdminCall, group: string, { brokerName, address, online }: LetterBroker): Promise<RetryRoute> {
  const ordinary = retryTopic(group);
  if (online?.subscriptionTable.has(ordinary) === true) return () => ({ topic: ordinary, target: 'any' });
  // The group is known to have consumed at this broker, and its retry topic may not have a route yet.
  const here = (topic: string): RetryPlace => ({ topic, target: () => ({ topic, brokerName, queueId: 0 }) });
  const { ext } = await call.broker(address, GetTopicStatsInfo, { topic: dlqTopic(group) });
  if (ext.has(ROUTES_RESENT_LETTERS)) return () => here(ordinary);
  const owner = call.nameInCluster(group);
  return ({ properties }, failedTopic) => {
    const namesPopRetry = topicOfPopRetry(group, properties.get(PropertyName.RETRY_TOPIC) ?? '') !== undefined;
    const wasPopped = properties.get(PropertyName.ORIGIN_GROUP) === owner || namesPopRetry;
    const pops = online === undefined ? wasPopped : online.consumeType === 'CONSUME_POP';
    // Apache refuses a send to a name of version 2, and reads version 1 with either setting.
    return pops ? { ...here(popRetryTopic(group, call.nameInCluster(failedTopic), 1)), owner } : here(ordinary);
  };
}
