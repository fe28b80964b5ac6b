// The body of a message in RMQ_SYS_TRANS_OP_HALF_TOPIC: queue offsets of half messages that are done, in decimal, separated by commas.
// 17,18,21,
// Releases before 5.0 wrote one offset without a comma. See docs/formats/transactions.md.
import type { MessageExt } from './message.js';
import { PropertyName } from './property-name.js';

const SEPARATOR = ',';
export const OP_TAG = 'd';
const OFFSET = /^\d{1,16}$/;

/** Bytes that an offset takes in a body. */
export const opSize = (queueOffset: number): number => String(queueOffset).length + SEPARATOR.length;

export function opBody(queueOffsets: readonly number[]): Buffer {
  let text = '';
  for (const queueOffset of queueOffsets) text += queueOffset + SEPARATOR;
  return Buffer.from(text);
}

/** @returns the offsets in an op message; an empty list for other messages. Skips invalid offsets */
export function opOffsets({ body, properties }: Pick<MessageExt, 'body' | 'properties'>): number[] {
  if (properties.get(PropertyName.TAGS) !== OP_TAG) return [];
  const texts = body.toString('latin1').split(SEPARATOR);
  return texts.flatMap((text) => (OFFSET.test(text) && Number.isSafeInteger(Number(text)) ? [Number(text)] : []));
}
