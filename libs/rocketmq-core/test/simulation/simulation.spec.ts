import { availableParallelism } from 'node:os';
import { Apart, report } from '../kit/apart.js';
import { SEARCH_TIMEOUT_MS, seedsOf, sizes } from '../kit/sizes.js';
import { faultNames } from './faults.js';
import type { tasks } from './tasks.js';

const range = (first: number, length: number) => Array.from({ length }, (_, i) => first + i);

// `SEED` names the first seed and `SEEDS` their number, to repeat one or to share many between machines.
const { SEED, SEEDS } = process.env;
const isChosen = SEED !== undefined || SEEDS !== undefined;
const seeds = isChosen ? range(Number(SEED ?? 1), Number(SEEDS ?? 1)) : seedsOf(sizes.simulationSeeds);
const TIMEOUT_MS = isChosen ? 48 * 3_600_000 : SEARCH_TIMEOUT_MS;
/** The first seeds of a process run unoptimized and cost several times as much, so a further process pays only for many. */
const SEEDS_PER_PROCESS_MIN = 500;

const apart = new Apart<typeof tasks>('test/simulation/tasks.js');
beforeAll(() => apart.prepare());
afterAll(() => apart.dispose());

describe('a simulated set of three or five brokers', () => {
  it(
    `keeps its promises under ${seeds.length} seeds`,
    async () => {
      const processes = Math.min(availableParallelism(), Math.ceil(seeds.length / SEEDS_PER_PROCESS_MIN));
      const shares = range(0, processes).map((share) => seeds.filter((_, i) => i % processes === share));
      const totals = await Promise.all(shares.map((share) => apart.run('seeds', share)));
      expect(totals.flatMap(({ failures }) => failures)).toEqual([]);
      const sum = (name: 'acknowledged' | 'masters') => totals.reduce((all, total) => all + total[name], 0);
      report(`simulation: ${seeds.length} seeds, ${sum('acknowledged')} sends acknowledged under ${sum('masters')} masters`);
      if (seeds.length >= 100) expect(new Set(totals.flatMap(({ faults }) => Object.keys(faults)))).toEqual(new Set(faultNames));
    },
    TIMEOUT_MS,
  );

  it(
    'takes the same course under the same seed, whatever ran before',
    async () => {
      const repeated = range(2, sizes.simulationRepeats);
      const [forwards, backwards] = await Promise.all([
        apart.run('fingerprints', repeated),
        apart.run('fingerprints', repeated.toReversed()),
      ]);
      expect(forwards).toEqual(backwards.reverse());
      expect(new Set(forwards).size).toBe(repeated.length);
    },
    TIMEOUT_MS,
  );
});
