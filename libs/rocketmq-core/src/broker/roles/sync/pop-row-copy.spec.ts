import { OffsetTable } from '../../offsets/offset-table.js';
import { PopRowCopy } from './pop-row-copy.js';

const position = { group: 'G', topic: 'T', queueId: 0 };
const lease = { sinceMs: 1, untilMs: 2, count: 0, isOrdered: false, isSuspended: false };

function pair() {
  const [master, slave] = [new OffsetTable(() => 1), new OffsetTable(() => 1, 'SLAVE')];
  const store = { maxPhysicalOffset: 0, isReopening: false };
  const rows = new PopRowCopy(store, slave);
  const pop = (floor: number, cursor: number) => master.popRows.put(position, { cursor, leases: [{ ...lease, queueOffset: floor }] });
  /** @returns the offset and the cursor of the slave */
  const copy = (masterEnd: number, slaveEnd: number) => {
    store.maxPhysicalOffset = slaveEnd;
    slave.replace(rows.applicable(master.snapshotWithRows(masterEnd)), () => true);
    return [slave.query(position), slave.popRows.find(position)?.cursor];
  };
  return { master, slave, rows, pop, copy };
}

describe('the rows of groups that pop, at a slave', () => {
  it('apply at once when the log has their retries, and change nothing when they come again', () => {
    const { slave, pop, copy } = pair();
    pop(5, 9);
    expect(copy(100, 100)).toEqual([5, 9]);
    const { changes } = slave;
    copy(100, 100);
    expect(slave.changes).toBe(changes);
  });

  it('follow a log that always lags, beginning with the offset 0', () => {
    const { pop, copy } = pair();
    pop(5, 9);
    expect(copy(100, 50)).toEqual([0, undefined]);
    pop(10, 19);
    expect(copy(200, 99)).toEqual([0, undefined]);
    pop(20, 29);
    expect(copy(300, 100)).toEqual([5, 9]);
    pop(30, 39);
    expect([copy(400, 200), copy(400, 300), copy(400, 400)]).toEqual([
      [5, 9],
      [20, 29],
      [30, 39],
    ]);
  });

  it('go back at once after a reset, and no waiting row undoes that', () => {
    const { master, pop, copy } = pair();
    pop(5, 9);
    copy(100, 100);
    pop(10, 19);
    copy(200, 100);
    pop(2, 30);
    expect([copy(300, 100), copy(300, 200)]).toEqual([
      [2, undefined],
      [2, undefined],
    ]);
    master.commit(position, 1);
    expect(copy(400, 200)).toEqual([1, undefined]);
  });

  it('lose their cursor with a marked change, which may have been a reset to an offset below it', () => {
    const { rows, pop, copy } = pair();
    pop(5, 9);
    copy(100, 100);
    pop(7, 9);
    rows.outdate();
    expect(copy(200, 100)).toEqual([5, undefined]);
  });
});
