import type { Clock, Timer } from '../../runtime/index.js';
import type { ClientNotifier } from './client-notifier.js';
import type { Release } from './subscription-parties.js';

/** Keeps the subscriptions of a crashed member for as long as its queue locks, so that the others do not skip its messages while it restarts. */
export class RestartGrace {
  private readonly timers = new Set<Timer>();
  private isStopped = false;

  constructor(
    private readonly settings: { readonly rebalanceLockMaxLiveTime: number },
    private readonly notifier: Pick<ClientNotifier, 'membersChanged'>,
    private readonly clock: Clock,
  ) {}

  begin(group: string, release: Release): void {
    if (this.isStopped) return;
    const timer = this.clock.after(this.settings.rebalanceLockMaxLiveTime, () => {
      this.timers.delete(timer);
      if (release()) this.notifier.membersChanged(group);
    });
    this.timers.add(timer);
  }

  stop(): void {
    this.isStopped = true;
    for (const timer of this.timers) timer.cancel();
    this.timers.clear();
  }
}
