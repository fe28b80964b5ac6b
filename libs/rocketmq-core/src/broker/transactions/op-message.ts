import {
  OP_TAG,
  opBody,
  opOffsets,
  PropertyName,
  printProperties,
  TRANS_OP_HALF_TOPIC,
  type HostAddress,
  type MessageExt,
} from '../../protocol/index.js';
import type { MessageDraft } from '../../store/index.js';
import type { QueueReader } from '../readers/queue-reader.js';
import { HALF_QUEUE } from './half-message.js';

/** As Java: TransactionalMessageBridge.makeOpMessageInner. */
export function opDraft(queueOffsets: readonly number[], at: { readonly nowMs: number; readonly storeHost: HostAddress }): MessageDraft {
  return {
    topic: TRANS_OP_HALF_TOPIC,
    queueId: HALF_QUEUE,
    flag: 0,
    sysFlag: 0,
    bornTimestamp: at.nowMs,
    bornHost: at.storeHost,
    storeHost: at.storeHost,
    reconsumeTimes: 0,
    preparedTransactionOffset: 0,
    body: opBody(queueOffsets),
    properties: printProperties(
      new Map([
        [PropertyName.WAIT, 'true'],
        [PropertyName.TAGS, OP_TAG],
      ]),
    ),
    waitForStore: false,
  };
}

/** As Java: TransactionalMessageServiceImpl.OP_MSG_PULL_NUMS. */
const READ_MAX = 32;

interface OpMessage {
  /** Offset of the next op message. */
  readonly nextOpOffset: number;
  /** The largest offset in this message, -1 without any. */
  readonly lastHalf: number;
}

/** The content of all op messages from one offset on. */
export interface Ops {
  /** Half messages that are done. */
  readonly done: ReadonlySet<number>;
  /** Offset of the first op message that is still needed when every half message below `halfOffset` is done. */
  readonly neededFrom: (halfOffset: number) => number;
}

/** Reads every op message from `opOffset` on, because any of them may concern the first half message. */
export async function readOps(reader: Pick<QueueReader, 'read'>, opOffset: number): Promise<Ops> {
  const done = new Set<number>();
  const messages: OpMessage[] = [];
  const note = (message: MessageExt) => {
    const offsets = opOffsets(message);
    for (const offset of offsets) done.add(offset);
    messages.push({ nextOpOffset: message.queueOffset + 1, lastHalf: offsets.reduce((last, offset) => Math.max(last, offset), -1) });
  };
  const first = await reader.read({ topic: TRANS_OP_HALF_TOPIC, queueId: HALF_QUEUE, queueOffset: opOffset, maxMessages: READ_MAX });
  // The first op messages may be deleted with their file, or the queue may end before the saved offset.
  const start = Math.min(Math.max(opOffset, first.minOffset), first.maxOffset);
  for (let read = first, at = opOffset; read.nextOffset !== at && at < first.maxOffset;) {
    for (const message of read.messages) note(message);
    at = read.nextOffset;
    read = await reader.read({ topic: TRANS_OP_HALF_TOPIC, queueId: HALF_QUEUE, queueOffset: at, maxMessages: READ_MAX });
  }
  const neededFrom = (halfOffset: number) => {
    let needed = start;
    for (const { nextOpOffset, lastHalf } of messages) {
      if (lastHalf >= halfOffset) break;
      needed = nextOpOffset;
    }
    return needed;
  };
  return { done, neededFrom };
}
