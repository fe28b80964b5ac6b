// The messages by which Apache's default engine keeps track of popped messages. docs/formats/pop.md
import { boolean, int, list, long, offset, string } from './body-kinds.js';
import { always, defineSmallBody, maybe } from './define-body.js';

/** Identifies the messages that one answer had from one queue. */
const delivery = { c: always(string, ''), t: always(string, ''), q: always(int, 0), so: always(offset, 0), pt: always(long, 0) };

const PopCheckPoint = defineSmallBody('PopCheckPoint', {
  ...delivery,
  it: always(long, 0),
  n: always(int, 0),
  d: always(list(int), []),
  bm: always(int, 0),
  sp: always(boolean, false),
});

/** Also BatchAckMsg, which has `aol`. */
const AckMsg = defineSmallBody('AckMsg', { ...delivery, ao: always(offset, 0), aol: maybe(list(offset)) });

/** The bits of `bm`. */
const MESSAGES_MAX = 32;

interface Delivered {
  /** Equal for a checkpoint and its acknowledgements. */
  readonly key: string;
  readonly queueOffsets: readonly number[];
}

/** `queueOffsets` are the messages that were not acknowledged when Apache wrote it. */
export interface ReviveCheckpoint extends Delivered {
  readonly kind: 'checkpoint';
  readonly group: string;
  /** Where the messages are stored: the topic, or one of its POP retry topics. */
  readonly topic: string;
  readonly queueId: number;
  readonly popTime: number;
  /** The end of the invisible time, in milliseconds since the epoch. */
  readonly untilMs: number;
  /** The consumer has handed the messages back, so the delivery does not count. */
  readonly isSuspended: boolean;
}

export type ReviveRecord = ReviveCheckpoint | (Delivered & { readonly kind: 'ack' });

const keyOf = ({ c, t, q, so, pt }: Record<keyof typeof delivery, string | number>): string => [c, t, q, so, pt].join(' ');

/** @returns undefined for an unknown tag @throws ProtocolViolation */
export function decodeReviveRecord(tag: string | undefined, body: Buffer): ReviveRecord | undefined {
  if (tag === 'ack' || tag === 'bAck') {
    const ack = AckMsg.decode(body);
    return { kind: 'ack', key: keyOf(ack), queueOffsets: tag === 'ack' ? [ack.ao] : (ack.aol ?? []) };
  }
  if (tag !== 'ck') return undefined;
  const checkpoint = PopCheckPoint.decode(body);
  const { c: group, t: topic, q: queueId, pt: popTime, so, it, n, d, bm, sp: isSuspended } = checkpoint;
  const all = Array.from({ length: Math.min(n, MESSAGES_MAX) }, (_, at) => so + (d[at] ?? at));
  const queueOffsets = all.filter((_, at) => ((bm >>> at) & 1) === 0);
  return { kind: 'checkpoint', key: keyOf(checkpoint), group, topic, queueId, popTime, untilMs: popTime + it, isSuspended, queueOffsets };
}
