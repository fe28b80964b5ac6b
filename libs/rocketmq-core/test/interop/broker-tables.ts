import * as protocol from '../../src/protocol/index.js';
import type { TestClient } from '../broker/broker-fixture.js';

/** The tables that a slave copies, with the offsets of the group that is named like the topic. */
export async function tablesOf(broker: TestClient, topic: string) {
  const bodyOf = async (command: protocol.Command) => (await broker.call(command, {})).body;
  return {
    topics: protocol.TopicConfigSerializeWrapper.decode(await bodyOf(protocol.GetAllTopicConfig)).topicConfigTable,
    groups: protocol.SubscriptionGroupWrapper.decode(await bodyOf(protocol.GetAllSubscriptiongroupConfig)).subscriptionGroupTable,
    offsets: protocol.ConsumerOffsetSerializeWrapper.decode(await bodyOf(protocol.GetAllConsumerOffset)).offsetTable.get(
      `${topic}@${topic}`,
    ),
    levels: protocol.DelayOffsetSerializeWrapper.decode(await bodyOf(protocol.GetAllDelayOffset)).offsetTable,
  };
}
