import { Apart, report } from '../kit/apart.js';
import { isLong, SEARCH_TIMEOUT_MS, searches, seed, sizes } from '../kit/sizes.js';
import { flushes } from './crash-runs.js';
import type { tasks } from './tasks.js';

const CRASHES_MIN = sizes.randomCrashes;

const apart = new Apart<typeof tasks>('test/crash/tasks.js');
beforeAll(() => apart.prepare());
afterAll(() => apart.dispose());

describe('every operation failing in turn', () => {
  it.each(flushes)(
    'acknowledges nothing that is not there (%s)',
    async (flush) => {
      const scripts = ['ABRFAO', 'FAOAR'].filter((_, i) => isLong || i === flushes.indexOf(flush));
      const counts = await apart.run('failEverywhere', { flush, scripts, oneIn: sizes.failingOperationsOneIn, seed });
      expect(counts).toHaveLength(4 * scripts.length);
      expect(Math.min(...counts)).toBeGreaterThan(20);
    },
    SEARCH_TIMEOUT_MS,
  );

  it(
    'loses nothing acknowledged of 2 000 messages, counts nothing that was refused, and stops for good after a sync that failed',
    async () => {
      const plan = { count: sizes.faultsInLongScript, search: searches.diskFaults };
      const { seeds, runs, due, messages, operations } = await apart.run('failInLongScript', plan);
      report(`${runs} runs of ${messages} messages in ${operations} operations, ${due} of them with a fault`);
      expect(messages).toBeGreaterThanOrEqual(2000);
      expect(runs / seeds).toBe(sizes.faultsInLongScript);
      expect(due).toBe(runs);
    },
    SEARCH_TIMEOUT_MS,
  );
});

describe('several lives', () => {
  it(
    'keeps every promise through kills and power cuts in any order',
    async () => {
      const { crashes, seeds } = await apart.run('live', { crashesMin: CRASHES_MIN, plan: searches.lives });
      report(`${crashes} crashes, ${seeds} seeds`);
      expect(crashes).toBeGreaterThanOrEqual(CRASHES_MIN);
    },
    SEARCH_TIMEOUT_MS,
  );
});
