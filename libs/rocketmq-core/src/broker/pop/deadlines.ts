import type { Clock, Timer } from '../../runtime/index.js';

/** The two fields in which `Deadlines` keeps its state, so that an item needs no second object. */
export interface Scheduled {
  /** Monotonic. */
  deadlineMs: number;
  /** -1 while the item is not scheduled. */
  heapIndex: number;
}

/** Any number of deadlines with one timer. A binary heap, which a cancelled item leaves at once. */
export class Deadlines<T extends Scheduled> {
  private readonly heap: T[] = [];
  private timer: Timer | undefined;
  private timerMs = Infinity;
  private isStopped = false;

  /** @param onDue must not throw */
  constructor(
    private readonly clock: Pick<Clock, 'monotonic' | 'after'>,
    private readonly onDue: (item: T) => void,
  ) {}

  /** Replaces an earlier deadline of the item. */
  set(item: T, deadlineMs: number): void {
    item.deadlineMs = deadlineMs;
    this.settle(item, item.heapIndex < 0 ? this.heap.length : item.heapIndex);
    this.arm();
  }

  /** The timer stays: setting it again for each acknowledgement would cost more than a call that finds nothing due. */
  cancel(item: T): void {
    const { heapIndex } = item;
    if (heapIndex < 0) return;
    item.heapIndex = -1;
    const last = this.heap.pop();
    if (last !== undefined && last !== item) this.settle(last, heapIndex);
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  private arm(): void {
    const first = this.heap[0];
    if (first === undefined || first.deadlineMs >= this.timerMs || this.isStopped) return;
    this.timer?.cancel();
    this.timerMs = first.deadlineMs;
    this.timer = this.clock.after(Math.ceil(first.deadlineMs - this.clock.monotonic()), () => this.fire());
  }

  private fire(): void {
    const nowMs = this.clock.monotonic();
    for (let first = this.heap[0]; first !== undefined && first.deadlineMs <= nowMs; first = this.heap[0]) {
      this.cancel(first);
      this.onDue(first);
    }
    this.timerMs = Infinity;
    this.arm();
  }

  /** Puts the item where it belongs, beginning at a free index. */
  private settle(item: T, free: number): void {
    let at = free;
    for (let parent = this.parentOf(at); parent !== undefined && parent.deadlineMs > item.deadlineMs; parent = this.parentOf(at))
      at = this.move(parent, at);
    for (let child = this.earlierChild(at); child !== undefined && child.deadlineMs < item.deadlineMs; child = this.earlierChild(at))
      at = this.move(child, at);
    this.move(item, at);
  }

  private parentOf(at: number): T | undefined {
    return at > 0 ? this.heap[(at - 1) >> 1] : undefined;
  }

  private earlierChild(at: number): T | undefined {
    const left = this.heap[2 * at + 1];
    const right = this.heap[2 * at + 2];
    return left !== undefined && right !== undefined && right.deadlineMs < left.deadlineMs ? right : left;
  }

  /** @returns the index that the item had */
  private move(item: T, to: number): number {
    const from = item.heapIndex;
    this.heap[to] = item;
    item.heapIndex = to;
    return from;
  }
}
