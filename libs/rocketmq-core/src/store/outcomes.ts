/** Why a message was not stored. As Java: PutMessageStatus. */
export type AppendRefusal =
  | { readonly kind: 'message-illegal'; readonly reason: string }
  /** The timer is disabled, or too many messages are due at that time. As Java: WHEEL_TIMER_NOT_ENABLE, WHEEL_TIMER_FLOW_CONTROL. */
  | { readonly kind: 'timer-refused'; readonly reason: string }
  /** The disk is full, or the store has failed or is closed. Nothing is accepted now. */
  | { readonly kind: 'not-writable'; readonly reason: string }
  /** The record was written, but the sync failed. Only the next start finds out whether the disk has it. */
  | { readonly kind: 'sync-failed'; readonly reason: string };

/** Position of a stored message. For a batch: of its first message. */
interface Placement {
  readonly physicalOffset: number;
  readonly queueOffset: number;
  readonly storeTimestamp: number;
  /** Bytes of the record, or of all records of a batch. */
  readonly size: number;
  /** Physical offsets of all messages of a batch in order; undefined for a single message. */
  readonly physicalOffsets: readonly number[] | undefined;
}

export type AppendAcceptance = { readonly kind: 'ok' | 'flush-disk-timeout' | 'flush-slave-timeout' | 'slave-not-available' } & Placement;

export type AppendOutcome = AppendAcceptance | AppendRefusal;

/** As Java: GetMessageStatus. */
export type GetStatus =
  | 'found'
  | 'no-matched-message'
  | 'message-was-removing'
  | 'no-matched-logic-queue'
  | 'no-message-in-queue'
  | 'offset-found-null'
  | 'offset-overflow-one'
  | 'offset-overflow-badly'
  | 'offset-too-small';

export interface GetOutcome {
  readonly status: GetStatus;
  readonly nextBeginOffset: number;
  readonly minOffset: number;
  readonly maxOffset: number;
  /** Complete records in queue order. Adjacent records of the log share a buffer. */
  readonly records: readonly Buffer[];
  readonly messageCount: number;
  readonly sizeTotal: number;
  /** Returns the memory of `records` to the store. If it is not called, the garbage collector frees the memory. */
  readonly release?: () => void;
}
