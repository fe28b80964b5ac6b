import { isOperationFailed } from '../../base/index.js';
import { decodeTopicRouteData, GetRouteinfoByTopic, ResponseCode, subscribeQueuesOf, type MessageQueue } from '../../protocol/index.js';
import type { NameServers } from '../../remoting/index.js';

/** Java's client waits three seconds for the assignment that needs the route. */
const TIMEOUT_MS = 1500;

/** The queues that topics have on all brokers, as the name servers know them. */
export class TopicRoutes {
  /** The last answers, so that the queues of a lost consumer are still assigned while no name server answers. */
  private readonly known = new Map<string, readonly MessageQueue[]>();

  constructor(private readonly nameServers: Pick<NameServers, 'invoke'> | undefined) {}

  /** @returns the readable queues, sorted; undefined when the topic has no route */
  async readableQueues(topic: string): Promise<readonly MessageQueue[] | undefined> {
    try {
      const answer = await this.nameServers?.invoke(GetRouteinfoByTopic, { topic }, { timeoutMs: TIMEOUT_MS });
      if (answer?.code === ResponseCode.SUCCESS) this.known.set(topic, subscribeQueuesOf(topic, decodeTopicRouteData(answer.body)));
      if (answer?.code === ResponseCode.TOPIC_NOT_EXIST) this.known.delete(topic);
    } catch (error) {
      if (!isOperationFailed(error)) throw error;
    }
    return this.known.get(topic);
  }
}
