import type { SavedRow } from '../../protocol/index.js';

/** Time for the holders of leases to find the new master and to answer. Their renewals since the row was saved are not known. */
const GRACE_MS = 5000;

/**
 * A saved or copied row, as a master goes on with it. Other messages will get the offsets beyond the end of the queue, so the row must not
 * count those as handed out.
 */
export function inheritedRow({ cursor, leases, attemptId, copies }: SavedRow, queueEnd: number, nowMs: number): SavedRow {
  const stored = leases.filter(({ queueOffset }) => queueOffset < queueEnd);
  return {
    cursor: Math.min(cursor, queueEnd),
    leases: stored.map((lease) => (lease.untilMs === 0 ? lease : { ...lease, untilMs: Math.max(lease.untilMs, nowMs + GRACE_MS) })),
    attemptId,
    copies,
  };
}
