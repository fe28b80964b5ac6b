// A clock that is ahead fires one tick for all that it has jumped over. After its correction, the others can still fire, whereas the ticks that
// it has fired early must not fire again.
import { nextTick, type Calendar } from './calendar.js';

/** A smaller error of a clock only causes a pause of that length. */
export const JUMP_MS = 60_000;

export interface Progress {
  /** All ticks up to this time have fired, or have been merged. It never decreases, whatever the clock of a process says. */
  readonly firedUntil: number;
  /** The last long period in which no tick has fired by itself. It excludes `from`. */
  readonly merged?: { readonly from: number; readonly to: number } | undefined;
}

/** The progress of a calendar that begins now. */
export const progressFrom = (nowMs: number): Progress => ({ firedUntil: nowMs, merged: { from: 0, to: nowMs - 1 } });

/** @returns the next tick, which is before `firedUntil` only for a clock that is behind the merged ticks */
export function tickAhead(calendar: Calendar, { firedUntil, merged }: Progress, nowMs: number): number | undefined {
  if (merged !== undefined && nowMs < merged.to - JUMP_MS) {
    // The wrong clock may also have chosen the first tick of an interval.
    const endless = 'cron' in calendar ? calendar : { ...calendar, from: calendar.from % calendar.everyMs };
    const tick = nextTick(endless, Math.max(merged.from, nowMs));
    if (tick !== undefined && tick <= merged.to) return tick;
  }
  return nextTick(calendar, firedUntil);
}

export function afterFiring({ firedUntil, merged }: Progress, tick: number, nowMs: number): Progress {
  if (tick <= firedUntil) return { firedUntil, merged: merged && { ...merged, from: Math.max(merged.from, nowMs) } };
  return { firedUntil: nowMs, merged: nowMs - tick > JUMP_MS ? { from: tick, to: nowMs } : merged };
}
