// Runs generated programs side by side in transactions that the application opens with its library alone. Whatever a rollback has not undone must
// exist exactly once, the messages of a key in the order of their calls, and nothing else.
import { fc } from '../../../../rocketmq-core/test/kit/fast-check.js';
import { signal } from '../../kit/listening.js';
import { insert, type Begin } from '../database/ordinary-code.js';
import { select, type Service } from '../database/service.js';
import type { World } from '../database/world.js';
import { PlannedError } from './attempt.js';
import { one } from './programs.js';

const PROGRAMS = 24;
/** Leaves the relay a connection in the smallest default pool. */
const AT_ONCE = 3;

interface Block {
  readonly kind: 'block';
  readonly steps: readonly Step[];
  readonly fails: boolean;
}

type Step = Block | { readonly kind: 'write' | 'hook' } | { readonly kind: 'send'; readonly isAwaited: boolean; readonly hasKey: boolean };

function block(depth: number): fc.Arbitrary<Block> {
  const send = fc.record({ kind: one('send'), isAwaited: fc.boolean(), hasKey: fc.boolean() });
  const steps: fc.Arbitrary<Step>[] = [fc.record({ kind: one('write', 'hook') }), send, send, ...(depth > 0 ? [block(depth - 1)] : [])];
  return fc.record({ kind: one('block'), steps: fc.array(fc.oneof(...steps), { minLength: 1, maxLength: 4 }), fails: fc.boolean() });
}

/** The ways to open a transaction that sends can follow. */
export function followedWays({ library }: World): Begin[] {
  const { transactions, transactional, isByHand, isByHandUnseen } = library.ordinary;
  return [transactions, transactional ?? []].flat().filter((begin) => !(isByHandUnseen === true && isByHand?.(begin) === true));
}

class Program {
  readonly hooksRun: string[] = [];
  private readonly hooksEnded: Promise<unknown>[] = [];
  private count = 0;

  constructor(
    private readonly world: World,
    private readonly service: Service,
    readonly name: string,
  ) {}

  /** @returns the effects that must exist */
  async run(body: Block, begin: Begin): Promise<string[]> {
    // A method that joins another has no savepoint.
    const hasSavepoints = begin !== this.world.library.ordinary.transactional;
    const first: Begin = (work) => begin((run, nested) => work(run, hasSavepoints ? nested : undefined));
    const effects = await this.block({ ...body, steps: [{ kind: 'write' }, ...body.steps] }, first);
    await Promise.all(this.hooksEnded);
    const last = this.idOf('keyed');
    await this.send(last, true);
    return [...effects, last];
  }

  private async block({ steps, fails }: Block, begin: Begin): Promise<string[]> {
    const effects: string[] = [];
    const work: Parameters<Begin>[0] = async (run, nested) => {
      for (const step of steps) {
        // An `await` would give a send that is not awaited the time to finish.
        if (step.kind === 'send' && !step.isAwaited) void this.send(this.record(effects, step.hasKey ? 'keyed' : 'message'), step.hasKey);
        else if (step.kind === 'write') await run(insert(this.record(effects, 'row')));
        else await this.step(step, effects, nested);
      }
      if (fails) throw new PlannedError();
    };
    try {
      await begin(work);
      return effects;
    } catch (error) {
      if (error instanceof PlannedError) return [];
      throw error;
    }
  }

  private async step(step: Step, effects: string[], nested: Begin | undefined): Promise<unknown> {
    if (step.kind === 'send') return this.send(this.record(effects, step.hasKey ? 'keyed' : 'message'), step.hasKey);
    if (step.kind === 'block') return nested && effects.push(...(await this.block(step, nested)));
    const [id, ended] = [this.record(effects, 'hook'), signal()];
    this.hooksEnded.push(ended.fired);
    await this.service.database.afterCommit(() => this.hooksRun.push(id));
    return this.service.database.afterCompletion(() => ended.fire());
  }

  private idOf(kind: string): string {
    return `${this.name}/${kind}${(this.count += 1)}`;
  }

  private record(effects: string[], kind: string): string {
    const id = this.idOf(kind);
    effects.push(id);
    return id;
  }

  private send(id: string, hasKey: boolean): Promise<unknown> {
    return this.service.template.send(this.world.topic, id, hasKey ? { shardingKey: this.name } : {});
  }
}

/** @returns the violations */
export async function searchApplicationTransactions(world: World, seed: number): Promise<string[]> {
  await world.execute('DELETE FROM writes');
  const service = await world.start();
  const ways = followedWays(world);
  const cases = (await fc.sample<Block>(block(2), { seed, numRuns: PROGRAMS, plugins: [fc.unbiased()] })).map((body, at) => ({
    body,
    begin: ways[at % ways.length] as Begin,
    program: new Program(world, service, String(at)),
    expected: [''],
  }));
  const waiting = [...cases];
  const work = async () => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift())
      next.expected = await next.program.run(next.body, next.begin);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  await service.outboxSent();
  const rows = (await select<{ id: string }>(world.library, 'SELECT id FROM writes')).map(({ id }) => id);
  const stored = [...rows, ...(await world.published<string>())];
  const describe = (ids: readonly string[]) => `${[...ids].sort().join()} in the order ${ids.filter((id) => id.includes('keyed')).join()}`;
  const violations = cases.flatMap(({ body, program: { name, hooksRun }, expected }) => {
    const found = describe([...stored, ...hooksRun].filter((id) => id.startsWith(`${name}/`)));
    return found === describe(expected) ? [] : [`expected ${describe(expected)}, but found ${found}: ${JSON.stringify(body)}`];
  });
  return [...violations, ...service.warnings];
}
