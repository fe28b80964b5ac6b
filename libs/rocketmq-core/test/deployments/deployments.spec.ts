import { SEARCH_TIMEOUT_MS, seed, sizes } from '../kit/sizes.js';
import { type Mode, modes } from './member.js';
import { failuresOf } from './random-deployments.js';

const seeds = Array.from({ length: sizes.deploymentSeeds }, (_, run) => seed + 100 * run);

it.each(seeds)(
  'deployments in every mode lose no message and keep the order of each key: seed %i',
  async (first) => {
    expect(
      await failuresOf(
        (Object.keys(modes) as Mode[]).map((mode, at) => [mode, first + at]),
        sizes.deploymentSteps,
      ),
    ).toEqual([]);
  },
  SEARCH_TIMEOUT_MS,
);
