import type { TransactionState } from 'rocketmq-core/client';
import type { Codec } from '../../topics/codec.js';
import type { Setting } from '../../listener/setting.js';
import type { TopicRef } from '../../topics/topic-ref.js';
import { SetMetadata } from '@nestjs/common';

/** A message whose local transaction has not been decided. */
export interface TransactionMessage<T = unknown> {
  /** The id of the transaction. It is the same in both listener methods, and consumers see it as the `messageId`. */
  readonly transactionId: string;
  readonly topic: string;
  readonly tag: string | undefined;
  readonly keys: readonly string[];
  readonly properties: ReadonlyMap<string, string>;
  readonly payload: T;
}

/** The listener name in all messages that the transaction log decides. */
export const LOG_LISTENER = 'rocketmq-transaction-log';

/** A `@TransactionListener` class that responds to the broker's checks itself. */
export interface RocketMQTransactionListener<T = unknown, A = unknown> {
  /**
   * Runs the local transaction. At this point, the broker has stored the message, but consumers cannot see it yet. Save the result under
   * `transactionId`, in a place where `checkLocalTransaction` can find it from any process. A thrown error counts as `unknown`, so the
   * broker will check later.
   */
  executeLocalTransaction(message: TransactionMessage<T>, arg: A): TransactionState | Promise<TransactionState>;
  /**
   * Reports the result when the broker has not received it, for example because the process has restarted. The transaction may still
   * be running in another process, so return `rollback` only after you have made sure that it can no longer commit. A thrown error counts as
   * `unknown`, so the broker checks again later.
   */
  checkLocalTransaction(message: TransactionMessage<T>): TransactionState | Promise<TransactionState>;
}

export interface TransactionListenerOptions<In = unknown, Out = In> {
  /**
   * The name of the listener. It is stored in every message so that a check can find the listener after a restart, so do not change it.
   * Within a producer group, listeners with the same name and topic must use the same store. Default: the name of the class,
   * which a refactoring or a minifier can change, so always set a name.
   */
  readonly name?: string;
  /**
   * Sends to this topic use this listener, unless they select another one by name. A typed topic also provides the tag and the codec.
   * Without a topic, sends must select the listener by name.
   */
  readonly topic?: Setting<string> | TopicRef<In, Out>;
  /** Restricts the listener to one tag of `topic`. Default: every tag. */
  readonly tag?: Setting<string>;
  /** Decodes the payload for `checkLocalTransaction`. Default: the codec of the typed topic, otherwise that of the connection. */
  readonly codec?: Codec;
  /** Name of the connection. Default `default`. */
  readonly connection?: Setting<string>;
}

/** A listener with all settings resolved. */
export interface NamedTransactionListener {
  readonly name: string;
  /** The name of the class, for error messages. */
  readonly className: string;
  readonly topic: string | undefined;
  readonly tag: string | undefined;
  readonly codec: Codec | undefined;
  readonly instance: RocketMQTransactionListener;
}

/**
 * Every broker registers this topic. With it the producer knows all brokers from the start, and they can ask about transactions of an earlier
 * process.
 */
export const PROBE_TOPIC = 'TBW102';

export const TRANSACTION_METADATA = 'nest-rocketmq:transaction-listener';

// eslint-disable-next-line @typescript-eslint/no-explicit-any -- sendInTransaction and the listener agree on its type
type ListenerClass<Out> = new (...parts: never[]) => RocketMQTransactionListener<Out, any>;

/**
 * Declares a provider that runs the local transactions of transactional messages and responds to the broker's checks. The class implements
 * RocketMQTransactionListener. Use it for a change outside the database of RocketMQDatabaseModule. For a change in that database,
 * whether it is SQL or MongoDB, send the message inside `RocketMQDatabase.transaction` instead.
 *
 * A connection can have any number of these listeners. `template.sendInTransaction` selects one by name, or by topic and tag.
 */
export const TransactionListener =
  <In, Out>(options: TransactionListenerOptions<In, Out> = {}) =>
  (target: ListenerClass<Out>): void => {
    SetMetadata(TRANSACTION_METADATA, options)(target);
  };
