// The format and its reasons: docs/formats/dead-letter-states.md.
import { OperationFailed } from '../../base/index.js';
import {
  LetterStates,
  type Mark,
  MARKS_MAX,
  type MessageExt,
  type MessageQueue,
  StateHistory,
  stateMessage,
  stateTopicOf,
  UpdateConsumerOffset,
} from '../../protocol/index.js';
import { sleep } from '../../runtime/index.js';
import type { AdminCall, AdminCallLimits } from '../admin/admin-call.js';
import { type QueueRange, READ_MAX, type StoreReader } from '../admin/store-reader.js';
import { queueHeader } from '../instance/calls.js';
import type { Sender } from '../producer/sender.js';
import { progressGroupOf } from '../reserved-names.js';

export interface StateLogParts {
  readonly call: AdminCall;
  readonly store: StoreReader;
  readonly sender: Pick<Sender, 'send'>;
  readonly sendTimeoutMs: number;
}

/** Snapshots get rarer as they grow, so that they add a constant share to what is written. */
const SNAPSHOT_MARKS_PER_RECORD = 8;
const POLL_MS = 10;

/** The states of one queue of dead letters, stored as messages at the same broker. A writer must hold the `RedriveLock`. */
export class StateLog {
  states = new LetterStates(0);
  private readonly progressGroup: string;
  private readonly queue: MessageQueue;
  private recordsSinceSnapshot = 0;
  private writtenEnd = 0;
  private isOffsetStale = false;

  private constructor(
    private readonly parts: StateLogParts,
    private readonly group: string,
    readonly letters: QueueRange,
  ) {
    this.progressGroup = progressGroupOf(group);
    this.queue = { topic: stateTopicOf(group), brokerName: letters.queue.brokerName, queueId: 0 };
  }

  /** @param letters all stored offsets of the queue @throws CallRefused, OperationFailed */
  static async read(parts: StateLogParts, group: string, letters: QueueRange, limits: AdminCallLimits): Promise<StateLog> {
    const log = new StateLog(parts, group, letters);
    // The offset is read first, because a writer moves it only after it has marked the letters that stay pending.
    const committed = await parts.store.committed(letters.address, letters.queue, log.progressGroup, limits);
    const range = await log.storedRange(limits);
    const history = await log.historyIn(range, limits);
    log.isOffsetStale = history.isStale(committed, range?.to ?? 0);
    log.states = history.statesWith(log.isOffsetStale ? 0 : committed);
    log.recordsSinceSnapshot = history.length;
    return log;
  }

  /** Fails before a letter is sent whose new state could not be stored. */
  async assertWritable(): Promise<void> {
    if (this.writtenEnd === 0) await this.append([], false);
  }

  async mark(marks: readonly Mark[]): Promise<void> {
    for (let start = 0; start < marks.length; start += MARKS_MAX) {
      const some = marks.slice(start, start + MARKS_MAX);
      for (const mark of some) this.states.add(mark);
      const all = this.states.marks;
      const isSnapshot = all.length <= MARKS_MAX && all.length <= this.recordsSinceSnapshot * SNAPSHOT_MARKS_PER_RECORD;
      await this.append(isSnapshot ? all : some, isSnapshot);
    }
  }

  /** Moves the redrive offset forward without changing a state. */
  async pass(commitOffset: number): Promise<void> {
    const { states, letters } = this;
    const from = Math.max(states.redriveOffset, letters.from);
    if (commitOffset <= from) return;
    await this.mark(states.spansIn({ from, to: commitOffset }, 'pending').map((span) => ({ ...span, state: 'pending' })));
    await this.commit(commitOffset);
  }

  /**
   * Ends a change. The redrive offset moves to the first pending letter, for readers that know only the offset. A broker confirms a message before
   * it can be read, so the method also waits until the next holder of the lock will find all records.
   */
  async finish(): Promise<void> {
    if (this.writtenEnd === 0) return;
    const { call, sendTimeoutMs } = this.parts;
    await this.pass(this.states.spansIn(this.letters, 'pending')[0]?.from ?? this.letters.to);
    const deadlineMs = call.clock.monotonic() + sendTimeoutMs;
    while (((await this.storedRange({}))?.to ?? 0) < this.writtenEnd) {
      if (call.clock.monotonic() > deadlineMs)
        throw new OperationFailed(
          'timeout',
          `timed out waiting for the updated dead-letter states in ${this.queue.topic} to become readable`,
        );
      await sleep(call.clock, POLL_MS);
    }
  }

  private async commit(commitOffset: number): Promise<void> {
    const { address, queue } = this.letters;
    await this.parts.call.broker(address, UpdateConsumerOffset, { consumerGroup: this.progressGroup, ...queueHeader(queue), commitOffset });
    this.states.redriveOffset = commitOffset;
    this.isOffsetStale = false;
  }

  private async append(marks: readonly Mark[], isSnapshot: boolean): Promise<void> {
    // Readers trust the offset as soon as there is a record.
    if (this.isOffsetStale) await this.commit(0);
    const { sender, sendTimeoutMs: timeoutMs } = this.parts;
    const payload = stateMessage(this.group, {
      queueId: this.letters.queue.queueId,
      isSnapshot,
      from: isSnapshot ? this.letters.from : undefined,
      marks,
    });
    const { queueOffset } = await sender.send(payload, () => this.queue, { timeoutMs, needsConfirmation: true });
    this.writtenEnd = queueOffset + 1;
    this.recordsSinceSnapshot = isSnapshot ? 1 : this.recordsSinceSnapshot + 1;
  }

  private async storedRange(limits: AdminCallLimits): Promise<QueueRange | undefined> {
    return (await this.parts.store.ranges(this.letters.address, this.queue.topic, limits))[0];
  }

  private async historyIn(range: QueueRange | undefined, limits: AdminCallLimits): Promise<StateHistory> {
    const { letters } = this;
    const stored = { ...letters, queueId: letters.queue.queueId, physicalStart: 0 };
    if (range === undefined || range.to <= range.from) return new StateHistory(stored);
    const [oldestLetter] = await this.messagesIn({ ...letters, to: letters.from + 1 }, limits);
    const history = new StateHistory({ ...stored, physicalStart: oldestLetter?.physicalOffset ?? 0 });
    for (let { to } = range; to > range.from; to -= READ_MAX)
      if (!history.addPage(await this.messagesIn({ ...range, from: Math.max(range.from, to - READ_MAX), to }, limits))) break;
    return history;
  }

  private async messagesIn(range: QueueRange, limits: AdminCallLimits): Promise<MessageExt[]> {
    const messages: MessageExt[] = [];
    for await (const message of this.parts.store.read(range, limits)) messages.push(message);
    return messages;
  }
}
