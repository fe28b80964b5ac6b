/** The client of an application: ours, or the Java client 5.5.1. */
export type PartyKind = 'ours' | 'java';

/** `unknown`: undecided, so the broker checks again. */
export type Outcome = 'commit' | 'rollback' | 'unknown';

/**
 * Messages that are sent sequentially and numbered from `first`. Key and body are `prefix-number`. The messages use the elements of lists in turn.
 */
export interface SendPlan {
  readonly topic: string;
  readonly prefix: string;
  /** Default 1. */
  readonly count?: number;
  /** Default 0. */
  readonly first?: number;
  readonly tags?: readonly string[];
  readonly properties?: Readonly<Record<string, string>>;
  /** Messages with the same key go to the same queue. */
  readonly shardingKeys?: readonly string[];
  readonly queueId?: number;
  readonly delayLevel?: number;
  /** At most one of the four fields for a delay may be set. */
  readonly delaySec?: number;
  readonly delayMs?: number;
  /** Milliseconds since the epoch. */
  readonly deliverAtMs?: number;
  /** Default `sync`. `batch` sends all messages in one request. */
  readonly mode?: 'sync' | 'async' | 'oneway' | 'batch';
}

/** The result for one message. A oneway send has no results, a batch has one for each message. */
export interface Sent {
  readonly key: string;
  readonly status: string;
  readonly messageId: string;
  readonly queueId: number;
  readonly queueOffset: number;
  /** Defined for a timer message that the broker can recall. */
  readonly recallHandle?: string | undefined;
  readonly transactionId?: string | undefined;
}

export interface ConsumePlan {
  readonly group: string;
  readonly topic: string;
  /** Default `*`. */
  readonly expression?: string;
  /** Language of the expression; default TAG. */
  readonly filter?: 'TAG' | 'SQL92';
  readonly isOrderly?: boolean;
  readonly isBroadcasting?: boolean;
  /**
   * Start of a group without offsets; default `first`. A number is a time in milliseconds since the epoch, which the Java client rounds to seconds.
   */
  readonly from?: 'first' | 'last' | number;
  /** Number of refused deliveries for each message; default 0. */
  readonly failTimes?: number;
  /** Delay level of a refusal, set through the context of the listener; default 0, which lets the broker choose. */
  readonly delayLevel?: number;
  /** Pause before an orderly consumer gets a refused message again. */
  readonly suspendMs?: number;
  readonly maxReconsumeTimes?: number;
  /** Parallel calls of the listener. */
  readonly concurrency?: number;
  /** Messages in one call of the listener. */
  readonly batchSize?: number;
  /** How long the listener takes for each call. */
  readonly holdMs?: number;
  /** Part of the client id, under which broadcast offsets are stored. Default: a unique name. */
  readonly instanceName?: string;
  /** Replies to each message with `re: ` and its body. */
  readonly replies?: boolean;
  /** Java only. False: the broker assigns the queues, and says whether to pull or to pop. */
  readonly clientRebalance?: false;
}

/** A message that the listener received. */
export interface Seen {
  readonly key: string;
  /** The topic of the send. */
  readonly topic: string;
  readonly body: string;
  readonly tags: string | undefined;
  readonly messageId: string;
  readonly queueId: number;
  readonly queueOffset: number;
  readonly reconsumeTimes: number;
  readonly bornTimestamp: number;
  readonly storeTimestamp: number;
  /** When the listener was called, milliseconds since the epoch. */
  readonly seenAtMs: number;
  readonly properties: Readonly<Record<string, string>>;
}

export interface Consuming {
  /** All deliveries in their order, with the refused ones. */
  readonly seen: readonly Seen[];
  /** Waits until the condition is true. @throws Error with the seen messages after `timeoutMs` */
  until(what: string, holds: (seen: readonly Seen[]) => boolean, timeoutMs?: number): Promise<void>;
  pause(): Promise<void>;
  resume(): Promise<void>;
  stop(): Promise<void>;
}

export interface TransactPlan {
  readonly group: string;
  readonly topic: string;
  readonly prefix: string;
  readonly count: number;
  readonly tags?: readonly string[];
  /** Outcomes of the local transactions in turn. */
  readonly outcomes: readonly Outcome[];
  /** Answers to the first, second and further checks of a message. The last one repeats. Default `commit`. */
  readonly checks?: readonly Outcome[];
}

/** A transaction producer, which continues to answer checks. */
export interface Transacting {
  readonly sent: readonly Sent[];
  /** Keys in the order of the checks. */
  readonly checked: readonly string[];
  until(what: string, holds: (checked: readonly string[]) => boolean, timeoutMs?: number): Promise<void>;
  stop(): Promise<void>;
}

export interface LitePullPlan {
  readonly group: string;
  readonly topic: string;
  readonly expression?: string;
  /** Assigns these queues, instead of sharing the queues in the group. */
  readonly assign?: readonly number[];
  readonly from?: 'first' | 'last';
  /** Default true. */
  readonly autoCommit?: boolean;
}

export interface LitePulling {
  /** Returns the available messages, at most those of one pull. */
  poll(timeoutMs?: number): Promise<readonly Seen[]>;
  /** Polls until `count` messages have arrived. */
  pollAll(count: number): Promise<readonly Seen[]>;
  seek(queueId: number, to: number | 'begin' | 'end'): Promise<void>;
  pause(queueIds: readonly number[]): Promise<void>;
  resume(queueIds: readonly number[]): Promise<void>;
  commit(): Promise<void>;
  /** Below 0 without a committed offset. */
  committed(queueId: number): Promise<number>;
  queues(): Promise<readonly number[]>;
  offsetForTimestamp(queueId: number, timestamp: number): Promise<number>;
  stop(): Promise<void>;
}

/** The steps that scenarios run with either client. Everything that a party starts ends with the scenario. */
export interface Party {
  readonly kind: PartyKind;
  /** @throws Error when a message was not acknowledged */
  send(plan: SendPlan): Promise<readonly Sent[]>;
  consume(plan: ConsumePlan): Promise<Consuming>;
  transact(plan: TransactPlan): Promise<Transacting>;
  litePull(plan: LitePullPlan): Promise<LitePulling>;
  /** Waits for the reply. @throws Error when it does not arrive in time */
  request(topic: string, prefix: string, timeoutMs?: number): Promise<Seen>;
  /** @returns the id of the recalled message */
  recall(topic: string, recallHandle: string): Promise<string>;
}
