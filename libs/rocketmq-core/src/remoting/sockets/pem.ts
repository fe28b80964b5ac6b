import { decodeText } from '../../runtime/index.js';

const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----([^]*?)(?:-----END \1-----|(?=-----BEGIN)|$)/g;
/** The headers of a key that is encrypted in OpenSSL's traditional form (RFC 1421). */
const HEADER = /(?:Proc-Type|DEK-Info): \S+/g;

/**
 * The blocks of PEM text in the strict form of RFC 7468. OpenSSL skips a block without an error when it is indented (YAML), has `\n` or blanks for
 * line ends (environment variables), is UTF-16 (PowerShell), or starts on the last line of the previous block (`cat`).
 */
export function pemBlocks(bytes: Uint8Array): string[] {
  const text = decodeText(bytes).replace(/\\[rn]/g, '\n');
  return [...text.matchAll(BLOCK)].map(([, label = '', content = '']) => {
    const headers = content.match(HEADER);
    const lines =
      content
        .replace(HEADER, '')
        .replace(/\s/g, '')
        .match(/.{1,64}/g) ?? [];
    return [`-----BEGIN ${label}-----`, ...(headers === null ? [] : [...headers, '']), ...lines, `-----END ${label}-----\n`].join('\n');
  });
}
