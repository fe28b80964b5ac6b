import { isKept } from '../backend/buffered-transaction.js';
import { KEY_FIELD, type DueRange, type Move, type TimerRow, type TimerRows, type TimerStore } from '../timers/timer-store.js';
import type { Level, MemoryTransaction } from './memory-transaction.js';

interface Lock {
  readonly transaction: MemoryTransaction;
  /** The row of each change, or undefined for a deletion. */
  readonly changes: { readonly level: Level; readonly row: TimerRow | undefined }[];
  readonly released: Promise<void>;
}

interface Parts {
  /** The level of the calling code. @throws StoreConfigurationError in a transaction that the stand-in has not opened */
  readonly level: () => Level;
  readonly transact: <T>(work: () => Promise<T>) => Promise<T>;
  readonly outbox: Pick<Move, 'waitingRanges' | 'enqueue'>;
}

const compareNames = (a: string, b: string) => Buffer.compare(Buffer.from(a), Buffer.from(b));
const compareTimes = (a: DueRange['after'], b: DueRange['after']) => a.dueAt - b.dueAt || compareNames(a.name, b.name);

/** The named timers of the stand-in database. As in a real one, a change locks its name until the transaction ends. */
export class MemoryTimers implements TimerStore {
  isRequired = false;
  private readonly committed = new Map<string, TimerRow>();
  private readonly locks = new Map<string, Lock>();

  constructor(private readonly parts: Parts) {}

  rowsIn(): TimerRows {
    const level = this.parts.level();
    const read = (name: string) => {
      const lock = this.locks.get(name);
      return lock?.transaction === level.transaction ? this.versionOf(name, lock) : this.committed.get(name);
    };
    const change = async (name: string, row?: TimerRow) => (await this.lock(name, level)).changes.push({ level, row });
    return {
      get: (name) => Promise.resolve(read(name)),
      list: ({ prefix, after, limit }) => {
        const names = [...new Set([...this.committed.keys(), ...this.locks.keys()])];
        const found = names.filter((name) => name.startsWith(prefix) && compareNames(name, after) > 0).sort(compareNames);
        return Promise.resolve(found.flatMap((name) => read(name) ?? []).slice(0, limit));
      },
      lock: (name) => this.lock(name, level).then(() => read(name)),
      put: (rows) => Promise.all(rows.map((row) => change(row.name, row))),
      delete: (names) => Promise.all(names.map((name) => change(name))),
    };
  }

  transact<T>(work: (rows: TimerRows) => Promise<T>): Promise<T> {
    return this.parts.transact(() => work(this.rowsIn()));
  }

  firstDueAt(): number {
    return [...this.committed.values()].reduce((first, { dueAt }) => Math.min(first, dueAt ?? Infinity), Infinity);
  }

  due({ after, until, limit, keyTokens }: DueRange) {
    const hasKey = (content: string) => keyTokens?.includes(content.split(KEY_FIELD)[1]?.split('"')[0] ?? '') ?? true;
    const entries = [...this.committed.values()].flatMap(({ name, dueAt, content, body }) =>
      dueAt === null || !hasKey(content) ? [] : { name, dueAt, size: body.length },
    );
    const found = entries.filter((entry) => entry.dueAt <= until && compareTimes(entry, after) > 0);
    return Promise.resolve(found.sort(compareTimes).slice(0, limit));
  }

  move(names: readonly string[], nowMs: number, work: (move: Move) => Promise<number>): Promise<number> {
    const due = names
      .flatMap((name) => (this.locks.has(name) ? [] : (this.committed.get(name) ?? [])))
      .filter(({ dueAt }) => (dueAt ?? Infinity) <= nowMs);
    return this.transact(async (rows) => {
      await Promise.all(due.map(({ name }) => rows.lock(name)));
      return work({ ...rows, ...this.parts.outbox, due });
    });
  }

  private versionOf(name: string, { changes }: Lock): TimerRow | undefined {
    const last = changes.findLast(({ level }) => isKept(level));
    return last === undefined ? this.committed.get(name) : last.row;
  }

  private async lock(name: string, level: Level): Promise<Lock> {
    const { locks, committed } = this;
    const { transaction } = level;
    for (let other = locks.get(name); other !== undefined && other.transaction !== transaction; other = locks.get(name))
      await other.released;
    transaction.assertOpen(level);
    const held = locks.get(name);
    if (held !== undefined) return held;
    const release = (isCommitted: boolean) => {
      const row = isCommitted ? this.versionOf(name, lock) : committed.get(name);
      if (row === undefined) committed.delete(name);
      else committed.set(name, row);
      locks.delete(name);
    };
    const lock: Lock = {
      transaction,
      changes: [],
      released: new Promise((resolve) => transaction.onClose((isCommitted) => resolve(release(isCommitted)))),
    };
    locks.set(name, lock);
    return lock;
  }
}
