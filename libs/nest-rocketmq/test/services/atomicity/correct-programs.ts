// Generates programs that are correct without `@Idempotent`. The weights estimate how often services contain each step.
import { fc } from '../../../../rocketmq-core/test/kit/fast-check.js';
import type { DatabaseDialect } from '../../../src/index.js';
import { one, way } from './programs.js';

export const LOCKS = ['row', 'gap', 'advisory', 'session', 'mutex'] as const;
export type Lock = (typeof LOCKS)[number];

export interface Block {
  /** A `transaction` inside another one is opened on the ordinary client, and a `savepoint` on the enclosing transaction. */
  readonly kind: 'transaction' | 'savepoint' | 'batch';
  readonly way: number;
  readonly setting: 'none' | 'SET LOCAL' | 'set_config' | 'parameters';
  /** The caller catches the failure. */
  readonly end: 'commit' | 'throw' | 'duplicate';
  /** The transaction begins by drawing a ticket under this lock. */
  readonly lock?: Lock;
  readonly steps: readonly CorrectStep[];
}

export type Leaf =
  | 'write'
  | 'send'
  | 'hook'
  | 'read'
  | 'shared read'
  | 'pool write'
  | 'pool read'
  | 'caught write'
  | 'caught read'
  | 'serializable';

export type CorrectStep =
  | { readonly kind: Leaf; readonly way: number }
  /** Reads a counter that concurrent calls share, and stores the next number. */
  | { readonly kind: 'ticket'; readonly way: number; readonly lock: Lock }
  | { readonly kind: 'parallel'; readonly steps: readonly CorrectStep[] }
  | Block;

type Choice<T = CorrectStep> = readonly [weight: number, arbitrary: fc.Arbitrary<T>];

const weighted = <T>(choices: readonly Choice<T>[]): fc.Arbitrary<T> =>
  fc.oneof(...choices.map(([weight, arbitrary]) => ({ weight, arbitrary })));
const among = <Name extends string>(weights: Record<Name, number>) =>
  weighted(Object.entries<number>(weights).map(([name, weight]): Choice<Name> => [weight, fc.constant(name as Name)]));
const leaf = (weight: number, kind: Leaf): Choice => [weight, fc.record({ kind: one(kind), way })];
const ticket = (weight: number, lock: Lock): Choice => [weight, fc.record({ kind: one('ticket'), way, lock: one(lock) })];
const list = (choices: readonly Choice[], minLength: number, maxLength: number) => fc.array(weighted(choices), { minLength, maxLength });
/** With more branches, the concurrent calls of the plain program could exhaust the pool. */
const parallel = (weight: number, choices: readonly Choice[]): Choice => [
  weight,
  fc.record({ kind: one('parallel'), steps: list(choices, 2, 2) }),
];

function programs(dialect: DatabaseDialect): fc.Arbitrary<CorrectStep[]> {
  const isMySql = dialect === 'mysql';
  const setting = isMySql ? one('none') : among({ none: 16, 'SET LOCAL': 1, set_config: 1, parameters: 2 });
  const end = among({ commit: 15, throw: 4, duplicate: 1 });
  const block = (weight: number, kind: Block['kind'], body: readonly Choice[], lock?: Lock): Choice => [
    weight,
    fc
      .record({ kind: one(kind), way, setting, end, steps: list(body, 1, 3) })
      .map((step) => (lock === undefined ? step : { ...step, lock })),
  ];
  const common = [leaf(80, 'write'), leaf(40, 'read'), leaf(30, 'send'), leaf(10, 'hook')];
  // On PostgreSQL, a failed statement ends the transaction of the plain program.
  const flat = [...common, parallel(10, common), leaf(4, 'pool read'), leaf(2, 'pool write'), leaf(isMySql ? 6 : 0, 'caught write')];
  const inner = [...flat, block(20, 'savepoint', [...flat, block(20, 'savepoint', flat)])];
  const branch = [
    ...common,
    leaf(10, 'shared read'),
    leaf(16, 'caught write'),
    block(40, 'transaction', inner),
    block(10, 'batch', [leaf(1, 'write')]),
    block(30, 'transaction', inner, 'row'),
    isMySql ? ticket(10, 'gap') : block(10, 'transaction', inner, 'advisory'),
  ];
  const rare = [ticket(2, 'session'), leaf(1, 'serializable'), leaf(1, 'caught read')];
  const outer = [...branch, ...rare, parallel(30, branch), block(30, 'transaction', [...inner, block(10, 'transaction', flat)])];
  // No server can detect a deadlock that involves the mutex, so a program takes it once, before it holds any lock in the database.
  const first = weighted([ticket(1, 'mutex'), leaf(6, 'read'), leaf(3, 'write')]);
  return fc.tuple(first, list(outer, 1, 4)).map(([head, rest]): CorrectStep[] => [head, ...rest, { kind: 'read', way: 0 }]);
}

export function textOf(steps: readonly CorrectStep[]): string {
  const head = (step: CorrectStep) =>
    Object.values(step)
      .filter((value) => !Array.isArray(value) && value !== 'none')
      .join(' ');
  return steps.map((step) => ('steps' in step ? `${head(step)} (${textOf(step.steps)})` : head(step))).join(', ');
}

/** Every step other than a read writes a row, and so does a block that draws a ticket. */
export function isWriting(steps: readonly CorrectStep[]): boolean {
  return steps.some((step) => ('steps' in step ? 'lock' in step || isWriting(step.steps) : !step.kind.endsWith('read')));
}

/** Whether the program contains a step for which the manual announces a refusal. */
export function isRefusable(steps: readonly CorrectStep[], isInTransaction = false): boolean {
  return steps.some((step) => {
    if (!('steps' in step)) return /session|serializable|caught read|pool/.test(textOf([step]));
    return (isInTransaction && step.kind === 'transaction') || isRefusable(step.steps, isInTransaction || step.kind !== 'parallel');
  });
}

/**
 * MySQL 8 keeps a gap lock where a rollback to a savepoint has removed a row. A transaction that then awaits an insert on another connection
 * waits for itself, even without the module, so such a program is not correct.
 */
function waitsForOwnGapLock(step: CorrectStep): boolean {
  if (step.kind === 'parallel') return step.steps.some(waitsForOwnGapLock);
  return 'steps' in step && /savepoint \d+ (throw|duplicate).*(pool write|transaction)/.test(textOf(step.steps));
}

export interface Sample {
  readonly seed: number;
  readonly count: number;
  /** Keeps only the programs whose text matches, so that rare steps are tried often enough. */
  readonly focus?: RegExp;
}

export function correctPrograms(dialect: DatabaseDialect, { seed, count, focus }: Sample): Promise<CorrectStep[][]> {
  const correct = programs(dialect).filter((steps) => dialect !== 'mysql' || !steps.some(waitsForOwnGapLock));
  const chosen = correct.filter((steps) => focus?.test(textOf(steps)) ?? true);
  return fc.sample<CorrectStep[]>(chosen, { seed, numRuns: count, plugins: [fc.unbiased()] });
}

/** What a request does beside the program: it draws a ticket under each lock that the program uses. */
export function requestBeside(steps: readonly CorrectStep[]): CorrectStep[] {
  return steps.flatMap((step): CorrectStep[] => {
    if (step.kind === 'parallel') return requestBeside(step.steps);
    if (step.kind === 'shared read') return [{ kind: 'ticket', way: step.way, lock: 'row' }];
    const { lock } = step as { lock?: Lock };
    return lock === undefined ? [] : [{ kind: 'ticket', way: step.way, lock }];
  });
}
