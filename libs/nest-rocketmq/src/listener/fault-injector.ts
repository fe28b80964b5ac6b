import type { ConsumeResult, ReceivedMessage } from 'rocketmq-core/client';
import type { ListenerEndpoint } from './listener-endpoint.js';
import type { RocketMQContext } from './rocketmq.context.js';

export type Messages = readonly [ReceivedMessage, ...ReceivedMessage[]];

/** A send goes directly to the broker, or into the outbox, from which the relay sends it later. */
type SendRoute = 'direct' | 'outbox' | 'relay';

/** What a rehearsal does with one delivery of a request to an idempotent listener. */
export interface RehearsedRequest {
  /** Whether the caller learns nothing of this delivery, as if its process had crashed before the reply. */
  readonly losesReply: boolean;
  /** @param content is the same for equal replies, and undefined for a duplicate whose reply should have been stored but was not */
  noteReply(content: string | undefined): void;
}

/** The places at which a rehearsal takes control of a connection. Outside of tests there is none. */
export interface FaultInjector {
  /** Makes every idempotent listener run as with `transaction: false`, if its store can. */
  readonly withoutTransactions?: boolean;
  /** Gets each call of a listener, and may delay or repeat it. @returns the results for the consumer */
  deliver(
    endpoint: ListenerEndpoint,
    messages: Messages,
    call: (messages: Messages) => Promise<readonly ConsumeResult[]>,
  ): Promise<readonly ConsumeResult[]>;
  /** Surrounds the method and its enhancers, inside the transaction of an idempotent listener. */
  aroundMethod(context: RocketMQContext, method: () => Promise<unknown>): Promise<unknown>;
  beginRequest(): RehearsedRequest | undefined;
  aroundSend<T>(about: { readonly kind: string; readonly topic: string; readonly route: SendRoute }, send: () => Promise<T>): Promise<T>;
}
