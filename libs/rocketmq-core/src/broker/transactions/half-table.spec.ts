import { HalfTable } from './half-table.js';

const REMEMBERED = 1_000_000;

describe('the table of half messages', () => {
  it('forgets the oldest hundredth of the ended transactions at once, and then none until it is full again', () => {
    const table = new HalfTable();
    let ended = 0;
    const forgottenAfter = (count: number) => {
      for (const end = ended + count; ended < end; ended += 1) table.end(ended, 'commit');
      let forgotten = 0;
      while (forgotten < ended && table.howEnded(forgotten) === undefined) forgotten += 1;
      return forgotten;
    };
    expect([REMEMBERED, 1, 10_000, 1].map(forgottenAfter)).toEqual([0, 10_001, 10_001, 20_002]);
  });
});
