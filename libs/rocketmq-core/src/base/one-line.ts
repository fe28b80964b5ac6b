/** Characters that end a line or that a terminal obeys: C0 and C1 controls, line separators and changes of the writing direction. */
const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };
const escaped = (character: string): string => SHORT_ESCAPES[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** The text on one line, with JSON escapes in place of control characters. */
export const oneLine = (text: string): string => text.replaceAll(CONTROLS, escaped);
