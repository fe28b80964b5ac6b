import { messageOf } from '../../base/index.js';
import { detached, type Logger } from '../../runtime/index.js';
import type { ReceivedMessage } from '../message-types.js';
import type { TransactionState } from '../transaction-types.js';
import { LISTENER_PROPERTY, type TransactionListeners } from './transaction-listeners.js';

/** The question of a broker about a transaction: was it committed? */
export interface CheckQuestion {
  /** Undefined for a message without UNIQ_KEY. */
  readonly transactionId: string | undefined;
  readonly message: ReceivedMessage;
  /** Sends the result to the broker that asked. */
  readonly answer: (state: TransactionState) => void;
}

export interface TransactionChecksOptions {
  readonly listeners: TransactionListeners;
  readonly concurrencyMax: number;
  readonly holdMax: number;
  /** Whether the local transaction is still running in this process. */
  readonly isExecuting: (transactionId: string) => boolean;
  readonly logger: Logger;
}

/** Runs transaction checks, a limited number at a time. As Java: the check executor of TransactionMQProducer. */
export class TransactionChecks {
  private readonly waiting: CheckQuestion[] = [];
  /** The last question about each transaction whose check runs or waits. */
  private readonly latest = new Map<string, CheckQuestion>();
  private running = 0;
  private idleListeners: (() => void)[] = [];
  private closed = false;

  constructor(private readonly options: TransactionChecksOptions) {}

  /** Checks that are not answered yet. */
  get pending(): number {
    return this.running + this.waiting.length;
  }

  /** @returns false when the check was dropped, because too many wait or the producer was shut down. The broker repeats it */
  take(question: CheckQuestion): boolean {
    if (this.closed) return false;
    const { transactionId } = question;
    // A broker that asks again has written the half message to a new offset. The answer must go to the newest one.
    if (transactionId !== undefined && this.latest.has(transactionId)) {
      this.latest.set(transactionId, question);
      return true;
    }
    if (this.running >= this.options.concurrencyMax && this.waiting.length >= this.options.holdMax) {
      this.options.logger.log('warn', 'a transaction check was dropped, because too many checks are already waiting to run', {
        transactionId,
      });
      return false;
    }
    if (transactionId !== undefined) this.latest.set(transactionId, question);
    this.waiting.push(question);
    this.next();
    return true;
  }

  /** Resolves when every question is answered. */
  idle(): Promise<void> {
    return this.pending === 0 ? Promise.resolve() : new Promise((resolve) => this.idleListeners.push(resolve));
  }

  /** Accepts no further checks and drops the waiting ones. */
  close(): void {
    this.closed = true;
    this.waiting.length = 0;
    this.latest.clear();
    this.notifyIdle();
  }

  private next(): void {
    while (this.running < this.options.concurrencyMax) {
      const question = this.waiting.shift();
      if (question === undefined) return this.notifyIdle();
      this.running += 1;
      void detached(() => this.settle(question)).finally(() => {
        this.running -= 1;
        this.next();
      });
    }
  }

  private notifyIdle(): void {
    if (this.pending > 0) return;
    const listeners = this.idleListeners;
    this.idleListeners = [];
    for (const listener of listeners) listener();
  }

  private async settle(question: CheckQuestion): Promise<void> {
    const { transactionId } = question;
    const state = await this.stateOf(question);
    const last = (transactionId === undefined ? undefined : this.latest.get(transactionId)) ?? question;
    if (transactionId !== undefined) this.latest.delete(transactionId);
    try {
      last.answer(state);
    } catch (error) {
      this.options.logger.log('error', 'failed to send the result of a transaction check', { transactionId, error: messageOf(error) });
    }
  }

  private async stateOf({ transactionId, message }: CheckQuestion): Promise<TransactionState> {
    const { listeners, isExecuting, logger } = this.options;
    // The local transaction has not written its result yet. A listener would conclude that the transaction never ran.
    if (transactionId !== undefined && isExecuting(transactionId)) return 'unknown';
    const name = message.properties.get(LISTENER_PROPERTY);
    const found = listeners.find(name);
    if (found === undefined) {
      const remedy =
        'If the listener has been renamed, give it its old name, as in @TransactionListener({ name }). ' +
        'If it belongs to another service, give each service its own producer group';
      logger.log('error', 'received a transaction check, but this process has no listener for it', {
        listener: name,
        transactionId,
        remedy,
      });
      return 'unknown';
    }
    try {
      return stateOf(await found.listener.checkLocalTransaction(message));
    } catch (error) {
      logger.log('error', 'checkLocalTransaction failed', { listener: found.name, transactionId, error: messageOf(error) });
      return 'unknown';
    }
  }
}

/** A listener that is not type-checked may return anything: only `commit` and `rollback` count. */
export function stateOf(returned: unknown): TransactionState {
  return returned === 'commit' || returned === 'rollback' ? returned : 'unknown';
}
