import { isOperationFailed } from '../../../../base/index.js';
import type { MessageQueue } from '../../../../protocol/index.js';
import { occupiedQueue } from '../../../problems/obstacles.js';
import type { LockLoop } from './lock-loop.js';
import type { OrderlyDelivery } from '../delivery/orderly-delivery.js';
import type { ProcessQueue } from '../delivery/process-queue.js';
import { LISTENER_WAIT_MS } from '../delivery/delivery.js';

/** Keeps a queue locked for this consumer from before its offset is read until after its last commit. */
export class QueueOwnership {
  constructor(
    private readonly locks: Pick<LockLoop, 'lock' | 'unlock' | 'isLocked' | 'failureAt'>,
    private readonly delivery: Pick<OrderlyDelivery, 'close' | 'isBusy'>,
  ) {}

  /**
   * @returns false when another consumer has the queue, or when a call from an earlier ownership still runs here
   * @throws OperationFailed when the broker does not answer, or refuses the request; Obstacle when it names the other consumer
   */
  async acquire(queue: MessageQueue): Promise<boolean> {
    if (this.delivery.isBusy(queue)) return false;
    let holder: string | undefined;
    if (await this.locks.lock(queue, (clientId) => (holder = clientId))) return true;
    if (holder !== undefined) throw occupiedQueue(queue.topic, holder);
    const failure = this.locks.failureAt(queue);
    if (isOperationFailed(failure)) throw failure;
    return false;
  }

  owns(queue: MessageQueue): boolean {
    return this.locks.isLocked(queue);
  }

  /** Delivers no further message of the queue. Resolves when the running call has ended, or after 20 s. */
  async drain(processQueue: ProcessQueue): Promise<void> {
    await this.delivery.close(processQueue, LISTENER_WAIT_MS);
  }

  /** Lets another consumer have the queue. */
  release(queue: MessageQueue): Promise<void> {
    return this.locks.unlock([queue]);
  }

  /** Queues whose listener still runs stay locked until the broker lets the locks expire: this consumer no longer renews them. */
  releaseAll(queues: readonly MessageQueue[]): Promise<void> {
    return this.locks.unlock(queues.filter((queue) => !this.delivery.isBusy(queue)));
  }
}
