import { SeededRandom } from '../../testing/seeded-random.js';
import { type SeedPlan, seedsOf } from '../kit/seeds.js';
import { planOf } from './plan.js';
import { type PlantedFault, plantedFaults } from './planted-faults.js';
import { type RunResult, Scenario } from './scenario.js';

const repeatLine = (seed: number) =>
  `SEED=${seed} npm run jest -- --selectProjects searches -t 'keep their promises' -- listeners/listeners`;
const FAILURES_MAX = 10;
const STACK_FRAMES = 20;

async function run(seed: number, trace?: (line: string) => void): Promise<RunResult> {
  // Most errors are expected ones, and their stacks are costly.
  Error.stackTraceLimit = trace === undefined ? 0 : STACK_FRAMES;
  // An exception or an unhandled rejection in the product ends this process.
  const nameSeed = () => process.stderr.write(`${repeatLine(seed)}\n`);
  process.once('uncaughtExceptionMonitor', nameSeed);
  const result = await new Scenario(seed, trace).run();
  process.off('uncaughtExceptionMonitor', nameSeed);
  // A run never returns to the event loop, where this process learns that its parent has ended.
  await new Promise((resolve) => setImmediate(resolve));
  return result;
}

/** Tries the known seed, and then the suitable ones from 1 on. @returns the first that shows the fault, and passes without it */
async function find(fault: PlantedFault, known: number, seedsMax: number) {
  const { plant, canShow, finding } = plantedFaults[fault];
  for (const seed of [known, ...Array.from({ length: seedsMax }, (_, at) => at + 1)]) {
    if (!canShow(planOf(seed, new SeededRandom(seed)))) continue;
    const undo = plant();
    const { violation = '' } = await run(seed).finally(undo);
    if (finding.test(violation) && (await run(seed)).violation === undefined) return { seed, violation };
  }
  return undefined;
}

export const tasks = {
  /** A single seed prints its course. */
  async seeds(search: SeedPlan, progress: (line: string) => void) {
    const failures: string[] = [];
    const covered = new Set<string>();
    const isSingle = search.fixed.length === 1 && search.budgetMs === 0;
    for (const seed of seedsOf(search)) {
      if (failures.length === FAILURES_MAX) break;
      const { violation, plan } = await run(seed, isSingle ? progress : undefined);
      if (violation !== undefined) failures.push(`${violation}\n${repeatLine(seed)}`);
      for (const name of [plan.old.mode, ...plan.events, ...(plan.replacement === undefined ? [] : [plan.replacement])]) covered.add(name);
    }
    return { failures, covered: [...covered] };
  },

  async fingerprints(seeds: readonly number[]): Promise<string[]> {
    const fingerprints: string[] = [];
    for (const seed of seeds) fingerprints.push((await run(seed)).fingerprint);
    return fingerprints;
  },

  /** The faults share a process, because its first seeds run unoptimized and cost several times as much. */
  async find({ known, seedsMax }: { known: [PlantedFault, number][]; seedsMax: number }) {
    const findings: Partial<Record<PlantedFault, Awaited<ReturnType<typeof find>>>> = {};
    for (const [fault, seed] of known) findings[fault] = await find(fault, seed, seedsMax);
    return findings;
  },
};
