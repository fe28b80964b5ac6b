import type { Clock, Timer } from '../../runtime/index.js';

const PROBE_PERIOD_MS = 100;

/**
 * Runs `work` and measures how long it keeps timers from running. Time that it waits for the disk or for peers does not count.
 * @returns the longest delay of a timer, in milliseconds
 */
export async function longestStall(clock: Clock, work: () => Promise<void>): Promise<number> {
  let longestMs = 0;
  let dueMs = Infinity;
  let timer: Timer | undefined;
  const note = () => (longestMs = Math.max(longestMs, clock.monotonic() - dueMs));
  const probe = () => {
    note();
    dueMs = clock.monotonic() + PROBE_PERIOD_MS;
    timer = clock.after(PROBE_PERIOD_MS, probe);
  };
  probe();
  await work().finally(() => timer?.cancel());
  return note();
}
