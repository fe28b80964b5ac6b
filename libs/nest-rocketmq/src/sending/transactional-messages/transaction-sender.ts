import { type OnApplicationBootstrap, type OnModuleInit } from '@nestjs/common';
import type {
  LocalTransaction,
  OutgoingMessage,
  ReceivedMessage,
  TransactionListener,
  TransactionProducer,
  TransactionSendOptions,
  TransactionSendResult,
} from 'rocketmq-core/client';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { ListenerConfigurationError } from '../../common/errors.js';
import { PRODUCER_GROUP } from '../../rocketmq.options.js';
import { propertiesOf } from '../../telemetry/send-attributes.js';
import type { LoggedSends } from './logged-sends.js';
import { destinationOf, ForeignChecks, ownershipOf, withOwner } from './ownership.js';
import { assertOwnGroup, hasOwnGroup } from './producer-group.js';
import { TransactionListenerTable } from './transaction-listener.table.js';
import { LOG_LISTENER, PROBE_TOPIC, type NamedTransactionListener, type TransactionMessage } from './transaction-listener.js';

/** The local transaction of `RocketMQDatabase.sendInTransaction`. */
export type LocalWork<T = unknown> = (message: TransactionMessage<T>) => unknown;

/** What the template passes to the listener beside the message. */
interface TransactionCall {
  readonly payload: unknown;
  readonly arg: unknown;
  readonly work?: LocalWork | undefined;
}

/** Sends the transactional messages of one connection, and answers the checks of the brokers from the start of the application on. */
export class TransactionSender implements OnModuleInit, OnApplicationBootstrap {
  private listeners: TransactionListenerTable | undefined;
  private found: { readonly log: LoggedSends | undefined } | undefined;
  private started: Promise<TransactionProducer> | undefined;

  constructor(
    private readonly connection: RocketMQConnection,
    private readonly findListeners: () => readonly NamedTransactionListener[],
    private readonly findLog: () => LoggedSends | undefined = () => undefined,
  ) {}

  onModuleInit(): void {
    this.connection.sendWarnings.transactionListenerOf = (topic, tag) => this.table().find(undefined, topic, tag)?.className;
    const unchecked = this.table().all.find(({ instance }) => !('checkLocalTransaction' in instance));
    if (unchecked !== undefined)
      throw new ListenerConfigurationError(
        `${unchecked.className} has no checkLocalTransaction: implement it, or use database.sendInTransaction`,
      );
  }

  async onApplicationBootstrap(): Promise<void> {
    if (this.table().all.length > 0 || (this.log !== undefined && hasOwnGroup(this.connection.options))) await this.producer();
  }

  /**
   * The listener for a message.
   * @throws Error without a matching listener
   */
  listenerFor(name: string | undefined, topic: string, tag: string | undefined): NamedTransactionListener {
    return this.table().choose(name, topic, tag);
  }

  async send(message: OutgoingMessage, call: TransactionCall, options: TransactionSendOptions): Promise<TransactionSendResult> {
    assertOwnGroup(this.connection.options);
    const { log } = this;
    const { payload, work } = call;
    if (work === undefined || log === undefined) {
      const listener = this.listenerFor(options.listener, message.topic, message.tags);
      return (await this.producer()).sendInTransaction(withOwner(message, destinationOf(listener)), call, options);
    }
    return log.send(
      (transaction) => work(transactionMessage(message, transaction, payload)),
      async (logged) => {
        const producer = await this.producer();
        const owned = withOwner(message, await log.marker(logged.signal));
        return producer.sendInTransaction(owned, logged, { ...options, listener: LOG_LISTENER });
      },
    );
  }

  private get log(): LoggedSends | undefined {
    this.found ??= { log: this.findLog() };
    return this.found.log;
  }

  private table(): TransactionListenerTable {
    this.listeners ??= new TransactionListenerTable(this.findListeners());
    return this.listeners;
  }

  private producer(): Promise<TransactionProducer> {
    this.started ??= this.start().catch((error: unknown) => {
      this.started = undefined;
      throw error;
    });
    return this.started;
  }

  private async start(): Promise<TransactionProducer> {
    const { producerOptions: settings } = this.connection;
    const { transactions } = this.connection.options;
    const client = await this.connection.start();
    const { topics, listeners } = await this.checkers();
    const producer = client.transactionProducer({
      ...settings,
      topics: [...new Set([PROBE_TOPIC, ...topics])],
      ...transactions,
      // Not the group of the template's producer: brokers send a check to any member of the group, and a plain producer cannot answer.
      group: transactions?.group ?? `${settings.group ?? PRODUCER_GROUP}-transactions`,
      listeners,
    });
    await producer.start();
    this.connection.adopt(producer);
    return producer;
  }

  /** The listeners that answer checks, and the topics whose brokers may ask. */
  private async checkers(): Promise<{ topics: string[]; listeners: Record<string, TransactionListener> }> {
    const { all } = this.table();
    const { log } = this;
    const topics = all.flatMap(({ topic }) => topic ?? []);
    const listeners = Object.fromEntries(all.map((listener) => [listener.name, this.adapterOf(listener)]));
    if (log === undefined || !hasOwnGroup(this.connection.options)) return { topics, listeners };
    return { topics: [...topics, ...(await log.recentTopics())], listeners: { ...listeners, [LOG_LISTENER]: log } };
  }

  private adapterOf(listener: NamedTransactionListener): TransactionListener<TransactionCall> {
    const { instance, className, codec = this.connection.codec } = listener;
    const foreign = new ForeignChecks(className);
    return {
      executeLocalTransaction: (message, { payload, arg }, transaction) =>
        instance.executeLocalTransaction(transactionMessage(message, transaction, payload), arg),
      checkLocalTransaction: async (message) => {
        const ownership = ownershipOf(listener, message);
        if (ownership === 'foreign') return foreign.decline(message);
        const { messageId, topic, tags: tag, keys, properties } = message;
        const payload: unknown = await codec.decode(message.body, message satisfies ReceivedMessage);
        const state = await instance.checkLocalTransaction({ transactionId: messageId, topic, tag, keys, properties, payload });
        // The producer outlives the application's providers, and one that has been destroyed may no longer find a committed transaction.
        if (state === 'rollback' && this.connection.stores.shutdown.aborted) return 'unknown';
        return state === 'rollback' && ownership === 'unproven' ? foreign.decline(message) : state;
      },
    };
  }
}

function transactionMessage(message: OutgoingMessage, { transactionId }: LocalTransaction, payload: unknown): TransactionMessage {
  const { topic, tags: tag, keys = [] } = message;
  const properties = new Map(Object.entries(propertiesOf(message)));
  return { transactionId, topic, tag, keys: typeof keys === 'string' ? keys.split(' ') : keys, properties, payload };
}
