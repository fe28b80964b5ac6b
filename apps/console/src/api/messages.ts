import type { Failure, PartialResult } from './errors.js';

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
  /** The number of failed deliveries. */
  readonly reconsumeTimes: number;
}

/** Messages, the newest first. A search reads a limited number of messages, so an empty page may have a next one. */
export interface MessagePage<Row = MessageRow> extends PartialResult {
  readonly messages: readonly Row[];
  readonly scanned: number;
  /** The `cursor` of the next page. */
  readonly next?: string;
}

export interface MessageDetail extends MessageRow {
  readonly bodyBase64: string;
  readonly properties: readonly (readonly [name: string, value: string])[];
  readonly bornAt: number;
  readonly bornHost: string;
  readonly storeHost: string;
}

/** Where a message is for one group. */
export interface Consumption {
  readonly group: string;
  readonly state: 'consumed' | 'filtered' | 'waiting' | 'offline' | 'retrying' | 'dead-letter' | 'broadcast' | 'unknown';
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
  /** Dead letters that no unfiltered resend has passed. */
  readonly pending: number;
  readonly lastAt?: number;
}

export interface DeadLetterRow extends MessageRow {
  /** Java consumers give none. */
  readonly reason?: string;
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
