import { within, type Clock } from '../../../runtime/index.js';
import type { LitePullSettings } from '../../config/lite-pull-options.js';
import { InvalidInput } from '../../errors.js';
import { queueText } from '../../message-queues.js';
import type { GroupOffsets } from '../../offsets/group-offsets.js';
import type { AssignedQueue } from './assigned-queue.js';

export interface LitePullCommitsParts {
  readonly settings: Pick<LitePullSettings, 'autoCommit' | 'autoCommitIntervalMs'>;
  readonly offsets: GroupOffsets;
  /** The queues of the consumer. */
  readonly queues: () => readonly AssignedQueue[];
  readonly clock: Clock;
}

/**
 * The commits of a lite pull consumer. As Java: maybeAutoCommit and commit of DefaultLitePullConsumerImpl.
 *
 * Invariant: a committed offset is never above a message that the caller has not received. Automatic commits also wait until the caller asks for
 * more: only then the received messages count as consumed.
 */
export class LitePullCommits {
  private dueMs: number;

  constructor(private readonly parts: LitePullCommitsParts) {
    this.dueMs = parts.clock.monotonic();
  }

  /**
   * The caller asks for more: it has consumed what it has received. Commits automatically when it is time.
   * @returns the time until a commit that was put off is due, in milliseconds, or else Infinity
   */
  markConsumed(): number {
    const { settings, offsets, queues, clock } = this.parts;
    for (const assigned of queues()) assigned.markConsumed();
    if (!settings.autoCommit) return Infinity;
    const leftMs = this.dueMs - clock.monotonic();
    if (leftMs > 0) return leftMs;
    this.dueMs = clock.monotonic() + settings.autoCommitIntervalMs;
    for (const assigned of queues()) this.setOffset(assigned, assigned.consumedOffset);
    void offsets.commitAll();
    return Infinity;
  }

  /**
   * Commits the given offsets, and for queues without one the offset behind the last received message. Waits for the brokers.
   * @throws InvalidInput, CallRefused, OperationFailed
   */
  async commit(chosen: ReadonlyMap<AssignedQueue, number | undefined>): Promise<void> {
    for (const [{ queue }, offset] of chosen) {
      if (offset === undefined || (Number.isSafeInteger(offset) && offset >= 0)) continue;
      throw new InvalidInput('offset', `${offset} is not a valid offset for ${queueText(queue)}`);
    }
    for (const [assigned, chosenOffset] of chosen) {
      const offset = chosenOffset ?? assigned.deliveredOffset;
      if (offset === undefined) continue;
      assigned.markConsumedTo(offset);
      this.setOffset(assigned, offset);
    }
    await Promise.all([...chosen.keys()].map(({ queue }) => this.parts.offsets.store(queue)));
  }

  /** The last commit of a queue that is given up. */
  async commitLast(assigned: AssignedQueue): Promise<void> {
    const { settings, offsets } = this.parts;
    if (settings.autoCommit) this.setOffset(assigned, assigned.consumedOffset);
    await offsets.commit(assigned.queue);
    offsets.remove(assigned.queue);
  }

  /** The last commit of a consumer that is shut down. */
  async commitAllLast(deadlineMs: number): Promise<void> {
    const { settings, offsets, queues, clock } = this.parts;
    if (settings.autoCommit) for (const assigned of queues()) this.setOffset(assigned, assigned.consumedOffset);
    const done = Promise.all(queues().map(({ queue }) => offsets.commit(queue))).then(() => undefined);
    await within(done, { clock, timeoutMs: Math.max(1, deadlineMs), what: 'the final offset commit' }).catch(() => undefined);
  }

  private setOffset({ queue }: AssignedQueue, offset: number | undefined): void {
    if (offset !== undefined) this.parts.offsets.set(queue, offset);
  }
}
