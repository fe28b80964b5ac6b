// Collections that gain and lose an entry for each message or transaction.
//
// A Map replaces its internal table after some additions and deletions, and each former table keeps its entries and points to its successor. Once
// one table is in V8's old generation, all later entries therefore survive until a full garbage collection. A copy of the Map breaks that chain.
// The array of PendingTable avoids the same trap, but it needs numeric keys and keeps no order.

const DELETIONS_BEFORE_COPY_MIN = 16;

/** Keeps the order of insertion. After a deletion, an iteration that has begun earlier may still return deleted entries, and may miss new ones. */
export class HighChurnMap<Key, Value> {
  private entries = new Map<Key, Value>();
  private deletions = 0;

  get size(): number {
    return this.entries.size;
  }

  has(key: Key): boolean {
    return this.entries.has(key);
  }

  get(key: Key): Value | undefined {
    return this.entries.get(key);
  }

  set(key: Key, value: Value): void {
    this.entries.set(key, value);
  }

  delete(key: Key): boolean {
    const wasPresent = this.entries.delete(key);
    // Larger maps are copied less often, so that a deletion takes constant time on average.
    if (wasPresent && ++this.deletions >= DELETIONS_BEFORE_COPY_MIN + 2 * this.size) {
      this.entries = new Map(this.entries);
      this.deletions = 0;
    }
    return wasPresent;
  }

  [Symbol.iterator](): IterableIterator<[Key, Value]> {
    return this.entries.entries();
  }

  values(): IterableIterator<Value> {
    return this.entries.values();
  }
}

/** The same for a Set. */
export class HighChurnSet<Item> {
  private readonly items = new HighChurnMap<Item, Item>();

  get size(): number {
    return this.items.size;
  }

  has(item: Item): boolean {
    return this.items.has(item);
  }

  add(item: Item): this {
    this.items.set(item, item);
    return this;
  }

  delete(item: Item): boolean {
    return this.items.delete(item);
  }

  [Symbol.iterator](): IterableIterator<Item> {
    return this.items.values();
  }
}
