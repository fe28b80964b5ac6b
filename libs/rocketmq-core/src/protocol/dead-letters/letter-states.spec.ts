import { fc, runs } from '../../../test/kit/fast-check.js';
import { LetterStates } from './letter-states.js';
import { lengthOf } from './state-record.js';

const END = 24;
const marks = fc
  .tuple(fc.nat(END - 6), fc.integer({ min: 1, max: 6 }), fc.constantFrom('pending', 'resent', 'dismissed'), fc.nat(1))
  .map(([from, length, state, stateAt]) => ({ from, to: from + length, state, stateAt }));

describe('the states of dead letters', () => {
  it('equal a table with a row for each letter', async () => {
    await fc.assert(
      fc.property(fc.nat(END), fc.array(marks), (redriveOffset, added) => {
        const states = new LetterStates(redriveOffset);
        const table = Array.from({ length: END }, (_, at): Partial<ReturnType<LetterStates['statusAt']>> => ({
          state: at < redriveOffset ? 'resent' : 'pending',
        }));
        for (const mark of added) {
          states.add(mark);
          table.fill({ state: mark.state, stateAt: mark.state === 'pending' ? undefined : mark.stateAt }, mark.from, mark.to);
        }
        expect(table.map((_, at) => states.statusAt(at))).toEqual(table);
        expect(lengthOf(states.spansIn({ from: 3, to: END }, 'pending'))).toBe(
          table.slice(3).filter(({ state }) => state === 'pending').length,
        );
      }),
      { numRuns: runs(200) },
    );
  });

  it('take one mark for the letters of one run', () => {
    const states = new LetterStates(0);
    for (const from of [0, 1, 3, 2]) states.add({ from, to: from + 1, state: 'resent', stateAt: 7 });
    expect(states.marks).toEqual([{ from: 0, to: 4, state: 'resent', stateAt: 7 }]);
  });
});
