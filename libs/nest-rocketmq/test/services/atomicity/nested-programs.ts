// Builds programs from nested transactions, and records which of their writes the code has seen succeed.
import { fc } from '../../../../rocketmq-core/test/kit/fast-check.js';
import type { Library } from '../database/libraries.js';
import { insert } from '../database/ordinary-code.js';

interface Level {
  readonly transaction: unknown;
  hasFailed: boolean;
}

interface Place {
  readonly run: NestedRun;
  /** The transactions around the code, from the innermost to the outermost. */
  readonly levels: readonly Level[];
}

export type Code = (place: Place) => Promise<unknown>;
type Nest = (work: (nested: unknown) => Promise<unknown>) => Promise<unknown>;

export class NestedRun {
  readonly writes: { readonly id: string; readonly levels: readonly Level[] }[] = [];
  private readonly tasks: Promise<unknown>[] = [];
  private count = 0;

  constructor(readonly library: Library) {}

  /** The rows that must exist after a commit. */
  get expected(): string[] {
    return this.writes.flatMap(({ id, levels }) => (levels.some(({ hasFailed }) => hasFailed) ? [] : [id])).sort();
  }

  start(code: Code, transaction: unknown): Promise<unknown> {
    return code({ run: this, levels: [{ transaction, hasFailed: false }] });
  }

  nextId(): string {
    return `row${(this.count += 1)}`;
  }

  track(task: Promise<unknown>): Promise<unknown> {
    this.tasks.push(task.catch(String));
    return task;
  }

  async ended(): Promise<void> {
    while (this.tasks.length > 0) await this.tasks.pop();
  }
}

function sql(text: string): Code {
  return async ({ run, levels }) => run.library.write(levels[0]?.transaction, text);
}

function writing(codeFor: (id: string) => Code): (id?: string) => Code {
  return (given) => async (place) => {
    const id = given ?? place.run.nextId();
    await codeFor(id)(place);
    place.run.writes.push({ id, levels: place.levels });
  };
}

export const write = writing((id) => sql(insert(id)));
export const writeInFunction = writing((id) => sql(`SELECT put('${id}')`));
const save = writing((id) => async (place) => place.run.library.ordinary.inserts[0]?.(id));
export const duplicate = sql(insert('taken'));
export const fail: Code = () => Promise.reject(new Error('out of stock'));

export function sequence(...steps: Code[]): Code {
  return async (place) => {
    for (const step of steps) await step(place);
  };
}

export function caught(...steps: Code[]): Code {
  return (place) => sequence(...steps)(place).catch(String);
}

export function all(...branches: Code[]): Code {
  return (place) => Promise.all(branches.map((branch) => place.run.track(branch(place))));
}

export function notAwaited(...steps: Code[]): Code {
  return (place) => Promise.resolve(void place.run.track(sequence(...steps)(place)));
}

function nestedOn(at: number, steps: Code[]): Code {
  return async ({ run, levels }) => {
    const outer = levels.at(at)?.transaction as { transaction: Nest; $transaction?: Nest };
    const level = { transaction: undefined as unknown, hasFailed: true };
    await (outer.$transaction ?? outer.transaction).call(outer, (transaction) => {
      level.transaction = transaction;
      return sequence(...steps)({ run, levels: [level, ...levels] });
    });
    level.hasFailed = false;
  };
}

export const nested = (...steps: Code[]): Code => nestedOn(0, steps);
/** The usual mistake of using the outermost transaction object inside a nested transaction. */
const nestedOnRoot = (...steps: Code[]) => nestedOn(-1, steps);
const optional = (...steps: Code[]) => caught(nested(...steps));

const LEAVES = { write: write(), save: save(), read: sql('SELECT 1'), duplicate, fail };
const BRANCHES = { optional, nested, nestedOnRoot, caught, all, notAwaited };

interface Program {
  readonly text: string;
  readonly code: Code;
}

function programs(depth: number, nestsOnRoot: boolean): fc.Arbitrary<Program> {
  const leaf = fc
    .constantFrom('write', 'write', 'write', 'save', 'read', 'duplicate', 'fail')
    .map((name) => ({ text: name, code: LEAVES[name] }));
  if (depth === 0) return leaf;
  const onRoot = nestsOnRoot ? 'nestedOnRoot' : 'nested';
  const names = fc.constantFrom('optional', 'optional', 'optional', 'nested', onRoot, 'caught', 'all', 'all', 'notAwaited');
  return fc
    .tuple(names, fc.array(fc.oneof(leaf, programs(depth - 1, nestsOnRoot)), { minLength: 1, maxLength: 3 }))
    .map(([name, steps]) => ({
      text: `${name}(${steps.map(({ text }) => text).join(', ')})`,
      code: BRANCHES[name](...steps.map(({ code }) => code)),
    }));
}

/** @param nestsOnRoot false for a library in which such a savepoint waits forever for the one around it */
export const nestedPrograms = (seed: number, count: number, nestsOnRoot = true) =>
  fc.sample<Program>(programs(4, nestsOnRoot), { seed, numRuns: count, plugins: [fc.unbiased()] });
