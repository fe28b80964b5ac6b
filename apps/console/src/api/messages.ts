import type { Failure, PartialResult } from './errors.js';
import type { ReportedProblem } from './repairs.js';

/** Where a message is stored. For a retry or a dead letter, `topic` is the retry or dead-letter topic. */
export interface MessagePlace {
  readonly topic: string;
  readonly brokerName: string;
  readonly queueId: number;
  readonly queueOffset: number;
}

export interface MessageRow {
  readonly place: MessagePlace;
  /** The topic that the message was sent to. */
  readonly topic: string;
  readonly messageId: string;
  readonly offsetMessageId: string;
  readonly tag?: string;
  readonly keys: readonly string[];
  readonly storedAt: number;
  readonly bodyBytes: number;
  /** The start of the body as text. */
  readonly preview: string;
  /** Whether the body is not text in UTF-8. */
  readonly isBinary: boolean;
  /** The number of failed deliveries. */
  readonly reconsumeTimes: number;
}

export interface FoundRow extends MessageRow {
  /** Set for a delayed message, whose `place` is in a system topic. `dueAt` is missing if the broker's delay levels could not be read. */
  readonly delay?: { readonly dueAt?: number; readonly isDiscarded?: true };
  /** Set for the message of a transaction, whose `place` is in a system topic. */
  readonly isInTransaction?: true;
}

/** Messages, the newest first. A search reads a limited number of messages, so an empty page may have a next one. */
export interface MessagePage<Row = MessageRow> extends PartialResult {
  readonly messages: readonly Row[];
  readonly scanned: number;
  /** The `cursor` of the next page. */
  readonly next?: string;
}

export type LetterState = 'pending' | 'resent' | 'dismissed';

export interface LetterStatus {
  /** Missing when the user may not read it. */
  readonly state?: LetterState;
  /** When the letter was resent or dismissed. */
  readonly stateAt?: number;
}

/** Why a stored message is a retry or a dead letter. */
export interface MessageFailure extends LetterStatus {
  readonly kind: 'retry' | 'dead-letter';
  readonly group: string;
  /** A dead letter without it cannot be resent. */
  readonly originTopic?: string;
  readonly reason?: string;
}

export interface MessageDetail extends FoundRow {
  readonly failure?: MessageFailure;
  readonly bodyBase64: string;
  readonly properties: readonly (readonly [name: string, value: string])[];
  /** The names of the properties that the application has set. */
  readonly userProperties: readonly string[];
  readonly bornAt: number;
  readonly bornHost: string;
  readonly storeHost: string;
}

/** Where a message is for one group. */
export interface Consumption {
  readonly group: string;
  readonly state: 'consumed' | 'filtered' | 'waiting' | 'offline' | 'retrying' | 'dead-letter' | 'broadcast' | 'unknown';
  /** The newest dead letter that the group has made of the message. */
  readonly letter?: LetterStatus & { readonly place: MessagePlace };
}

export interface TraceStep {
  readonly type: 'Pub' | 'SubBefore' | 'SubAfter' | 'EndTransaction' | 'Recall';
  readonly at: number;
  readonly group: string;
  readonly clientHost: string;
  readonly success?: boolean;
  readonly durationMs?: number;
  readonly reconsumeTimes?: number;
  readonly transactionState?: 'commit' | 'rollback' | 'unknown';
}

export interface MessageTrack extends PartialResult {
  readonly groups: readonly Consumption[];
  /** Empty unless the clients have `enableMsgTrace`. */
  readonly trace: readonly TraceStep[];
}

export interface SentMessage {
  readonly messageId: string;
  readonly status: string;
  /** Missing for a delayed message. */
  readonly place?: MessagePlace;
}

export interface DeadLetterGroup {
  readonly group: string;
  readonly messages: number;
  /** Dead letters that are neither resent nor dismissed. */
  readonly pending: number;
  readonly lastAt?: number;
}

