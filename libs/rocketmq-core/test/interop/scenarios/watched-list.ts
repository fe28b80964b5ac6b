import type { Consuming } from './party.js';
import { patienceMs } from './short-settings.js';

/** A list whose changes a test can await. */
export class WatchedList<T> {
  readonly items: T[] = [];
  private readonly watchers = new Set<() => void>();

  constructor(private readonly title: string) {}

  add(item: T): void {
    this.items.push(item);
    for (const watcher of [...this.watchers]) watcher();
  }

  /** Checks the condition after each item. @throws Error with the last items after `timeoutMs` */
  until(what: string, holds: (items: readonly T[]) => boolean, timeoutMs = patienceMs): Promise<void> {
    return new Promise((resolve, reject) => {
      const finish = (settle: () => void): void => {
        clearTimeout(timer);
        this.watchers.delete(check);
        settle();
      };
      const check = (): void => {
        if (holds(this.items)) finish(resolve);
      };
      const fail = (): void => reject(new Error(`${this.title}: not within ${timeoutMs} ms: ${what}; ${this.picture()}`));
      const timer = setTimeout(() => finish(fail), timeoutMs);
      // A test may race several waits. Those that lose must not keep the process alive.
      timer.unref();
      this.watchers.add(check);
      check();
    });
  }

  private picture(): string {
    return `${this.items.length} so far, the last ${JSON.stringify(this.items.slice(-20))}`;
  }
}

/** The distinct keys of the seen messages. */
export const keysOf = (consuming: Pick<Consuming, 'seen'>): Set<string> => new Set(consuming.seen.map(({ key }) => key));

/** The keys of a send: `prefix-first` and so on. */
export const keysOfSend = (prefix: string, count: number, first = 0): string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}-${first + at}`);

/** Waits for all of the keys and ignores other messages. */
export function untilKeys(consuming: Consuming, keys: readonly string[], timeoutMs?: number): Promise<void> {
  const areSeen = () => {
    const seen = keysOf(consuming);
    return keys.every((key) => seen.has(key));
  };
  return consuming.until(`${keys.length} messages`, areSeen, timeoutMs);
}
