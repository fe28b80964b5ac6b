import { decodeTopicRouteData, GetRouteinfoByTopic, ResponseCode, type TopicRouteData } from '../../protocol/index.js';
import type { NameServers } from '../../remoting/index.js';
import { CallRefused } from '../errors.js';

/** @returns undefined when the name server does not know the topic. @throws CallRefused, OperationFailed */
export async function fetchRoute(topic: string, nameServers: NameServers, timeoutMs: number): Promise<TopicRouteData | undefined> {
  const answer = await nameServers.invoke(GetRouteinfoByTopic, { topic, acceptStandardJsonOnly: true }, { timeoutMs });
  if (answer.code === ResponseCode.TOPIC_NOT_EXIST) return undefined;
  if (answer.code !== ResponseCode.SUCCESS) throw new CallRefused(GetRouteinfoByTopic.name, 'the name server', answer);
  return decodeTopicRouteData(answer.body);
}
