// The timers of a test share their table with other tests, and possibly with a running application. Their names have a prefix, and their rows
// have times after every valid date, so no other relay finds them due.
import type { Clock } from 'rocketmq-core/client';
import type { TestRun } from '../../rocketmq.options.js';
import { nextTick, TIME_MAX, type Calendar } from './calendar.js';
import type { DueEntry, DueRange, TimerRow, TimerRows, TimerStore } from './timer-store.js';

/** No namespace begins with a brace, because it is percent-encoded. */
const PREFIX = '{test ';
/** Stands for a row without a time, which `list` would not find. */
const NEVER = Number.MAX_SAFE_INTEGER;
const LEFTOVER_AGE_MS = 86_400_000;
const LEFTOVERS_MAX = 1000;
const TICKS_MAX = 50;

export const prefixOf = (run: TestRun | undefined): string => (run === undefined ? '' : `${PREFIX}${run.startedAt} ${run.id}}`);

const stored = (row: TimerRow): TimerRow => ({ ...row, dueAt: row.dueAt === null ? NEVER : Math.min(row.dueAt + TIME_MAX, NEVER - 1) });
const restored = (row: TimerRow): TimerRow => ({ ...row, dueAt: row.dueAt === null || row.dueAt === NEVER ? null : row.dueAt - TIME_MAX });

const shifted = (rows: TimerRows): TimerRows => ({
  lock: (name) => rows.lock(name).then((row) => row && restored(row)),
  put: (all) => rows.put(all.map(stored)),
  delete: (names) => rows.delete(names),
  get: (name) => rows.get(name).then((row) => row && restored(row)),
  list: async (range) => (await rows.list(range)).map(restored),
});

/** The part of a database's timers that belongs to one test. */
export class TestTimers implements TimerStore {
  private readonly prefix: string;

  constructor(
    private readonly store: TimerStore,
    private readonly run: TestRun,
  ) {
    this.prefix = prefixOf(run);
    store.share = { prefix: this.prefix, shiftMs: TIME_MAX };
  }

  get isRequired(): boolean {
    return this.store.isRequired;
  }

  set isRequired(value: boolean) {
    this.store.isRequired = value;
  }

  get obstacle(): string | undefined {
    return this.store.obstacle;
  }

  rowsIn: TimerStore['rowsIn'] = (place) => shifted(this.store.rowsIn(place));

  transact: TimerStore['transact'] = (work) => this.store.transact((rows) => work(shifted(rows)));

  putAlone: TimerStore['putAlone'] = (row) => this.store.putAlone?.(stored(row));

  move: TimerStore['move'] = (names, nowMs, work) =>
    this.store.move(names, nowMs + TIME_MAX, (move) =>
      work({ ...move, due: move.due.map(restored), put: (all) => move.put(all.map(stored)) }),
    );

  async due(range: DueRange): Promise<readonly DueEntry[]> {
    const own: DueEntry[] = [];
    let after: DueRange['after'] | undefined = { ...range.after, dueAt: range.after.dueAt + TIME_MAX };
    while (after !== undefined && own.length < range.limit) {
      const page: readonly DueEntry[] = await this.store.due({ ...range, after, until: range.until + TIME_MAX });
      own.push(...page.filter(({ name }) => name.startsWith(this.prefix)));
      after = page.length < range.limit ? undefined : page.at(-1);
    }
    return own.slice(0, range.limit).map((entry) => ({ ...entry, dueAt: entry.dueAt - TIME_MAX }));
  }

  /** An application cannot tell whether its test will start another, so a later test deletes the rows. */
  async deleteLeftovers(): Promise<void> {
    const end = `${PREFIX}${this.run.startedAt - LEFTOVER_AGE_MS}`;
    await this.store.transact(async (rows) => {
      const oldest = await rows.list({ prefix: PREFIX, after: '', limit: LEFTOVERS_MAX });
      const names = oldest.map(({ name }) => name).filter((name) => name < end);
      if (names.length > 0) await rows.delete(names);
    });
  }
}

/** Lets the frequent calendars wait for the end of an `advance`, so that their ticks become one. */
export class TickMerger {
  private advance: TestRun['advance'];
  private readonly areFrequent = new Map<string, boolean>();

  constructor(
    private readonly run: TestRun | undefined,
    private readonly clock: Clock,
  ) {}

  /** @returns undefined if the calendar may tick now */
  heldUntil(calendar: Calendar): number | undefined {
    const advance = this.run?.advance;
    if (advance === undefined || advance.leftMs() <= 0) return undefined;
    if (advance !== this.advance) this.areFrequent.clear();
    this.advance = advance;
    const key = JSON.stringify(calendar);
    if (!this.areFrequent.has(key)) {
      let tick = advance.fromMs;
      for (let count = 0; count <= TICKS_MAX && tick <= advance.toMs; count += 1) tick = nextTick(calendar, tick) ?? Infinity;
      this.areFrequent.set(key, tick <= advance.toMs);
    }
    return this.areFrequent.get(key) === true ? this.clock.now() + advance.leftMs() : undefined;
  }
}
