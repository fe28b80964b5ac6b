import { ranged } from '../config/ranges.js';
import { InvalidInput } from '../errors.js';
import { inputText } from '../input-text.js';
import type { ReceivedMessage } from '../message-types.js';

export interface StorePeriod {
  /** Only messages that were stored at this time or later, milliseconds since the epoch. */
  readonly begin?: number | undefined;
  /** Only messages that were stored at this time or earlier. */
  readonly end?: number | undefined;
}

/** Selects stored messages. A message must meet all criteria. */
export interface MessageCriteria extends StorePeriod {
  /** Only messages with this tag. */
  readonly tag?: string;
  /** Only messages with this business key. */
  readonly key?: string;
  /** Only messages whose body contains this text as UTF-8. */
  readonly text?: string;
  /** Finds `text` in any letter case. Default false. */
  readonly ignoreCase?: boolean;
}

/** @throws InvalidInput */
export function periodOf(period: StorePeriod): { readonly begin: number; readonly end: number } {
  const begin = ranged('begin', period.begin, 0, [0, Number.MAX_SAFE_INTEGER]);
  const end = ranged('end', period.end, Number.MAX_SAFE_INTEGER, [0, Number.MAX_SAFE_INTEGER]);
  if (end < begin) throw new InvalidInput('end', `end (${end}) is before begin (${begin})`);
  return { begin, end };
}

/** The criteria as a predicate. @throws InvalidInput */
export function messageTest(criteria: MessageCriteria): (message: ReceivedMessage) => boolean {
  const { begin, end } = periodOf(criteria);
  const [tag, key, text] = (['tag', 'key', 'text'] as const).map((name) =>
    criteria[name] === undefined ? undefined : inputText(name, criteria[name]),
  );
  const contains = (body: Buffer, part: string) =>
    body.includes(part) || (criteria.ignoreCase === true && body.toString().toLowerCase().includes(part.toLowerCase()));
  return (message) =>
    message.storeTimestamp >= begin &&
    message.storeTimestamp <= end &&
    (tag === undefined || message.tags === tag) &&
    (key === undefined || message.keys.includes(key)) &&
    (text === undefined || contains(message.body, text));
}
