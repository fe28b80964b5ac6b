/** Characters that end a line or that a terminal obeys: C0 and C1 controls, line separators and changes of the writing direction. */
const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

/** A replacement keeps all of its matches in memory, and a body may consist of millions. */
const PIECE_LENGTH = 65_536;

const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };
const escaped = (character: string): string => SHORT_ESCAPES[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** @param characters a global pattern that matches single characters of the Basic Multilingual Plane, which are replaced with JSON escapes */
export function escapeCharacters(text: string, characters: RegExp): string {
  if (text.search(characters) < 0) return text;
  let line = '';
  for (let at = 0; at < text.length; at += PIECE_LENGTH) line += text.slice(at, at + PIECE_LENGTH).replaceAll(characters, escaped);
  return line;
}

/** The text on one line, with JSON escapes in place of control characters. */
export function oneLine(text: string): string {
  return escapeCharacters(text, CONTROLS);
}
