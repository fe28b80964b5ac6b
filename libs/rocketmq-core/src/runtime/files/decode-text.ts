import { isUtf8 } from 'node:buffer';
import { encodingStandard } from './encoding-binding.cjs';

/** The first line must begin with the declaration, and no further word may follow, so that an ordinary comment is not taken for one. */
const DECLARATION = /^#[ \t]*(?:-\*-[ \t]*)?(?:en)?coding[:=][ \t]*([\w-]+)(?![\w-]|[ \t]+[a-z])/i;
const DECLARATION_SIZE_MAX = 200;

/**
 * Reads a hand-written file in the encoding of its byte order mark, or else in the one that its first line declares (`# coding: gbk`), or else in UTF-8.
 * @throws Error when the declared encoding is unknown
 */
export function decodeText(bytes: Uint8Array): string {
  const label = DECLARATION.exec(String.fromCharCode(...bytes.subarray(0, DECLARATION_SIZE_MAX)))?.[1];
  // The library is an ES module, which Jest by default cannot load with `require`. Files in UTF-8, such as certificates, must work there too.
  if (label === undefined && isUtf8(bytes)) return new TextDecoder().decode(bytes);
  const standard = encodingStandard();
  if (label !== undefined && standard.normalizeEncoding(label) === null)
    throw new Error(`line 1 declares the unknown encoding "${label}": write a name such as gbk or utf-8, or remove that line`);
  return standard.legacyHookDecode(bytes, label);
}

/**
 * Refuses a text in which `decodeText` has replaced bytes. The error does not quote it, because it may be a password.
 * @param place `firstLine` is the line of the file at which the text begins, and `key` the setting that it belongs to
 * @param remedy an alternative to saving the file as UTF-8, if its format has one
 */
export function assertDecoded(text: string, { firstLine = 1, key }: { firstLine?: number; key?: string } = {}, remedy = ''): void {
  const damagedAt = text.indexOf('\uFFFD');
  if (damagedAt < 0) return;
  const line = firstLine + text.slice(0, damagedAt).split(/\r\n?|\n/).length - 1;
  throw new Error(`line ${line}${key === undefined ? '' : `, ${key}=…,`} contains invalid UTF-8: save the file as UTF-8${remedy}`);
}

/** The remedy for formats in which `#` begins a comment. */
export const DECLARE_ENCODING = ', or begin it with the line "# coding: gbk"';
