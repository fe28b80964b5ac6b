// Croner finds the local times that match an expression, and this file decides what a change of the clocks does to them. It follows `cron` and
// `cron-parser`, the libraries of @nestjs/schedule and BullMQ, where they agree, and otherwise the default of croner.
// A local time is written as the timestamp that has the same date and time in UTC.
import { Cron, CronPattern } from 'croner';
import { SYNTAX } from './cron-expression.js';

const HOUR_MS = 3_600_000;
/** No zone changes its offset twice within this time and `SHIFT_MAX_MS`. */
const DAY_MS = 24 * HOUR_MS;
const SHIFT_MAX_MS = 3 * HOUR_MS;

interface Change {
  /** The first instant with the new offset. */
  readonly at: number;
  /** Positive if local times are skipped, and negative if they are repeated. */
  readonly shiftMs: number;
}

class Zone {
  private readonly format: Intl.DateTimeFormat | undefined;

  /** @throws RangeError for an unknown name */
  constructor(name: string) {
    this.format =
      name === 'UTC' ? undefined : new Intl.DateTimeFormat('en-US', { timeZone: name || undefined, timeZoneName: 'longOffset' });
  }

  offsetAt(time: number): number {
    const [, sign, hours = 0, minutes = 0, seconds = 0] = /GMT([+-])(\d+):(\d+)(?::(\d+))?/.exec(this.format?.format(time) ?? '') ?? [];
    return (sign === '-' ? -1000 : 1000) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
  }

  changeBetween(from: number, to: number): Change | undefined {
    const former = this.offsetAt(from);
    const shiftMs = this.offsetAt(to) - former;
    if (shiftMs === 0) return undefined;
    let before = from;
    let at = to;
    while (at - before > 1) {
      const middle = Math.floor((before + at) / 2);
      if (this.offsetAt(middle) === former) before = middle;
      else at = middle;
    }
    return { at, shiftMs };
  }
}

export class CronTicks {
  /** Without a callback, croner starts no timer. */
  private readonly cron: Cron;
  private readonly zone: Zone;

  /** @throws Error for an invalid expression or zone */
  constructor(
    private readonly expression: string,
    zone: string,
  ) {
    this.cron = new Cron(expression, { ...SYNTAX, utcOffset: 0 });
    this.zone = new Zone(zone);
  }

  after(afterMs: number): number | undefined {
    for (let start = Math.floor(afterMs) + 1; ;) {
      const offset = this.zone.offsetAt(start);
      const local = this.firstMatchFrom(start + offset);
      const tick = local - offset;
      const horizon = Math.min(tick, start + DAY_MS);
      const change = this.zone.changeBetween(start - SHIFT_MAX_MS, horizon);
      if (change !== undefined && change.at > start) {
        start = change.at;
        continue;
      }
      const moved = change && this.tickForGap(change);
      if (moved !== undefined && moved >= start) return moved;
      if (tick === Infinity) return undefined;
      if (change !== undefined && tick < change.at - change.shiftMs && !this.ticksTwice(local)) start = change.at - change.shiftMs;
      else if (tick === horizon) return tick;
      else start = Math.max(horizon, tick - DAY_MS);
    }
  }

  private firstMatchFrom(local: number): number {
    return this.cron.nextRun(new Date(local - 1))?.getTime() ?? Infinity;
  }

  private get pattern(): CronPattern {
    return new CronPattern(this.expression, undefined, SYNTAX);
  }

  /** The matches in a gap become one tick, unless the following hour has its own. */
  private tickForGap({ at, shiftMs }: Change): number | undefined {
    if (shiftMs < 0) return undefined;
    const offset = this.zone.offsetAt(at);
    const gapEnd = at + offset;
    const intoGapMs = this.firstMatchFrom(gapEnd - shiftMs) - (gapEnd - shiftMs);
    if (intoGapMs >= shiftMs) return undefined;
    const { hour, isFixedTime } = this.pattern;
    if (hour[new Date(gapEnd).getUTCHours()] === 1) return isFixedTime ? at : undefined;
    // `cron` takes the offset of January for standard time. Where that is summer time, it keeps the minutes, as `cron-parser` always does.
    const keepsMinutes = this.zone.offsetAt(Date.UTC(new Date(at).getUTCFullYear(), 0, 1)) === offset;
    return keepsMinutes ? at + (intoGapMs % HOUR_MS) : at;
  }

  /** A repeated time ticks again only in a schedule that continues in the next hour. */
  private ticksTwice(local: number): boolean {
    return this.firstMatchFrom(local + HOUR_MS) === local + HOUR_MS || this.pattern.hour.every(Boolean);
  }
}
