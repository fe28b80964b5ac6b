import type { AdminCallLimits } from './admin-call.js';

/** A topic whose messages a deletion would destroy on one broker. Its names are those in the cluster. */
export interface DoomedTopic {
  readonly address: string;
  readonly topic: string;
  /** The group that is deleted. Only its own messages count then. */
  readonly reader?: string;
}

/** Messages of one kind that somebody still waits for. */
export type PendingCount =
  | { readonly kind: 'backlog'; readonly count: number; readonly group: string; readonly topic: string }
  | { readonly kind: 'retries' | 'delayed' | 'transactions' | 'deadLetters'; readonly count: number };

/** Implemented by `PendingMessages`, which is built on the classes that delete. */
export interface DeletionGuard {
  /** @returns only the counts above 0 @throws CallRefused, OperationFailed */
  count(doomed: readonly DoomedTopic[], limits: AdminCallLimits): Promise<readonly PendingCount[]>;
  /** @throws InvalidInput if there is a pending message, or if a broker refuses to tell; OperationFailed */
  assertNone(subject: string, pending: Promise<readonly PendingCount[]>): Promise<void>;
}
