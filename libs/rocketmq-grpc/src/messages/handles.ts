// The texts by which a client names a delivery or a half message. They hold all that a broker needs, so they are valid at every gateway.
import { decodePopHandle, encodePopHandle, type PopHandle } from 'rocketmq-core/internal/protocol';
import { Code } from '../wire/enums.js';
import { refuse } from '../wire/status.js';

const HANDLE_LENGTH_MAX = 512;

/** One delivery of a message to a group. */
export interface Receipt {
  readonly group: string;
  readonly topic: string;
  readonly handle: PopHandle;
  /** A dead letter is made by it. */
  readonly physicalOffset: number;
}

/** As Java: ReceiptHandle. */
export const receiptHandleOf = ({ handle, physicalOffset }: Receipt): string => `${encodePopHandle(handle)} ${physicalOffset}`;

/** @throws Refusal */
export function receiptOf(group: string, topic: string, text: string): Receipt {
  const handle = text.length <= HANDLE_LENGTH_MAX ? decodePopHandle(text) : undefined;
  const offset = text.split(' ', 9)[8] ?? '';
  if (handle === undefined || !/^\d{1,15}$/.test(offset)) refuse(Code.INVALID_RECEIPT_HANDLE, 'the receipt handle is invalid');
  return { group, topic, handle, physicalOffset: Number(offset) };
}

interface HalfPlace {
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly brokerName: string;
}

export const transactionIdOf = ({ queueOffset, physicalOffset, brokerName }: HalfPlace): string =>
  `${queueOffset}:${physicalOffset}:${brokerName}`;

/** @throws Refusal */
export function halfPlaceOf(transactionId: string): HalfPlace {
  const [, queueOffset, physicalOffset, brokerName] = /^(\d{1,15}):(\d{1,15}):(.{1,255})$/.exec(transactionId) ?? [];
  if (brokerName === undefined) refuse(Code.INVALID_TRANSACTION_ID, 'the transaction id is invalid: it was not issued by a gRPC gateway');
  return { queueOffset: Number(queueOffset), physicalOffset: Number(physicalOffset), brokerName };
}
