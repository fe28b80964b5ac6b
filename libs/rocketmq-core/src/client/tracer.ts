import type { ReceivedMessage } from './message-types.js';
import type { RecallTrace, TransactionTrace } from './trace/trace-record.js';

/** What producers and consumers report for the message trace. `trace/` implements it, and sends through a producer's parts. */
export interface Tracer {
  /** The application has taken the messages of a lite pull consumer or a simple consumer. What it does with them stays unknown. */
  polled(group: string, messages: readonly ReceivedMessage[]): void;
  /** Records the result of a recall. @returns what the recall returns */
  recalled(recall: Promise<string>, about: Pick<RecallTrace, 'group' | 'topic' | 'messageId'>): Promise<string>;
  /** The result of a local transaction was reported to the broker. */
  transactionEnded(about: Omit<TransactionTrace, 'type' | 'timestamp' | 'regionId' | 'kind'>): void;
}

/** Gives the tracer once the client has started. Undefined for a client that does not trace. */
export type TraceSource<T extends Tracer = Tracer> = (() => T | undefined) | undefined;
