import { randomUUID } from 'node:crypto';
import type { OutgoingMessage, ReceivedMessage } from 'rocketmq-core/client';
import { sha256 } from '../common/sha256.js';

export const OUTBOX_ID = 'NEST_OUTBOX_ID';
/** Marks a message whose id is the same in all copies. Its value is the checksum of the copy, or `true` in a stored message that has none. */
export const STABLE_ID = 'NEST_OUTBOX_STABLE';

/** A UUID whose bytes 10 to 13 are the milliseconds since the month began. Apache's tools read them from a message id to know where to search. */
export function newOutboxId(nowMs: number): string {
  const now = new Date(nowMs);
  const sinceMs = now.getTime() - new Date(now.getFullYear(), now.getMonth(), 1).getTime();
  const random = randomUUID();
  return random.slice(0, 24) + sinceMs.toString(16).padStart(8, '0') + random.slice(32);
}

/** Allows for the time zone in which the month of a message id has begun. */
const ZONE_ALLOWANCE_MS = 86_400_000;

/**
 * Estimates when a message was first sent, with the same result for the copies that are sent within 26 days. A resent dead letter or outbox row has
 * a new `bornTimestamp`, so that only provides the month if the id contains the rest.
 */
export function creationTimeOf(messageId: string, bornMs: number): number {
  // The ids of the gRPC SDKs count seconds since 2021.
  if (/^01[0-9A-F]{32}$/.test(messageId)) return Date.UTC(2021, 0) + parseInt(messageId.slice(18, 26), 16) * 1000;
  if (!/^([0-9A-F]{32}|[0-9A-F]{56})$/i.test(messageId)) return bornMs;
  const sinceMs = parseInt(messageId.slice(-12, -4), 16);
  const month = new Date(bornMs + ZONE_ALLOWANCE_MS - sinceMs);
  return Date.UTC(month.getUTCFullYear(), month.getUTCMonth()) + sinceMs;
}

/**
 * Makes a UUID of version 8 from a hexadecimal digest.
 * @param earlierId the id of an earlier message, whose time it takes over for Apache's tools
 */
export function repeatableId(digest: string, earlierId = ''): string {
  const time = /^[0-9A-F]{32}$/.test(earlierId) ? earlierId.slice(20, 28).toLowerCase() : '00000000';
  return `${digest.slice(0, 8)}-${digest.slice(8, 12)}-8${digest.slice(12, 15)}-8${digest.slice(15, 18)}-${time}${digest.slice(18, 22)}`;
}

/** Whether the id was derived from the cause of the message, so that its copies may differ in their content. */
export function hasRepeatableId(messageId: string, properties: ReadonlyMap<string, string>): boolean {
  const outboxId = properties.get(OUTBOX_ID);
  return outboxId?.[14] === '8' && messageIdOf(outboxId) === messageId;
}

/** The message id of every copy: the digits of the UUID. @returns undefined when a custom store has ids of another form */
export function messageIdOf(outboxId: string): string | undefined {
  const digits = outboxId.replaceAll('-', '').toUpperCase();
  return /^[0-9A-F]{32}$/.test(digits) ? digits : undefined;
}

/**
 * A stored message with OUTBOX_ID but without STABLE_ID has a random message id. For such a copy, returns the id that the other copies of its row
 * have. The mark prevents a message that merely forwards the properties of another from counting as its copy.
 */
export function outboxAliasOf(properties: ReadonlyMap<string, string>): string | undefined {
  const outboxId = properties.get(OUTBOX_ID);
  return outboxId === undefined || properties.has(STABLE_ID) ? undefined : messageIdOf(outboxId);
}

/** Covers the keys and the body. It is as long as `true`, with which the size of a row's properties was checked when the row was added. */
export function checksumOf({ keys, body }: Pick<OutgoingMessage, 'keys' | 'body'>): string {
  const text = [keys].flat().join('').replaceAll(' ', '');
  return sha256('base64url', `${text} `, body).slice(0, 4);
}

/**
 * Tells whether a message still has the content with which a relay sent it. A Java service that changes a received message and sends it again keeps
 * its id and its properties.
 * @returns undefined for a message without the properties of the outbox
 */
export function outboxContentOf(
  message: ReceivedMessage,
  properties: ReceivedMessage['properties'],
): 'original' | 'changed' | 'unknown' | undefined {
  const outboxId = properties.get(OUTBOX_ID);
  if (outboxId === undefined) return undefined;
  const checksum = properties.get(STABLE_ID) ?? 'true';
  // The checksum says nothing about a new message that merely forwards the properties.
  if (checksum === 'true' || messageIdOf(outboxId) !== message.messageId) return 'unknown';
  return checksum === checksumOf(message) ? 'original' : 'changed';
}
