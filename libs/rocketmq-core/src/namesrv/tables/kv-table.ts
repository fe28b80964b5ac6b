/** Namespace of the settings that keep topics in order. As Java: NamesrvUtil.NAMESPACE_ORDER_TOPIC_CONFIG. */
export const ORDER_TOPIC_NAMESPACE = 'ORDER_TOPIC_CONFIG';

/** Its keys name the sets with fail-over that have no write permission. */
export const READ_ONLY_NAMESPACE = 'NEST_READ_ONLY_BROKERS';

/** Values by namespace and key. */
export type KvContent = ReadonlyMap<string, ReadonlyMap<string, string>>;

/** Settings by namespace and key. As Java: KVConfigManager. */
export class KvTable {
  private readonly namespaces = new Map<string, Map<string, string>>();
  private entries = 0;

  /** Replaces all settings by `content`. */
  load(content: KvContent): void {
    this.namespaces.clear();
    this.entries = 0;
    for (const [namespace, values] of content) {
      this.namespaces.set(namespace, new Map(values));
      this.entries += values.size;
    }
  }

  /** Keys of all namespaces together. */
  get size(): number {
    return this.entries;
  }

  get content(): KvContent {
    return this.namespaces;
  }

  get(namespace: string, key: string): string | undefined {
    return this.namespaces.get(namespace)?.get(key);
  }

  /** @returns undefined when the namespace never had a value */
  all(namespace: string): ReadonlyMap<string, string> | undefined {
    return this.namespaces.get(namespace);
  }

  put(namespace: string, key: string, value: string): void {
    let values = this.namespaces.get(namespace);
    if (values === undefined) {
      values = new Map();
      this.namespaces.set(namespace, values);
    }
    if (!values.has(key)) this.entries += 1;
    values.set(key, value);
  }

  /** @returns how many keys were added */
  addMissing(content: KvContent): number {
    const { entries } = this;
    for (const [namespace, values] of content)
      for (const [key, value] of values) if (this.get(namespace, key) === undefined) this.put(namespace, key, value);
    return this.entries - entries;
  }

  /** @returns false when there was no such key. The namespace stays, empty if need be. */
  delete(namespace: string, key: string): boolean {
    const removed = this.namespaces.get(namespace)?.delete(key) === true;
    if (removed) this.entries -= 1;
    return removed;
  }
}
