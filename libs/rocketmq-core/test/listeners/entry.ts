import type { Tag } from './plan.js';

/** `slow` has a long first call, `flaky` fails twice, `failing` always fails, `poisonous` kills its process, and `rejected` succeeds only when it is resent. */
type Nature = 'good' | 'slow' | 'flaky' | 'failing' | 'poisonous' | 'rejected';

/** A message as its producer knows it. */
export interface Sent {
  /** Counts the messages in the order in which their sends began. */
  readonly id: number;
  readonly key: string;
  readonly tag: Tag;
  readonly nature: Nature;
  readonly way: 'plain' | 'batched' | 'transactional';
  readonly sentMs: number;
  /** The id of the message before it in its batch. */
  readonly follows?: number;
  /** Known once the send has succeeded. */
  receipt?: { readonly queue: string; readonly messageId: string };
  /** The messages from this id on were sent after its send had resolved. */
  awaitedBeforeId?: number;
  /** Whether a broker has asked for the result of its transaction. */
  isChecked?: boolean;
}

/** What has happened to one message in one group. */
export class Entry {
  readonly callsMs: number[] = [];
  /** When its work ran to the end. */
  readonly successesMs: number[] = [];
  /** How many of those successes came after the signal of their call. */
  lateCount = 0;
  readonly messageIds = new Set<string>();
  queueOffset: number | undefined;
  /** The rank of its last call among all calls that have ended, and that of the last one that still owned its queue. */
  lastEnd = 0;
  lastOwnedEnd = 0;
  failureCount = 0;
  hasUsedAttempts = false;
  /** When it became a dead letter, or was dropped by a broadcasting listener. */
  givenUpMs = Infinity;
  lastGivenUpMs = -Infinity;
  /** When the last successful reset began that has to deliver it again. */
  resetMs = -Infinity;

  /** @param isOwed false when the manual allows the message to be skipped */
  constructor(
    readonly sent: Sent,
    public isOwed: boolean,
  ) {}
}

export const settledMs = ({ successesMs, givenUpMs }: Entry): number => Math.min(successesMs[0] ?? Infinity, givenUpMs);

/** A poisonous message that is already known can become a dead letter again without a call. */
export const missesReset = ({ callsMs, lastGivenUpMs, resetMs }: Entry): boolean =>
  Math.max(callsMs.at(-1) ?? Infinity, lastGivenUpMs) < resetMs;

export function describeEntry(entry: Entry): string {
  const { id, nature, way, tag, key, receipt } = entry.sent;
  const reset = missesReset(entry) ? ', not repeated after a reset' : '';
  return `message ${id} (${nature}, ${way}, ${tag}, ${key}, ${receipt?.queue}@${entry.queueOffset}${reset})`;
}
