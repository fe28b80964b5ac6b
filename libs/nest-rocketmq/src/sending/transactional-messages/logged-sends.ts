import { randomUUID } from 'node:crypto';
import {
  InvalidInput,
  type LocalTransaction,
  type OutgoingMessage,
  type ReceivedMessage,
  type TransactionListener,
  type TransactionSendResult,
  type TransactionState,
} from 'rocketmq-core/client';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { currentDelivery } from '../../listener/delivery-scope.js';
import { TransactionFailedError } from '../../common/errors.js';
import { within } from 'rocketmq-core/internal/runtime';
import { ForeignChecks, LISTENER_PROPERTY, OWNER_PROPERTY } from './ownership.js';
import { LOG_LISTENER, PROBE_TOPIC } from './transaction-listener.js';

export interface Logged {
  /** The id of the transaction. */
  readonly id: string;
  readonly topic: string;
}

/** The state for the broker, and the error for the caller. */
export interface LoggedResult {
  readonly state: TransactionState;
  readonly failure?: { readonly error: unknown };
}

/** Records in the application's database whether each transactional message has committed. */
export interface DecisionLog {
  readonly isInTransaction: boolean;
  execute(transaction: Logged, work: () => Promise<void>, signal?: AbortSignal): Promise<LoggedResult>;
  /** Records a rollback for a transaction without a result, unless it is so old that its result may have been purged. */
  settle(transaction: Logged, ageMs: number): Promise<TransactionState>;
  recentTopics(): Promise<string[]>;
}

/** Passes through the producer, which would log an error of the work as a fault and report `unknown` for it. */
interface LoggedCall {
  readonly work: (transaction: LocalTransaction) => unknown;
  /** The timeout of the listener that sends. */
  readonly signal: AbortSignal | undefined;
  result?: LoggedResult;
}

const TOPICS_TIMEOUT_MS = 5000;
/** A marker must outlive the half of `transactionLogTtlMs` in which its messages can be rolled back, and that option is at least an hour. */
const MARKER_USE_MS = 10 * 60_000;

/** Connects the transaction producer to the transaction log. */
export class LoggedSends implements TransactionListener<LoggedCall> {
  private latestMarker: { readonly id: string; readonly writtenAt: number } | undefined;
  private readonly foreign = new ForeignChecks('the transaction log');

  constructor(
    private readonly connection: RocketMQConnection,
    private readonly log: DecisionLog,
  ) {}

  /** Empty while the database does not answer, which the check of the stores reports. */
  recentTopics(): Promise<string[]> {
    return within(this.log.recentTopics(), { clock: this.connection.clock, timeoutMs: TOPICS_TIMEOUT_MS }).catch(() => []);
  }

  /** @throws the error of the work, TransactionFailedError, InvalidInput */
  async send(work: LoggedCall['work'], produce: (call: LoggedCall) => Promise<TransactionSendResult>): Promise<TransactionSendResult> {
    // A second transaction would commit even when the outer one fails, and would wait for a connection while holding one.
    if (this.log.isInTransaction)
      throw new InvalidInput(
        'transaction',
        'a transactional send cannot join a database transaction that is already open: add the message to the outbox instead',
      );
    const call: LoggedCall = { work, signal: currentDelivery()?.callState.timeout };
    const sent = await produce(call);
    if (call.result === undefined) throw sent.localError;
    const { failure } = call.result;
    if (failure !== undefined) throw failure.error;
    return sent;
  }

  /**
   * Returns the id of an empty transaction that has recently committed. A message carries it as its owner, because only the sender's log has it.
   * Concurrent calls each write their own, so that no send depends on the timeout of another.
   * @internal
   */
  async marker(signal: AbortSignal | undefined): Promise<string> {
    const now = this.connection.clock.now();
    if (this.latestMarker !== undefined && now - this.latestMarker.writtenAt < MARKER_USE_MS) return this.latestMarker.id;
    const id = `owner-${randomUUID()}`;
    const { state, failure } = await this.log.execute({ id, topic: PROBE_TOPIC }, () => Promise.resolve(), signal);
    if (state === 'unknown')
      throw new TransactionFailedError('rollback', 'the transaction did not begin, because the database did not confirm a write', {
        cause: failure?.error,
      });
    if (failure !== undefined) throw failure.error;
    this.latestMarker = { id, writtenAt: now };
    return id;
  }

  async executeLocalTransaction({ topic }: OutgoingMessage, call: LoggedCall, transaction: LocalTransaction): Promise<TransactionState> {
    const work = async () => void (await call.work(transaction));
    call.result = await this.log.execute({ id: transaction.transactionId, topic }, work, call.signal);
    return call.result.state;
  }

  async checkLocalTransaction(message: ReceivedMessage): Promise<TransactionState> {
    const { messageId: id, topic, bornTimestamp, properties } = message;
    // The only listener of a producer is also asked about the messages of producers in other languages, which write no row.
    if (properties.get(LISTENER_PROPERTY) !== LOG_LISTENER) return this.foreign.decline(message);
    // At this age, the log only reads. A recorded commit needs no marker, which a purge or a database failover may have removed.
    if ((await this.log.settle({ id, topic }, Infinity).catch(() => 'unknown')) === 'commit') return 'commit';
    const ageMs = this.connection.clock.now() - bornTimestamp;
    return (await this.isOwn(message, ageMs)) ? this.log.settle({ id, topic }, ageMs) : this.foreign.decline(message);
  }

  private async isOwn({ topic, properties }: ReceivedMessage, ageMs: number): Promise<boolean> {
    const id = properties.get(OWNER_PROPERTY);
    // For a stored message without an owner, the only evidence is that this service sends to its topic.
    if (id === undefined)
      return [...(this.connection.options.transactions?.topics ?? []), ...(await this.log.recentTopics())].includes(topic);
    // The row that this leaves in another service's log must not count as such evidence, so it does not name the message's topic.
    return (await this.log.settle({ id, topic: PROBE_TOPIC }, ageMs)) === 'commit';
  }
}
