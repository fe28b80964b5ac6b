// JavaScript prints a large number with its shortest digits, which look like a long of another language that a number cannot hold. A property
// tells the two apart. The body cannot, because Go refuses an exponent for an int64.
import { sha256 } from '../common/sha256.js';

interface WithProperties {
  readonly body: Buffer;
  readonly properties: Readonly<Record<string, string>>;
}

/** Its value is a digest of the body, so it says nothing about another message that forwards it. Fingerprints ignore upper-case names. */
const NUMBERS_PROPERTY = 'NEST_JSON_NUMBERS';
const DIGEST_LENGTH = 11;

/** The `encode` method of the JSON codecs returns a bare Buffer, on which codecs of the application rely. */
const LARGE_NUMBERS = Symbol.for('nest-rocketmq.large-numbers');

const digestOf = (body: Buffer): string => sha256('base64url', '', body).slice(0, DIGEST_LENGTH);

/** Notes that a body has large integers, and that all of them were written from numbers. */
export function noteLargeNumbers(body: Buffer): void {
  Object.defineProperty(body, LARGE_NUMBERS, { value: true });
}

/** Adds the property if the body needs it. */
export function withNumberMark(encoded: Buffer | WithProperties): Buffer | WithProperties {
  // A codec without types may return anything, which the client refuses later.
  const { body = encoded, properties } = Object(encoded) as Partial<WithProperties>;
  if (!Buffer.isBuffer(body) || !(LARGE_NUMBERS in body)) return encoded;
  return { body, properties: { ...properties, [NUMBERS_PROPERTY]: digestOf(body) } };
}

/** Whether the sender has written the large integers of exactly this body from numbers. */
export function hasNumberMark(body: Buffer, message: { readonly properties: ReadonlyMap<string, string> } | undefined): boolean {
  const mark = message?.properties.get(NUMBERS_PROPERTY);
  return mark !== undefined && mark === digestOf(body);
}
