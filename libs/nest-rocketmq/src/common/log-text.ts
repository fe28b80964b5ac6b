import { escapeCharacters } from 'rocketmq-core/internal/base';

/** Characters that end a line or that a terminal obeys. Tabs remain, because errors quote indented SQL. */
const CONTROLS = /(?!\t)[\p{Cc}\p{Zl}\p{Zp}]/gu;

/** An error often quotes a message, whose sender could otherwise add lines to the log. */
export const logText = (text: string): string => escapeCharacters(text, CONTROLS);

/** Only frames and causes begin a line. */
export const logStack = (stack: string): string =>
  stack
    .split(/\n(?= {4}at |caused by )/)
    .map(logText)
    .join('\n');
