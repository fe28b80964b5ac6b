/** Characters that end a line or that a terminal obeys. */
const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}]/gu;

const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\t' };
const escaped = (character: string): string => SHORT_ESCAPES[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** An error often quotes a message, whose sender could otherwise add lines to the log. */
export const logText = (text: string): string => text.replaceAll(CONTROLS, escaped);

/** Only frames and causes begin a line. */
export const logStack = (stack: string): string =>
  stack
    .split(/\n(?= {4}at |caused by )/)
    .map(logText)
    .join('\n');
