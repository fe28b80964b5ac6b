import { Apart, report } from '../kit/apart.js';
import { chosenOr, range, sharesOf } from '../kit/seeds.js';
import { SEARCH_TIMEOUT_MS, searches, sizes } from '../kit/sizes.js';
import { faultNames } from './faults.js';
import type { tasks } from './tasks.js';

const plan = chosenOr(searches.simulation);
const TIMEOUT_MS = plan === searches.simulation ? SEARCH_TIMEOUT_MS : 48 * 3_600_000;

const apart = new Apart<typeof tasks>('test/simulation/tasks.js');
beforeAll(() => apart.prepare());
afterAll(() => apart.dispose());

describe('a simulated set of three or five brokers', () => {
  it(
    'keeps its promises under every seed',
    async () => {
      const totals = await Promise.all(sharesOf(plan).map((share) => apart.run('seeds', share)));
      expect(totals.flatMap(({ failures }) => failures)).toEqual([]);
      const sum = (name: 'acknowledged' | 'masters') => totals.reduce((all, total) => all + total[name], 0);
      report(`simulation: ${sum('acknowledged')} sends acknowledged under ${sum('masters')} masters`);
      if (plan.fixed.length >= 100) expect(new Set(totals.flatMap(({ faults }) => Object.keys(faults)))).toEqual(new Set(faultNames));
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
