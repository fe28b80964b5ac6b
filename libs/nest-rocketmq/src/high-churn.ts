// Collections that gain and lose an entry for each message or transaction.
//
// A Map replaces its internal table after some additions and deletions, and each former table keeps its entries and points to its successor. Once
// one table is in V8's old generation, all later entries therefore survive until a full garbage collection. A copy of the Map breaks that chain.
// The array of the core's PendingTable avoids the same trap, but it needs numeric keys and keeps no order.

const DELETIONS_BEFORE_COPY_MIN = 16;

/** Keeps the order of insertion. Unlike a Map, it must not be changed during an iteration. @internal */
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

  keys(): IterableIterator<Key> {
    return this.entries.keys();
  }

  values(): IterableIterator<Value> {
    return this.entries.values();
  }
}
