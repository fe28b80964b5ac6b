import { ProtocolViolation, young } from '../../../base/index.js';
import { decodePopLists, type MessageExt, type PopHandle, readRecords, type RetryFlag, retryFlagOf } from '../../../protocol/index.js';
import type { PopAnswer } from '../../instance/calls.js';
import type { Namespace } from '../../namespace/namespace.js';
import { withoutNamespace } from '../../namespace/record-names.js';

/** A message of a POP answer. */
export interface PoppedMessage {
  /** Has the topic that was asked for, also when it is stored in a retry topic. */
  readonly message: MessageExt;
  readonly handle: PopHandle;
  /** Earlier deliveries that the record does not count: ordered and expired messages are repeated in place. */
  readonly earlierCount: number;
}

interface AnswerOrigin {
  readonly topic: string;
  readonly brokerName: string;
  readonly namespace: Namespace | undefined;
}

type Listed = Omit<PoppedMessage, 'message'>;

/** @throws ProtocolViolation when the records and the lists of the header do not agree */
export function poppedMessages({ header, body }: PopAnswer, { topic, brokerName, namespace }: AnswerOrigin): PoppedMessage[] {
  const records = body === undefined ? [] : readRecords(body);
  const listed = listedIn(header, brokerName);
  // Apache's default engine gives a retry the topic that was asked for, so only its place in the lists tells it from a first delivery with the same
  // queue and offset. Retries that show their stored topic take their items first.
  const retries = records.map((record) => {
    const flag = retryFlagOf(record.topic);
    return flag === 0 ? undefined : takeItem(listed, record, flag);
  });
  return records.map((record, at) => {
    const item = retries[at] ?? takeItem(listed, record, undefined);
    const stored = withoutNamespace(record, namespace);
    // Apache's retry copies do not name their first topic in a property.
    const message = retries[at] === undefined ? stored : (Object.create(stored, { topic: { value: topic } }) as MessageExt);
    return { message, ...item };
  });
}

function listedIn(header: PopAnswer['header'], brokerName: string): Listed[] {
  const { popTime, invisibleTime, reviveQid } = header;
  if (popTime === undefined || invisibleTime === undefined || reviveQid === undefined)
    throw new ProtocolViolation('the POP response is missing popTime, invisibleTime or reviveQid');
  return decodePopLists(header).flatMap(({ retryFlag, queueId, startOffset, queueOffsets, counts }) =>
    queueOffsets.map((queueOffset, at) => {
      if (queueOffset < startOffset)
        throw new ProtocolViolation(
          `the POP response contains offset ${queueOffset}, which is lower than the start offset in the same response`,
        );
      const handle = young({ startOffset, popTime, invisibleTime, reviveQid, retryFlag, brokerName, queueId, queueOffset });
      return { handle, earlierCount: counts?.[at] ?? 0 };
    }),
  );
}

function takeItem(listed: Listed[], { queueId, queueOffset }: MessageExt, flag: RetryFlag | undefined): Listed {
  const at = listed.findIndex(
    ({ handle }) => handle.queueId === queueId && handle.queueOffset === queueOffset && (flag ?? handle.retryFlag) === handle.retryFlag,
  );
  if (at < 0) throw new ProtocolViolation(`the POP response does not list offset ${queueOffset} of queue ${queueId}`);
  return listed.splice(at, 1)[0] as Listed;
}
