import {
  decodeTopicRouteData,
  GetBrokerClusterInfo,
  GetRouteinfoByTopic,
  ResponseCode,
  type TopicRouteData,
} from '../../protocol/index.js';
import type { NameServers } from '../../remoting/index.js';
import { CallRefused, InvalidInput } from '../errors.js';

/** @returns undefined when the name server does not know the topic. @throws CallRefused, OperationFailed */
export async function fetchRoute(topic: string, nameServers: NameServers, timeoutMs: number): Promise<TopicRouteData | undefined> {
  const answer = await nameServers.invoke(GetRouteinfoByTopic, { topic, acceptStandardJsonOnly: true }, { timeoutMs });
  if (answer.code === ResponseCode.TOPIC_NOT_EXIST) return undefined;
  if (answer.code !== ResponseCode.SUCCESS) throw new CallRefused(GetRouteinfoByTopic.name, 'the name server', answer);
  return decodeTopicRouteData(answer.body);
}

/**
 * The queue ids of a static topic are not those of its brokers, so this client would reach only a part of its messages. As Java: ClientMetadata.
 * @returns undefined for any other topic
 */
export function staticTopicRefusal(topic: string, route: TopicRouteData | undefined): InvalidInput | undefined {
  if ((route?.topicQueueMappingByBroker?.size ?? 0) === 0) return undefined;
  return new InvalidInput('topic', `${topic} is a static topic, which this client does not support: use an ordinary topic`);
}

/** Whether Apache's proxy stands in place of the name servers: it tells routes, but no list of brokers. False without an answer. */
export function isProxy(nameServers: Pick<NameServers, 'invoke'>, timeoutMs: number): Promise<boolean> {
  return nameServers.invoke(GetBrokerClusterInfo, {}, { timeoutMs }).then(
    ({ code }) => code === ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
    () => false,
  );
}
