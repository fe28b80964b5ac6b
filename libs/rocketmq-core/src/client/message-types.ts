import type { MessageQueue } from '../protocol/index.js';
import type { AbortSignalLike } from '../runtime/index.js';

/** A message to send. */
export interface OutgoingMessage {
  /** 1 to 127 characters of `%|a-zA-Z0-9_-`. */
  readonly topic: string;
  /** At least one byte. Text is sent as UTF-8. Bytes are not copied, and must not change before the send has ended. */
  readonly body: Uint8Array | string;
  /** A tag, by which consumers can filter. */
  readonly tags?: string | undefined;
  /** Business keys, by which messages can be found. A key must not contain a space. */
  readonly keys?: string | readonly string[] | undefined;
  /** Application properties. Names and values must not be empty. Names that RocketMQ reserves are refused. */
  readonly properties?: Readonly<Record<string, string>> | ReadonlyMap<string, string> | undefined;
  /** An int32 for the application. */
  readonly flag?: number | undefined;
  /** Whether the broker answers only after the flush and replication for which it is configured; default true. */
  readonly waitStoreMsgOK?: boolean | undefined;
  /**
   * Delays the delivery by a level of the broker's `messageDelayLevel`; 1 is the first, and 0 means no delay. A message can have only one of
   * `delayTimeLevel`, `delaySec`, `delayMs` and `deliverAt`.
   */
  readonly delayTimeLevel?: number | undefined;
  /**
   * Delays the delivery, seconds; at most the broker's `timerMaxDelaySec`. The broker needs its timer. Brokers before 5.0 have none: sends with this
   * field, `delayMs` or `deliverAt` fail there with reason `refused`.
   */
  readonly delaySec?: number | undefined;
  /** Delays the delivery, milliseconds. The broker rounds up to its `timerPrecisionMs`. */
  readonly delayMs?: number | undefined;
  /** Delivers the message at this time, not earlier: a date or milliseconds since the epoch. */
  readonly deliverAt?: Date | number | undefined;
  /**
   * From 0, the lowest, to the number of the topic's write queues less one. It chooses the queue, and consumers that share the messages of a topic
   * with `message.type=PRIORITY` get higher priorities first. Not with a delay, a choice of the queue, a transaction or a batch.
   */
  readonly priority?: number | undefined;
  /** Makes the message the reply to a request; see `createReply`. */
  readonly replyTo?: ReplyAddress | undefined;
}

/** Identifies the requester and its request. */
export interface ReplyAddress {
  readonly correlationId: string;
  readonly clientId: string;
  /** How long the requester waits for the reply, milliseconds, as the request says. */
  readonly ttl?: string | undefined;
  /** Whether the requester is a client of this library. @internal */
  readonly reconnects?: boolean | undefined;
}

/** The common fields of received messages and replies. */
interface ArrivedMessage {
  /** The decompressed body. */
  readonly body: Buffer;
  readonly tags: string | undefined;
  readonly keys: readonly string[];
  readonly properties: ReadonlyMap<string, string>;
  readonly flag: number;
  /** When the message was sent, milliseconds since the epoch, by the clock of the sender. */
  readonly bornTimestamp: number;
  /** `ip:port` of the sender, as the broker saw it. */
  readonly bornHost: string;
  /** When the message was stored, milliseconds since the epoch, by the clock of the broker. */
  readonly storeTimestamp: number;
  /** `ip:port` of the broker. */
  readonly storeHost: string;
}

/** The reply to a request. */
export interface ReplyMessage extends ArrivedMessage {
  readonly correlationId: string;
  /** The property UNIQ_KEY; undefined when the replier did not set it. */
  readonly messageId: string | undefined;
  /** The reply topic of the cluster. */
  readonly topic: string;
}

export interface RequestOptions extends SendOptions {
  /** Time limit for the request and its reply together, ms; default `sendMsgTimeoutMs` of the producer. */
  readonly timeoutMs?: number;
  /**
   * For a request with several replies. It sees each reply, and the request resolves with the `last` one. A `partial` reply restarts the time limit.
   * @internal
   */
  readonly roleOf?: ReplyRoleOf;
  /** Takes the place of `sendMsgTimeoutMs`. Unlike `timeoutMs`, it does not limit the wait for a broker. @internal */
  readonly defaultTimeoutMs?: number;
  /** Takes the place of `signal`, for a caller that needs one for each request. @internal */
  readonly cancellation?: AbortSignalLike;
}

/** Chooses the queue of a message. `queues` has at least one element and is sorted by broker and queue id. */
export type QueueSelector<A = unknown> = (queues: readonly MessageQueue[], message: OutgoingMessage, arg: A) => MessageQueue;

