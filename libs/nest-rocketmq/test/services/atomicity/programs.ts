// Generates the bodies of handlers from the things that people write.
import { fc } from '../../../../rocketmq-core/test/kit/fast-check.js';

/** Each happens only in the first attempt, so that the second can succeed. */
export type Fault = 'throw' | 'hang' | 'deadlock' | 'cut connection' | 'blocked' | 'driver timeout' | 'duplicate';

export type Step =
  /** `way` chooses among the transaction object, the enclosing transaction, and the library's repositories and builders. */
  | { readonly kind: 'write'; readonly way: number }
  | { readonly kind: 'send' }
  | { readonly kind: 'fault'; readonly fault: Fault }
  | { readonly kind: 'transaction'; readonly way: number; readonly steps: readonly Step[] }
  | { readonly kind: 'savepoint' | 'caught' | 'not awaited' | 'parallel'; readonly steps: readonly Step[] };

/** How the body is called, and what lies between it and the transaction. */
export const ENTRIES = [
  'listener',
  'filter',
  'catchError',
  'timeout operator',
  'retry operator',
  'new context',
  'database.transaction',
  'sendInTransaction',
] as const;
export type Entry = (typeof ENTRIES)[number];

export interface Program {
  readonly entry: Entry;
  readonly steps: readonly Step[];
}

const FAULTS: readonly Fault[] = ['throw', 'throw', 'hang', 'deadlock', 'cut connection', 'blocked', 'driver timeout', 'duplicate'];
export const way = fc.nat(11);
export const one = <Kind extends string>(...kinds: Kind[]) => fc.constantFrom(...kinds);

/** Work that is not awaited joins only while it keeps sending statements, so it waits for nothing else. */
function steps(depth: number, isAwaited: boolean): fc.Arbitrary<Step[]> {
  const leaves = [
    { weight: 6, arbitrary: fc.record({ kind: one('write'), way }) },
    { weight: 2, arbitrary: fc.record({ kind: one('send') }) },
    { weight: 2, arbitrary: fc.record({ kind: one('fault'), fault: isAwaited ? one(...FAULTS) : one('throw', 'duplicate') }) },
  ];
  const branches = () => [
    { weight: 2, arbitrary: fc.record({ kind: one('transaction'), way, steps: steps(depth - 1, isAwaited) }) },
    { weight: 3, arbitrary: fc.record({ kind: one('parallel'), steps: steps(depth - 1, isAwaited) }) },
    // The caller of a failed `Promise.all` does not wait for its other branches.
    { weight: 2, arbitrary: fc.record({ kind: one('savepoint', 'caught'), steps: steps(depth - 1, isAwaited) }) },
    { weight: 1, arbitrary: fc.record({ kind: one('not awaited'), steps: steps(depth - 1, false) }) },
  ];
  return fc.array(fc.oneof<fc.WeightedArbitrary<Step>[]>(...leaves, ...(depth === 0 ? [] : branches())), { minLength: 1, maxLength: 3 });
}

/** Every program begins with a write, so that a committed attempt always has a row. */
export async function programsOf(seed: number, count: number): Promise<Program[]> {
  const bodies = await fc.sample<Step[]>(steps(3, true), { seed, numRuns: count, plugins: [fc.unbiased()] });
  return bodies.map((body, at) => ({ entry: ENTRIES[at % ENTRIES.length] as Entry, steps: [{ kind: 'write', way: at }, ...body] }));
}
