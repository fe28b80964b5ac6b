import type { Clock, Timer } from '../../../../runtime/index.js';
import { Deque } from '../../../deque.js';
import type { BatchWait } from './batch-wait.js';
import type { CachedMessage, DeliveryQueue } from './process-queue.js';

export interface NextBatch {
  readonly messages: readonly CachedMessage[];
  /** Whether the batch is closed for later messages. */
  readonly isFull: boolean;
}

/** The messages of one ordered queue that are not consumed yet, with the state of its delivery. */
export class OrderedBacklog {
  private readonly waiting = new Deque<CachedMessage>();
  /** The messages of the running call, until they are settled. */
  inCall: readonly CachedMessage[] = [];
  private pauseTimer: Timer | undefined;
  private closed = false;
  private closeListeners: ((ended: boolean) => void)[] = [];

  constructor(
    readonly processQueue: DeliveryQueue,
    readonly wait: BatchWait,
  ) {}

  /** Whether a message may be delivered now. */
  get hasWork(): boolean {
    return !this.closed && this.pauseTimer === undefined && this.waiting.length > 0;
  }

  get length(): number {
    return this.waiting.length;
  }

  add(messages: readonly CachedMessage[]): void {
    for (const message of messages) this.waiting.push(message);
  }

  /** The next message of the queue. */
  get next(): CachedMessage | undefined {
    return this.waiting.first;
  }

  /** The next messages, at most `countMax`, up to the first that does not belong to them. They stay in the backlog until they are done. */
  nextBatch(countMax: number, belongs: (message: CachedMessage) => boolean): NextBatch {
    const messages: CachedMessage[] = [];
    for (let index = 0; index < this.waiting.length; index += 1) {
      const message = this.waiting.at(index) as CachedMessage;
      if (message.done) continue;
      if (messages.length === countMax || !belongs(message)) return { messages, isFull: true };
      messages.push(message);
    }
    return { messages, isFull: messages.length === countMax };
  }

  /** Removes those of the messages that are not in the running call, and returns them. */
  extract(messages: ReadonlySet<CachedMessage>): CachedMessage[] {
    const extracted = this.waiting.extract((message) => messages.has(message) && !this.inCall.includes(message));
    this.dropDone();
    return extracted;
  }

  dropDone(): void {
    while (this.waiting.first?.done === true) this.waiting.removeFirst();
  }

  /** Delivers nothing until the pause has ended. */
  pause(clock: Clock, pauseMs: number, ended: () => void): void {
    this.pauseTimer = clock.after(pauseMs, () => {
      this.pauseTimer = undefined;
      ended();
    });
  }

  /** Cancels the timers of the backlog. */
  cancelTimers(): void {
    this.wait.reset();
    this.pauseTimer?.cancel();
    this.pauseTimer = undefined;
  }

  /** Delivers no further message. @returns resolves after the running call: with true when it has ended, with false when it was given up */
  close(): Promise<boolean> {
    this.closed = true;
    this.cancelTimers();
    return new Promise((resolve) => this.closeListeners.push(resolve));
  }

  /** The running call has ended, or was given up. */
  callEnded(ended: boolean): void {
    for (const resolve of this.closeListeners.splice(0)) resolve(ended);
  }
}
