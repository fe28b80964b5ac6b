import { isOperationFailed, isProtocolViolation, OperationFailed } from '../../../base/index.js';
import type { MessageQueue } from '../../../protocol/index.js';
import type { Clock } from '../../../runtime/index.js';
import type { ReceivedMessage } from '../../message-types.js';
import { receivedMessage, storedMessage } from '../../received-message.js';
import type { TraceSource } from '../../tracer.js';
import type { AssignedQueue, WaitingMessage } from './assigned-queue.js';
import type { LitePullCommits } from './commits.js';
import { ReadyQueues, type WaitLimits } from './ready-queues.js';

export interface LitePullReaderParts {
  readonly group: string;
  readonly commits: Pick<LitePullCommits, 'markConsumed'>;
  /** The caller has received messages: another pull may have room. */
  readonly progress: () => void;
  readonly clock: Clock;
  readonly trace?: TraceSource;
}

/** Gives waiting messages to the caller: several at once for `poll`, one by one for loops. */
export class LitePullReader {
  private readonly readyQueues: ReadyQueues;
  private busy = false;
  private closed = false;

  constructor(private readonly parts: LitePullReaderParts) {
    this.readyQueues = new ReadyQueues(parts.clock);
  }

  /** Messages of the queue have arrived, or the queue was resumed. */
  queueReady(assigned: AssignedQueue): void {
    this.readyQueues.add(assigned);
  }

  /** Ends a waiting call, and every later one at once. */
  close(): void {
    this.closed = true;
    this.readyQueues.close();
  }

  /**
   * Returns up to `countMax` messages of one queue, or an empty list after the timeout.
   * @throws OperationFailed `aborted`; `refused` while another call waits
   */
  async next(countMax: number, limits: WaitLimits): Promise<readonly ReceivedMessage[]> {
    if (this.busy)
      throw new OperationFailed('refused', 'another poll() call or for-await loop is already waiting for messages from this consumer');
    this.busy = true;
    try {
      return await this.take(countMax, limits);
    } finally {
      this.busy = false;
    }
  }

  /** Ends when `signal` fires and when the reader is closed. */
  async *iterate(signal: AbortSignal | undefined): AsyncGenerator<ReceivedMessage, void, undefined> {
    for (;;) {
      const [message] = await this.next(1, { signal }).catch((error: unknown) => this.ended(error, signal));
      if (message === undefined) return;
      yield message;
    }
  }

  private ended(error: unknown, signal: AbortSignal | undefined): readonly ReceivedMessage[] {
    if (signal?.aborted === true && isOperationFailed(error) && error.reason === 'aborted') return [];
    throw error;
  }

  private async take(countMax: number, limits: WaitLimits): Promise<readonly ReceivedMessage[]> {
    const { commits, clock } = this.parts;
    const deadlineMs = clock.monotonic() + (limits.timeoutMs ?? Infinity);
    for (;;) {
      const leftMs = Math.max(0, deadlineMs - clock.monotonic());
      const waitMs = Math.min(leftMs, commits.markConsumed());
      const assigned = await this.readyQueues.next({ ...limits, timeoutMs: waitMs === Infinity ? undefined : waitMs });
      const messages = assigned === undefined ? [] : assigned.take(countMax).map((one) => polled(one, assigned.queue));
      if (assigned !== undefined) this.parts.progress();
      if (messages.length > 0) this.parts.trace?.()?.polled(this.parts.group, messages);
      if (messages.length > 0 || this.closed || leftMs === 0) return messages;
      // Nothing to return yet: a commit is due, or the queue was given up or a seek has emptied it meanwhile.
    }
  }
}

/** A message whose body cannot be decompressed is returned too. Throwing would block its queue, and skipping it would lose it. */
function polled({ message, bounds }: WaitingMessage, queue: MessageQueue): ReceivedMessage {
  try {
    return receivedMessage({ message, bounds, localFailures: 0 }, queue);
  } catch (error) {
    if (!isProtocolViolation(error)) throw error;
    return Object.assign(storedMessage(message, queue), { undecodable: error });
  }
}
