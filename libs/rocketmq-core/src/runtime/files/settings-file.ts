import { assertDecoded, DECLARE_ENCODING, decodeText } from './decode-text.js';
import { readPropertiesRows, type PropertiesRow } from './properties-file.js';

/**
 * Reads a `.conf` file of Java properties as editors save it: in the encodings of `decodeText`, and with blanks and separators of a Chinese
 * keyboard around the key.
 * @throws Error that names the line when the text cannot be read
 */
export function readSettingsFile(content: string | Uint8Array): PropertiesRow[] {
  const text = typeof content === 'string' ? content.replace(/^\uFEFF/, '') : decodeText(content);
  const rows = readPropertiesRows(text.replace(/^[^\S\r\n]+/gm, ''), withPlainSeparator).filter(({ key }) => key !== '');
  // Such keys would only be reported as unknown, and the server would start with its defaults.
  const zeroed = rows.find(({ key }) => key.includes('\0'));
  if (zeroed !== undefined)
    throw new Error(`line ${zeroed.line} contains zero bytes: save the file as UTF-8, or as UTF-16 with a byte order mark`);
  for (const { key, value, line } of rows)
    assertDecoded(`${key}=${value}`.replace(/[\r\n]/g, ''), { firstLine: line, key }, DECLARE_ENCODING);
  return rows;
}

/** JavaScript counts the full-width blank U+3000 and the no-break space as blanks; Java's properties do not. */
const withPlainSeparator = (row: string) => row.replace(/^([A-Za-z][\w.]*)\s*(?:[=:＝：]|\s)\s*/, '$1=');
