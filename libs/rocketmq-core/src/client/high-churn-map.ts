const DELETIONS_BEFORE_COPY_MIN = 16;

/**
 * A map that gains and loses an entry for each message. A Map replaces its table again and again, and each former table keeps its entries and points
 * to its successor. Once one table is in V8's old generation, all later entries survive until a full garbage collection. A copy breaks that chain.
 *
 * After a deletion, an iteration that has begun earlier may still return deleted entries, and may miss new ones.
 */
export class HighChurnMap<Key, Value> {
  private entries = new Map<Key, Value>();
  private deletions = 0;

  get size(): number {
    return this.entries.size;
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

  values(): MapIterator<Value> {
    return this.entries.values();
  }
}
