import { messageOf, OperationFailed } from '../../base/index.js';
import {
  type EndTransaction,
  type HeaderOf,
  parseOffsetMessageId,
  PropertyName,
  SysFlag,
  withTransactionType,
} from '../../protocol/index.js';
import { within, type Logger } from '../../runtime/index.js';
import type { TransactionSettings } from '../config/transaction-options.js';
import { InvalidInput, missingMaster } from '../errors.js';
import type { BrokerCalls } from '../instance/calls.js';
import type { RouteFinder } from '../instance/route-finder.js';
import type { RouteTable } from '../instance/route-table.js';
import type { OutgoingMessage, SendResult } from '../message-types.js';
import type { TraceSource } from '../tracer.js';
import type { TransactionSendOptions, TransactionSendResult, TransactionState } from '../transaction-types.js';
import { inputText } from '../input-text.js';
import { keysText } from './outgoing.js';
import { unconfirmed, unconfirmedResult } from './confirmation.js';
import { Producer, type ProducerParts } from './producer.js';
import { type CheckQuestion, stateOf, TransactionChecks } from './transaction-checks.js';
import { LISTENER_PROPERTY, type NamedListener, TransactionListeners } from './transaction-listeners.js';

export type EndHeader = HeaderOf<(typeof EndTransaction)['request']>;

export interface TransactionProducerParts extends ProducerParts {
  readonly transactions: TransactionSettings;
  readonly calls: Pick<BrokerCalls, 'endTransaction'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly routes: Pick<RouteFinder, 'watch' | 'refresh'>;
  readonly logger: Logger;
  readonly trace?: TraceSource;
}

/** The result of a local transaction. */
interface Execution {
  readonly state: TransactionState;
  readonly localError?: unknown;
}

/**
 * Sends messages that become visible to consumers when a local transaction is committed, and are deleted when it is rolled back. Made by
 * `ClientInstance.transactionProducer`. As Java: TransactionMQProducer, but with any number of listeners.
 */
export class TransactionProducer extends Producer {
  private readonly listeners: TransactionListeners;
  private readonly checks: TransactionChecks;
  /** Local transactions that run in this process. */
  private readonly executing = new Set<string>();
  private readonly underWay = new Set<Promise<unknown>>();
  private unwatch: (() => void) | undefined;
  private leaving: Promise<void> | undefined;

  constructor(private readonly own: TransactionProducerParts) {
    super(own);
    const { listeners, checkConcurrencyMax: concurrencyMax, checkRequestHoldMax: holdMax } = own.transactions;
    this.listeners = new TransactionListeners(listeners);
    const isExecuting = (transactionId: string) => this.executing.has(transactionId);
    this.checks = new TransactionChecks({ listeners: this.listeners, concurrencyMax, holdMax, isExecuting, logger: own.logger });
  }

  /** Transaction checks of brokers that are not answered yet. */
  get pendingChecks(): number {
    return this.checks.pending;
  }

  /**
   * Starts the producer and registers its group at the brokers of `topics`. These brokers can then check transactions that an earlier process has
   * left open, before this one sends anything.
   */
  override async start(): Promise<void> {
    await super.start();
    if (this.unwatch !== undefined || this.leaving !== undefined) return;
    const { routes, transactions, logger } = this.own;
    this.unwatch = routes.watch(transactions.topics);
    for (const topic of transactions.topics) {
      routes.refresh(topic).catch((error: unknown) => {
        logger.log('warn', 'failed to look up the brokers of a topic, so they cannot send transaction checks to this producer yet', {
          topic,
          error: messageOf(error),
        });
      });
    }
  }

  /**
   * Refuses new sends, waits up to `deadlineMs` for running local transactions and checks, and leaves the group. Further calls return the same
   * promise.
   */
  override shutdown(deadlineMs = 3000): Promise<void> {
    this.leaving ??= this.leave(deadlineMs);
    return this.leaving;
  }

  /**
   * Sends the message, runs the local transaction and reports its result to the broker. When the report fails, the broker asks for the result later.
   * With a `shardingKey`, `queue` or `selector`, it waits for the response to a commit, so that the next message cannot overtake this one.
   * @param arg passed to `executeLocalTransaction`
   * @throws InvalidInput when the message is not valid
   * @throws SendFailed when the local transaction did not run. With the outcome `unknown` the message may be stored, and the listener will be asked
   * about it
   */
  async sendInTransaction<A = undefined>(
    message: OutgoingMessage,
    arg: A,
    options: TransactionSendOptions = {},
  ): Promise<TransactionSendResult> {
    const chosen = this.listeners.choose(options.listener);
    if (message.replyTo !== undefined) throw new InvalidInput('replyTo', 'a reply cannot be sent in a transaction');
    if (hasProperty(message.properties ?? {}, LISTENER_PROPERTY)) {
      throw new InvalidInput('properties', `the property name ${LISTENER_PROPERTY} is reserved for the listener name`);
    }
    return this.track(this.transact(message, arg, chosen, options));
  }

  /** Whether this producer has the listener. Without a name: whether it has a default listener. */
  answersFor(listener: string | undefined): boolean {
    return this.listeners.find(listener) !== undefined;
  }

