import { messageOf } from '../../base/index.js';
import type { MessageExt, MessageQueue } from '../../protocol/index.js';
import { type Clock, sleep } from '../../runtime/index.js';
import type { OffsetAdmin } from '../admin/offsets.js';
import type { Sender } from '../producer/sender.js';
import type { QueueReader } from '../reading/queue-reader.js';
import { storedMessage } from '../received-message.js';
import { deadLetterOf } from './dead-letter.js';
import { type RedriveLock, RENEW_MS } from './redrive-lock.js';
import { isChosen, type RedriveFate, type RedriveResult, type RedriveSettings } from './redrive-options.js';
import { redrivenMessage } from './redriven-payload.js';
import type { RetryRoute } from './retry-route.js';

/** A queue of dead letters with its bounds at the start of the run. Messages that become dead letters again meanwhile are left to the next run. */
export interface DeadLetterQueue {
  readonly queue: MessageQueue;
  readonly minOffset: number;
  readonly maxOffset: number;
}

export interface RedriveRunParts {
  readonly settings: RedriveSettings;
  readonly queues: readonly DeadLetterQueue[];
  /** By the name of a letter's broker. Empty when the letters go to their original topic. */
  readonly routes: ReadonlyMap<string, RetryRoute>;
  readonly reader: Pick<QueueReader, 'read'>;
  /** The group that the pulls name. */
  readonly readingGroup: string;
  readonly offsets: Pick<OffsetAdmin, 'consumerOffset' | 'commit'>;
  readonly sender: Pick<Sender, 'send'>;
  readonly lock: Pick<RedriveLock, 'hold'> | undefined;
  readonly clock: Clock;
  /** Time limit of one send with its attempts, ms. */
  readonly sendTimeoutMs: number;
}

const PAGE = 32;
const SECOND_MS = 1000;

/**
 * One run over the dead letters of a group. Sends each message and moves the offset of the progress group behind it before the next one, so that a
 * crash repeats at most one message, with the same `redrivenFrom`. A broker that crashes loses the offsets that it has not written yet, up to
 * `flushConsumerOffsetInterval`.
 */
export class RedriveRun {
  private readonly counts: Record<RedriveFate, number> = { redriven: 0, left: 0, unroutable: 0 };
  private readonly startedMs: number;

  constructor(private readonly parts: RedriveRunParts) {
    this.startedMs = parts.clock.monotonic();
  }

  async run(): Promise<RedriveResult> {
    try {
      for (const queue of this.parts.queues) if (!(await this.redriveQueue(queue))) break;
      return this.result(this.ending());
    } catch (error) {
      if (this.aborted) return this.result('aborted');
      return { ...this.result('failed'), error: error instanceof Error ? error : new Error(messageOf(error)) };
    }
  }

  private get aborted(): boolean {
    return this.parts.settings.signal?.aborted === true;
  }

  private get isLimitReached(): boolean {
    return this.counts.redriven >= this.parts.settings.limit;
  }

  private ending(): RedriveResult['ended'] {
    if (this.aborted) return 'aborted';
    return this.isLimitReached ? 'limit' : 'all';
  }

  /** @returns whether the run continues with the next queue */
  private async redriveQueue({ queue, minOffset, maxOffset }: DeadLetterQueue): Promise<boolean> {
    const { settings, offsets, reader, readingGroup, lock } = this.parts;
    const { from, progressGroup, dryRun, signal } = settings;
    const passed = from === 'first' ? undefined : await offsets.consumerOffset(progressGroup, queue);
    let offset = Math.max(minOffset, passed ?? minOffset);
    while (offset < maxOffset && !this.aborted && !this.isLimitReached) {
      await lock?.hold();
      const countMax = Math.min(PAGE, maxOffset - offset);
      const page = await reader.read({ group: readingGroup, queue, queueOffset: offset, countMax }, signal);
      const next = await this.redrivePage(page.messages, queue, offset);
      // At a gap the page is empty, and the broker names the next offset.
      const reached = page.messages.length === 0 ? page.nextOffset : next;
      if (reached <= offset) break;
      offset = reached;
      if (!dryRun) await offsets.commit(progressGroup, queue, offset);
    }
    return !this.aborted && !this.isLimitReached;
  }

  /** @returns the offset behind the last message that was handled */
  private async redrivePage(messages: readonly MessageExt[], queue: MessageQueue, offset: number): Promise<number> {
    const { settings, offsets } = this.parts;
    let next = offset;
    for (const message of messages) {
      if (this.aborted || this.isLimitReached) break;
      const letter = deadLetterOf(settings.group, storedMessage(message, queue));
      const fate = (await isChosen(settings, letter)) ? await this.redrive(message, queue) : 'left';
      this.counts[fate] += 1;
      next = message.queueOffset + 1;
      if (fate === 'redriven' && !settings.dryRun) await offsets.commit(settings.progressGroup, queue, next);
      await settings.onEach?.(letter, fate);
    }
    return next;
  }

  private async redrive(message: MessageExt, queue: MessageQueue): Promise<RedriveFate> {
    const { settings, routes, sender, sendTimeoutMs } = this.parts;
    const redriven = redrivenMessage(message, settings.group, queue, routes.get(queue.brokerName));
    if (redriven === undefined) return 'unroutable';
    if (settings.dryRun) return 'redriven';
    await this.pace();
    // Without the signal: an aborted send would leave it unknown whether the message was stored.
    await sender.send(redriven.payload, redriven.target, { timeoutMs: sendTimeoutMs });
    return 'redriven';
  }

  /** Waits until `ratePerSecond` allows the next message. @throws OperationFailed `aborted` */
  private async pace(): Promise<void> {
    const { clock, lock, settings } = this.parts;
    const { ratePerSecond, signal } = settings;
    if (ratePerSecond === undefined) return lock?.hold();
    const dueMs = this.startedMs + (this.counts.redriven * SECOND_MS) / ratePerSecond;
    for (let leftMs = dueMs - clock.monotonic(); leftMs > 0; leftMs = dueMs - clock.monotonic()) {
      await sleep(clock, Math.min(leftMs, RENEW_MS), signal);
      await lock?.hold();
    }
  }

  private result(ended: RedriveResult['ended']): RedriveResult {
    const { redriven, left, unroutable } = this.counts;
    return { seen: redriven + left + unroutable, redriven, left, unroutable, ended };
  }
}
