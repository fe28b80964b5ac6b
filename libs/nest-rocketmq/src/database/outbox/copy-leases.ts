// A copy is hidden until a time that is stored in its row. The process renews that lease while the transaction is open, so the copies of a
// process that has crashed appear by themselves.
import type { Clock, Timer } from 'rocketmq-core/client';
import { HighChurnMap } from 'rocketmq-core/internal/base';
import { detached } from 'rocketmq-core/internal/runtime';

export const FIRST_LEASE_MS = 20_000;
const CHECK_MS = FIRST_LEASE_MS / 4;

interface Lease {
  readonly lengthMs: number;
  readonly renewAtMs: number;
}

/** Each renewal doubles a lease, so that a long transaction does not rewrite all its copies again and again. */
export class CopyLeases {
  private readonly leases = new HighChurnMap<string, Lease>();
  private timer: Timer | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly renew: (ids: readonly string[], lengthMs: number) => void,
  ) {}

  add(ids: readonly string[]): void {
    this.grant(ids, FIRST_LEASE_MS);
  }

  delete(ids: readonly string[]): void {
    for (const id of ids) this.leases.delete(id);
    if (this.leases.size === 0) this.stop();
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private grant(ids: readonly string[], lengthMs: number): void {
    const lease = { lengthMs, renewAtMs: this.clock.monotonic() + lengthMs / 4 };
    for (const id of ids) this.leases.set(id, lease);
    this.schedule();
  }

  private schedule(): void {
    if (this.leases.size > 0) this.timer ??= detached(() => this.clock.after(CHECK_MS, () => this.check()));
  }

  private check(): void {
    this.timer = undefined;
    const nowMs = this.clock.monotonic();
    const due = [...this.leases].filter(([, { renewAtMs }]) => renewAtMs <= nowMs);
    for (const [lengthMs, group] of Map.groupBy(due, ([, lease]) => 2 * lease.lengthMs)) {
      const ids = group.map(([id]) => id);
      this.grant(ids, lengthMs);
      this.renew(ids, lengthMs);
    }
    this.schedule();
  }
}
