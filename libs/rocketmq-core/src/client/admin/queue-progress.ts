import {
  decodeTopicStatsTable,
  GetMaxOffset,
  GetMinOffset,
  GetTopicStatsInfo,
  QueryConsumerOffset,
  ResponseCode,
} from '../../protocol/index.js';
import { present, queueHeader } from '../instance/calls.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import { mapConcurrently, unlessRefusedWith } from './cluster-result.js';

/** The queues of a topic on one broker, from `firstQueueId` on. */
interface Queues {
  readonly address: string;
  readonly topic: string;
  readonly firstQueueId: number;
  /** A 4.x broker lists only the write queues, so further read queues are queried one by one. */
  readonly readQueueNums?: number | undefined;
}

async function filledQueues(call: AdminCall, { address, topic, firstQueueId, readQueueNums = 0 }: Queues, limits: AdminCallLimits) {
  const answer = await unlessRefusedWith(ResponseCode.TOPIC_NOT_EXIST, call.broker(address, GetTopicStatsInfo, { topic }, limits));
  const rows = answer === undefined ? [] : decodeTopicStatsTable(answer.body).offsetTable;
  const [listed] = rows[0] ?? [];
  const readable = listed === undefined ? [] : Array.from({ length: readQueueNums }, (_, queueId) => ({ ...listed, queueId }));
  const unlisted = await mapConcurrently(readable.slice(rows.length), async (queue) => {
    const bound = async (command: typeof GetMinOffset | typeof GetMaxOffset) =>
      present(command, address, (await call.broker(address, command, queueHeader(queue), limits)).header.offset);
    return [queue, { minOffset: await bound(GetMinOffset), maxOffset: await bound(GetMaxOffset) }] as const;
  });
  return [...rows, ...unlisted].filter(([{ queueId }, { minOffset, maxOffset }]) => queueId >= firstQueueId && maxOffset > minOffset);
}

/**
 * The progress of a group in the queues that have messages, whatever its members subscribe to. GET_CONSUME_STATS leaves out a topic that a running
 * group does not read, and a 4.x broker has no `topicList` to override that.
 */
export async function committedProgress(call: AdminCall, group: string, queues: Queues, limits: AdminCallLimits) {
  return mapConcurrently(await filledQueues(call, queues, limits), async ([queue, { minOffset, maxOffset }]) => {
    const query = call.broker(queues.address, QueryConsumerOffset, { consumerGroup: group, ...queueHeader(queue) }, limits);
    const { offset = 0 } = (await unlessRefusedWith(ResponseCode.QUERY_NOT_FOUND, query))?.header ?? {};
    const consumerOffset = Math.max(offset, minOffset);
    return { queue, offsets: { brokerOffset: maxOffset, consumerOffset, pullOffset: consumerOffset, lastTimestamp: 0 } };
  });
}
