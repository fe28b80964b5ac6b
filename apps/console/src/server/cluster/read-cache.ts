import type { Clock } from 'rocketmq-core/client';

const ENTRIES_MAX = 256;
const TTL_MS = 1500;
const TTL_MAX_MS = 60_000;

interface Entry {
  readonly value: Promise<unknown>;
  expiresMs: number;
}

/** A time to live that grows with the size of a read, so that watching a large cluster costs its brokers about as much as watching a small one. */
export const ttlBySize = (rows: number, msPerRow: number): number => Math.min(TTL_MAX_MS, Math.max(TTL_MS, rows * msPerRow));

/** Lets callers share a read while it runs, and its result for a time. Keeps no errors. */
export class ReadCache {
  private readonly entries = new Map<string, Entry>();

  constructor(private readonly clock: Clock) {}

  read<T>(key: string, load: () => Promise<T>, ttlMs: (value: T) => number = () => TTL_MS): Promise<T> {
    this.dropExpired();
    const found = this.entries.get(key);
    if (found !== undefined) return found.value as Promise<T>;
    const value = load();
    const entry = { value, expiresMs: Infinity };
    value.then(
      (loaded) => (entry.expiresMs = this.clock.monotonic() + ttlMs(loaded)),
      () => (entry.expiresMs = -Infinity),
    );
    if (this.entries.size < ENTRIES_MAX) this.entries.set(key, entry);
    return value;
  }

  /** Also forgets running reads, which may have begun before a change. */
  clear(): void {
    this.entries.clear();
  }

  private dropExpired(): void {
    const nowMs = this.clock.monotonic();
    for (const [key, { expiresMs }] of this.entries) if (expiresMs <= nowMs) this.entries.delete(key);
  }
}
