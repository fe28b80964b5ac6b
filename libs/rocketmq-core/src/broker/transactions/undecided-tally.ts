import type { HalfTarget } from './half-message.js';

/** The transactions of one producer group and topic that have been undecided for too long. */
export interface UndecidedTransactions {
  readonly group: string;
  readonly topic: string;
  readonly count: number;
  /** When the oldest of them began, in milliseconds since the epoch. */
  readonly sinceMs: number;
}

export interface OpenHalf {
  readonly target: HalfTarget;
  readonly beginMs: number;
  /** The end of its immunity time. Until then, the producer has not been asked to decide. */
  readonly firstCheckMs: number;
}

const OVERDUE_MS = 10 * 60_000;

/** Counts the open transactions that one round of checks meets. */
export class UndecidedTally {
  openCount = 0;
  private readonly overdue = new Map<string, UndecidedTransactions>();

  constructor(private readonly nowMs: number) {}

  add({ target: { group, topic }, beginMs, firstCheckMs }: OpenHalf): void {
    this.openCount += 1;
    if (this.nowMs - firstCheckMs < OVERDUE_MS) return;
    const key = `${topic} ${group}`;
    const { count = 0, sinceMs = beginMs } = this.overdue.get(key) ?? {};
    this.overdue.set(key, { group, topic, count: count + 1, sinceMs: Math.min(sinceMs, beginMs) });
  }

  list(): UndecidedTransactions[] {
    return [...this.overdue.values()];
  }
}
