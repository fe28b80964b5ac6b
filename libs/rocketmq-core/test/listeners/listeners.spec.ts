import { Apart } from '../kit/apart.js';
import { chosenOr, range, sharesOf } from '../kit/seeds.js';
import { isLong, SEARCH_TIMEOUT_MS, searches } from '../kit/sizes.js';
import { eventNames, modeNames, replacementNames } from './plan.js';
import type { tasks } from './tasks.js';

const plan = chosenOr(searches.listeners);

const apart = new Apart<typeof tasks>('test/listeners/tasks.js');
beforeAll(() => apart.prepare());
afterAll(() => apart.dispose());

describe('listeners under deployments, failing brokers, crashes and outages', () => {
  it(
    'keep their promises under every seed',
    async () => {
      const totals = await Promise.all(sharesOf(plan).map((share) => apart.run('seeds', share)));
      expect(totals.flatMap(({ failures }) => failures)).toEqual([]);
      if (plan.fixed.length >= 200)
        expect(new Set(totals.flatMap(({ covered }) => covered))).toEqual(new Set([...modeNames, ...eventNames, ...replacementNames]));
    },
    SEARCH_TIMEOUT_MS,
  );

  it(
    'take the same course under the same seed, whatever ran before',
    async () => {
      const repeated = range(2, isLong ? 20 : 2);
      const forwards = await apart.run('fingerprints', repeated);
      expect(await apart.run('fingerprints', repeated.toReversed())).toEqual(forwards.toReversed());
      expect(new Set(forwards).size).toBe(repeated.length);
    },
    SEARCH_TIMEOUT_MS,
  );
});
