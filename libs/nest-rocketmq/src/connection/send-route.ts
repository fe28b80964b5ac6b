// The ways from a sender into an outbox. `Sender` is the connection, which refers to these types itself.
import type { OutgoingMessage, SendOptions, SendResult } from 'rocketmq-core/client';

export interface JoinedMessage {
  /** The message as the interceptors have left it. */
  readonly message: OutgoingMessage;
  readonly options: SendOptions & { readonly messageId?: string };
  readonly repeatableId: string | undefined;
}

/** The recall handle of a delayed message in the outbox. It lets `recall` name the cause, where a missing handle would make the caller skip it. */
export const OUTBOX_HANDLE = 'outbox';

export interface StoreMessages {
  /** Undefined if the messages only have to stay behind those in the outbox. */
  readonly transaction: object | undefined;
  /** Is called before the first message that later ones with its sharding key must not overtake. */
  keepOrder(topic: string): void;
  /** Stores the messages of one call, and returns a result for each. */
  add(messages: readonly JoinedMessage[]): Promise<SendResult[]>;
}

/** How long a send may wait for the end of an outage, provided that nobody would see its failure. */
export interface Patience {
  readonly waitMs: number;
  readonly isObserved: () => boolean;
}

/** Takes sends into an outbox. */
export interface SendRoute<Sender> {
  /** Stores the messages of a send. It calls `alone` instead if they may leave at once after all. */
  join<T>(sender: Sender, joined: (store: StoreMessages) => Promise<T>, alone: () => Promise<T>): Promise<T>;
}

/** Keeps the sends outside transactions from overtaking the messages in an outbox. Both methods return undefined if a send can leave at once. */
export interface SendOrder<Sender> {
  /** For a message with a sharding key that the outbox can store. */
  routeOf(sender: Sender, topic: string, patience: Patience | undefined): SendRoute<Sender> | undefined;
  /** For any other message: resolves when the outbox has sent the earlier ones with its key. @throws SendFailed */
  turnOf(sender: Sender, topic: string, key: string, options: SendOptions): Promise<void> | undefined;
}
