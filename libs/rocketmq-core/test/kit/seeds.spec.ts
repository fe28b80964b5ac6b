import { seedsOf, sharesOf } from './seeds.js';

const plan = { name: 'search', fixed: [77, 1, 2], firstNew: 500, budgetMs: 2500 };

/** Runs a search in which each seed takes one second. */
function search(budgetMs: number, failingSeed?: number) {
  const seeds: number[] = [];
  const lines: string[] = [];
  for (const seed of seedsOf({ ...plan, budgetMs }, { nowMs: () => seeds.length * 1000, print: (line) => lines.push(line) })) {
    seeds.push(seed);
    if (seed === failingSeed) break;
  }
  return { seeds, lines };
}

describe('a search', () => {
  it('tries only its fixed seeds when it has no time budget', () => {
    expect(search(0)).toEqual({ seeds: [77, 1, 2], lines: [] });
  });

  it('tries new seeds until its budget is spent, and prints them', () => {
    expect(search(2500)).toEqual({
      seeds: [77, 1, 2, 500, 501, 502],
      lines: ['search: trying new seeds from 500 for 2.5 s', 'search: tried the new seeds from 500 to 502'],
    });
  });

  it('prints the new seed at which it failed', () => {
    expect(search(2500, 501).lines.at(-1)).toBe('search: tried the new seeds from 500 to 501');
  });

  it('gives each process different seeds', () => {
    expect(sharesOf(plan, 2)).toMatchObject([
      { fixed: [77, 2], firstNew: 500 },
      { fixed: [1], firstNew: 1_000_500 },
    ]);
  });
});
