import { BATCH_BYTES, type OutboxMessage } from './outbox-store.js';
import type { BatchLease } from './relay-store.js';
import type { RetryPolicy, Verdict } from './retry-policy.js';
import { byKey, groupBy, type RowSender } from './row-sender.js';

export interface BatchResult {
  readonly hasMore: boolean;
  /** Whether a message of the batch was not sent. */
  readonly isIncomplete: boolean;
}

/** Sends the batches of an OutboxStore. Such a store selects the messages itself, so the relay can only postpone them one by one. */
export class DueBatches {
  /** The messages that the broker has acknowledged since the last complete batch. While the store refuses to delete them, they are not sent again. */
  private readonly undeleted = new Set<string>();

  constructor(
    private readonly sender: RowSender,
    private readonly retries: RetryPolicy,
    private readonly batchSize: number,
  ) {}

  async send(lease: BatchLease): Promise<BatchResult> {
    const { undeleted, batchSize } = this;
    const messages = await lease.due(batchSize);
    const failures: { readonly message: OutboxMessage; readonly verdict: Verdict }[] = [];
    const end = ({ message }: { readonly message: OutboxMessage }, verdict: Verdict | undefined) => {
      if (verdict === undefined) undeleted.add(message.id);
      else failures.push({ message, verdict });
      return verdict?.retryInMs === undefined;
    };
    const keys = byKey(messages.filter(({ id }) => !undeleted.has(id)).map((message) => ({ message })));
    await Promise.all(keys.map((rows) => this.sender.sendInOrder(rows, { begin: () => !lease.lost, end })));
    const retried = failures.filter(({ verdict }) => verdict.kind === 'retry' || verdict.kind === 'delayed');
    for (const group of groupBy(retried, ({ message }) => message.topic))
      this.retries.warn(group[0].message, group[0].verdict, group.length);
    const writes = failures.map(({ verdict: { id, error, retryInMs } }) => lease.failed({ id, error, retryInMs }));
    // After an error the lease may end, and no write may use its connection then.
    await Promise.allSettled(writes);
    await Promise.all(writes);
    const sent = messages.map(({ id }) => id).filter((id) => undeleted.has(id));
    if (sent.length > 0) await lease.sent(sent);
    const isFull = messages.length >= batchSize || messages.reduce((bytes, { body }) => bytes + body.length, 0) >= BATCH_BYTES;
    return { hasMore: isFull, isIncomplete: sent.length < messages.length };
  }

  onCommitted(): void {
    this.undeleted.clear();
  }
}
