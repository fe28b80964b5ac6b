// The format and its reasons: docs/formats/dead-letter-states.md.
import { progressGroupOf, retryTopic } from '../names.js';

/** `pending`: waits for a decision. `resent`: a redrive has sent a copy. `dismissed`: is not to be resent. */
export type DeadLetterState = 'pending' | 'resent' | 'dismissed';

/** The queue offsets from `from` up to, but without, `to`. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export const lengthOf = (spans: readonly Span[]): number => spans.reduce((sum, { from, to }) => sum + to - from, 0);

/** A `superseded` record does not count as a dead letter, because another record of its queue stands for the same one. */
export type RecordState = DeadLetterState | 'superseded';

/** The state of neighbouring dead letters. */
export interface Mark extends Span {
  readonly state: RecordState;
  /** A pending letter has a time only if it was restored. */
  readonly stateAt?: number | undefined;
  /** For copies of pending letters: a redrive has passed their originals. */
  readonly isPassed?: true | undefined;
}

/** Readers that do not know the flag take such a record for a dismissed letter, and so do not resend it. */
type StoredMark = Mark & { readonly isSuperseded?: true };

const stored = (mark: Mark): StoredMark => (mark.state === 'superseded' ? { ...mark, state: 'dismissed', isSuperseded: true } : mark);
const loaded = ({ isSuperseded, ...mark }: StoredMark): Mark => (isSuperseded === true ? { ...mark, state: 'superseded' } : mark);

/** Keeps a record below 1 MiB. */
export const MARKS_MAX = 10_000;

export interface StateRecord {
  /** Of the dead-letter topic. */
  readonly queueId: number;
  /** The record has all marks of its queue, so that a reader needs no earlier one. */
  readonly isSnapshot: boolean;
  /** For a snapshot: the first offset that its broker stored. Another replica may still have earlier letters. */
  readonly from?: number | undefined;
  readonly marks: readonly Mark[];
}

/** Brokers before 4.9.3 fail on a send to a retry topic without a limit. Any limit above 0 lets the message pass. */
const RETRY_LIMIT = 16;

export const stateTopicOf = (group: string): string => retryTopic(progressGroupOf(group));

/** The message that stores a record about the dead letters of a group. */
export const stateMessage = (group: string, record: StateRecord) => ({
  topic: stateTopicOf(group),
  flag: 0,
  sysFlag: 0,
  properties: '',
  body: Buffer.from(JSON.stringify({ ...record, marks: record.marks.map(stored) })),
  batch: false,
  reconsumeTimes: 0,
  maxReconsumeTimes: RETRY_LIMIT,
});

const isMark = ({ from, to, state, stateAt = 0 }: Mark): boolean =>
  [from, to, stateAt].every(Number.isSafeInteger) && from < to && ['pending', 'resent', 'dismissed'].includes(state);

/** @returns undefined for any other message that was sent to the topic */
export function parseStateRecord(body: Buffer): StateRecord | undefined {
  try {
    const record = JSON.parse(body.toString()) as StateRecord;
    return record.marks.every(isMark) ? { ...record, marks: record.marks.map(loaded) } : undefined;
  } catch {
    return undefined;
  }
}
