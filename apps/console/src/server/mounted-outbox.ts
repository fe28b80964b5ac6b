interface FailedMessage {
  readonly id: string;
  readonly topic: string;
  readonly shardingKey: string | undefined;
  readonly attributes: { readonly keys?: readonly string[] };
  readonly error: string;
  readonly failedAt: Date;
  readonly isDoubtful?: boolean;
}

/** An outbox of the application in which the console is mounted. `OutboxRepairs` of nest-rocketmq implements it. */
export interface MountedOutbox {
  sendsTo(nameServers: readonly string[]): boolean;
  list(
    limit: number,
    after: number | undefined,
  ): Promise<{ readonly messages: readonly FailedMessage[]; readonly next: string | undefined }>;
  /** Ignores the ids that do not belong to a failed message of the topic. @returns the number of affected messages */
  resolve(action: 'retry' | 'discard', topic: string, ids: readonly string[]): Promise<number>;
}
