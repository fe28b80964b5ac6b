import {
  GetMaxOffset,
  GetMinOffset,
  MASTER_ID,
  type MessageQueue,
  QueryConsumerOffset,
  ResponseCode,
  type TopicRouteData,
  subscribeQueuesOf,
  type OffsetWrapper,
} from '../../protocol/index.js';
import { unknownBroker } from '../errors.js';
import { present, queueHeader } from '../instance/calls.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import { mapConcurrently, unlessRefusedWith } from './cluster-result.js';

/** What is left to do in a queue: `lag` counts the messages that the group has not consumed, and `inFlight` those of them that were delivered. */
export function backlogOf({ brokerOffset, consumerOffset, pullOffset, doneCount = 0 }: OffsetWrapper): { lag: number; inFlight: number } {
  const consumed = consumerOffset + doneCount;
  // A 4.x broker sends no pull offset.
  return { lag: Math.max(0, brokerOffset - consumed), inFlight: Math.max(0, pullOffset - consumed) };
}

interface RoutedTopic {
  readonly group: string;
  readonly topic: string;
  readonly route: TopicRouteData;
}

/**
 * The lag of a group in each queue of a topic, from the requests that consumers use. Apache's proxy serves these, but not GET_CONSUME_STATS.
 * @throws CallRefused, OperationFailed
 */
export function queueLags(call: AdminCall, { group, topic, route }: RoutedTopic, limits: AdminCallLimits): Promise<number[]> {
  return mapConcurrently(subscribeQueuesOf(topic, route), async (queue) => {
    const address = addressOf(queue, route);
    const header = queueHeader(queue);
    const bound = async (command: typeof GetMinOffset | typeof GetMaxOffset) =>
      present(command, address, (await call.broker(address, command, header, limits)).header.offset);
    const query = call.broker(address, QueryConsumerOffset, { consumerGroup: group, ...header }, limits);
    const { offset, doneCount = 0 } = (await unlessRefusedWith(ResponseCode.QUERY_NOT_FOUND, query))?.header ?? {};
    const consumed = (offset ?? (await bound(GetMinOffset))) + doneCount;
    return Math.max(0, (await bound(GetMaxOffset)) - consumed);
  });
}

function addressOf({ brokerName }: MessageQueue, { brokerDatas }: TopicRouteData): string {
  const addresses = brokerDatas.find((broker) => broker.brokerName === brokerName)?.brokerAddrs;
  const address = addresses?.get(MASTER_ID) ?? addresses?.values().next().value;
  if (address === undefined) throw unknownBroker(brokerName);
  return address;
}
