// The format and its reasons: docs/formats/dead-letter-states.md.
import { isDlqTopic, TRANS_CHECK_MAX_TIME_TOPIC } from '../names.js';
import type { MessageExt } from './message.js';

/** Property of a dead letter or an abandoned transaction that the broker has copied to the end of its queue. */
export const COPIED_FORWARD = 'copiedForward';

/** Whether the pending messages of the topic wait for an operator, and are therefore copied forward. */
export const isCopiedForwardTopic = (topic: string): boolean => isDlqTopic(topic) || topic === TRANS_CHECK_MAX_TIME_TOPIC;

/** The first record of a message, which all of its copies name. */
export type FirstRecord = Pick<MessageExt, 'physicalOffset' | 'storeTimestamp'>;

export interface ForwardCopy {
  readonly first: FirstRecord;
  /** The physical offset of the record from which this copy was made. */
  readonly sourceOffset: number;
  /** The groups that had consumed an earlier record of the message when the copy was made. */
  readonly readers: readonly string[];
}

export const printForwardCopy = ({ first, sourceOffset, readers }: ForwardCopy): string =>
  [first.storeTimestamp, first.physicalOffset, sourceOffset, ...readers].join(' ');

/** @param text the value of `COPIED_FORWARD` */
export function parseForwardCopy(text: string | undefined): ForwardCopy | undefined {
  if (text === undefined || !/^\d+ \d+ \d+( |$)/.test(text)) return undefined;
  const [storeTimestamp, physicalOffset, sourceOffset, ...readers] = text.split(' ');
  const first = { storeTimestamp: Number(storeTimestamp), physicalOffset: Number(physicalOffset) };
  return { first, sourceOffset: Number(sourceOffset), readers };
}

export const firstRecordOf = (message: FirstRecord & Pick<MessageExt, 'properties'>): FirstRecord =>
  parseForwardCopy(message.properties.get(COPIED_FORWARD))?.first ?? message;
