import { availableParallelism } from 'node:os';
import { Apart, isLong, report } from '../kit/apart.js';
import { faultNames } from './faults.js';
import type { tasks } from './tasks.js';

const { SEED, SEEDS } = process.env;
const usualCount = isLong ? 200_000 : 2000;
const seedCount = Number(SEEDS ?? (SEED === undefined ? usualCount : 1));
const TIMEOUT_MS = (isLong || SEEDS !== undefined ? 48 : 1) * 3_600_000;

const apart = new Apart<typeof tasks>('test/simulation/tasks.js');
beforeAll(() => apart.prepare(), TIMEOUT_MS);
afterAll(() => apart.dispose());

describe('a simulated set of three or five brokers', () => {
  it(
    `keeps its promises under ${seedCount} seeds`,
    async () => {
      const share = Math.ceil(seedCount / availableParallelism());
      const starts = Array.from({ length: Math.ceil(seedCount / share) }, (_, i) => i * share);
      const ranges = starts.map((start) => ({ first: Number(SEED ?? 1) + start, count: Math.min(share, seedCount - start) }));
      const totals = await Promise.all(ranges.map((range) => apart.run('seeds', range)));
      expect(totals.flatMap(({ failures }) => failures)).toEqual([]);
      const sum = (name: 'acknowledged' | 'masters') => totals.reduce((all, total) => all + total[name], 0);
      report(`simulation: ${seedCount} seeds, ${sum('acknowledged')} sends acknowledged under ${sum('masters')} masters`);
      if (seedCount >= 100) expect(new Set(totals.flatMap(({ faults }) => Object.keys(faults)))).toEqual(new Set(faultNames));
    },
    TIMEOUT_MS,
  );

  it(
    'takes the same course under the same seed, whatever ran before',
    async () => {
      const [forwards, backwards] = await Promise.all([apart.run('fingerprints', [2, 3, 4]), apart.run('fingerprints', [4, 3, 2])]);
      expect(forwards).toEqual(backwards.reverse());
      expect(new Set(forwards).size).toBe(3);
    },
    TIMEOUT_MS,
  );
});
