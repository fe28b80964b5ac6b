/** The options of `audit` in RocketMQListenerRegistry. */
export interface AuditOptions {
  /** Checks the messages that the brokers have stored at this time or later. */
  readonly since: Date;
  /** The end of the period. Default: the start of the audit. */
  readonly until?: Date;
  /** How many missing messages the report lists, from 0 to 100,000. The counts are exact beyond it. Default 1,000. */
  readonly limit?: number;
  /** Aborts the audit, which then rejects with the reason of the signal. */
  readonly signal?: AbortSignal;
  /** Called about every 250 messages, with the number that the audit has checked so far. */
  readonly onProgress?: (progress: { readonly checked: number }) => void;
}

/** A message that its group has passed without effect. */
export interface MissingMessage {
  readonly messageId: string;
  readonly keys: readonly string[];
  readonly topic: string;
  readonly tag: string | undefined;
  /** When the broker stored the message. A backward reset to this time delivers it again, unless it is a resent letter. */
  readonly storedAt: Date;
  /** Set for a dead letter from before the period that was resent within it. To repair it, resend the letter again. */
  readonly isResentLetter?: true;
  /** The id of the listener that should have handled it. */
  readonly listener: string;
}

/** What has shortened the period of an audit. */
export type AuditLimit = 'retention' | 'key-lifetime' | 'group-start';

/** The result of an audit. Each checked message is in exactly one of the counts that follow `checked`. */
export interface AuditReport {
  readonly group: string;
  /** The ids of the audited listeners. */
  readonly listeners: readonly string[];
  /** The ids of the group's other listeners, such as those without `@Idempotent`. The report says nothing about their messages. */
  readonly unaudited: readonly string[];
  /** The start of the period that the audit has covered. It is later than the requested time if `limitedBy` is set. */
  readonly since: Date;
  readonly until: Date;
  readonly limitedBy: AuditLimit | undefined;
  /** False if something could not be checked. The period may then have more missing messages. */
  readonly complete: boolean;
  /** Why the report is incomplete. */
  readonly failures: readonly string[];
  readonly checked: number;
  /** Messages that have taken effect, including skipped duplicates. */
  readonly handled: number;
  /** Messages that have not been delivered yet, or are being handled. */
  readonly waiting: number;
  /** Messages that have failed or have been resent, and will be delivered again. */
  readonly retrying: number;
  /** Dead letters, including dismissed ones. */
  readonly dead: number;
  /** Messages that have no idempotency key, because the key function returns null for them. */
  readonly exempt: number;
  /** Requests without effect, such as those that were refused or have expired. Their callers decide whether to ask again, so they are no loss. */
  readonly failedRequests: number;
  /** Messages that could not be judged because of one of the `failures`. */
  readonly undecided: number;
  readonly missingCount: number;
  /** The earliest missing messages, up to `limit`, the oldest first. */
  readonly missing: readonly MissingMessage[];
}
