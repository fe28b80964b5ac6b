import type { OutgoingMessage, ReceivedMessage, SendOptions, SendResult } from './message-types.js';

/** The result of a local transaction. `unknown`: it is not decided yet, and the broker asks again later. */
export type TransactionState = 'commit' | 'rollback' | 'unknown';

export interface LocalTransaction {
  /** The same id as in `checkLocalTransaction`, and the `messageId` that consumers see. */
  readonly transactionId: string;
}

/** Runs and checks the local transactions of a `TransactionProducer`. */
export interface TransactionListener<A = unknown> {
  /**
   * Runs the local transaction. The broker already has the message, but consumers do not see it yet. Store the result by `transactionId` so that
   * every process of the group can find it. An exception is logged, returned as `localError`, and counts as `unknown`, because the transaction may
   * have been committed before it.
   */
  executeLocalTransaction(message: OutgoingMessage, arg: A, transaction: LocalTransaction): TransactionState | Promise<TransactionState>;

  /**
   * Finds out how a transaction ended. The broker asks when it did not get the result, when the result was `unknown`, or when the process that ran
   * the transaction is gone. A process may have died before its local transaction began: then the result is `rollback`. An exception counts as
   * `unknown`. The broker asks for three days, or `transactionCheckMax` times if that is set.
   */
  checkLocalTransaction(message: ReceivedMessage): TransactionState | Promise<TransactionState>;
}

export interface TransactionSendOptions extends Pick<SendOptions, 'timeoutMs' | 'signal' | 'queue' | 'selector' | 'shardingKey'> {
  /** Name of the listener. Not needed when there is only one, or one that is called `default`. */
  readonly listener?: string;
}

export interface TransactionSendResult extends SendResult {
  readonly transactionId: string;
  /** The result that was reported to the broker. */
  readonly transactionState: TransactionState;
  /** The exception of `executeLocalTransaction`. */
  readonly localError?: unknown;
}
