import { hash } from 'node:crypto';
import type { RequestDigest } from '../../listener/call-state.js';
import type { RocketMQContext } from '../../listener/rocketmq.context.js';
import { PATTERN_PROPERTY } from '../../sending/pattern.js';
import { wouldChange } from '../../topics/json-reading.js';
import { hasNumberMark } from '../../topics/number-mark.js';

/** 132 bits, in Base64. */
const DIGEST_LENGTH = 22;

const digestOf = (data: string | Uint8Array) => hash('sha256', data, 'base64url').slice(0, DIGEST_LENGTH);

function scalarText(value: unknown, isMarked: boolean): string {
  const text = String(value);
  const isString = typeof value === 'string' || (isMarked && typeof value === 'number' && wouldChange(text));
  return isString ? JSON.stringify(text) : text;
}

/**
 * Writes a decoded value so that the order of its fields does not show.
 * @param isMarked whether the message marks its large numbers. They count as the strings that they are without the mark, so that a request has the
 * same digest whichever release has sent or handled it
 * @throws for a cycle, or an object that hides its content
 */
function canonical(value: unknown, isMarked: boolean): string {
  const ofMember = (member: unknown) => canonical(member, isMarked);
  if (typeof value !== 'object' || value === null) return scalarText(value, isMarked);
  if (Array.isArray(value)) return `[${value.map(ofMember).join()}]`;
  if (value instanceof Uint8Array) return `<${digestOf(value)}>`;
  if (value instanceof Map || value instanceof Set) return `(${[...value].map(ofMember).sort().join()})`;
  const object = value as Readonly<Record<string, unknown>>;
  const isPlain = Object.getPrototypeOf(Object.getPrototypeOf(object) ?? object) === null;
  const names = Object.keys(object).filter((name) => object[name] !== undefined);
  // The `toJSON` of an entity may leave out fields, so it counts only for a value such as a Date.
  if (names.length === 0 && !isPlain) return ofMember((object as { toJSON(): unknown }).toJSON());
  const fields = names.sort().map((name) => `${JSON.stringify(name)}:${ofMember(object[name])}`);
  return `{${fields.join()}}`;
}

function payloadDigestOf(payload: unknown, isMarked: boolean): string | undefined {
  try {
    return digestOf(canonical(payload, isMarked));
  } catch {
    return undefined;
  }
}

/** Call it before the handler, which may change the payload. */
export function requestDigestOf(context: RocketMQContext, payload: unknown, ignoresPayload: boolean): RequestDigest {
  const { topic, tags = '', properties, body } = context.getMessage();
  const sent = properties.get(PATTERN_PROPERTY);
  const address = { route: digestOf(JSON.stringify([topic, tags, context.getPattern()])), pattern: sent && digestOf(sent) };
  return ignoresPayload
    ? address
    : { ...address, body: digestOf(body), payload: payloadDigestOf(payload, hasNumberMark(body, { properties })) };
}

const agree = (a: string | undefined, b: string | undefined) => a === undefined || b === undefined || a === b;

/** Equal bodies can have different payloads, if a schema generates a default. Equal payloads can have different bodies, if a codec encrypts them. */
export const isSameRequest = (a: RequestDigest, b: RequestDigest): boolean =>
  a.route === b.route && agree(a.pattern, b.pattern) && (agree(a.body, b.body) || (a.payload !== undefined && a.payload === b.payload));
