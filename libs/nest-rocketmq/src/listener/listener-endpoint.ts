import type { ConsumeResult, NextDelivery, ReceivedMessage } from 'rocketmq-core/client';
import type { CallerOf } from 'rocketmq-core/internal/client';
import type { ListenerSettings } from './listener-options.js';
import type { RetryOptions } from './outcome.js';
import type { OutageReport } from './retry-policy.js';

/** The sender of a request. */
export type Caller = NonNullable<ReturnType<CallerOf>>;

/** What the consumer passes to each call. */
export interface EndpointCall {
  readonly signal: AbortSignal;
  /** Returns `signal` without telling the consumer that the application has taken it. */
  peekSignal?(): AbortSignal;
  /** Whether `signal` has fired, without the cost of creating it. */
  readonly isAborted?: boolean;
  /** Pauses the listener. @returns whether the failure of the message uses no attempt */
  reportOutage?(message: ReceivedMessage, report: OutageReport): boolean;
  /** With a rate limit, the call counts from when the returned function is called. */
  postpone?(): (() => void) | undefined;
  /** The failure of the message uses no attempt, and the message is redelivered immediately. */
  putBack?(message: ReceivedMessage, isSuspect: boolean): void;
  /** Like `putBack`, but the message waits without a place until the returned function is called, which returns false if it is gone. */
  setAside?(message: ReceivedMessage): () => boolean;
  /** Whether the message was put back, because it may have made a whole batch fail. */
  isSuspect?(message: ReceivedMessage): boolean;
  readonly callerOf?: CallerOf;
}

/** What becomes of a message whose delivery with this number failed, as its consumer and its broker decide. */
export type RedeliveryRule = (attempt: number, request: RetryOptions) => NextDelivery;

/** Defines when a listener counts as stalled. */
export interface StallRule {
  readonly afterMs: number;
  /** One ordered call holds up its queue or key, even while other calls finish. */
  readonly isOrderly: boolean;
  /** Whether the listener has reached its concurrency. */
  readonly isFull: boolean;
}

export interface Stall {
  /** When the oldest call began. */
  readonly since: Date;
  readonly waitsFor: string | undefined;
}

/** One listener that the consumer can call: a method of a controller or a provider, or the handler of a RuntimeListener. */
export interface ListenerEndpoint {
  readonly settings: ListenerSettings;
  /** The keys of the patterns that the listener handles, if it was declared with Nest's decorators. */
  readonly patternKeys?: readonly string[];
  /** For a handler with one of Nest's decorators, whose settings are named after its pattern: the name of its method. */
  readonly patternHandler?: string | undefined;
  /** Set for an idempotent listener. */
  readonly idempotency?: { readonly hasKeyFunction: boolean; readonly coalesces?: boolean } | undefined;
  /** The group under which its keys are stored, if it is idempotent by a `key` function without a `scope`. */
  readonly groupOfUnscopedKeys?: string | undefined;
  /** The scope of its idempotency keys. It is undefined for a listener that is not idempotent. */
  readonly keyScope?: string | undefined;
  /** Whether its decorator or its typed topic says that it responds to requests. */
  readonly replies?: boolean;
  readonly openCalls?: { stall(rule: StallRule): Stall | undefined };
  /** The pattern handlers that share this listener. */
  readonly handlers?: readonly ListenerEndpoint[];
  /** Those of them that a message is for. */
  readonly handlersOf?: (message: ReceivedMessage) => readonly ListenerEndpoint[];
  /**
   * Runs before the first message.
   * @param all the listeners of the connection
   * @throws any error that keeps the listener from working
   */
  readonly prepare?: (all?: readonly ListenerEndpoint[]) => Promise<void>;
  /** Handles one message. Not for listeners with `batch`. Never rejects. */
  readonly handleOne: (message: ReceivedMessage, call: EndpointCall, redelivery?: RedeliveryRule) => Promise<ConsumeResult>;
  /**
   * Handles one message, or the messages of a batch. Never rejects.
   * @returns the result of each message, in their order
   */
  readonly handle: (
    messages: readonly [ReceivedMessage, ...ReceivedMessage[]],
    call: EndpointCall,
    redelivery?: RedeliveryRule,
  ) => Promise<readonly ConsumeResult[]>;
}

/** Whether the id is that of the endpoint, or of one of the handlers that share it. */
export const hasListener = (endpoint: ListenerEndpoint, id: string): boolean =>
  (endpoint.handlers ?? [endpoint]).some(({ settings }) => settings.id === id);
