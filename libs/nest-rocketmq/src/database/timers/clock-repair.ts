// A repeating timer that has fired on a clock that was ahead is due only at a distant time, so no relay would look at it.
import type { Clock, Logger } from 'rocketmq-core/client';
import { Loop } from 'rocketmq-core/internal/runtime';
import { isOutage } from '../../supervision/driver-errors.js';
import { JUMP_MS, tickAhead } from './progress.js';
import { timerOf, timerRowOf, type TimerRow, type TimerRows, type TimerStore } from './timer-store.js';

const PERIOD_MS = 1000;
const MARKER_PERIOD_MS = 600_000;
const PAGE_ROWS = 200;
/** No timer has this name, because it lacks the `@`. */
const MARKER = '{clock}';

/** Records the time at which a process has merged many ticks. It shows the other processes if that time has yet to come. */
export const clockMarker = (nowMs: number): TimerRow => ({ name: MARKER, dueAt: null, content: String(nowMs), body: Buffer.alloc(0) });

/** Finds such timers when the clock of this process has been set back, or when another process has left a marker in the future. */
export class ClockRepair {
  readonly loop: Loop;
  private lastMs: number;
  private nextMarkerMs = 0;
  private repairedMarker = 0;
  private isRepairDue = false;

  constructor(
    private readonly store: TimerStore,
    private readonly parts: { readonly clock: Clock; readonly logger: Logger; readonly shutdown: AbortSignal },
    private readonly expect: (dueAt: number) => void,
  ) {
    const { clock, logger } = parts;
    this.lastMs = clock.now();
    // The health check reports an outage.
    const run = () => this.run().catch((error: Error) => (isOutage(error) ? undefined : Promise.reject(error)));
    this.loop = new Loop({ name: 'clock check of the timers', clock, logger, periodMs: PERIOD_MS, run });
  }

  private async run(): Promise<void> {
    const { clock } = this.parts;
    if (!this.store.isRequired || this.store.obstacle !== undefined) return;
    this.isRepairDue ||= clock.now() < this.lastMs - JUMP_MS;
    this.lastMs = clock.now();
    if (clock.monotonic() >= this.nextMarkerMs) await this.readMarker();
    if (!this.isRepairDue) return;
    this.isRepairDue = false;
    await this.repairAll().catch((error: Error) => {
      this.isRepairDue = isOutage(error);
      throw error;
    });
  }

  private async readMarker(): Promise<void> {
    const { clock } = this.parts;
    this.nextMarkerMs = clock.monotonic() + MARKER_PERIOD_MS;
    const markedMs = Number((await this.store.transact((rows) => rows.get(MARKER)))?.content ?? 0);
    this.isRepairDue ||= markedMs > clock.now() + JUMP_MS && markedMs !== this.repairedMarker;
    this.repairedMarker = markedMs;
  }

  private async repairAll(): Promise<void> {
    const { clock, logger, shutdown } = this.parts;
    const isAhead = (row: TimerRow) => row.dueAt !== null && (timerOf(row).firedUntil ?? 0) > clock.now() + JUMP_MS;
    let count = 0;
    let after: string | undefined = '';
    while (after !== undefined && !shutdown.aborted) {
      const range = { prefix: '', after, limit: PAGE_ROWS };
      const page: readonly TimerRow[] = await this.store.transact((rows) => rows.list(range));
      for (const { name } of page.filter((row) => !row.name.startsWith('{') && isAhead(row))) {
        this.expect(await this.store.transact((rows) => this.repair(rows, name)));
        count += 1;
      }
      after = page.length < PAGE_ROWS ? undefined : page.at(-1)?.name;
    }
    const text = 'repeating timers have fired on a clock that was ahead of this one. They continue with the ticks that have not fired yet';
    if (count > 0) logger.log('warn', text, { count });
  }

  /** @returns the time at which the timer is due */
  private async repair(rows: TimerRows, name: string): Promise<number> {
    const row = await rows.lock(name);
    if (row === undefined) {
      await rows.delete([name]);
      return Infinity;
    }
    const timer = timerOf(row);
    const { calendar, dueAt = Infinity, firedUntil = 0, merged, isDeclared } = timer;
    const tick = calendar === undefined || isDeclared ? undefined : tickAhead(calendar, { firedUntil, merged }, this.parts.clock.now());
    // A later tick would replace a time that the application has chosen.
    if (tick === undefined || tick > firedUntil || tick >= dueAt) return dueAt;
    await rows.put([timerRowOf({ ...timer, dueAt: tick })]);
    return tick;
  }
}
