// A pass moves timers in the order of their times, so during a crowd, those that become due later would wait for all of it.
import type { Clock } from 'rocketmq-core/client';
import { BATCH_BYTES } from '../outbox/outbox-store.js';
import { keyTokenOf, type DueEntry, type DueRange, type TimerStore } from './timer-store.js';

export const MOVE_ROWS = 1000;
export const START: DueRange['after'] = { dueAt: -1, name: '' };
/** These do not wait for the outbox to become empty, so their rate is limited. */
const FRESH_ROWS = 200;
const FRESH_PAUSE_MS = 200;
/** Timers that have been due for longer count as part of the crowd before them. */
const FRESH_MS = 1000;
const KEY_ROUNDS = 3;

/** The last entry may exceed the limit, so that one large message cannot block the others. */
export function duePage(entries: readonly DueEntry[], nowMs: number): DueEntry[] {
  const page: DueEntry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    if (bytes >= BATCH_BYTES) break;
    if (entry.dueAt > nowMs) continue;
    page.push(entry);
    bytes += entry.size;
  }
  return page;
}

/**
 * Fires the timers that are still due.
 * @param admits is asked about each timer with a sharding key
 * @returns their number
 */
export type FireNames = (names: readonly string[], nowMs: number, admits?: (key: string, dueAt: number) => boolean) => Promise<number>;

type Crowd = Pick<DueRange, 'after' | 'until'>;

/** Fires timers ahead of a long pass. Whatever it leaves is found by that pass or by the next. */
export class Overtaking {
  /** The further crowds, which take turns with each other and with the pass. */
  private readonly crowds: Crowd[] = [];
  private crowdedUntil: number;
  private nextFreshMs = 0;
  private hadTurn = true;

  /** @param last the end of the first page of the pass */
  constructor(
    private readonly store: TimerStore,
    private readonly clock: Clock,
    private readonly fire: FireNames,
    last: DueRange['after'],
  ) {
    this.crowdedUntil = Math.max(last.dueAt, clock.now() - FRESH_MS);
  }

  /**
   * Fires the timers that have become due after the crowds.
   * @param announced holds due timers that this process has stored, whose times may be in the middle of a crowd
   */
  async moveFresh(announced: Set<string>): Promise<number> {
    const { clock } = this;
    const beganMs = clock.monotonic();
    if (beganMs < this.nextFreshMs) return 0;
    const nowMs = clock.now();
    const { names, rest } = await this.pageOf({ after: { dueAt: this.crowdedUntil + 1, name: '' }, until: nowMs, limit: FRESH_ROWS });
    if (rest !== undefined) {
      this.crowdedUntil = Math.max(rest.dueAt, nowMs - FRESH_MS);
      this.crowds.unshift({ after: rest, until: this.crowdedUntil });
    }
    const all = [...new Set([...announced, ...names])];
    announced.clear();
    const count = await this.fireAhead(all, nowMs);
    this.nextFreshMs = clock.monotonic() + Math.max(FRESH_PAUSE_MS, clock.monotonic() - beganMs);
    return count;
  }

  /** @returns false if it is the turn of the pass */
  async moveCrowd(): Promise<boolean> {
    const crowd = this.hadTurn ? undefined : this.crowds.shift();
    this.hadTurn = crowd !== undefined;
    if (crowd === undefined) return false;
    const { names, rest } = await this.pageOf({ ...crowd, limit: MOVE_ROWS });
    if (rest !== undefined) this.crowds.push({ ...crowd, after: rest });
    await this.fireAhead(names, this.clock.now());
    return true;
  }

  /** @returns with `rest`, the position after which the range has further timers */
  private async pageOf(range: DueRange): Promise<{ readonly names: string[]; readonly rest: DueEntry | undefined }> {
    const entries = await this.store.due(range);
    const page = duePage(entries, range.until);
    const isFull = page.length < entries.length || page.length === range.limit;
    return { names: page.map(({ name }) => name), rest: isFull ? page.at(-1) : undefined };
  }

  /** A timer with a sharding key takes the earlier timers of that key with it. */
  private async fireAhead(names: readonly string[], nowMs: number): Promise<number> {
    const tokens = new Set<string>();
    let until = 0;
    let count = await this.fire(names, nowMs, (key, dueAt) => {
      tokens.add(keyTokenOf(key));
      until = Math.max(until, dueAt);
      return false;
    });
    for (let round = 0; round < KEY_ROUNDS && tokens.size > 0; round += 1) {
      const page = await this.pageOf({ after: START, until, limit: MOVE_ROWS, keyTokens: [...tokens] });
      // A key that is a crowd by itself fills the page, so the next round is for the others.
      count += await this.fire(page.names, nowMs, (key) => {
        tokens.delete(keyTokenOf(key));
        return true;
      });
      if (page.rest === undefined) break;
    }
    return count;
  }
}