export interface DeadLetterRow extends MessageRow, LetterStatus {
  /** Java consumers give none. */
  readonly reason?: string;
}

/** The reasons of the newest dead letters without their ids, the most frequent first. */
export interface ReasonList extends PartialResult {
  readonly reasons: readonly { readonly pattern: string; readonly count: number }[];
  readonly scanned: number;
  /** Whether there are older letters. */
  readonly truncated: boolean;
}

export interface RetryRow extends MessageRow {
  readonly group: string;
  /** The error of the last delivery. */
  readonly reason?: string;
  /** The time of the next attempt. Missing when the message only waits for a consumer. */
  readonly dueAt?: number;
}

/** Failures of the last minute that only the consumers know of. */
export interface ConsumerFailures {
  /** Otherwise the group shares messages. */
  readonly isOrderly: boolean;
  readonly topics: readonly string[];
}

export interface FailingGroup {
  readonly group: string;
  readonly retrying: number;
  /** The time of a recent retry at a broker that does not report paused ones. `retrying` may then be too low. */
  readonly retriedAt?: number;
  /** `retrying` may be too low with these as well. */
  readonly inConsumers?: ConsumerFailures;
  /** What the consumers of an ordered group, or of one that shares messages, report. */
  readonly lastFailure?: { readonly failedAt: number; readonly messageId: string; readonly attempt: number; readonly reason?: string };
  /** The pending ones. */
  readonly deadLetters: number;
  /** Of `lastFailure`, or else of a reported problem, or else of the newest retry, or else of the newest dead letter. */
  readonly lastError?: string;
}

/** The groups with retries or pending dead letters: ordered ones first, then those with the most. */
export interface FailureList extends PartialResult {
  readonly groups: readonly FailingGroup[];
  /** Missing if no consumer reports a problem, and no transaction is overdue or abandoned. */
  readonly reported?: readonly ReportedProblem[];
  /** Whether more retries may wait than were counted. */
  readonly truncated: boolean;
}

export interface ResendJob {
  readonly id: string;
  readonly group: string;
  readonly dryRun: boolean;
  readonly state: 'running' | 'done' | 'stopped' | 'failed';
  readonly startedAt: number;
  /** The number of dead letters to read. The progress is `seen` of `total`. */
  readonly total: number;
  readonly seen: number;
  readonly resent: number;
  /** Dead letters that do not name their original topic. */
  readonly unroutable: number;
  /** Messages for the topic that are more than a day old, so that their idempotency keys may have expired. Set when the job has ended. */
  readonly aged?: number;
  readonly failure?: Failure;
}

export interface DelayedRow extends MessageRow {
  readonly dueAt: number;
}

export interface TransactionRow extends MessageRow {
  readonly producerGroup?: string;
  readonly checks: number;
  /** Whether the broker has stopped checking. `POST transaction/check` resumes the checks. */
  readonly givenUp: boolean;
}

export interface WaitingList<Row> extends PartialResult {
  readonly messages: readonly Row[];
  /** Whether more messages may wait than are listed. */
  readonly truncated: boolean;
}

/** The messages that a deletion would destroy. It has only the kinds that occur, and a backlog for each group and topic. */
export interface PendingList {
  readonly pending: readonly (
    | { readonly kind: 'backlog'; readonly count: number; readonly group: string; readonly topic: string }
    | { readonly kind: 'retries' | 'delayed' | 'transactions' | 'deadLetters' | 'letterStates'; readonly count: number }
  )[];
  /** The kinds that the viewer may not count. The deletion then needs force too. */
  readonly uncounted: readonly { readonly kind: PendingList['pending'][number]['kind']; readonly reason: string }[];
  /** For a topic: the messages that stay with their groups, and need no force. With `isPartial`, there may be more. */
  readonly orphaned?: readonly {
    readonly kind: 'retries' | 'deadLetters';
    readonly group: string;
    readonly count: number;
    readonly isPartial: boolean;
  }[];
}
