import type { MessageQueue } from '../../protocol/index.js';
import type { OffsetsLock } from './offsets-lock.js';

/** What the answer to a pull shows of the log. */
export interface PulledLog {
  /** The messages of the topic before this physical offset are deleted; 0 when the broker names no deletion. */
  readonly deletedBefore: number;
  /** Of the last pulled message; 0 without one. */
  readonly physicalOffset: number;
  /** Whether the pull began at the oldest message of the queue. */
  readonly isFromStart: boolean;
}

/** The offsets of a group: those that this process knows, and those that are stored at the brokers or in a file. */
export interface GroupOffsets {
  /** Whether an earlier run of this broadcasting consumer has stored an offset for any queue of the topic. */
  wasConsumedBefore?(topic: string): boolean;
  /** Is held from the start of the consumer to the end of its shutdown. */
  readonly lock?: OffsetsLock | undefined;
  /** Loads the stored offsets. @throws Corruption when they cannot be read */
  load(): Promise<void>;
  /**
   * The stored offset. Fetching it has no effect on later commits.
   * @param onlyCommitted a broker otherwise answers 0 when the group has no offset and the first message of the queue is still in memory
   * @returns undefined when there is none. @throws OperationFailed for every other failure
   */
  fetch(queue: MessageQueue, onlyCommitted?: boolean): Promise<number | undefined>;
  /** The offset that the next commit stores. */
  read(queue: MessageQueue): number | undefined;
  /** Ignores smaller offsets. */
  advance(queue: MessageQueue, offset: number): void;
  /** Sets any offset, also a smaller one. */
  set(queue: MessageQueue, offset: number): void;
  /** Forgets the offset and its mark in this process. The stored offset stays. */
  remove(queue: MessageQueue): void;
  /** Identifies the store in which the consumer has reached its position. Pulls and commits carry it, so that another store can correct them. */
  markOf(queue: MessageQueue): string;
  /** @param mark from the response to a pull; slaves, elected masters and Apache's brokers send none */
  noteMark(queue: MessageQueue, mark: string | undefined): void;
  /** Resolves when the offset is stored. A failure is only logged: messages behind the stored offset are delivered again. */
  commit(queue: MessageQueue): Promise<void>;
  /** As `commit`, but fails when the offset is not stored. @throws OperationFailed */
  store(queue: MessageQueue): Promise<void>;
  /**
   * Stores the start of a group that has no offset in the queue, even if another member owns the queue. Offsets in a file are written by the next
   * commit.
   * @throws CallRefused, OperationFailed
   */
  storeFirst(queue: MessageQueue, offset: number): Promise<void>;
  commitAll(): Promise<void>;
  /** For offsets that no broker can check. @returns false when the pull offset stems from a deleted topic of the same name */
  readonly acceptsPull?: ((queue: MessageQueue, pulled: PulledLog) => boolean) | undefined;
}
