import { GetEarliestMsgStoretime, type MessageQueue } from '../../protocol/index.js';
import type { Clock } from '../../runtime/index.js';
import { isCallRefused } from '../errors.js';
import { type BrokerCalls, queueHeader } from '../instance/calls.js';
import type { PullOutcome } from './pull.js';

interface ContinuityParts {
  readonly calls: Pick<BrokerCalls, 'ask'>;
  readonly callTimeoutMs: number;
  readonly clock: Pick<Clock, 'monotonic'>;
}

interface AnsweredPull {
  readonly address: string;
  readonly queueOffset: number;
  readonly minOffset: number | undefined;
}

/** After a longer pause between two pulls, the broker may have been replaced without a failed request. */
const GAP_MS = 500;

/**
 * Detects that a queue has restarted at offset 0 while its reader was not in contact: the broker lost its store, or the topic was recreated. The old
 * position would skip the new messages. Such a queue begins with a message that is younger than one that the reader knows.
 */
export class QueueContinuity {
  /** The latest store time that the reader has seen in this queue, by the broker's clock. */
  private knownTime: number | undefined;
  /** Monotonic. Undefined from the start of a pull until it has succeeded. */
  private answeredMs: number | undefined;
  private wasInterrupted = false;

  constructor(
    private readonly queue: MessageQueue,
    private readonly parts: ContinuityParts,
  ) {}

  /** @returns whether the broker may hold the pull: not the first one, nor one after an interruption, whose answer has to be checked */
  beforePull(): boolean {
    this.wasInterrupted = this.answeredMs === undefined || this.parts.clock.monotonic() - this.answeredMs > GAP_MS;
    this.answeredMs = undefined;
    return !this.wasInterrupted;
  }

  /** @returns a move to offset 0 instead of the outcome when the queue has restarted @throws OperationFailed */
  async checked(outcome: PullOutcome, pull: AnsweredPull): Promise<PullOutcome> {
    if (outcome.kind === 'refused') return outcome;
    const { knownTime = -1 } = this;
    const { address } = pull;
    if (this.mayHaveRestarted(pull) && knownTime >= 0 && (await this.earliestTime(address)) > knownTime) {
      this.knownTime = undefined;
      return { kind: 'moved', nextOffset: 0 };
    }
    const last = outcome.kind === 'found' ? outcome.messages.at(-1) : undefined;
    if (last !== undefined) this.knownTime = Math.max(this.knownTime ?? 0, last.storeTimestamp);
    else if (outcome.kind === 'moved') this.knownTime = undefined;
    else if (outcome.nextOffset > 0) this.knownTime ??= await this.earliestTime(address);
    this.answeredMs = this.parts.clock.monotonic();
    return outcome;
  }

  private mayHaveRestarted({ queueOffset, minOffset }: AnsweredPull): boolean {
    return this.wasInterrupted && queueOffset > 0 && minOffset === 0;
  }

  /** @returns -1 for an empty queue, and where the request is refused, as by Apache's proxy */
  private async earliestTime(address: string): Promise<number> {
    const { calls, callTimeoutMs: timeoutMs } = this.parts;
    try {
      return (await calls.ask(address, GetEarliestMsgStoretime, queueHeader(this.queue), { timeoutMs })).header.timestamp ?? -1;
    } catch (error) {
      if (isCallRefused(error)) return -1;
      throw error;
    }
  }
}
