import { Apart, APART_TIMEOUT_MS, isLong, report } from '../kit/apart.js';
import type { tasks } from './damage-tasks.js';

const COUNT = isLong ? 10_000 : 1000;
const SEED = Number(process.env.TEST_SEED ?? Date.now() % 1_000_000);

/** Those of the queue id, and of the queue offset behind the flag. */
const PLACE_BITS = [...Array(32).keys(), ...Array.from({ length: 64 }, (_, i) => 64 + i)];
const SOME_PLACE_BITS = [0, 31, 64, 70, 100, 107, 115, 122, 127];

const apart = new Apart<typeof tasks>('test/damage/damage-tasks.js');
beforeAll(() => apart.prepare());
afterAll(() => apart.dispose());

describe('a store of which the disk has changed something', () => {
  it(
    'is repaired, or refused with file and offset, or says what it cannot deliver; no wrong byte is delivered',
    async () => {
      const counts = await apart.run('damage', { from: SEED, count: COUNT });
      const lines = Object.entries(counts).map(([kind, outcomes]) => `${kind}: ${JSON.stringify(outcomes)}`);
      report(`${COUNT} damages from seed ${SEED} on\n  ${lines.sort().join('\n  ')}`);
      expect(Object.keys(counts).sort()).toEqual(
        ['abort', 'backup', 'checkpoint', 'commit log', 'consume queue', 'index', 'settings', 'system queue', 'timer'].sort(),
      );
    },
    APART_TIMEOUT_MS,
  );

  it(
    'loses no checkpointed message, and starts, whatever queue offset a later record claims',
    async () => {
      const counts = await apart.run('misplace', { bits: isLong ? PLACE_BITS : SOME_PLACE_BITS });
      report(`misplaced: ${JSON.stringify(counts)}`);
      expect(Object.keys(counts)).toEqual(['whole']);
      expect(counts.whole).toBeGreaterThan(isLong ? 1500 : 140);
    },
    APART_TIMEOUT_MS,
  );
});
