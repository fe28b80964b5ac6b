import type { Clock } from 'rocketmq-core/internal/runtime';

/** After this time a value is looked up again, in the background. */
const FRESH_MS = 3000;
/** A value that was not used for this long is forgotten. */
const UNUSED_MS = 30_000;
/** Clients choose the keys. */
const KEYS_MAX = 50_000;

interface Entry<T> {
  known?: { readonly value: T };
  askedAtMs: number;
  pending?: Promise<T> | undefined;
}

/** Remembers answers of other servers. Callers share a lookup, and the last value stays in use while lookups fail. */
export class Lookups<T> {
  private readonly entries = new Map<string, Entry<T>>();

  constructor(private readonly clock: Clock) {}

  /** @param ageMsMax waits for a new value when the known one is this old */
  get(key: string, lookUp: (former?: T) => Promise<T>, ageMsMax = Infinity): T | Promise<T> {
    const entry = this.entries.get(key) ?? this.add(key);
    const ageMs = this.clock.monotonic() - entry.askedAtMs;
    if (entry.known === undefined || ageMs >= ageMsMax) return this.refresh(entry, lookUp);
    if (ageMs >= FRESH_MS) void this.refresh(entry, lookUp);
    return entry.known.value;
  }

  forgetUnused(): void {
    const oldestMs = this.clock.monotonic() - UNUSED_MS;
    for (const [key, { askedAtMs }] of this.entries) if (askedAtMs < oldestMs) this.entries.delete(key);
  }

  private add(key: string): Entry<T> {
    const entry = { askedAtMs: this.clock.monotonic() };
    if (this.entries.size < KEYS_MAX) this.entries.set(key, entry);
    return entry;
  }

  private refresh(entry: Entry<T>, lookUp: (former?: T) => Promise<T>): Promise<T> {
    return (entry.pending ??= lookUp(entry.known?.value)
      .then(
        (value) => (entry.known = { value }).value,
        (error: unknown) => {
          if (entry.known === undefined) throw error;
          return entry.known.value;
        },
      )
      .finally(() => {
        entry.pending = undefined;
        entry.askedAtMs = this.clock.monotonic();
      }));
  }
}
