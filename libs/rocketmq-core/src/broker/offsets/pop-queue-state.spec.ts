import { OffsetTable } from './offset-table.js';
import type { Lease } from './pop-queue-state.js';

const position = { group: 'g', topic: 't', queueId: 0 };
const terms = (popTime: number, isOrdered = false) => ({ popTime, untilMs: popTime + 1000, isOrdered });

function popped(queueOffsets: readonly number[], isOrdered = false) {
  const offsets = new OffsetTable(() => 5000);
  const row = offsets.popRows.put(position, { cursor: 0, leases: [] });
  const leases = row.advance(Math.max(...queueOffsets) + 2, queueOffsets, terms(100, isOrdered)) as [Lease, Lease, Lease, ...Lease[]];
  return { offsets, row, leases };
}

describe('a POP row', () => {
  it('commits the lowest unfinished offset, and the cursor when all are finished', () => {
    const { offsets, row, leases } = popped([1, 2, 5]);
    const floors = [leases[1], leases[0], leases[2]].map((lease) => {
      row.end(lease);
      return offsets.query(position);
    });
    expect(floors).toEqual([1, 5, 7]);
    expect([offsets.queryPulled(position), offsets.popRows.leaseCount]).toEqual([7, 0]);
  });

  it('finds each open lease among gaps and ended ones', () => {
    const all = Array.from({ length: 300 }, (_, at) => at * 3);
    const { row, leases } = popped(all);
    for (const lease of leases) if (lease.queueOffset % 7 !== 3) row.end(lease);
    const found = Array.from({ length: 1000 }, (_, at) => at).filter((queueOffset) => row.find(queueOffset, 100) !== undefined);
    expect(found).toEqual(all.filter((queueOffset) => queueOffset % 7 === 3));
  });

  it('accepts every handle of the current delivery, and no other', () => {
    const { row, leases } = popped([0]);
    const valid = () => [99, 100, 200, 300, 301].filter((popTime) => row.find(0, popTime) !== undefined);
    row.renew(leases[0], terms(200), true);
    expect(valid()).toEqual([100, 200]);
    row.expire(leases[0]);
    row.redeliver(leases[0], terms(300));
    expect([valid(), leases[0].count]).toEqual([[300], 0]);
    row.expire(leases[0]);
    expect([valid(), leases[0].state, row.floor]).toEqual([[], 'copying', 0]);
  });

  it('counts an ordered delivery that expired, and starts anew behind a dead letter', () => {
    const { row, leases } = popped([0, 1], true);
    for (const lease of leases) row.expire(lease);
    for (const lease of leases) row.redeliver(lease, terms(200, true));
    for (const lease of leases) row.expire(lease);
    expect([row.dueCount, leases[1].nextCount]).toEqual([2, 2]);
    row.giveUp(leases[0]);
    expect([row.dueCount, leases[1].nextCount]).toEqual([1, 0]);
  });

  it('is restored as it was saved, with the handles of renewals since then', () => {
    const { offsets, row, leases } = popped([1, 2, 5]);
    row.end(leases[0]);
    row.expire(leases[1]);
    const restored = offsets.popRows.put(position, row.saved());
    expect(restored.saved()).toEqual(row.saved());
    expect(restored.saved().leases.map(({ untilMs }) => untilMs)).toEqual([0, 1100]);
    expect([offsets.query(position), offsets.popRows.leaseCount, restored.find(5, 4000)?.queueOffset]).toEqual([2, 2, 5]);
  });

  it("does not count the expiry of a push consumer's lease after a restart", () => {
    const { offsets, row, leases } = popped([1, 2]);
    leases[0].holder = 'push';
    const restored = offsets.popRows.put(position, row.saved());
    for (const lease of restored.leases()) restored.expire(lease);
    expect([...restored.leases()]).toMatchObject([{ state: 'due', nextCount: 0 }, { state: 'copying' }]);
  });

  it('is dropped by any other commit, and then moves the offset no more', () => {
    const { offsets, row, leases } = popped([1, 2]);
    offsets.commit(position, 0);
    row.end(leases[0]);
    expect([offsets.query(position), offsets.popRows.find(position), offsets.popRows.leaseCount]).toEqual([0, undefined, 0]);
  });
});
