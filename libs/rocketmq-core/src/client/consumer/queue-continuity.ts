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
  /** While the reader is behind: a lower bound of the broker's time at the last answer, and the monotonic time of that answer. */
  private contact: { readonly brokerTime: number; readonly atMs: number } | undefined;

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
    if (this.mayHaveRestarted(outcome, pull) && knownTime >= 0 && (await this.earliestTime(address)) > knownTime) {
      this.knownTime = this.contact = undefined;
      return { kind: 'moved', nextOffset: 0 };
    }
    const last = outcome.kind === 'found' ? outcome.messages.at(-1) : undefined;
    if (last !== undefined) this.knownTime = Math.max(this.knownTime ?? 0, last.storeTimestamp);
    else if (outcome.kind === 'moved') this.knownTime = undefined;
    else if (outcome.nextOffset > 0) this.knownTime ??= await this.earliestTime(address);
    this.answeredMs = this.parts.clock.monotonic();
    this.noteContact(outcome, this.answeredMs);
    return outcome;
  }

  private noteContact(outcome: PullOutcome, atMs: number): void {
    const { contact, knownTime = -1 } = this;
    const isBehind = outcome.kind === 'found' && outcome.nextOffset < outcome.bounds.maxOffset;
    const advancedTime = contact === undefined ? -1 : contact.brokerTime + atMs - contact.atMs;
    this.contact = isBehind ? { brokerTime: Math.max(knownTime, advancedTime), atMs } : undefined;
  }

  /** A message that was stored before the last answer proves that the queue is the same. Pauses for flow control therefore cost no request. */
  private mayHaveRestarted(outcome: PullOutcome, { queueOffset, minOffset }: AnsweredPull): boolean {
    if (!this.wasInterrupted || queueOffset === 0 || minOffset !== 0) return false;
    const first = outcome.kind === 'found' ? outcome.messages[0] : undefined;
    return first === undefined || first.storeTimestamp > (this.contact?.brokerTime ?? -1);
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