export interface SendOptions {
  /** Time limit for the send with all its attempts and waits, even under `waitForBrokerMs`, ms; default `sendMsgTimeoutMs` of the producer. */
  readonly timeoutMs?: number;
  /** Aborts the send. The broker may still store a request that was already written: the error then has the outcome `unknown`. */
  readonly signal?: AbortSignal;
  /** Sends to this queue, with a single attempt. */
  readonly queue?: MessageQueue;
  /** Chooses the queue, with a single attempt. */
  readonly selector?: QueueSelector;
  /** Third argument of `selector`. */
  readonly arg?: unknown;
  /** Sends all messages with the same key to the same queue, each with a single attempt. As Java: SelectMessageQueueByHash. */
  readonly shardingKey?: string;
  /** For a caller that repeats the send itself: does not wait for a broker that is away. @internal */
  readonly failsFast?: boolean;
  /** The first attempt goes to this broker if it has the topic, even if the sharding key belongs to another one. @internal */
  readonly preferredBroker?: string | undefined;
  /** For a caller that repeats the send until it is confirmed. This limits the duplicates at a broker that is not confirming messages. @internal */
  readonly needsConfirmation?: boolean;
  /** @internal */
  readonly patience?: Patience | undefined;
}

/** Takes the place of `waitForBrokerMs` for as long as nobody would see the failure of a send. @internal */
export interface Patience {
  readonly waitMs: number;
  readonly isObserved: () => boolean;
}

/** With every status a broker has the message. With the two timeouts, it may still lose the message, so the send rejects. */
export type SendStatus = 'SEND_OK' | 'FLUSH_DISK_TIMEOUT' | 'FLUSH_SLAVE_TIMEOUT' | 'SLAVE_NOT_AVAILABLE';

/** The result of a send whose message a broker has stored. */
export interface SendResult {
  readonly status: SendStatus;
  /** The property UNIQ_KEY. The producer creates it; it is the same for all attempts. */
  readonly messageId: string;
  /** Created by the broker from its address and the position in its commit log. */
  readonly offsetMessageId: string;
  readonly queue: MessageQueue;
  readonly queueOffset: number;
  readonly transactionId?: string | undefined;
  readonly regionId: string;
  /** Only for a message that waits in the broker's timer: cancels the delivery when it is passed to `recall`. */
  readonly recallHandle?: string | undefined;
}

/** The result of one message of a batch. */
export type BatchItemResult =
  | { readonly sent: true; readonly result: SendResult }
  | { readonly sent: false; readonly messageId: string; readonly error: Error };

/**
 * A received message. The application may keep or copy it.
 * A kept message keeps the broker's whole answer in memory, up to `pullBatchSizeInBytes`.
 */
export interface ReceivedMessage extends ArrivedMessage {
  /** The property UNIQ_KEY, or the offset id when the producer did not set it. */
  readonly messageId: string;
  readonly offsetMessageId: string;
  /** The topic that the message was sent to, also when it was delivered through the retry topic. */
  readonly topic: string;
  readonly sysFlag: number;
  /** The queue from which the message was pulled. For a redelivered message, its topic is the retry topic. */
  readonly queue: MessageQueue;
  readonly queueOffset: number;
  /** Position in the commit log of the broker. */
  readonly physicalOffset: number;
  /** Size of the stored record, bytes. */
  readonly storeSize: number;
  /** Number of failed deliveries. Of a dead letter: the failures that made it one. */
  readonly reconsumeTimes: number;
  readonly transactionId: string | undefined;
  /** Set by a lite pull consumer if the body cannot be decompressed. `body` then has the stored bytes. */
  readonly undecodable?: Error;
}

