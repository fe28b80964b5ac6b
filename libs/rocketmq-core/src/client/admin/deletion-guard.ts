import { type CallRefused, isCallRefused } from '../errors.js';
import type { AdminCallLimits } from './admin-call.js';

/** A topic whose messages a deletion would destroy on one broker. Its names are those in the cluster. */
export interface DoomedTopic {
  readonly address: string;
  readonly topic: string;
  /** The group whose retry or dead-letter topic it is, or else the group that is deleted while the topic stays. */
  readonly reader?: string;
  /** Set if only the offsets of `reader` go. */
  readonly stays?: boolean;
}

/** Messages of one kind that somebody still waits for. `letterStates` are the records that mark dead letters as resent or dismissed. */
export type PendingCount =
  | { readonly kind: 'backlog'; readonly count: number; readonly group: string; readonly topic: string }
  | { readonly kind: 'retries' | 'delayed' | 'transactions' | 'deadLetters' | 'letterStates'; readonly count: number };

/** What a deletion would destroy. It needs force unless both lists are empty. */
export interface PendingReport {
  /** Only the counts above 0. */
  readonly pending: readonly PendingCount[];
  /** The kinds that a broker has refused to count, wholly or in part, with its first refusal. */
  readonly uncounted: readonly { readonly kind: PendingCount['kind']; readonly reason: string }[];
}

/** Messages of a group that outlast the deletion of the topic from which they came. */
export interface OrphanedCount {
  readonly kind: 'retries' | 'deadLetters';
  readonly group: string;
  readonly count: number;
  /** Whether there may be more, because not all of the group's messages were read. */
  readonly isPartial: boolean;
}

/** Only such a refusal calls for force. After any other failure, the deletion can simply be repeated. */
export const isLastingRefusal = (error: unknown): error is CallRefused => isCallRefused(error) && !error.retriable;

/** Implemented by `PendingMessages`, which is built on the classes that delete. Its methods throw OperationFailed. */
export interface DeletionGuard {
  /** Includes the topics that the brokers delete together with these. */
  count(doomed: readonly DoomedTopic[], limits: AdminCallLimits): Promise<PendingReport>;
  /** @returns only the counts above 0 */
  orphaned(doomed: readonly DoomedTopic[], limits: AdminCallLimits): Promise<readonly OrphanedCount[]>;
  /** @throws InvalidInput if there is a pending message, or if a broker refuses to tell */
  assertNone(subject: string, report: Promise<PendingReport>): Promise<void>;
}
