import { hash } from 'node:crypto';
import { ScannedExt } from './scanned-ext.js';
import { signatureOf, signedNames } from './signature.js';

/** Sizes of SHA-1 and the pads of HMAC (RFC 2104). */
const BLOCK_SIZE = 64;
const DIGEST_SIZE = 20;
const INNER_PAD = 0x36;
const OUTER_PAD = 0x5c;
/** Copying more costs as much as it saves. */
const CONTENT_SIZE_MAX = 16 * 1024;
const UTF8_PER_UNIT_MAX = 3;

/**
 * Computes the same as `signatureOf`, faster for many small requests. Sorting the names and creating Node's `Hmac` object each cost more than hashing
 * a kilobyte, so this class keeps the order of the fields and computes the HMAC with two one-shot hashes.
 */
export class Signer {
  /** Both begin with the padded key. */
  readonly #inner = Buffer.alloc(BLOCK_SIZE + CONTENT_SIZE_MAX);
  readonly #outer = Buffer.alloc(BLOCK_SIZE + DIGEST_SIZE);
  #secretKey: string | undefined;
  /** The field names of the last request, in its order and in that of the signature. */
  private names: readonly string[] = [];
  private sortedNames: readonly string[] = [];
  /** For each pattern of received headers, its marks in the order of the signature. */
  private readonly sortedMarks = new WeakMap<ScannedExt, readonly number[]>();

  sign(ext: ReadonlyMap<string, string>, body: readonly Buffer[], secretKey: string): string {
    const values = (ext instanceof ScannedExt ? this.valuesByMark(ext) : undefined) ?? this.valuesByName(ext);
    const sizeMax = body.reduce((size, part) => size + part.length, values.length * UTF8_PER_UNIT_MAX);
    if (sizeMax > CONTENT_SIZE_MAX) return signatureOf(ext, body, secretKey);
    if (secretKey !== this.#secretKey) this.useKey(secretKey);
    let end = BLOCK_SIZE + this.#inner.write(values, BLOCK_SIZE);
    for (const part of body) {
      this.#inner.set(part, end);
      end += part.length;
    }
    this.#outer.write(hash('sha1', this.#inner.subarray(0, end), 'binary'), BLOCK_SIZE, 'binary');
    return hash('sha1', this.#outer, 'base64');
  }

  private useKey(secretKey: string): void {
    const bytes = Buffer.from(secretKey);
    const key = bytes.length > BLOCK_SIZE ? hash('sha1', bytes, 'buffer') : bytes;
    for (let at = 0; at < BLOCK_SIZE; at++) {
      const byte = key[at] ?? 0;
      this.#inner[at] = byte ^ INNER_PAD;
      this.#outer[at] = byte ^ OUTER_PAD;
    }
    this.#secretKey = secretKey;
  }

  /** @returns undefined for a header without a pattern */
  private valuesByMark(ext: ScannedExt): string | undefined {
    const { pattern } = ext;
    if (pattern === undefined || !ext.hasMarks) return undefined;
    let marks = this.sortedMarks.get(pattern);
    if (marks === undefined) this.sortedMarks.set(pattern, (marks = signedNames(ext.names()).map((name) => ext.find(name))));
    let values = '';
    for (const mark of marks) values += ext.textAt(mark);
    return values;
  }

  private valuesByName(ext: ReadonlyMap<string, string>): string {
    const names = [...ext.keys()];
    if (names.length !== this.names.length || names.some((name, at) => name !== this.names[at])) {
      this.names = names;
      this.sortedNames = signedNames(names);
    }
    let values = '';
    for (const name of this.sortedNames) values += ext.get(name) ?? '';
    return values;
  }
}