/** Describes a listener call. */
export interface ConsumeContext {
  readonly group: string;
  /** The queue from which the messages were pulled. */
  readonly queue: MessageQueue;
  /** Number of this delivery to the group; 1 is the first. */
  readonly attempt: number;
  /**
   * Fires when the result no longer counts: after `consumeTimeoutMs`, when the shutdown deadline has passed, and when the queue goes to another
   * consumer. If the listener has read this property, returning after that does not consume the message.
   */
  readonly signal: AbortSignal;
  /** Returns `signal` without counting as a read, for a framework that itself knows whether the application has taken it. @internal */
  peekSignal?(): AbortSignal;
  /**
   * Reports that a message of this call fails because a dependency of the listener is down. The listener then pauses.
   * @returns whether the failure uses no attempt, whichever failure the listener returns for the message
   * @internal
   */
  reportOutage?(message: ReceivedMessage, report: OutageReport): boolean;
  /**
   * For a call that waits before its work begins. The rate limit, if any, counts it from the call of the returned function, which must follow.
   * @internal
   */
  postpone?(): (() => void) | undefined;
  /**
   * Returns a message of this call to its backlog without using an attempt, whichever failure the listener returns for it.
   * @param isSuspect whether it may have made a whole batch fail
   * @internal
   */
  putBack?(message: ReceivedMessage, isSuspect: boolean): void;
  /**
   * Like `putBack`, but the message waits outside the backlog, and takes no place. Only for a consumer without order.
   * @returns the function that returns it to the backlog. Its result is false if the consumer no longer has the message
   * @internal
   */
  setAside?(message: ReceivedMessage): () => boolean;
  /** Whether `signal` has fired. Unlike that property, this one does not create the signal. @internal */
  readonly isAborted?: boolean;
  /** Whether an earlier call has put the message back as a suspect. @internal */
  isSuspect?(message: ReceivedMessage): boolean;
  /** Returns the sender of a request that is the only message of this call. @internal */
  readonly callerOf?: CallerOf;
}

export type CallerOf = (request: ReceivedMessage, send: SendReply) => RequestCaller | undefined;

export type ReplyRoleOf = (reply: ReplyMessage) => 'ignored' | 'partial' | 'last';

/** @internal */
export type SendReply = (reply: OutgoingMessage, options: SendOptions) => Promise<unknown>;

/** The sender of a request, as one delivery sees it. None of the methods rejects. @internal */
export interface RequestCaller {
  /** The properties to add to each reply. */
  readonly replyProperties: Readonly<Record<string, string>>;
  /**
   * Decides whether to handle the request. It is `unwanted` if the caller has cancelled it, or another delivery has begun to handle it.
   * @param isResponder whether the listener is declared as one that replies
   */
  admit(isResponder?: boolean): Promise<'admitted' | 'expired' | 'unwanted'>;
  /** Whether another connected group also receives the request and may reply to it. It is undefined if the broker does not tell. */
  hasOtherGroups(): Promise<boolean | undefined>;
  /** Tells the caller that this group has no value for it. @returns whether every other group is known to have done the same */
  abstain(): Promise<boolean>;
  /** Lets another member of the group handle an admitted request that has been put back. */
  release(): Promise<void>;
  /** Notes that the caller has received a reply, which restarts its timeout. */
  replied(): void;
  /** Calls `onLeft` when the caller has stopped waiting, or the consumer has shut down. @returns a function that ends the watch */
  watch(onLeft: () => void): () => void;
}

/** @internal */
export interface OutageReport {
  readonly cause: string;
  /** How long after its first report the failures of a message use attempts again. With `isBeforeWork`, each attempt has this time. */
  readonly timeoutMs: number;
  /** Whether the listener has failed before it worked on the message, so that the message is not to blame. */
  readonly isBeforeWork?: boolean;
}

/**
 * When a failed message is delivered again. `delayLevel`, as in Java: 0 (default) lets the broker choose by the number of failures, 1 to 18 selects a
 * delay level, and -1 makes the message a dead letter. `delayMs` replaces the level by any time in milliseconds.
 */
export interface RetryChoice {
  readonly delayLevel?: number;
  readonly delayMs?: number;
}

/**
 * The result for one message. `undefined`: the message is consumed. `retry`: it is delivered again; an exception or a rejected promise has the same
 * effect. `deadLetter`: the message goes to the dead-letter topic. Up to 256 characters of the reason, or of the exception's message, are stored
 * with the retry or the dead letter.
 */
export type ConsumeResult =
  | undefined
  | ({ readonly retry: boolean; readonly reason?: string } & RetryChoice)
  | { readonly deadLetter: true; readonly reason?: string };

/**
 * The messages of a batch up to `ackIndex` are consumed (0 is the first, -1 none); the others are delivered again. As Java:
 * ConsumeConcurrentlyContext.
 */
export type PartlyConsumed = { readonly ackIndex: number } & RetryChoice;

/** A listener without a return statement consumes the message. */
export type ListenerResult = void | ConsumeResult;

/** Called with one message at a time. */
export type MessageListener = (message: ReceivedMessage, context: ConsumeContext) => ListenerResult | Promise<ListenerResult>;

export type BatchResult = ListenerResult | readonly ConsumeResult[] | PartlyConsumed;

/**
 * Called with several messages of one queue. Returns one result for all messages, a list with one result for each, or how many of them are consumed.
 */
export type BatchListener = (messages: readonly ReceivedMessage[], context: ConsumeContext) => BatchResult | Promise<BatchResult>;
