import { young } from 'rocketmq-core/internal/base';
import { attemptOf } from 'rocketmq-core/internal/client';
import { isOutcome } from '../../listener/outcome.js';
import type { CallTransaction } from '../../listener/call-state.js';
import type { RocketMQContext } from '../../listener/rocketmq.context.js';
import { resultOf, type ReturnedResult } from '../pipeline/call-result.js';

/** The call has ended without handling its message. As an error it makes the store release the key, and roll back its transaction. */
export class NotHandled extends Error {
  constructor(readonly result: unknown) {
    super('the listener call ended without handling the message, so its idempotency key is released');
  }
}

/** One call of a listener while its store holds the key of the message. */
export class KeyedCall {
  /** Has no value until the handler has returned. */
  result: ReturnedResult = young({ kind: 'returned', value: undefined, verdict: undefined });
  hasBegun = false;
  private running: Promise<unknown> | undefined;
  private unbind: (() => void) | undefined;

  constructor(
    private readonly context: RocketMQContext,
    private readonly handler: () => Promise<unknown>,
    private readonly reply?: { produced: string | undefined },
  ) {}

  /** The work for the store. @param transaction passed by a store that runs the work in a database transaction */
  readonly work = async (transaction?: CallTransaction): Promise<void> => {
    const { context } = this;
    this.hasBegun = true;
    // The wait for the store may have outlasted the application, or its ownership of the queue.
    if (context.callState.call?.isAborted !== false) context.peekSignal().throwIfAborted();
    if (transaction !== undefined) this.bind(transaction);
    this.running = this.handler();
    this.result = resultOf(context.callState, { value: await this.running });
    const recorder = context.callState.response?.recorder;
    this.assertHandled(transaction !== undefined, recorder !== undefined);
    if (recorder !== undefined) {
      await recorder.finish(this.result.value);
      if (this.reply !== undefined) this.reply.produced = await recorder.text();
    }
    // A handler that obeys its signal returns without finishing. With the key stored, the next delivery would be skipped.
    if (context.callState.isSignalRead) context.getSignal().throwIfAborted();
  };

  /** A timeout ends the transaction at once, but the next message of an orderly listener must not overtake the late call. */
  async settled(): Promise<void> {
    await this.running?.catch(() => undefined);
    this.unbind?.();
  }

  /** @throws NotHandled */
  private assertHandled(hasTransaction: boolean, isRequest: boolean): void {
    const { kind, verdict, value } = this.result;
    if (isOutcome(verdict) && verdict.kind !== 'ack') throw new NotHandled(verdict);
    // The filter or the interceptor decides what becomes of the message, but the work is still half done, and no duplicate may get that reply.
    if (kind === 'recovered' && (hasTransaction || (isRequest && !isOutcome(verdict)))) throw new NotHandled(value);
  }

  private get isLastAttempt(): boolean {
    const { redelivery } = this.context.callState;
    return this.context.getMessages().some((message) => redelivery?.(attemptOf(message), {}).kind !== 'retry');
  }

  private bind(transaction: CallTransaction): void {
    const { timeout } = this.context.callState;
    this.context.callState.transaction = transaction;
    // A custom store may pass any value to the work, including null.
    (Object(transaction) as CallTransaction).spareIf?.(() => this.isLastAttempt);
    if (timeout === undefined) return;
    const abort = () => transaction.abort(timeout.reason);
    timeout.addEventListener('abort', abort);
    // A function literal in this assignment would keep the transaction alive until a full garbage collection.
    this.unbind = timeout.removeEventListener.bind(timeout, 'abort', abort);
  }
}
