import { jest } from '@jest/globals';
import { Apart } from '../kit/apart.js';
import { SEARCH_TIMEOUT_MS } from '../kit/sizes.js';
import type { tasks, YearFault } from './year-tasks.js';

jest.setTimeout(SEARCH_TIMEOUT_MS);

/** A chosen seed prints its course. */
const seed = Number(process.env.SEED ?? 1);

const apart = new Apart<typeof tasks>('test/simulation/year-tasks.js');
beforeAll(() => apart.prepare());
afterAll(() => apart.dispose());

describe('a year on a small disk', () => {
  it('refuses no send, and every message is consumed, stored or reported', async () => {
    const { violation, tally } = await apart.run('troubled', { seed, days: 365, isTraced: process.env.SEED !== undefined });
    expect(violation).toBeUndefined();
    const steps = ['a backlog becomes dead letters', 'a backlog gives way', 'a large holder is named', 'letters give way'];
    const foreign = ['kept files give way to a foreign file', 'kept files outlast a foreign file'];
    expect(Object.keys(tally)).toEqual(expect.arrayContaining([...steps, ...foreign, 'the set fails over', 'a backup is restored']));
  });

  it.each<[YearFault, number, string | RegExp]>([
    ['a deletion is not reported', 102, 'without a report'],
    ['a subscription is not stored', 10, 'without a report'],
    ['kept files give way to any foreign file', 6, 'in vain'],
    ['dead letters are kept at any price', 365, /a send was refused|% full/],
  ])('fails when %s', async (fault, days, violation) => {
    expect((await apart.run('troubled', { seed: 1, days, fault })).violation).toMatch(violation);
  });

  it('raises no problem in a healthy installation, whose log is no larger than with deletion by age alone', async () => {
    const { keeping, byAge } = await apart.run('healthy', { seed, days: 20 });
    expect(keeping).toBeLessThanOrEqual(byAge);
  });
});
