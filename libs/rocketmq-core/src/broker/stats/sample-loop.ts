import { Loop, type Clock, type Logger } from '../../runtime/index.js';
import { putLatencyBounds } from '../../store/index.js';
import { SAMPLE_PERIOD_MS } from './stats-item.js';
import type { StatsTable } from './stats-table.js';

/** The rate of a growing total over the last seconds, sampled once a second. As Java: StoreStatsService.putTimesList. */
export class RateWindow {
  private readonly totals: Float64Array;
  private readonly timesMs: Float64Array;
  private count = 0;
  private newest = -1;

  /** @param secondsMax the longest period that can be asked for */
  constructor(secondsMax = 600) {
    this.totals = new Float64Array(secondsMax + 1);
    this.timesMs = new Float64Array(secondsMax + 1);
  }

  sample(total: number, nowMs: number): void {
    this.newest = (this.newest + 1) % this.totals.length;
    this.totals[this.newest] = total;
    this.timesMs[this.newest] = nowMs;
    this.count = Math.min(this.count + 1, this.totals.length);
  }

  /** Events per second over the last `seconds`, or over all samples while there are fewer; 0 before the second sample. */
  perSecond(seconds: number): number {
    const back = Math.min(seconds, this.count - 1);
    if (back < 1) return 0;
    const oldest = (this.newest - back + this.totals.length) % this.totals.length;
    const elapsedMs = (this.timesMs[this.newest] ?? 0) - (this.timesMs[oldest] ?? 0);
    return elapsedMs <= 0 ? 0 : (((this.totals[this.newest] ?? 0) - (this.totals[oldest] ?? 0)) * 1000) / elapsedMs;
  }
}

/** The value of a growing total at the beginning of today and yesterday (local time). As Java: BrokerStats. */
class DayTotals {
  yesterdayMorning = 0;
  todayMorning = 0;
  private day: number;

  constructor(nowMs: number) {
    this.day = dayOf(nowMs);
  }

  note(total: number, nowMs: number): void {
    const day = dayOf(nowMs);
    if (day === this.day) return;
    this.day = day;
    this.yesterdayMorning = this.todayMorning;
    this.todayMorning = total;
  }
}

function dayOf(nowMs: number): number {
  const date = new Date(nowMs);
  return Date.UTC(date.getFullYear(), date.getMonth(), date.getDate());
}

const LATENCY_PERIOD_MS = 60_000;

/** The latencies of the appends in the last full minute. As Java: StoreStatsService.findPutMessageEntireTimePX. */
export class LatencyWindow {
  private counts: readonly number[] = [];
  private atBegin: readonly number[] = [];

  /** @param beginMs monotonic */
  constructor(private beginMs: number) {}

  /** @param totals appends since the start, by the classes of `putLatencyBounds` */
  sample(totals: readonly number[], nowMs: number): void {
    if (nowMs - this.beginMs < LATENCY_PERIOD_MS) return;
    this.beginMs = nowMs;
    this.counts = totals.map((total, i) => total - (this.atBegin[i] ?? 0));
    this.atBegin = [...totals];
  }

  /** @returns the time in ms in which this share of the appends was done, interpolated within its class; 0 without appends */
  percentile(share: number): number {
    const rank = Math.floor(this.counts.reduce((sum, count) => sum + count, 0) * share);
    let passed = 0;
    for (const [i, count] of this.counts.entries()) {
      const below = putLatencyBounds[i - 1] ?? 0;
      // The last class has no upper bound.
      const width = Math.min(putLatencyBounds[i] ?? below, putLatencyBounds.at(-2) ?? 0) - below;
      if (rank <= passed + count) return count === 0 ? below : below + (width * (rank - passed)) / count;
      passed += count;
    }
    return 0;
  }
}

const PERIOD_MS = 1000;

/** Totals that only grow. */
interface GrowingTotals {
  readonly putTimes: number;
  readonly getFoundTimes: number;
  readonly getMissTimes: number;
  readonly putLatencies: readonly number[];
}

/** Rates and day totals of the broker. */
export interface BrokerRates {
  readonly put: RateWindow;
  readonly getFound: RateWindow;
  readonly getMiss: RateWindow;
  readonly transferred: RateWindow;
  readonly putLatencies: LatencyWindow;
  readonly putDays: DayTotals;
  readonly getDays: DayTotals;
}

/** @param nowMs since the epoch */
export const newBrokerRates = (nowMs: number, monotonicMs: number): BrokerRates => ({
  put: new RateWindow(),
  getFound: new RateWindow(),
  getMiss: new RateWindow(),
  transferred: new RateWindow(),
  putLatencies: new LatencyWindow(monotonicMs),
  putDays: new DayTotals(nowMs),
  getDays: new DayTotals(nowMs),
});

export interface SampleLoopOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly totals: () => GrowingTotals;
  readonly rates: BrokerRates;
  readonly stats: StatsTable;
}

/** Samples the counters once a second, those by topic and group every ten. As Java: StoreStatsService, BrokerStatsManager. */
export function sampleLoop({ clock, logger, totals, rates, stats }: SampleLoopOptions): Loop {
  let sampledMs = clock.monotonic();
  const run = async () => {
    const nowMs = clock.monotonic();
    const { putTimes, getFoundTimes, getMissTimes, putLatencies } = totals();
    rates.put.sample(putTimes, nowMs);
    rates.getFound.sample(getFoundTimes, nowMs);
    rates.getMiss.sample(getMissTimes, nowMs);
    rates.transferred.sample(stats.deliveredTotal, nowMs);
    rates.putLatencies.sample(putLatencies, nowMs);
    rates.putDays.note(stats.putTotal, clock.now());
    rates.getDays.note(stats.getTotal, clock.now());
    if (nowMs - sampledMs < SAMPLE_PERIOD_MS) return;
    sampledMs = nowMs;
    await stats.sample(nowMs, clock);
  };
  return new Loop({ name: 'statistics sampling', clock, logger, periodMs: PERIOD_MS, run });
}
