import { realTimers } from './fake-timers.js';
import { RealClock } from './real-clock.js';
import { WorkWatch, type Clock, type Timeline, type Timer } from './work-watch.js';

interface Waiting {
  readonly kind: 'event' | 'pause' | 'upkeep';
  dueMs: number;
  readonly fire: () => void;
  readonly clear: () => void;
}

// Shorter than the time that a broker holds a pull, and than the timeout of a send under test.
const STEP_MIN_MS = 1000;
const STEP_MAX_MS = 10_000;
const STEPS = 200;
/** The beginning of an advance is never skipped. In this time, the cluster notices the members that the test has started or stopped. */
const LEAD_MS = 180_000;
/** Nor is this time after an event, in which clients repeat a failed request or discover a new topic. */
const AFTERMATH_MS = 30_000;
/** Real time between two steps, in which requests of due timers get their answers. */
const SETTLE_MS = 2;
/** Turns of the event loop that a connection, a request and its answer take. On a busy machine `SETTLE_MS` passes in one turn. */
const SETTLE_TURNS = 8;
/** Keeps the clock moving beside a test that sends requests without a pause. */
const SETTLE_TURNS_MAX = 500;
const LONGEST_TIMER_MS = 0x7fffffff;

/** A clock that runs in real time and can be moved forward, so that days of delays and retries pass in a moment. */
export class VirtualClock implements Clock {
  /** @internal */
  readonly timeline: Timeline = this.createTimeline();
  /** Is pending while an advance waits for a pause in the traffic. @internal */
  quiet = Promise.resolve();
  private readonly real = new RealClock();
  private readonly waiting = new Set<Waiting>();
  private readonly work = new WorkWatch();
  /** The sum of all steps. @internal */
  advancedMs = 0;
  /** The part of `advancedMs` that the upkeep of clients and servers has not seen. */
  private skippedMs = 0;
  private longAdvances = 0;
  /** Counts the calls of `nextTurn`, which a client makes to write a request, and the timeouts, one of which begins each connection. */
  private traffic = 0;
  /** The traffic has outlasted `SETTLE_TURNS_MAX`, so the further steps of this advance do not wait for it until it has paused. */
  private isTrafficEndless = false;
  /** The method is kept too, because Sinon also replaces it on the real `performance`. */
  private source = { performance, now: performance.now.bind(performance), offsetMs: 0 };

  now(): number {
    return Date.now() + this.advancedMs;
  }

  monotonic(): number {
    // Fake timers replace `performance` with one that starts at 0, but this time must not jump when a test installs or removes them.
    const { performance: former, now, offsetMs } = this.source;
    if (performance !== former)
      this.source = { performance, now: performance.now.bind(performance), offsetMs: now() + offsetMs - performance.now() };
    return performance.now() + this.source.offsetMs + this.advancedMs;
  }

  after(delayMs: number, callback: () => void, kind?: 'timeout'): Timer {
    return this.set('event', delayMs, callback, kind);
  }

  nextTurn(callback: () => void): void {
    this.traffic += 1;
    // Sockets are written in the next turn, so a fake one would make every send hang.
    realTimers.setImmediate(callback);
  }

  /** Cancels all timers, when nothing is left that could run them. */
  end(): void {
    for (const { clear } of this.waiting) clear();
    this.waiting.clear();
  }

  /**
   * Moves time forward in steps of 1 to 10 s, and skips long periods in which nothing is due. After each step all due timers run once, in
   * the order of their times, and their requests get a moment of real time for the answers.
   * @param settled resolves when the servers have finished what takes real time, so that a slow disk causes no timeout on this clock
   */
  async advance(ms: number, settled: () => Promise<void> = () => Promise.resolve()): Promise<void> {
    this.isTrafficEndless = false;
    const settle = async () => {
      await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
      await settled();
      // Fake timers that advance do so in their own turns, which gives the timers of a listener some time.
      if (setImmediate !== realTimers.setImmediate) for (let turn = 0; turn < SETTLE_TURNS; turn += 1) await new Promise(setImmediate);
      this.quiet = this.untilQuiet();
      await this.quiet;
    };
    if (ms > LEAD_MS) {
      this.longAdvances += 1;
      return this.visitEvents(ms, settle).finally(() => {
        this.longAdvances -= 1;
      });
    }
    await settled();
    this.quiet = this.untilQuiet();
    await this.quiet;
    for (let leftMs = ms; leftMs > 0; leftMs -= STEP_MIN_MS) {
      this.step(Math.min(STEP_MIN_MS, leftMs));
      await settle();
    }
  }

