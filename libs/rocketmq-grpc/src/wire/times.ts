// A Timestamp is the Duration since the epoch, and has the same fields.
import type { Decoded, Encodable } from './schema.js';

export function millisOf(time: Decoded<'Duration'> | null): number | undefined {
  if (time === null) return undefined;
  const { seconds, nanos } = time;
  return (typeof seconds === 'number' ? seconds : seconds.toNumber()) * 1000 + Math.trunc(nanos / 1e6);
}

export const timeOf = (ms: number): Encodable<'Duration'> => ({ seconds: Math.floor(ms / 1000), nanos: (ms % 1000) * 1e6 });

/** The last millisecond of the year 9999. Java's SDK throws for a Timestamp beyond it. */
const TIMESTAMP_MS_MAX = 253_402_300_799_999;

/** For times that a client has chosen. */
export const withinCalendar = (ms: number): number => Math.min(Math.max(Math.trunc(ms) || 0, 0), TIMESTAMP_MS_MAX);
