// A RocketMQClient may have a connection of its own, which knows no database. So a sender finds the open transactions through its async context.
import type { OutgoingMessage, SendOptions, SendResult } from 'rocketmq-core/client';
import type { RocketMQConnection } from './rocketmq.connection.js';
import { sharedStorage } from '../common/async-storages.js';

export interface JoinedMessage {
  /** The message as the interceptors have left it. */
  readonly message: OutgoingMessage;
  readonly options: SendOptions & { readonly messageId?: string };
  readonly repeatableId: string | undefined;
}

export interface StoreMessages {
  /** Undefined if the application has opened the transaction itself. */
  readonly transaction: object | undefined;
  /** Called before any interceptor. It throws if the call has to run on its own, and `join` then calls `alone`. */
  admit(options: Pick<SendOptions, 'selector'>): void;
  /** Stores the messages of one call in the transaction, and returns a result for each. */
  add(messages: readonly JoinedMessage[]): Promise<SendResult[]>;
}

/** Decides what happens to the sends in the transactions of one database. */
export interface SendScope {
  /** Whether the calling code is in a transaction that its sends must join. It logs a warning if they bypass one. */
  takesSends(): boolean;
  /**
   * Runs a send as part of the transaction. It calls `alone` instead if the transaction commits first.
   * @param isObserved whether the application observes the result, for a caller that does not give it the returned promise
   */
  join<T>(
    sender: RocketMQConnection,
    joined: (store: StoreMessages) => Promise<T>,
    alone: () => Promise<T>,
    isObserved?: () => boolean,
  ): Promise<T>;
  /** Fails the transaction, or only warns if the application has opened it with its library alone. @throws JoinRefusedError */
  refuse(text: string): void;
}

/** A transaction that the application has opened with its database library alone. It is called for each send. */
export interface UnjoinedTransaction {
  (destination: unknown): void;
  isOpen(): boolean;
  /** Ends the watch over this transaction. */
  dismiss(): void;
}

/** A database without an outbox can only report the sends that bypass its transactions. */
type Entry = SendScope | UnjoinedTransaction | (() => void);

const scope = () => sharedStorage<readonly Entry[]>('send');

const isUnjoined = (entry: Entry): entry is UnjoinedTransaction => 'isOpen' in entry;

/** Transactions that have ended are dropped, because a loop would otherwise collect one in each round. */
function withEntry(entry: Entry): readonly Entry[] {
  const isKept = (other: Entry) => other !== entry && (!isUnjoined(other) || other.isOpen());
  return [entry, ...(scope().getStore()?.filter(isKept) ?? [])];
}

export function inSendScope<T>(entry: Entry, work: () => T): T {
  return scope().run(withEntry(entry), work);
}

/** Like `inSendScope`, but for the rest of the calling function. */
export function enterSendScope(entry: UnjoinedTransaction): void {
  scope().enterWith(withEntry(entry));
}

export const unjoinedTransactions = (): readonly UnjoinedTransaction[] => scope().getStore()?.filter(isUnjoined) ?? [];

/** Runs work whose sends are meant to leave at once, even inside a transaction of the application's library. */
export function outsideUnjoined<T>(work: () => T): T {
  const storage = scope();
  const entries = storage.getStore();
  if (entries?.some(isUnjoined) !== true) return work();
  const others = entries.filter((entry) => !isUnjoined(entry));
  return storage.run(others, work);
}

/** The innermost scope that a send of the calling code must join, if there is one. */
export function scopeOfSend(destination: unknown): SendScope | undefined {
  const entries = scope().getStore();
  if (entries === undefined) return undefined;
  let joined: SendScope | undefined;
  for (const entry of entries) {
    // A send that joins an inner `database.transaction` still outlasts the rollback of an unjoined transaction around that.
    if (joined !== undefined && !isUnjoined(entry)) continue;
    if (typeof entry === 'function') entry(destination);
    else if (entry.takesSends()) joined = entry;
  }
  return joined;
}
