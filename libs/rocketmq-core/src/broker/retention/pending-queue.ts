import type { MessageExt, Span } from '../../protocol/index.js';
import type { MessageDraft } from '../../store/index.js';

export interface StoredQueue extends Span {
  readonly topic: string;
  readonly queueId: number;
}

/** Knows which messages of a queue wait for an operator, and records that copies have replaced them. */
export interface PendingQueue {
  /** The offsets that were stored when the states were read. Later messages are pending. */
  readonly stored: StoredQueue;
  /** The parts of a stored span whose messages may be pending. */
  candidatesIn(span: Span): Span[];
  /** Decides for a candidate. @throws OperationFailed `io` */
  isPending(message: MessageExt): Promise<boolean>;
  /** Without it, a copy replaces its original as soon as it is stored. */
  readonly ledger?: CopyLedger;
}

/** Makes all copies replace their originals at once, so that no reader sees a message twice or out of order. */
export interface CopyLedger {
  /** Acquires the lock on the states. @returns false if another writer holds it, or has changed them since they were read */
  begin(): Promise<boolean>;
  /** @returns the record that hides these copies for now. It must directly follow them in the log */
  stage(copies: readonly { readonly originalOffset: number; readonly copyOffset: number }[]): MessageDraft[];
  /** @returns the records that reveal all copies, and hide the records that they replace */
  commit(replaced: readonly Span[]): MessageDraft[];
  end(): void;
}
