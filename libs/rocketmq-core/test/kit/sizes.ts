// The volume of every search, in three sizes: `quick` for `npm test`, `ci` for each change, `long` for the long set.
// `scripts/jest-search.mjs` chooses the size and the seed of a run and hands both on in the environment.

export const testSize = (process.env.TEST_SIZE ?? 'quick') as 'quick' | 'ci' | 'long';
export const isLong = testSize === 'long';

const row = <T>(quick: T, ci: T, long: T): T => ({ quick, ci, long })[testSize];

/** A size changes how much a search tries. It never removes an assertion. */
export const sizes = {
  // Searches within one module.
  raftSeeds: row(50, 200, 50_000),
  setKeeperSeeds: row(100, 500, 50_000),
  sqlExpressions: row(2000, 10_000, 1_000_000),

  // A broker in the test's process.
  damagedFrameRounds: row(1, 2, 20),
  lockRounds: row(100, 100, 2000),

  // The store on a simulated disk.

  // The simulation of a replica set.

  // Processes that are killed.

  // Real disks and networks, as root.

  // Apache's servers and clients, databases, the browser.
  sqlExpressionsBesideJava: row(10_000, 10_000, 200_000),
  javaLimitRounds: row(200, 200, 2000),
  javaTableRounds: row(300, 300, 5000),
  outboxRelayKills: row(4, 4, 20),
} as const;

/** The seed of this run: 1 at the size `quick`, otherwise derived from the commit. `TEST_SEED` sets it. */
export const seed = Number(process.env.TEST_SEED ?? 1);

/** Seeds for a search of many short runs. The first half is the same for every commit; the second follows `seed`. */
export function seedsOf(count: number): number[] {
  return Array.from({ length: count }, (_, i) => (i < count / 2 ? 1 : seed) + i);
}
