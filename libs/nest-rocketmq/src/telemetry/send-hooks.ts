import type { OutgoingMessage, BatchItemResult } from 'rocketmq-core/client';

export type SendKind = 'send' | 'oneway' | 'batch' | 'request' | 'transaction';

export interface Sending {
  readonly kind: SendKind;
  /** One message, except for a batch. */
  readonly messages: readonly OutgoingMessage[];
  /** The key by which a single message is ordered. */
  readonly shardingKey?: string | undefined;
}

/**
 * A function around every send of a connection. It calls `next` to continue, without arguments for the same messages or with changed ones (as many,
 * in the same order). `next` settles when the send does. The first interceptor of the list is the outermost.
 */
export type SendInterceptor = (sending: Sending, next: (messages?: readonly OutgoingMessage[]) => Promise<unknown>) => Promise<unknown>;

/** Calls `send` inside the interceptors. */
export function intercepted<T>(
  interceptors: readonly SendInterceptor[],
  sending: Sending,
  send: (messages: readonly OutgoingMessage[]) => Promise<T>,
): Promise<T> {
  const [first] = interceptors;
  if (first === undefined) return send(sending.messages);
  const others = interceptors.slice(1);
  return first(sending, (messages = sending.messages) => intercepted(others, { ...sending, messages }, send)) as Promise<T>;
}

/** How one sending call ended. */
export interface SendReport {
  /** Name of the connection. */
  readonly connection: string;
  readonly kind: SendKind;
  readonly topic: string;
  /** For each message the reason why it was not sent, or undefined. For one-way sends: why it was not written to a socket. */
  readonly errors: readonly (Error | undefined)[];
  /** Duration of the call in milliseconds, including all attempts and, for a request, the reply. */
  readonly durationMs: number;
}

/** The messages for one topic that one transaction has rolled back. @internal */
export interface WithdrawalReport {
  readonly connection: string;
  readonly topic: string;
  readonly count: number;
}

/** Observes every send, inside the interceptors. */
export interface SendObserver {
  /** Called once for each call. An error is only logged. */
  sent?(report: SendReport): void;
  /** @internal */
  withdrawn?(report: WithdrawalReport): void;
}

/**
 * The error of each message, for a call that did not throw.
 * @param result of the call: that of a batch has a result for each message
 */
export function errorsIn(result: unknown, messageCount: number): readonly (Error | undefined)[] {
  const items = Array.isArray(result) ? (result as readonly BatchItemResult[]) : [];
  return Array.from({ length: messageCount }, (_, at) => {
    const item = items[at];
    return item === undefined || item.sent ? undefined : item.error;
  });
}
