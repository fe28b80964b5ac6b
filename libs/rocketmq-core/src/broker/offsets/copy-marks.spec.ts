import type { CopyMark } from '../../protocol/index.js';
import { rowWithin, withCopy } from './copy-marks.js';

describe('a row for a shorter log', () => {
  const COUNT = 20_000;
  /** Messages fail out of order, within groups of eight. */
  const made = Array.from({ length: COUNT }, (_, at) => ({ queueOffset: at ^ 5, physicalOffset: at * 100 }));
  const row = { cursor: COUNT, leases: [], copies: made.reduce<readonly CopyMark[]>(withCopy, []) };

  it('stays as it is when the log has all copies, and needs few marks', () => {
    expect([rowWithin(row, COUNT * 100), row.copies.length]).toEqual([row, 16]);
  });

  it.each([1, 10, 100, 1000, COUNT])('goes back to the messages of %d lost copies, and not much further', (lostCount) => {
    const needed = Math.min(...made.slice(-lostCount).map(({ queueOffset }) => queueOffset));
    const { cursor } = rowWithin(row, (COUNT - lostCount) * 100);
    expect(cursor).toBeLessThanOrEqual(needed);
    expect(COUNT - cursor).toBeLessThanOrEqual(5 * (COUNT - needed));
  });
});
