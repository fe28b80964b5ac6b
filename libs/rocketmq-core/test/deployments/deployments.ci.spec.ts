import { seedsOf } from '../kit/seeds.js';
import { SEARCH_TIMEOUT_MS, searches, sizes } from '../kit/sizes.js';
import { type Mode, modes } from './member.js';
import { failuresOf } from './random-deployments.js';

/** `tools/jest/shared-environment.mjs` provides this function. */
declare function checkWaitedTime(): void;

it(
  'deployments in every mode lose no message and keep the order of each key',
  async () => {
    for (const seed of seedsOf(searches.deployments)) {
      const runs = (Object.keys(modes) as Mode[]).map((mode, at): [Mode, number] => [mode, seed + at]);
      expect(await failuresOf(runs, sizes.deploymentSteps)).toEqual([]);
      checkWaitedTime();
    }
  },
  SEARCH_TIMEOUT_MS,
);
