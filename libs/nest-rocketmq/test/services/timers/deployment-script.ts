// Generates what happens to the schedule of one service, together with the ticks that each step must cause.
import type { SeededRandom } from 'rocketmq-core/internal/testing';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;
/** No expression has a tick in this minute of an hour. */
const QUIET_MINUTE_MS = 7 * MINUTE_MS;

export const EXPRESSIONS = ['0 2,14 * * *', '30 2 * * *', '*/30 2 * * *', '0 2,3 * * *', '0 1,2 * * *', '15 9 * * *'];

export interface Release {
  readonly cron: string;
  /** Counts the renames of the group. */
  readonly group: number;
}

export type Action =
  | { readonly kind: 'start' | 'stop'; readonly process: number; readonly release: Release }
  | { readonly kind: 'pause' | 'resume' | 'wait' }
  | { readonly kind: 'skew'; readonly skewMs: number };

export interface Step {
  readonly atMs: number;
  /** The name of the event to which the step belongs. */
  readonly event: string;
  readonly action: Action;
  readonly expected: readonly number[];
}

export class DeploymentScript {
  readonly steps: Step[] = [];
  private readonly running = new Map<number, Release>();
  private readonly firedEarly = new Set<number>();
  private release: Release;
  private processCount = 0;
  private event = 'first start';
  private nowMs: number;

  /** @param ticks the ticks of each expression, in their order */
  constructor(
    private readonly random: SeededRandom,
    private readonly ticks: ReadonlyMap<string, readonly number[]>,
    fromMs: number,
    toMs: number,
  ) {
    this.nowMs = fromMs + QUIET_MINUTE_MS;
    this.release = { cron: this.pick(EXPRESSIONS), group: 0 };
    this.start();
    this.start();
    const events = Object.entries(this.events);
    // Each event comes once before any comes again.
    for (let left = [...events]; this.nowMs < toMs; left = left.length === 0 ? [...events] : left) {
      const [name, happen] = this.pick(left);
      left = left.filter(([other]) => other !== name);
      this.event = 'ordinary day';
      this.run(26 + this.random.below(24));
      this.event = name;
      happen();
    }
    this.stop();
  }

  private readonly events: Readonly<Record<string, () => void>> = {
    'new calendar': () => this.rollOut(this.withOtherCalendar()),
    'same calendar': () => this.rollOut(this.release),
    'rolled back canary': () => {
      const canary = this.start(this.withOtherCalendar());
      this.run(this.random.below(3));
      this.stop([canary]);
      this.run(24);
      this.rollOut(this.release);
    },
    'renamed group': () => {
      this.stop();
      this.release = { ...this.release, group: this.release.group + 1 };
      this.start();
    },
    'scaling to zero': () => {
      this.stop();
      this.start(this.release, this.missFor(1 + this.random.below(72)));
      this.start();
    },
    'rollback after an outage': () => {
      const missed = this.nextTickOf(this.release.cron);
      this.stop();
      this.nowMs = missed - (missed % HOUR_MS) + HOUR_MS + QUIET_MINUTE_MS;
      this.stop([this.start(this.withOtherCalendar())]);
      this.start(this.release, [missed]);
    },
    'removal and return': () => {
      this.stop();
      this.missFor(24 + this.random.below(48));
      this.release = this.withOtherCalendar();
      this.start();
    },
    'paused group': () => {
      this.add({ kind: 'pause' });
      this.add({ kind: 'resume' }, this.missFor(1 + this.random.below(48)));
    },
    'clock jump': () => {
      const early = this.nextTickOf(this.release.cron);
      this.firedEarly.add(early);
      this.add({ kind: 'skew', skewMs: 3 * DAY_MS }, [early]);
      this.add({ kind: 'skew', skewMs: 0 });
      this.run(72);
    },
  };

  private pick<T>(items: readonly T[]): T {
    return items[this.random.below(items.length)] as T;
  }

  private withOtherCalendar(): Release {
    return { ...this.release, cron: this.pick(EXPRESSIONS.filter((cron) => cron !== this.release.cron)) };
  }

  private nextTickOf(cron: string): number {
    return this.ticks.get(cron)?.find((tick) => tick > this.nowMs) ?? Infinity;
  }

  private add(action: Action, expected: readonly number[] = []): void {
    this.steps.push({ atMs: this.nowMs, event: this.event, action, expected });
  }

  private start(release = this.release, expected: readonly number[] = []): number {
    this.processCount += 1;
    this.running.set(this.processCount, release);
    this.add({ kind: 'start', process: this.processCount, release }, expected);
    return this.processCount;
  }

  private stop(processes = [...this.running.keys()]): void {
    for (const process of processes) {
      this.add({ kind: 'stop', process, release: this.running.get(process) as Release });
      this.running.delete(process);
    }
  }

  private rollOut(release: Release): void {
    const old = [...this.running.keys()];
    this.release = release;
    this.start();
    this.stop(old);
  }

  /** Lets time pass in which nothing ticks. @returns the one tick that stands for the missed ones, if there are any */
  private missFor(hours: number): number[] {
    const first = this.nextTickOf(this.release.cron);
    this.nowMs += hours * HOUR_MS;
    return first <= this.nowMs ? [first] : [];
  }

  /** Visits the ticks of all expressions, because those of a release that is not running must cause nothing. */
  private run(hours: number): void {
    const endMs = this.nowMs + hours * HOUR_MS;
    const firstOf = (expressions: readonly string[]) => Math.min(...expressions.map((cron) => this.nextTickOf(cron)));
    const own = [...this.running.values()].map(({ cron }) => cron);
    for (let tick = firstOf(EXPRESSIONS); tick <= endMs; tick = firstOf(EXPRESSIONS)) {
      const isExpected = tick === firstOf(own) && !this.firedEarly.has(tick);
      this.nowMs = tick;
      this.add({ kind: 'wait' }, isExpected ? [tick] : []);
    }
    this.nowMs = endMs;
  }
}