  /** Accepts the check of a broker. @returns whether it will be answered */
  takeCheck(question: CheckQuestion): boolean {
    return this.checks.take(question);
  }

  private async transact(
    message: OutgoingMessage,
    arg: unknown,
    chosen: NamedListener,
    options: TransactionSendOptions,
  ): Promise<TransactionSendResult> {
    const properties: [string, string][] = [
      [PropertyName.TRAN_MSG, 'true'],
      [PropertyName.PGROUP, this.group],
      [LISTENER_PROPERTY, chosen.name],
    ];
    const transactionId = this.own.ids.next();
    // Set before the send: a broker that answers slowly may check the transaction before the listener was called.
    this.executing.add(transactionId);
    try {
      const kind = { messageId: transactionId, properties, sysFlag: SysFlag.TRANSACTION_PREPARED };
      const result = await this.sendAs(message, options, kind).catch(unconfirmedResult);
      // As Java: without SEND_OK the half message may be lost, so the local transaction does not run.
      if (result.status !== 'SEND_OK') {
        await this.endTransaction(message, result, { state: 'rollback' }, options);
        throw unconfirmed(result, result);
      }
      return await this.endTransaction(message, result, await this.execute(message, arg, { chosen, transactionId }), options);
    } finally {
      this.executing.delete(transactionId);
    }
  }

  private async execute(
    message: OutgoingMessage,
    arg: unknown,
    { chosen, transactionId }: { readonly chosen: NamedListener; readonly transactionId: string },
  ): Promise<Execution> {
    try {
      return { state: stateOf(await chosen.listener.executeLocalTransaction(message, arg, { transactionId })) };
    } catch (error) {
      const fields = { listener: chosen.name, transactionId, topic: message.topic, error: messageOf(error) };
      this.own.logger.log('error', 'executeLocalTransaction failed', fields);
      this.own.failedSends?.record(message.topic, error);
      return { state: 'unknown', localError: error };
    }
  }

  private async endTransaction(
    message: OutgoingMessage,
    result: SendResult,
    execution: Execution,
    { timeoutMs = this.own.settings.sendMsgTimeoutMs, ...options }: TransactionSendOptions,
  ): Promise<TransactionSendResult> {
    const { calls, table, logger } = this.own;
    const { state } = execution;
    const transactionId = result.messageId;
    try {
      const place = parseOffsetMessageId(result.offsetMessageId);
      const address = table.masterAddress(result.queue.brokerName);
      if (place === undefined)
        throw new OperationFailed('refused', `the broker responded with ${result.offsetMessageId}, which is not an offset message id`);
      if (address === undefined) throw missingMaster(result.queue.brokerName);
      const header = {
        topic: result.queue.topic,
        producerGroup: this.group,
        tranStateTableOffset: result.queueOffset,
        commitLogOffset: place.physicalOffset,
        commitOrRollback: commitOrRollback(state),
        fromTransactionCheck: false,
        msgId: transactionId,
        transactionId: result.transactionId,
        bname: result.queue.brokerName,
      };
      // A message gets its place in the queue at its commit. Apache never responds to `unknown`.
      await calls.endTransaction(address, header, state === 'commit' && choosesQueue(options) ? { timeoutMs } : undefined);
      this.own.trace?.()?.transactionEnded({
        group: this.group,
        topic: result.queue.topic,
        messageId: transactionId,
        tags: inputText('tags', message.tags ?? ''),
        keys: keysText(message.keys ?? ''),
        storeHost: address,
        transactionId: result.transactionId,
        state,
        fromCheck: false,
      });
    } catch (error) {
      logger.log('warn', 'failed to send the result of a transaction; the broker will check it later', {
        transactionId,
        state,
        error: messageOf(error),
      });
    }
    const { localError } = execution;
    return { ...result, transactionId, transactionState: state, ...(localError !== undefined && { localError }) };
  }

  private async track<T>(work: Promise<T>): Promise<T> {
    this.underWay.add(work);
    try {
      return await work;
    } finally {
      this.underWay.delete(work);
    }
  }

  private async leave(deadlineMs: number): Promise<void> {
    const { clock } = this.own;
    this.unwatch?.();
    const quiet = Promise.allSettled([...this.underWay]).then(() => this.checks.idle());
    const limits = { clock, timeoutMs: Math.max(deadlineMs, 1), what: 'waiting for transactions' };
    await Promise.all([super.shutdown(deadlineMs), within(quiet, limits).catch(() => undefined)]);
    this.checks.close();
  }
}

/** The transaction bits of the sysFlag, as the protocol has them. */
export const commitOrRollback = (state: TransactionState): number => (state === 'unknown' ? 0 : withTransactionType(0, state));

const choosesQueue = ({ shardingKey, queue, selector }: TransactionSendOptions) => (shardingKey ?? queue ?? selector) !== undefined;

function hasProperty(properties: NonNullable<OutgoingMessage['properties']>, name: string): boolean {
  return properties instanceof Map ? properties.has(name) : Object.hasOwn(properties, name);
}
