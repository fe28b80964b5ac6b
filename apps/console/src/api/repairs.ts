/** A problem that the consumers of an application report, or one that the brokers show, which has no `clientIds`. */
export interface ReportedProblem {
  readonly kind: string;
  readonly text: string;
  /** Missing if the problem concerns the whole application. */
  readonly group?: string;
  readonly clientIds: readonly string[];
  /** The groups whose consumers report the problem. The cluster knows a service only by these names. */
  readonly reportingGroups?: readonly string[];
  /** These three describe a message that keeps failing. */
  readonly messageId?: string;
  readonly key?: string;
  readonly reason?: string;
  /** Set if that message can be moved to the dead letters. */
  readonly offsetMessageId?: string;
}

export interface OutboxRow {
  readonly id: string;
  readonly topic: string;
  readonly keys: readonly string[];
  readonly error: string;
  readonly failedAt: number;
  /** Set if the message is held back, because its transaction may have been rolled back. */
  readonly isDoubtful?: boolean;
}

/** The failed messages of the application in which the console is mounted, as far as the viewer may read their topics. */
export interface OutboxPage {
  readonly messages: readonly OutboxRow[];
  /** The cursor of the next page. */
  readonly next?: string;
}
