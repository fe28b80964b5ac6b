import type { DeadLetter, ReceivedMessage } from 'rocketmq-core/client';
import { messageTest } from 'rocketmq-core/internal/client';
import type { ParsedInput } from '../../api/index.js';

type LetterFilter = Omit<ParsedInput<'GET dead-letters.csv'>, 'group' | 'state'>;

const PATTERN_LENGTH_MAX = 256;
/** A word with its inner punctuation, such as a UUID or an address. A status code is taken with its label. */
const words = /(\b(?:status|code|HTTP):? \d{1,5}\b)|\w+(?:[-.:@+]\w+)*/gi;

/** A reason without what differs from message to message: words with a digit, and mail addresses. */
export const patternOf = (reason: string): string =>
  reason.slice(0, PATTERN_LENGTH_MAX).replace(words, (word, status) => (status === undefined && /[\d@]/.test(word) ? '*' : word));

/** Whether a reason or its pattern contains the text. */
export const reasonContains = (reason: string, text: string): boolean => reason.includes(text) || patternOf(reason).includes(text);

export const hasId = ({ messageId, offsetMessageId }: ReceivedMessage, id: string): boolean => messageId === id || offsetMessageId === id;

/** One test for the list and for the resend, so that a resend takes what the list shows. */
export function letterMatcher({ id, reason, pattern, ...filter }: LetterFilter): (letter: DeadLetter) => boolean {
  const matches = messageTest(filter);
  const folded = (text = '') => (filter.ignoreCase ? text.toLowerCase() : text);
  return (letter) =>
    (id === undefined || hasId(letter.message, id)) &&
    (reason === undefined || reasonContains(folded(letter.reason), folded(reason))) &&
    (pattern === undefined || patternOf(letter.reason ?? '') === pattern) &&
    matches(letter.message);
}
