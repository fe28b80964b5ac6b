import type { MessageQueue } from '../../../../protocol/index.js';
import { type Logger, SerialQueue } from '../../../../runtime/index.js';
import { byBroker, queueKey, queueText } from '../../../message-queues.js';
import type { GroupOffsets } from '../../../offsets/group-offsets.js';
import { Obstacle } from '../../../problems/obstacles.js';
import { QueueMap } from '../../../queue-map.js';
import type { AppliedShare } from '../../../rebalance/rebalance-loop.js';
import type { Delivery } from '../delivery/delivery.js';
import { ProcessQueue } from '../delivery/process-queue.js';
import type { PullLoop } from './pull-loop.js';
import type { QueueOwnership } from './queue-ownership.js';

interface Entry {
  readonly processQueue: ProcessQueue;
  readonly pulling: PullLoop;
}

export interface AssignmentParts {
  readonly group: string;
  readonly offsets: Pick<GroupOffsets, 'commit' | 'remove' | 'set' | 'advance' | 'read'>;
  readonly delivery: Pick<Delivery, 'drop'>;
  /** Of orderly consumers, which lock their queues. */
  readonly ownership?: Pick<QueueOwnership, 'acquire' | 'owns' | 'drain' | 'release' | 'releaseAll'> | undefined;
  readonly startPosition: (queue: MessageQueue) => Promise<number>;
  readonly pulling: (processQueue: ProcessQueue, startOffset: number, offsetMoved: (nextOffset: number) => void) => PullLoop;
  /** A queue that should be taken again at once was given up. */
  readonly requestRebalance: () => void;
  readonly logger: Logger;
}

/** One queue of a push consumer. */
export interface QueueFigures {
  readonly queue: MessageQueue;
  /** Messages that were pulled and are not consumed. */
  readonly heldCount: number;
  /** Bytes of their bodies. */
  readonly heldBytes: number;
  /** Offset of the first of them. */
  readonly heldFrom: number | undefined;
  /** Offset of the last of them. */
  readonly heldTo: number | undefined;
  /** The offset that the next commit stores. */
  readonly commitOffset: number | undefined;
}

/**
 * The queues of a push consumer: takes them and gives them up.
 *
 * Invariants: changes run one after the other. Giving a queue up first drops it, so that its offset no longer moves, then ends its pull, then
 * commits its offset. An owned queue is dropped after its running call has ended, so that the result of this call is committed, and released after
 * the commit.
 */
export class Assignment {
  private readonly entries = new QueueMap<Entry>();
  /** Owned queues that are being given up, which may take as long as a listener call. */
  private readonly leaving = new QueueMap<{ readonly processQueue: ProcessQueue; readonly done: Promise<void> }>();
  private readonly changes = new SerialQueue();
  private closed = false;

  constructor(private readonly parts: AssignmentParts) {}

  get size(): number {
    return this.entries.size;
  }

  figures(): QueueFigures[] {
    return this.entries.values().map(({ processQueue }) => ({
      queue: processQueue.queue,
      heldCount: processQueue.count,
      heldBytes: processQueue.bytes,
      heldFrom: processQueue.firstOffset,
      heldTo: processQueue.lastOffset,
      commitOffset: this.parts.offsets.read(processQueue.queue),
    }));
  }

  /** Takes and gives up queues until this consumer has the wanted ones of the topic. */
  apply(topic: string, wanted: readonly MessageQueue[]): Promise<AppliedShare> {
    return this.changes.run(async () => {
      if (this.closed) return { changed: false, complete: true, awaitsLock: false };
      const keys = new Set(wanted.map(queueKey));
      const surplus = this.entries.values().filter(({ processQueue: { queue } }) => queue.topic === topic && !keys.has(queueKey(queue)));
      await Promise.all(surplus.map((entry) => this.giveUp(entry)));
      const missing = wanted.filter((queue) => !this.entries.has(queue));
      let failure: unknown;
      const failed = (error: unknown) => {
        failure ??= error;
        return error instanceof Obstacle ? 'occupied' : 'failed';
      };
      const outcomes = await Promise.all(missing.map((queue) => this.take(queue).catch(failed)));
      return {
        changed: surplus.length > 0 || outcomes.includes('taken'),
        complete: outcomes.every((outcome) => outcome === 'taken'),
        awaitsLock: outcomes.includes('occupied'),
        failure,
      };
    });
  }

  /**
   * Gives up all queues for good. Commits and unlocks at each broker separately, without waiting for changes that are under way: a broker that does
   * not answer must not delay the others.
   */
  async close(): Promise<void> {
    this.closed = true;
    const all = this.entries.values();
    this.entries.clear();
    for (const { processQueue } of all) processQueue.drop();
    const queues = byBroker(all.map(({ processQueue }) => processQueue.queue));
    await Promise.all([
      ...[...queues.values()].map((ofBroker) => this.leave(ofBroker)),
      ...all.map(({ pulling }) => pulling.stop()),
      ...this.leaving.values().map(({ done }) => done),
    ]);
    await this.changes.drained();
  }

