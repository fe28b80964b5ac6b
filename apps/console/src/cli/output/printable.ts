/** Characters that a terminal obeys instead of showing: C0 and C1 controls, line separators and changes of the writing direction. */
const controls = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

const shortEscapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };
const escape = (character: string): string => shortEscapes[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** The text on one line, with JSON escapes in place of control characters. */
export const printable = (text: string): string => text.replaceAll(controls, escape);

/** As `printable`, but keeps the line ends. */
export const printableLines = (text: string): string => text.split('\n').map(printable).join('\n');

/** JSON.stringify escapes only the C0 controls. The further escapes do not change the parsed value. */
export function printableJson(value: unknown, indent?: number): string {
  const plain = (_: string, part: unknown): unknown => (part instanceof Map ? Object.fromEntries(part) : (part ?? null));
  return printableLines(JSON.stringify(value, plain, indent));
}