  private async visitEvents(ms: number, settle: () => Promise<void>): Promise<void> {
    const strideMs = Math.min(STEP_MAX_MS, Math.max(STEP_MIN_MS, Math.ceil(ms / STEPS)));
    let skipFromMs = LEAD_MS;
    let wasEvent = true;
    await this.work.finish(settle);
    for (let doneMs = 0; doneMs < ms;) {
      const gapMs = Math.max(STEP_MIN_MS, this.untilNextEvent());
      const quietLimitMs = doneMs < skipFromMs ? strideMs : Infinity;
      // The first step after an event is short, because its message may not have reached the listener yet.
      const limitMs: number = wasEvent ? STEP_MIN_MS : quietLimitMs;
      const stepMs: number = Math.min(gapMs, limitMs, ms - doneMs);
      if (stepMs > strideMs) this.hideFromUpkeep(stepMs - STEP_MIN_MS);
      this.step(stepMs);
      doneMs += stepMs;
      wasEvent = stepMs === gapMs;
      const isActive = await this.work.finish(settle);
      if (wasEvent || isActive) skipFromMs = Math.max(skipFromMs, doneMs + AFTERMATH_MS);
    }
  }

  /** Many timeouts are shorter than a step, such as those for connecting and for unlocking a queue, so a step must not overtake a response. */
  private async untilQuiet(): Promise<void> {
    const turnsMax = this.isTrafficEndless ? SETTLE_TURNS : SETTLE_TURNS_MAX;
    let quietTurns = 0;
    for (let turn = 0; turn < turnsMax && quietTurns < SETTLE_TURNS; turn += 1) {
      const { traffic } = this;
      // A faked turn takes about 20 ms, and never ends if the test removes its fake timers.
      await new Promise(realTimers.setImmediate);
      quietTurns = this.traffic === traffic ? quietTurns + 1 : 0;
    }
    this.isTrafficEndless = quietTurns < SETTLE_TURNS;
  }

  private untilNextEvent(): number {
    let dueMs = Infinity;
    for (const timer of this.waiting) if (timer.kind === 'event') dueMs = Math.min(dueMs, timer.dueMs);
    // The wall clock is rounded down to milliseconds.
    return Math.ceil(Math.min(dueMs - this.monotonic(), this.work.nextAt() - this.now() + 1));
  }

  private hideFromUpkeep(ms: number): void {
    this.skippedMs += ms;
    for (const timer of this.waiting) if (timer.kind === 'upkeep') timer.dueMs += ms;
  }

  private step(ms: number): void {
    this.advancedMs += ms;
    const nowMs = this.monotonic();
    const due = [...this.waiting].filter(({ dueMs }) => dueMs <= nowMs).sort((a, b) => a.dueMs - b.dueMs);
    for (const { fire } of due) fire();
  }

  private set(kind: Waiting['kind'], delayMs: number, callback: () => void, timerKind?: 'timeout'): Timer {
    if (timerKind === 'timeout') this.traffic += 1;
    const fire = () => {
      entry.clear();
      if (this.waiting.delete(entry)) callback();
    };
    const dueMs = this.monotonic() + Math.max(0, delayMs);
    const timer = this.startTimer(Math.min(Math.max(0, delayMs), LONGEST_TIMER_MS), fire, timerKind);
    const entry: Waiting = { kind, dueMs, fire, clear: () => timer.cancel() };
    this.waiting.add(entry);
    return {
      cancel: () => {
        entry.clear();
        this.waiting.delete(entry);
      },
    };
  }

  /** A timeout in real time allows for a blocked event loop. One that the test makes due, with `advance` or fake timers, expires at once. */
  private startTimer(delayMs: number, fire: () => void, kind?: 'timeout'): Timer {
    if (kind === 'timeout' && setTimeout === realTimers.setTimeout) return this.real.after(delayMs, fire, kind);
    // A fake `clearTimeout` that is installed later could not cancel a real timer.
    return { cancel: clearTimeout.bind(undefined, setTimeout(fire, delayMs)) };
  }

  private createTimeline(): Timeline {
    const isSkipping = () => this.longAdvances > 0;
    const timeline: Timeline = {
      events: this,
      upkeep: {
        now: () => this.now(),
        monotonic: () => this.monotonic() - this.skippedMs,
        after: (delayMs, callback, kind) => this.set('upkeep', delayMs, callback, kind),
        nextTurn: (callback) => this.nextTurn(callback),
        get timeline() {
          return timeline;
        },
      },
      get isSkipping() {
        return isSkipping();
      },
      pause: (delayMs, callback) => this.set('pause', delayMs, callback),
      watch: (nextWork) => this.work.add(nextWork),
      noteActivity: () => this.work.noteActivity(),
    };
    return timeline;
  }
}
