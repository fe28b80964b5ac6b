import type { Clock } from 'rocketmq-core/client';
import type { RelayRows } from './relay-store.js';

const CHECK_INTERVAL_MS = 1000;

/** Finds a position up to which no transaction can still commit a row. Elapsed time cannot prove this, so it asks the database. */
export class SettledPosition {
  value = 0;
  private highest = 0;
  /** It is settled once the transactions that were open at its first check have ended. */
  private candidate: { readonly position: number; checkAtMs: number; writers?: readonly string[] } | undefined;

  constructor(private readonly clock: Clock) {}

  get isCheckDue(): boolean {
    return this.clock.monotonic() >= (this.candidate?.checkAtMs ?? Infinity);
  }

  /** @param position of a committed row */
  note(position: number): void {
    this.highest = Math.max(this.highest, position);
    if (this.highest > this.value) this.candidate ??= { position: this.highest, checkAtMs: this.clock.monotonic() + CHECK_INTERVAL_MS };
  }

  async check(rows: RelayRows): Promise<void> {
    const { candidate } = this;
    if (candidate === undefined) return;
    candidate.checkAtMs = this.clock.monotonic() + CHECK_INTERVAL_MS;
    const open = await rows.openWriters(this.value, candidate.position);
    candidate.writers = candidate.writers?.filter((name) => open.includes(name)) ?? open;
    if (candidate.writers.length > 0) return;
    this.value = candidate.position;
    this.candidate = undefined;
  }

  forget(): void {
    this.value = 0;
    this.highest = 0;
    this.candidate = undefined;
  }
}
