import { young } from '../base/index.js';

/** Empty slots at the front from which on the array may be copied without them. */
const EMPTY_SLOTS_MIN = 256;

/**
 * A queue with two ends. Removing the first item only advances an index: `Array.shift` would move the whole backlog for each message.
 */
export class Deque<T> {
  private items: (T | undefined)[] = young([]);
  /** Index of the first item. The slots before it are empty. */
  private head = 0;

  get length(): number {
    return this.items.length - this.head;
  }

  get first(): T | undefined {
    return this.items[this.head];
  }

  get last(): T | undefined {
    return this.length === 0 ? undefined : this.items[this.items.length - 1];
  }

  /** @param index 0 is the first item */
  at(index: number): T | undefined {
    return this.items[this.head + index];
  }

  push(item: T): void {
    this.items.push(item);
  }

  removeFirst(): void {
    if (this.length === 0) return;
    // The slot may stay for long, and must not keep the message in memory.
    this.items[this.head] = undefined;
    this.head += 1;
    this.compact();
  }

  removeLast(): void {
    if (this.length > 0) this.items.pop();
  }

  /** Removes the first items, at most `countMax`, and returns them. */
  take(countMax: number): T[] {
    const taken = this.items.slice(this.head, this.head + countMax) as T[];
    for (let index = 0; index < taken.length; index += 1) this.items[this.head + index] = undefined;
    this.head += taken.length;
    this.compact();
    return taken;
  }

  /** Removes the items for which `isChosen` is true, and returns them. */
  extract(isChosen: (item: T) => boolean): T[] {
    const all = this.take(this.length);
    for (const item of all) if (!isChosen(item)) this.push(item);
    return all.filter(isChosen);
  }

  clear(): void {
    this.items = [];
    this.head = 0;
  }

  /** Copies at most as many items as were removed since the last copy, so that the cost for each item is constant. */
  private compact(): void {
    if (this.head < EMPTY_SLOTS_MIN || this.head * 2 < this.items.length) return;
    this.items = this.items.slice(this.head);
    this.head = 0;
  }
}
