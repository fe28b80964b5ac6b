import { SystemClock } from './clock.js';
import { joinInSlices, mapInSlices } from './slices.js';

describe('work in slices', () => {
  let turn: number;
  const clock = {
    nextTurn(callback: () => void) {
      turn += 1;
      new SystemClock().nextTurn(callback);
    },
  };
  beforeEach(() => (turn = 0));

  it.each([
    ['values', () => turn],
    ['promises', () => Promise.resolve(turn)],
  ])('maps at most one slice of items to %s in each turn, and does not wait after the last one', async (_, map) => {
    expect(await mapInSlices<number, number>(clock, Array(6).keys(), map, 2)).toEqual([0, 0, 1, 1, 2, 2]);
    expect(turn).toBe(2);
  });

  it('takes a turn for each further piece of a text', async () => {
    const pieces = ['a', 'b', 'c'].map((text) => Buffer.from(text));
    expect([String(await joinInSlices(clock, pieces)), turn]).toEqual(['abc', 2]);
  });
});
