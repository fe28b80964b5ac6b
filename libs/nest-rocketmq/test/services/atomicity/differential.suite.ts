// With `@Idempotent`, correct code gives a result that it could have given without it, or it is refused and commits nothing.
import { seedsOf } from '../../../../rocketmq-core/test/kit/seeds.js';
import { itInLongSet, SEARCH_TIMEOUT_MS, searches, seed as seedOfRun } from '../../../../rocketmq-core/test/kit/sizes.js';
import { libraries, type Library } from '../database/libraries.js';
import type { World } from '../database/world.js';
import { Differential } from './differential.js';

const PROGRAMS = 10;
const REFUSED_SHARE_MAX = 0.05;
const RARE_STEPS = [
  /session/,
  /pool (read|write)/,
  /serializable|caught read/,
  /parallel \(transaction/,
  /throw \(transaction.*(send|hook)/,
];

/** @param shift the number of the library, which gets programs of its own */
export function differentialContract(world: World, rival: () => Library, shift: number, refusals: (string | undefined)[]): void {
  const sampleFor = (seed: number) => ({ seed: seed * Object.keys(libraries).length + shift, count: PROGRAMS });

  describe('the differential search', () => {
    it(
      'gets only results that the plain program can give',
      async () => {
        const violations: string[] = [];
        for (const seed of seedsOf(searches.differential)) {
          const search = new Differential(world, rival(), sampleFor(seed));
          violations.push(...(await search.run()));
          refusals.push(...search.refusals);
          await world.renew();
        }
        expect(violations).toEqual([]);
      },
      SEARCH_TIMEOUT_MS,
    );

    for (const focus of RARE_STEPS)
      itInLongSet(
        `gets only such results from programs that match ${focus.source}`,
        async () => {
          expect(await new Differential(world, rival(), { ...sampleFor(seedOfRun), focus }).run()).toEqual([]);
        },
        SEARCH_TIMEOUT_MS,
      );
  });
}

/** Follows the searches of all libraries, because the programs of one library are too few for a share. */
export function refusalShare(refusals: readonly (string | undefined)[]): void {
  it('refuses fewer than 5 % of the programs of the differential search', () => {
    const reasons = refusals.filter((reason) => reason !== undefined);
    const lines = [...new Set(reasons)].map((reason) => `  ${reasons.filter((other) => other === reason).length} × ${reason}\n`);
    process.stderr.write(`differential: ${reasons.length} of ${refusals.length} programs were refused\n${lines.join('')}`);
    expect(reasons.length / refusals.length).toBeLessThan(REFUSED_SHARE_MAX);
  });
}
