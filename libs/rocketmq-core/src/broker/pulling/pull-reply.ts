import { MASTER_ID, ResponseCode, type PullMessage, type SubscriptionGroupConfig, type TopicConfig } from '../../protocol/index.js';
import type { Reply } from '../../remoting/index.js';
import type { GetOutcome, GetStatus, MessageStore } from '../../store/index.js';
import type { QueuePosition } from '../offsets/offset-table.js';

/** An empty queue is not an error for a consumer at offset 0. Other consumers are moved to the beginning of the queue. */
function emptyQueueCode(queueOffset: number): number {
  return queueOffset === 0 ? ResponseCode.PULL_NOT_FOUND : ResponseCode.PULL_OFFSET_MOVED;
}

const codes: Readonly<Record<GetStatus, (queueOffset: number) => number>> = {
  found: () => ResponseCode.SUCCESS,
  'no-matched-message': () => ResponseCode.PULL_RETRY_IMMEDIATELY,
  'message-was-removing': () => ResponseCode.PULL_RETRY_IMMEDIATELY,
  'no-matched-logic-queue': emptyQueueCode,
  'no-message-in-queue': emptyQueueCode,
  'offset-found-null': () => ResponseCode.PULL_NOT_FOUND,
  'offset-overflow-one': () => ResponseCode.PULL_NOT_FOUND,
  'offset-overflow-badly': () => ResponseCode.PULL_OFFSET_MOVED,
  'offset-too-small': () => ResponseCode.PULL_OFFSET_MOVED,
};

/** Java's names of the statuses; sent as the remark. */
const remarks: Readonly<Record<GetStatus, string>> = {
  found: 'FOUND',
  'no-matched-message': 'NO_MATCHED_MESSAGE',
  'message-was-removing': 'MESSAGE_WAS_REMOVING',
  'no-matched-logic-queue': 'NO_MATCHED_LOGIC_QUEUE',
  'no-message-in-queue': 'NO_MESSAGE_IN_QUEUE',
  'offset-found-null': 'OFFSET_FOUND_NULL',
  'offset-overflow-one': 'OFFSET_OVERFLOW_ONE',
  'offset-overflow-badly': 'OFFSET_OVERFLOW_BADLY',
  'offset-too-small': 'OFFSET_TOO_SMALL',
};

interface PullHints {
  readonly suggestWhichBrokerId: number;
  readonly deletedBefore?: number | undefined;
  readonly interrupted?: true | undefined;
  readonly retryOffsets?: string | undefined;
  readonly storeMark?: string | undefined;
}

/** Turns the outcome of a read into one of the four answers to a pull. As Java: PullMessageProcessor.composeResponseHeader. */
export function pullReply(
  outcome: GetOutcome,
  queueOffset: number,
  { topic, group }: { readonly topic: TopicConfig; readonly group: SubscriptionGroupConfig },
  { suggestWhichBrokerId, deletedBefore, interrupted, retryOffsets, storeMark }: PullHints,
): Reply<typeof PullMessage> {
  const header = {
    suggestWhichBrokerId,
    nextBeginOffset: outcome.nextBeginOffset,
    minOffset: outcome.minOffset,
    maxOffset: outcome.maxOffset,
    topicSysFlag: topic.topicSysFlag,
    groupSysFlag: group.groupSysFlag,
    deletedBefore,
    interrupted,
    retryOffsets,
    storeMark,
  };
  const body = outcome.status === 'found' ? outcome.records : undefined;
  return { code: codes[outcome.status](queueOffset), remark: remarks[outcome.status], header, body, release: outcome.release };
}

/** Makes the consumer continue at another offset. @param admitted undefined when the topic does not exist */
export function movedReply(
  { nextBeginOffset, remark }: { readonly nextBeginOffset: number; readonly remark: 'OFFSET_RESET' | 'OFFSET_OVERFLOW_BADLY' },
  { topic, queueId }: QueuePosition,
  store: Pick<MessageStore, 'minQueueOffset' | 'maxQueueOffset'>,
  admitted?: { readonly topic: TopicConfig; readonly group: SubscriptionGroupConfig },
): Reply<typeof PullMessage> {
  const header = {
    suggestWhichBrokerId: MASTER_ID,
    nextBeginOffset,
    minOffset: store.minQueueOffset(topic, queueId),
    maxOffset: store.maxQueueOffset(topic, queueId),
    topicSysFlag: admitted?.topic.topicSysFlag ?? 0,
    groupSysFlag: admitted?.group.groupSysFlag ?? 0,
  };
  return { code: ResponseCode.PULL_OFFSET_MOVED, remark, header };
}
