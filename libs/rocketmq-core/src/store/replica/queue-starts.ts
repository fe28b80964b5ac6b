import { OperationFailed } from '../../base/index.js';
import { nextTurn, type TurnClock } from '../../runtime/index.js';
import type { CommitLog } from '../commit-log/commit-log.js';
import type { QueueTable } from '../consume-queue/queue-table.js';
import type { QueueFlushLoop } from '../flushing/queue-flush-loop.js';
import { folderProblem } from '../paths.js';
import type { StoreHealth } from '../store-health.js';
import type { ConfirmGate } from './confirm-gate.js';

/** The offset of the first message of a queue that is in the log, or will be. */
export interface QueueStart {
  readonly topic: string;
  readonly queueId: number;
  readonly queueOffset: number;
}

export interface QueueStartsOptions {
  readonly log: Pick<CommitLog, 'minOffset'>;
  readonly queues: QueueTable;
  readonly gate: ConfirmGate | undefined;
  readonly health: StoreHealth;
  readonly queueFlush: Pick<QueueFlushLoop, 'flushAll'>;
  readonly clock: TurnClock;
}

/** Lets the queues of a slave continue after messages that its log never had. */
export class QueueStarts {
  constructor(private readonly options: QueueStartsOptions) {}

  /** Whether the queue ends before the offset, and the log has no message of it. Such a message would tell the offset itself. */
  isNeeded({ topic, queueId, queueOffset }: QueueStart): boolean {
    const { log, queues, gate } = this.options;
    const { nextOffset = 0, physicalEnd = -1 } = queues.find(topic, queueId) ?? {};
    if (queueOffset <= nextOffset || physicalEnd > log.minOffset || queueId < 0 || folderProblem(topic) !== undefined) return false;
    // An unconfirmed message may still be withdrawn.
    return (gate?.firstHeld(topic, queueId)?.queueOffset ?? Infinity) >= queueOffset;
  }

  /**
   * Resolves when the offsets are durable.
   * @param logStart the start of the log for which they hold
   * @throws OperationFailed `io`; `unavailable` when the store has closed, or its log starts elsewhere by now
   */
  async set(starts: readonly QueueStart[], logStart: number): Promise<void> {
    const { queues, queueFlush, clock } = this.options;
    for (const start of starts) {
      this.check(logStart);
      if (this.isNeeded(start)) queues.startAfterExpired(start);
      // The blank entries of one queue may fill megabytes.
      await nextTurn(clock);
    }
    this.check(logStart);
    if (!(await queueFlush.flushAll())) throw new OperationFailed('io', 'failed to write the consume queues; will retry');
  }

  private check(logStart: number): void {
    const { health, log } = this.options;
    if (!health.isRunning) throw new OperationFailed('unavailable', health.reason);
    if (log.minOffset !== logStart || logStart === 0)
      throw new OperationFailed(
        'unavailable',
        `cannot set the start offsets of the queues: the commit log no longer starts at offset ${logStart}`,
      );
  }
}
