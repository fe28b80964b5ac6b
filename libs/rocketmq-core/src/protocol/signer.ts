import { hash, timingSafeEqual } from 'node:crypto';
import { sizeOf } from '../base/index.js';
import type { Command } from './command.js';
import { NO_ROOM, writePlainText, writeUtf8 } from './plain-bytes.js';
import { ScannedExt } from './scanned-ext.js';
import { ACCESS_KEY, SECURITY_TOKEN, SIGNATURE, signatureOf, signedNames } from './signature.js';

/** Sizes of SHA-1 and the pads of HMAC (RFC 2104). */
const BLOCK_SIZE = 64;
const DIGEST_SIZE = 20;
const INNER_PAD = 0x36;
const OUTER_PAD = 0x5c;
/** A digest in Base64. */
const SIGNATURE_SIZE = 28;
/** Copying more costs as much as it saves. */
const CONTENT_SIZE_MAX = 16 * 1024;

interface Keys {
  readonly accessKey: string;
  readonly secretKey: string;
  readonly securityToken?: string | undefined;
}

/** A row of the command, or the name of a field that comes from the keys. */
type SignedField = Command['requestRows'][number] | string;

/**
 * Computes the same as `signatureOf`, faster for many small requests. Sorting the names, joining the values and creating Node's `Hmac` object each
 * cost more than hashing a kilobyte, so this class keeps the order of the fields, writes their values into one buffer and hashes in two calls.
 */
export class Signer {
  /** Both begin with the padded key. */
  readonly #inner = Buffer.alloc(BLOCK_SIZE + CONTENT_SIZE_MAX);
  readonly #outer = Buffer.alloc(BLOCK_SIZE + DIGEST_SIZE);
  /** The part of `#inner` that was hashed last. */
  #content = this.#inner;
  readonly #expected = Buffer.alloc(SIGNATURE_SIZE);
  readonly #received = Buffer.alloc(SIGNATURE_SIZE);
  #secretKey: string | undefined;
  /** The order of the signature, for each command and for each pattern of received headers. */
  private readonly sortedFields = new WeakMap<Command, readonly SignedField[]>();
  private readonly sortedMarks = new WeakMap<ScannedExt, readonly number[]>();

  /** Whether `signHeader` can take a body of this size. */
  isSmall(body: readonly Buffer[]): boolean {
    return sizeOf(body) < CONTENT_SIZE_MAX;
  }

  /** Whether the request has the right signature. Takes the same time wherever a wrong one differs. */
  verify(ext: ReadonlyMap<string, string>, body: readonly Buffer[], secretKey: string): boolean {
    writePlainText(this.#expected, 0, this.sign(ext, body, secretKey));
    return this.writeReceived(ext) === SIGNATURE_SIZE && timingSafeEqual(this.#expected, this.#received);
  }

  sign(ext: ReadonlyMap<string, string>, body: readonly Buffer[], secretKey: string): string {
    if (!this.isSmall(body)) return signatureOf(ext, body, secretKey);
    const end = ext instanceof ScannedExt && ext.hasMarks ? this.writeScanned(ext) : this.writeMap(ext);
    return this.digest(end, body, secretKey) ?? signatureOf(ext, body, secretKey);
  }

  /**
   * Signs a request whose fields are not encoded yet, together with the access key and the token.
   * @returns undefined when the request is large and needs `sign`
   */
  signHeader(command: Command, header: Readonly<Record<string, unknown>>, body: readonly Buffer[], keys: Keys): string | undefined {
    let end = BLOCK_SIZE;
    for (const row of this.fieldsOf(command)) {
      if (typeof row === 'string') {
        end = writeUtf8(this.#inner, end, row === ACCESS_KEY ? keys.accessKey : (keys.securityToken ?? ''));
        continue;
      }
      const value = header[row.name];
      if (typeof value === 'string') end = writeUtf8(this.#inner, end, value);
      else if (value !== undefined) end = row.field.kind.write(this.#inner, end, value);
    }
    return this.digest(end, body, keys.secretKey);
  }

  private fieldsOf(command: Command): readonly SignedField[] {
    let fields = this.sortedFields.get(command);
    if (fields === undefined) {
      const rows = new Map(command.requestRows.map((row) => [row.wireName, row]));
      fields = signedNames([...rows.keys(), ACCESS_KEY, SECURITY_TOKEN]).map((name) => rows.get(name) ?? name);
      this.sortedFields.set(command, fields);
    }
    return fields;
  }

  private writeScanned(ext: ScannedExt): number {
    const { pattern } = ext;
    let marks = pattern && this.sortedMarks.get(pattern);
    if (marks === undefined) {
      const byName = ext.marksByName();
      marks = signedNames([...byName.keys()]).flatMap((name) => byName.get(name) ?? []);
      if (pattern !== undefined) this.sortedMarks.set(pattern, marks);
    }
    let end = BLOCK_SIZE;
    for (const mark of marks) end = ext.writeValue(this.#inner, end, mark);
    return end === NO_ROOM ? writeUtf8(this.#inner, BLOCK_SIZE, marks.map((mark) => ext.textAt(mark)).join('')) : end;
  }

  private writeReceived(ext: ReadonlyMap<string, string>): number {
    if (ext instanceof ScannedExt) {
      const mark = ext.find(SIGNATURE);
      // A signature with JSON escapes is longer than the buffer, and goes by its string.
      if (mark >= 0 && ext.writeValue(this.#received, 0, mark) === SIGNATURE_SIZE) return SIGNATURE_SIZE;
    }
    return writePlainText(this.#received, 0, ext.get(SIGNATURE) ?? '');
  }

  private writeMap(ext: ReadonlyMap<string, string>): number {
    const values = signedNames([...ext.keys()]).map((name) => ext.get(name));
    return writeUtf8(this.#inner, BLOCK_SIZE, values.join(''));
  }

  /** @returns undefined when the values or the body do not fit */
  private digest(valuesEnd: number, body: readonly Buffer[], secretKey: string): string | undefined {
    if (valuesEnd === NO_ROOM) return undefined;
    const inner = this.#inner;
    let end = valuesEnd;
    for (const part of body) {
      if (end + part.length > inner.length) return undefined;
      inner.set(part, end);
      end += part.length;
    }
    if (secretKey !== this.#secretKey) this.useKey(secretKey);
    if (this.#content.length !== end) this.#content = inner.subarray(0, end);
    const digest = hash('sha1', this.#content, 'binary');
    for (let at = 0; at < DIGEST_SIZE; at++) this.#outer[BLOCK_SIZE + at] = digest.charCodeAt(at);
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
}
