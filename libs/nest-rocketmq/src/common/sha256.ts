import { hash } from 'node:crypto';

/** Returns the digest of a text that is followed by bytes. For small inputs, a `Hash` object would cost more than the digest itself. */
export const sha256 = (encoding: 'hex' | 'base64url', text: string, bytes: string | Uint8Array = ''): string =>
  hash('sha256', typeof bytes === 'string' ? text + bytes : Buffer.concat([Buffer.from(text), bytes]), encoding);
