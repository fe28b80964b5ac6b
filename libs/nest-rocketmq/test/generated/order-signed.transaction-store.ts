import { Injectable } from '@nestjs/common';

type Result = 'commit' | 'rollback';

/**
 * This class starts only in tests, until you replace its map and remove its constructor.
 * All processes must share the store, and it must survive a restart, or messages will be lost.
 * node_modules/nest-rocketmq/docs/nest/transactions.md has a complete example.
 */
@Injectable()
export class OrderSignedTransactionStore {
  private readonly records = new Map<string, { result: Result; payload?: unknown }>();

  constructor() {
    // After a restart, an empty map would roll back the messages of committed transactions.
    if (process.env.NODE_ENV !== 'test')
      throw new Error('OrderSignedTransactionStore keeps its results in memory: replace its map with a shared store');
  }

  /** Saves the result and the payload in one atomic write, unless the transaction already has a result. Returns the first result. */
  decide(transactionId: string, result: Result, payload?: unknown): Promise<Result> {
    const first = this.records.get(transactionId) ?? { result, payload };
    this.records.set(transactionId, first);
    return Promise.resolve(first.result);
  }
}
