// The text in which a reply is stored with its idempotency key. It is a format: during a deployment, two versions of this package read it.
import type { RequestDigest } from '../../listener/call-state.js';
import { EncodedPayload, type Encoded } from '../../topics/codec.js';

/** A value as its codec has encoded it: the body in Base64, and the properties. `null` stands for `undefined`. */
type StoredValue = readonly [body: string, properties?: Readonly<Record<string, string>>] | null;

export interface StoredReply {
  /** The message id and the correlation id of the request that was handled. */
  readonly request: string;
  /** Identifies the stream of replies, so that a redelivery can continue it. */
  readonly stream: string;
  readonly values: readonly StoredValue[];
  /** Whether the call has ended without a result, so that a caller who expects one reply gets none of the values. */
  readonly isVoid: boolean;
}

export function storedValueOf(encoded: Encoded): { readonly value: StoredValue; readonly bytes: number } {
  if (Buffer.isBuffer(encoded)) return { value: [encoded.toString('base64')], bytes: encoded.length };
  const { body, properties } = encoded;
  return { value: [body.toString('base64'), properties], bytes: body.length + Buffer.byteLength(JSON.stringify(properties)) };
}

export const payloadsOf = ({ values }: StoredReply): (EncodedPayload | undefined)[] =>
  values.map((value) =>
    value === null ? undefined : new EncodedPayload({ body: Buffer.from(value[0], 'base64'), properties: value[1] ?? {} }),
  );

const isStoredValue = (value: unknown) => value === null || (Array.isArray(value) && typeof value[0] === 'string');

/** Release 0.12.0 neither writes nor reads the digest. A text with only a digest counts there as a reply that was not stored. */
export const storedTextOf = (reply: StoredReply | undefined, digest: RequestDigest | undefined): string | undefined =>
  reply === undefined && digest === undefined ? undefined : JSON.stringify({ ...reply, digest });

/** @returns nothing of a text that cannot be read, such as one that a custom store has truncated */
export function parseStoredText(text: string | undefined): { readonly reply?: StoredReply; readonly digest?: RequestDigest | undefined } {
  try {
    const { digest, ...reply } = JSON.parse(text ?? '') as StoredReply & { readonly digest?: RequestDigest };
    return typeof reply.stream === 'string' && reply.values.every(isStoredValue) ? { reply, digest } : { digest };
  } catch {
    return {};
  }
}