  private async leave(queues: readonly MessageQueue[]): Promise<void> {
    const { offsets, ownership } = this.parts;
    await Promise.all(queues.map((queue) => offsets.commit(queue)));
    await ownership?.releaseAll(queues);
  }

  /** Another consumer may have the queue: results that are not committed are discarded. The queue is taken again when it still belongs here. */
  lockLost(queue: MessageQueue): void {
    const processQueue = this.entries.get(queue)?.processQueue ?? this.leaving.get(queue)?.processQueue;
    if (processQueue === undefined) return;
    const { offsets, delivery, requestRebalance } = this.parts;
    processQueue.drop();
    delivery.drop(processQueue);
    offsets.remove(queue);
    void this.changes.run(async () => {
      const entry = this.entries.get(queue);
      if (entry?.processQueue !== processQueue) return;
      this.entries.delete(queue);
      await entry.pulling.stop();
      requestRebalance();
    });
  }

  /** Ends the pulls. Cached messages stay and may still be consumed. */
  async stopPulling(): Promise<void> {
    this.closed = true;
    // A running change may wait for a broker that does not answer. Once it continues, it takes no further queue.
    await Promise.all([this.changes.drained(), ...this.entries.values().map(({ pulling }) => pulling.stop())]);
  }

  /** Messages of the queue were consumed. */
  progress(processQueue: ProcessQueue): void {
    const { commitOffset, queue } = processQueue;
    if (commitOffset !== undefined) this.parts.offsets.advance(queue, commitOffset);
    this.entries.get(queue)?.pulling.progress();
  }

  /** An administrator has set the group to another offset: forgets the cached messages and takes the queue again from there. */
  reset(queue: MessageQueue, nextOffset: number): void {
    const entry = this.entries.get(queue);
    if (entry !== undefined) this.moveTo(entry.processQueue, nextOffset);
  }

  refilter(): void {
    for (const { pulling } of this.entries.values()) pulling.refilter();
  }

  resumed(): void {
    for (const { pulling } of this.entries.values()) pulling.resumed();
  }

  /** @throws OperationFailed when the lock or the start offset of the queue cannot be had; Obstacle when the broker names the holder of the lock */
  private async take(queue: MessageQueue): Promise<'taken' | 'occupied' | 'failed'> {
    const { parts } = this;
    const { ownership } = parts;
    if (this.leaving.has(queue) || (await ownership?.acquire(queue)) === false) return 'occupied';
    parts.offsets.remove(queue);
    const startOffset = await parts.startPosition(queue).catch(async (error: unknown) => {
      await ownership?.release(queue);
      throw error;
    });
    if (this.closed || ownership?.owns(queue) === false) {
      await ownership?.release(queue);
      return 'failed';
    }
    const processQueue = new ProcessQueue(queue);
    const pulling = parts.pulling(processQueue, startOffset, (nextOffset) => this.moveTo(processQueue, nextOffset));
    this.entries.set(queue, { processQueue, pulling });
    parts.logger.log('debug', 'queue assigned', { group: parts.group, queue: queueText(queue), startOffset });
    pulling.start();
    return 'taken';
  }

  private async giveUp(entry: Entry): Promise<void> {
    const { processQueue, pulling } = entry;
    const { ownership, delivery } = this.parts;
    const { queue } = processQueue;
    this.entries.delete(queue);
    if (ownership !== undefined) {
      const done = this.handOver(entry, ownership).finally(() => this.leaving.delete(queue));
      this.leaving.set(queue, { processQueue, done });
      return;
    }
    processQueue.drop();
    delivery.drop(processQueue);
    await pulling.stop();
    await this.commitLast(queue);
  }

  private async handOver({ processQueue, pulling }: Entry, ownership: Pick<QueueOwnership, 'drain' | 'release'>): Promise<void> {
    const { queue } = processQueue;
    await pulling.stop();
    await ownership.drain(processQueue);
    processQueue.drop();
    this.parts.delivery.drop(processQueue);
    await this.commitLast(queue);
    await ownership.release(queue);
  }

  private async commitLast(queue: MessageQueue): Promise<void> {
    const { offsets, logger, group } = this.parts;
    await offsets.commit(queue);
    offsets.remove(queue);
    logger.log('debug', 'queue released', { group, queue: queueText(queue) });
  }

  /** Commits the offset, gives the queue up and has it taken again, so that it continues from there. */
  private moveTo(processQueue: ProcessQueue, nextOffset: number): void {
    // Not within the change below, which may have to wait: from now on the end of a listener call must not move the offset.
    processQueue.drop();
    void this.changes.run(async () => {
      const entry = this.entries.get(processQueue.queue);
      if (entry?.processQueue !== processQueue) return;
      this.parts.offsets.set(processQueue.queue, nextOffset);
      await this.giveUp(entry);
      this.parts.requestRebalance();
    });
  }
}
