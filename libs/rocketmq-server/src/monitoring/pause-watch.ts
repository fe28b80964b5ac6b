import type { Metric } from 'rocketmq-core/broker';
import { Loop, type Clock, type Logger } from 'rocketmq-core/internal/runtime';

const PERIOD_MS = 100;
const PAUSE_MS = 1000;

function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Reports when the thread of the process has served nobody for a second. It belongs to the process, so it also sees a change of role. */
export class PauseWatch {
  private readonly loop: Loop;
  private last = { atMs: 0, cpuMs: 0 };
  private count = 0;
  private totalMs = 0;

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {
    this.loop = new Loop({ name: 'watching for pauses', clock, logger, periodMs: PERIOD_MS, run: () => this.check() });
  }

  start(): void {
    this.mark();
    this.loop.start();
  }

  stop(): Promise<void> {
    return this.loop.stop();
  }

  metrics(labels: ReadonlyMap<string, string> = new Map()): Metric[] {
    const counter = (name: string, help: string, value: number): Metric => ({ name, help, type: 'counter', samples: [{ labels, value }] });
    return [
      counter('rocketmq_thread_pauses_total', "Pauses of the broker's thread that lasted a second or more.", this.count),
      counter('rocketmq_thread_pause_seconds_total', 'Total duration of those pauses.', this.totalMs / 1000),
    ];
  }

  private mark(): void {
    this.last = { atMs: this.clock.monotonic(), cpuMs: processCpuMs() };
  }

  private check(): void {
    const before = this.last;
    this.mark();
    // The pause may have begun right after the previous check, so the period is not subtracted.
    const pauseMs = Math.round(this.last.atMs - before.atMs);
    if (pauseMs < PAUSE_MS) return;
    this.count += 1;
    this.totalMs += pauseMs;
    const cpuMs = Math.round(this.last.cpuMs - before.cpuMs);
    const cause =
      cpuMs > pauseMs / 2 ? 'the process was busy' : 'the process was waiting for a processor, the disk or memory, or was suspended';
    this.logger.log('warn', "the broker's thread paused and served no requests", { pauseMs, cpuMs, cause });
  }
}
