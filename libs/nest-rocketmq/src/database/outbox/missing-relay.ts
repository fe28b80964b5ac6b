import type { Logger, Timer } from 'rocketmq-core/client';
import { detached, sleep, SystemClock } from 'rocketmq-core/internal/runtime';
import type { OutboxState } from '../../supervision/supervised-store.js';

/** Three times the default interval at which a relay polls. */
const RELAY_WAIT_MS = 3000;
const LOOK_MS = 100;
const CHECK_AFTER_MS = 10_000;

const UNSENT =
  'messages are waiting in the outbox, and this process does not send them because it has relay: false. ' +
  'Run another process with a relay, or wrap a send that has to leave at once in database.outside()';

/** With `relay: false`, reports the sends that no other process takes from the outbox. Their code does not show that they depend on a relay. */
export class MissingRelay {
  private readonly clock = new SystemClock();
  private timer: Timer | undefined;
  private committedAtMs: number | undefined;
  private isOver = false;

  constructor(
    private readonly backlog: () => Promise<OutboxState>,
    private readonly logger: Logger,
  ) {}

  noteCommit(): void {
    this.committedAtMs = this.clock.monotonic();
    if (!this.isOver) this.timer ??= detached(() => this.clock.after(CHECK_AFTER_MS, () => void this.check()));
  }

  async stop(): Promise<void> {
    const { clock, committedAtMs, isOver } = this;
    this.isOver = true;
    this.timer?.cancel();
    if (isOver || committedAtMs === undefined) return;
    while (await this.isWaitingSince(committedAtMs)) {
      if (clock.monotonic() > committedAtMs + RELAY_WAIT_MS) return this.logger.log('warn', UNSENT);
      await sleep(clock, LOOK_MS);
    }
  }

  private async check(): Promise<void> {
    const sinceMs = this.clock.monotonic() - RELAY_WAIT_MS;
    const isUnsent = await this.isWaitingSince(sinceMs);
    this.timer = undefined;
    if (isUnsent && !this.isOver) this.logger.log('warn', UNSENT);
    this.isOver ||= isUnsent;
    if (!this.isOver && Number(this.committedAtMs) > sinceMs) this.timer = this.clock.after(CHECK_AFTER_MS, () => void this.check());
  }

  /** Messages that other processes have added later do not count. */
  private async isWaitingSince(sinceMs: number): Promise<boolean> {
    const ageMs = this.clock.monotonic() - sinceMs;
    const state = await this.backlog().catch(() => undefined);
    return state !== undefined && state.waiting > 0 && state.oldestAgeMs + LOOK_MS >= ageMs;
  }
}
