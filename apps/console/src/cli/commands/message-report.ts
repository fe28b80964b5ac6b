import { TextDecoder } from 'node:util';
import type { ReceivedMessage } from 'rocketmq-core/client';
import { dateOf, placeOf, sortedByName } from './rows.js';

/** A body that is not text in the character set is shown as Base64, so that no byte is lost. */
export function bodyOf({ body }: ReceivedMessage, charset = 'utf-8') {
  try {
    return { body: new TextDecoder(charset, { fatal: true, ignoreBOM: true }).decode(body) };
  } catch {
    return { bodyBase64: body.toString('base64') };
  }
}

const CELL_LENGTH_MAX = 4096;

/** For a cell of a table in a terminal. A substring would keep the whole body in memory, so the start is copied. */
export function bodyStartOf(message: ReceivedMessage): object {
  const startOf = (text: string) => (text.length > CELL_LENGTH_MAX ? `${Buffer.from(text.slice(0, CELL_LENGTH_MAX)).toString()}…` : text);
  const { body, bodyBase64 = '' } = bodyOf(message);
  return body === undefined ? { bodyBase64: startOf(bodyBase64) } : { body: startOf(body) };
}

export const headersOf = (message: ReceivedMessage) => ({
  messageId: message.messageId,
  offsetMessageId: message.offsetMessageId,
  topic: message.queue.topic,
  tags: message.tags,
  keys: message.keys,
  ...placeOf(message.queue),
  queueOffset: message.queueOffset,
  commitLogOffset: message.physicalOffset,
  reconsumeTimes: message.reconsumeTimes,
  bornTime: dateOf(message.bornTimestamp),
  storeTime: dateOf(message.storeTimestamp),
  bornHost: message.bornHost,
  storeHost: message.storeHost,
  sysFlag: message.sysFlag,
  properties: sortedByName(message.properties),
});
