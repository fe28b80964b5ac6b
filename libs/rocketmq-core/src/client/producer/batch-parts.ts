import { PropertyName } from '../../protocol/index.js';
import type { OutgoingMessage } from '../message-types.js';

/** Most messages in one request: the broker answers with the ids of all of them in one header field. */
const BATCH_COUNT_MAX = 1000;

/**
 * Divides a list into consecutive parts whose sizes add up to at most `sizeMax`. An element that is larger than `sizeMax` gets its own part.
 * @returns the parts as [start, end) positions
 */
export function batchParts(
  sizes: readonly number[],
  sizeMax: number,
  countMax = BATCH_COUNT_MAX,
): (readonly [start: number, end: number])[] {
  const parts: (readonly [number, number])[] = [];
  let start = 0;
  let size = 0;
  sizes.forEach((next, at) => {
    if (at > start && (size + next > sizeMax || at - start >= countMax)) {
      parts.push([start, at]);
      start = at;
      size = 0;
    }
    size += next;
  });
  if (start < sizes.length) parts.push([start, sizes.length]);
  return parts;
}

/** Brokers read properties with such names, for example that of a lite topic, from the request and not from the messages of a batch. */
const isForBroker = (name: string) => /^(_|INNER_|TIMER_)/.test(name) && name !== PropertyName.SHARDING_KEY;

/** A batch has no delays and no priorities, and its bodies are not compressed. */
export function suitsBatch(message: OutgoingMessage, compressedFromBytes: number): boolean {
  const { body, properties = {}, deliverAt, delayMs, delaySec, delayTimeLevel, priority } = message;
  const names = properties instanceof Map ? [...(properties as ReadonlyMap<string, string>).keys()] : Object.keys(properties);
  const isPlain = (deliverAt ?? delayMs ?? delaySec ?? delayTimeLevel ?? priority) === undefined;
  return isPlain && Buffer.byteLength(body) < compressedFromBytes && !names.some(isForBroker);
}
