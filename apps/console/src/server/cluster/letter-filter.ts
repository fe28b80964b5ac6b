import { type DeadLetter, messageTest, type ReceivedMessage } from 'rocketmq-core/client';
import type { ParsedInput } from '../../api/index.js';

export type LetterFilter = Omit<ParsedInput<'GET dead-letters.csv'>, 'group'>;

const hasId = ({ messageId, offsetMessageId }: ReceivedMessage, id: string): boolean => messageId === id || offsetMessageId === id;

/** One test for the list and for the resend, so that a resend takes what the list shows. */
export function letterMatcher({ id, reason, ...filter }: LetterFilter): (letter: DeadLetter) => boolean {
  const matches = messageTest(filter);
  return (letter) =>
    (id === undefined || hasId(letter.message, id)) &&
    (reason === undefined || (letter.reason ?? '').includes(reason)) &&
    matches(letter.message);
}
