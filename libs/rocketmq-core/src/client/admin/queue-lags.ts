import {
  GetMaxOffset,
  GetMinOffset,
  MASTER_ID,
  type MessageQueue,
  QueryConsumerOffset,
  ResponseCode,
  type TopicRouteData,
  subscribeQueuesOf,
} from '../../protocol/index.js';
import { unknownBroker } from '../errors.js';
import { present, queueHeader } from '../instance/calls.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import { mapConcurrently, unlessRefusedWith } from './cluster-result.js';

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
    const consumed = (await unlessRefusedWith(ResponseCode.QUERY_NOT_FOUND, query))?.header.offset ?? (await bound(GetMinOffset));
    return Math.max(0, (await bound(GetMaxOffset)) - consumed);
  });
}

function addressOf({ brokerName }: MessageQueue, { brokerDatas }: TopicRouteData): string {
  const addresses = brokerDatas.find((broker) => broker.brokerName === brokerName)?.brokerAddrs;
  const address = addresses?.get(MASTER_ID) ?? addresses?.values().next().value;
  if (address === undefined) throw unknownBroker(brokerName);
  return address;
}
