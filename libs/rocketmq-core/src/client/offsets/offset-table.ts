import type { MessageQueue } from '../../protocol/index.js';
import { QueueMap } from '../queue-map.js';

interface Row {
  readonly queue: MessageQueue;
  offset: number;
}

/** Asks the broker for a mark, and claims nothing about the offset. */
const NO_MARK = '0';

/** The offsets of a group in the queues of this consumer, as this process knows them. */
export class OffsetTable {
  private readonly rows = new QueueMap<Row>();
  private readonly marks = new QueueMap<string>();

  read(queue: MessageQueue): number | undefined {
    return this.rows.get(queue)?.offset;
  }

  /** Sets any offset, also a smaller one. */
  set(queue: MessageQueue, offset: number): void {
    this.rows.set(queue, { queue, offset });
  }

  /** Ignores smaller offsets. As Java: updateOffset with increaseOnly. */
  advance(queue: MessageQueue, offset: number): void {
    const row = this.rows.get(queue);
    if (row === undefined) this.set(queue, offset);
    else if (offset > row.offset) row.offset = offset;
  }

  remove(queue: MessageQueue): void {
    this.rows.delete(queue);
    this.marks.delete(queue);
  }

  markOf(queue: MessageQueue): string {
    return this.marks.get(queue) ?? NO_MARK;
  }

  noteMark(queue: MessageQueue, mark: string | undefined): void {
    if (mark !== undefined) this.marks.set(queue, mark);
  }

  /** The position of a reader may be older than the stored offset, so a later lookup of that offset must not replace its mark. */
  protected noteFirstMark(queue: MessageQueue, mark: string | undefined): void {
    if (!this.marks.has(queue)) this.noteMark(queue, mark);
  }

  get all(): readonly { readonly queue: MessageQueue; readonly offset: number }[] {
    return this.rows.values();
  }
}
