// Its successor @exodus/bytes is only an ES module, which the CommonJS form of this package could not load under Jest on Node 20.
import { decode, labelToName } from 'whatwg-encoding';

/** The whole first line must be the declaration, so that an ordinary comment is not taken for one. Emacs puts `-*-` around it. */
const DECLARATION = /^#[ \t]*(?:-\*-[ \t]*)?coding[:=][ \t]*([\w-]+)[ \t]*(?:-\*-[ \t]*)?(?:[\r\n]|$)/i;
const DECLARATION_SIZE_MAX = 200;

/**
 * Reads a hand-written file in the encoding of its byte order mark, or else in the one that its first line declares (`# coding: gbk`), or else in UTF-8.
 * @throws Error when the declared encoding is unknown
 */
export function decodeText(bytes: Uint8Array): string {
  const label = DECLARATION.exec(String.fromCharCode(...bytes.subarray(0, DECLARATION_SIZE_MAX)))?.[1] ?? 'utf-8';
  const encoding = labelToName(label);
  if (encoding === null)
    throw new Error(`line 1 declares the unknown encoding "${label}": write a name such as gbk or utf-8, or remove that line`);
  return decode(bytes, encoding);
}
