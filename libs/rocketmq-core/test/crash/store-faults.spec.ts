import { Apart, APART_TIMEOUT_MS, isLong, report } from '../kit/apart.js';
import { flushes } from './crash-runs.js';
import type { tasks } from './tasks.js';

const CRASHES_MIN = isLong ? 1_000_000 : 20_000;
const FAULTS = isLong ? 'all' : 300;
/** Number of parallel tasks. Each has its own share of the seeds. */
const PROCESSES = 2;
const SEED = Number(process.env.TEST_SEED ?? Date.now() % 1_000_000);

const apart = new Apart<typeof tasks>('test/crash/tasks.js');
beforeAll(() => apart.prepare());
afterAll(() => apart.dispose());

describe('every operation failing in turn', () => {
  it.each(flushes)(
    'acknowledges nothing that is not there (%s)',
    async (flush) => {
      const scripts = ['ABRFAO', 'FAOAR'].filter((_, i) => isLong || i === flushes.indexOf(flush));
      const counts = await apart.run('failEverywhere', { flush, scripts });
      expect(counts).toHaveLength(4 * scripts.length);
      expect(Math.min(...counts)).toBeGreaterThan(20);
    },
    APART_TIMEOUT_MS,
  );

  it(
    'loses nothing acknowledged of 2 000 messages, counts nothing that was refused, and stops for good after a sync that failed',
    async () => {
      const { runs, due, messages, operations } = await apart
        .run('failInLongScript', { count: FAULTS, seed: SEED })
        .catch((error: unknown) => {
          throw new Error(`seed ${SEED}`, { cause: error });
        });
      report(`${runs} runs of ${messages} messages in ${operations} operations, ${due} of them with a fault (seed ${SEED})`);
      expect(messages).toBeGreaterThanOrEqual(2000);
      // The full set is each operation with SYNC_FLUSH and each of four errors, once and permanently, and the same with ASYNC_FLUSH.
      expect(runs).toBeGreaterThanOrEqual(isLong ? 8 * operations + 1 : 300);
      // No write follows the last one that could be short.
      expect(due).toBeGreaterThan(runs * 0.98);
    },
    APART_TIMEOUT_MS,
  );
});

describe('several lives', () => {
  it(
    'keeps every promise through kills and power cuts in any order',
    async () => {
      const live = (first: number) => apart.run('live', { crashesMin: CRASHES_MIN / PROCESSES, first, step: PROCESSES });
      const shares = await Promise.all(Array.from({ length: PROCESSES }, (_, i) => live(i + 1)));
      const crashes = shares.reduce((sum, share) => sum + share.crashes, 0);
      report(`${crashes} crashes, ${shares.map(({ seeds }) => seeds).join(' + ')} seeds`);
      expect(crashes).toBeGreaterThanOrEqual(CRASHES_MIN);
    },
    APART_TIMEOUT_MS,
  );
});
