import { Apart, report } from '../kit/apart.js';
import { sampleOf, SEARCH_TIMEOUT_MS, searches, sizes } from '../kit/sizes.js';
import type { tasks } from './damage-tasks.js';

/** Those of the queue id, and of the queue offset behind the flag. */
const PLACE_BITS = [...Array(32).keys(), ...Array.from({ length: 64 }, (_, i) => 64 + i)];

const apart = new Apart<typeof tasks>('test/damage/damage-tasks.js');
beforeAll(() => apart.prepare());
afterAll(() => apart.dispose());

describe('a store of which the disk has changed something', () => {
  it(
    'is repaired, or refused with file and offset, or says what it cannot deliver; no wrong byte is delivered',
    async () => {
      const counts = await apart.run('damage', searches.damages);
      const lines = Object.entries(counts).map(([kind, outcomes]) => `${kind}: ${JSON.stringify(outcomes)}`);
      report(`damages\n  ${lines.sort().join('\n  ')}`);
      expect(Object.keys(counts).sort()).toEqual(
        ['abort', 'backup', 'checkpoint', 'commit log', 'consume queue', 'index', 'settings', 'system queue', 'timer'].sort(),
      );
    },
    SEARCH_TIMEOUT_MS,
  );

  it(
    'loses no message silently when one bit changes in a field that no checksum covers',
    async () => {
      const counts = await apart.run('flipFields', searches.flippedFields);
      report(`flipped: ${JSON.stringify(counts)}`);
      expect(Object.keys(counts).sort()).toEqual(['queue id', 'queue offset', 'store time', 'system flags', 'topic']);
    },
    SEARCH_TIMEOUT_MS,
  );

  it(
    'loses no checkpointed message, and starts, whatever queue offset a later record claims',
    async () => {
      const bits = sampleOf(PLACE_BITS, sizes.misplacedBitsOneIn);
      const counts = await apart.run('misplace', { bits });
      report(`misplaced: ${JSON.stringify(counts)}`);
      expect(Object.keys(counts)).toEqual(['whole']);
      expect(counts.whole).toBeGreaterThan(bits.length * 15);
    },
    SEARCH_TIMEOUT_MS,
  );
});
