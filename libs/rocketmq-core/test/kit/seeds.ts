import { availableParallelism } from 'node:os';

/** The seeds of one search, in the order in which it tries them. It is plain data, so that a spec can pass it to another process. */
export interface SeedPlan {
  readonly name: string;
  /** The seeds that once failed, and then those from 1 on. They are tried however long they take. */
  readonly fixed: readonly number[];
  readonly firstNew: number;
  /** How long the search tries new seeds after the fixed ones. */
  readonly budgetMs: number;
}

/** No process gets through this many seeds, so the new seeds of two processes never overlap. */
const SEEDS_PER_PROCESS = 1_000_000;

export const range = (first: number, length: number): number[] => Array.from({ length }, (_, i) => first + i);

/** Jest's fake timers replace `Date` and `performance`, but not the uptime. */
const realWorld = { nowMs: () => process.uptime() * 1000, print: (line: string): unknown => process.stderr.write(`${line}\n`) };

/** Prints the first new seed before trying it, and the last one when the search ends or fails. */
export function* seedsOf({ name, fixed, firstNew, budgetMs }: SeedPlan, { nowMs, print } = realWorld): Generator<number> {
  yield* fixed;
  if (budgetMs === 0) return;
  const endMs = nowMs() + budgetMs;
  let next = firstNew;
  print(`${name}: trying new seeds from ${firstNew} for ${budgetMs / 1000} s`);
  try {
    do yield next++;
    while (nowMs() < endMs);
  } finally {
    print(`${name}: tried the new seeds from ${firstNew} to ${next - 1}`);
  }
}

/** `SEED` and `SEEDS` replace the plan with a first seed and a count, to repeat one seed or to divide many between machines. */
export function chosenOr(plan: SeedPlan): SeedPlan {
  const { SEED, SEEDS } = process.env;
  return (SEED ?? SEEDS) === undefined ? plan : { ...plan, fixed: range(Number(SEED ?? 1), Number(SEEDS ?? 1)), budgetMs: 0 };
}

/** The first seeds of a process run unoptimized and cost several times as much, so only a large search is divided between processes. */
export function sharesOf(
  plan: SeedPlan,
  processes = plan.budgetMs > 0 || plan.fixed.length > 200 ? availableParallelism() : 1,
): SeedPlan[] {
  return range(0, processes).map((share) => ({
    ...plan,
    fixed: plan.fixed.filter((_, i) => i % processes === share),
    firstNew: plan.firstNew + share * SEEDS_PER_PROCESS,
  }));
}
