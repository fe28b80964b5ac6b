// POP by single requests, for tests that decide about each acknowledgement themselves.
import {
  decodePopLists,
  encodePopHandle,
  readRecords,
  retryFlagOf,
  type AckMessage,
  type HeaderOf,
  type MessageExt,
  type PopMessage,
} from '../src/protocol/index.js';
import type { Answer } from '../src/remoting/index.js';

export type PopHeader = HeaderOf<(typeof PopMessage)['request']>;

export interface Popped {
  readonly message: MessageExt;
  /** The header of its acknowledgement. */
  readonly receipt: HeaderOf<(typeof AckMessage)['request']>;
}

/** Any queue, from the first message on, without waiting. */
export const PLAIN_POP = { queueId: -1, maxMsgNums: 32, invisibleTime: 60_000, pollTime: 0, bornTime: 0, initMode: 0 } as const;

/** The messages of an answer; none without an answer, or after a refusal. */
export function poppedIn(answer: Answer<typeof PopMessage> | undefined, consumerGroup: string): Popped[] {
  const { popTime = 0, invisibleTime = 0, reviveQid = 0 } = answer?.header ?? {};
  const queues = decodePopLists(answer?.header ?? {});
  return readRecords(Buffer.from(answer?.body ?? [])).map((message) => {
    const { topic, queueId, queueOffset } = message;
    const retryFlag = retryFlagOf(topic);
    const startOffset = queues.find((queue) => queue.retryFlag === retryFlag && queue.queueId === queueId)?.startOffset ?? queueOffset;
    const place = { startOffset, retryFlag, brokerName: 'broker-a', queueId, queueOffset };
    const extraInfo = encodePopHandle({ ...place, popTime, invisibleTime, reviveQid });
    return { message, receipt: { consumerGroup, topic, queueId, offset: queueOffset, extraInfo } };
  });
}
