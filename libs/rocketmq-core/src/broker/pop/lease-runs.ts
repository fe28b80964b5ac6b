import type { Lease } from '../offsets/pop-queue-state.js';

/** Leases of one row whose offsets follow each other without a gap, so that one read fetches their messages. */
export type LeaseRun = readonly [Lease, ...Lease[]];

/** @param leases in ascending order of their offsets */
export function runsOf(leases: readonly Lease[]): LeaseRun[] {
  const runs: [Lease, ...Lease[]][] = [];
  for (const lease of leases) {
    const run = runs.at(-1);
    if (run !== undefined && run[0].queueOffset + run.length === lease.queueOffset) run.push(lease);
    else runs.push([lease]);
  }
  return runs;
}
