import { Logger } from '@nestjs/common';
import {
  InvalidInput,
  type LocalTransaction,
  type OutgoingMessage,
  type ReceivedMessage,
  type TransactionListener,
  type TransactionSendResult,
  type TransactionState,
} from 'rocketmq-core/client';
import type { RocketMQConnection } from '../connection/rocketmq.connection.js';
import { currentDelivery } from '../listener/delivery-scope.js';
import { TransactionFailedError } from '../errors.js';
import { PRODUCER_GROUP } from '../rocketmq.options.js';
import { within } from '../within.js';
import { LOG_LISTENER } from './transaction-listener.js';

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

/** The work returned `rollback`. As an error it makes the adapter roll back. */
class RolledBack extends Error {}

const TOPICS_TIMEOUT_MS = 5000;

/** Connects the transaction producer to the transaction log. */
export class LoggedSends implements TransactionListener<LoggedCall> {
  private hasWarned = false;

  constructor(
    private readonly connection: RocketMQConnection,
    private readonly log: DecisionLog,
  ) {}

  get hasGroup(): boolean {
    const { options, isRecommended } = this.connection;
    return (options.transactions?.group ?? options.producer?.group) !== undefined && !(isRecommended && this.namesDefaultGroup);
  }

  /** RocketMQTesting does this on behalf of an application that has no group. */
  private get namesDefaultGroup(): boolean {
    const { producer, transactions } = this.connection.options;
    return transactions?.group === undefined && producer?.group === PRODUCER_GROUP;
  }

  assertGroup(): void {
    if (this.hasGroup && (this.hasWarned || !this.namesDefaultGroup)) return;
    const reason =
      'with the default group, the broker may send a transaction check to another service, which has no record of the transaction';
    const text = `the transaction log requires producer.group in the RocketMQModule options: ${reason}`;
    if (!this.hasGroup) throw new InvalidInput('group', text);
    this.hasWarned = true;
    new Logger('RocketMQDatabaseModule').warn(`${text}. In a test, pass the application's group to RocketMQTestingModule`);
  }

  /** Empty while the database does not answer, which the check of the stores reports. */
  recentTopics(): Promise<string[]> {
    return within(this.connection.clock, TOPICS_TIMEOUT_MS, this.log.recentTopics()).catch(() => []);
  }

  /** @throws the error of the work, TransactionFailedError, InvalidInput */
  async send(work: LoggedCall['work'], produce: (call: LoggedCall) => Promise<TransactionSendResult>): Promise<TransactionSendResult> {
    this.assertGroup();
    // A second transaction would commit even when the outer one fails, and would wait for a connection while holding one.
    if (this.log.isInTransaction)
      throw new InvalidInput(
        'transaction',
        'a transactional send cannot join a database transaction that is already open: add the message to the outbox instead',
      );
    const call: LoggedCall = { work, signal: currentDelivery()?.callState.timeout };
    const sent = await produce(call);
    if (call.result === undefined)
      throw new TransactionFailedError('rollback', `the transaction did not begin, because the broker responded with ${sent.status}`);
    const { failure } = call.result;
    if (failure !== undefined && !(failure.error instanceof RolledBack)) throw failure.error;
    return sent;
  }

  async executeLocalTransaction({ topic }: OutgoingMessage, call: LoggedCall, transaction: LocalTransaction): Promise<TransactionState> {
    const work = async () => {
      if ((await call.work(transaction)) === 'rollback') throw new RolledBack();
    };
    call.result = await this.log.execute({ id: transaction.transactionId, topic }, work, call.signal);
    return call.result.state;
  }

  async checkLocalTransaction({ messageId, topic, bornTimestamp, properties }: ReceivedMessage): Promise<TransactionState> {
    // The only listener of a producer is also asked about the messages of producers in other languages, which write no row.
    if (properties.get('NEST_TX_LISTENER') !== LOG_LISTENER) return 'unknown';
    return this.log.settle({ id: messageId, topic }, this.connection.clock.now() - bornTimestamp);
  }
}
