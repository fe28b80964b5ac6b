import { type SeedPlan, seedsOf } from '../kit/seeds.js';
import type { FaultName } from './faults.js';
import { canFind, plantedFaults, type PlantedFault } from './planted-faults.js';
import { Simulation, type RunResult } from './simulation.js';

const repeatLine = (seed: number) => `SEED=${seed} npm run jest -- --selectProjects searches -t 'keeps its promises' -- simulation.spec`;
const FAILURES_MAX = 10;
const STACK_FRAMES = 20;

async function run(seed: number, trace?: (line: string) => void): Promise<RunResult> {
  // Most errors are expected ones, such as timeouts, and their stacks are costly. A traced run has stacks.
  Error.stackTraceLimit = trace === undefined ? 0 : STACK_FRAMES;
  // An exception or an unhandled rejection in the product ends this process.
  const nameSeed = () => process.stderr.write(`${repeatLine(seed)}\n`);
  process.once('uncaughtExceptionMonitor', nameSeed);
  const result = await new Simulation(seed, trace).run();
  process.off('uncaughtExceptionMonitor', nameSeed);
  // The simulation never returns to the event loop, where this process learns that its parent has ended.
  await new Promise((resolve) => setImmediate(resolve));
  return result;
}

/**
 * Tries the seed that is written down, and then those from 1 on.
 * @returns a seed that fails with the fault, and what the same seed gives without it
 */
async function find(fault: PlantedFault, known: number | undefined, seedsMax: number) {
  const restore = plantedFaults[fault]();
  let seed = known ?? 1;
  let { violation } = await run(seed);
  for (let next = 1, tried = 0; violation === undefined && tried < seedsMax; next += 1) {
    if (!canFind(next, fault)) continue;
    tried += 1;
    seed = next;
    ({ violation } = await run(seed));
  }
  restore();
  return violation === undefined ? undefined : { seed, violation, isSoundWithout: (await run(seed)).violation === undefined };
}

export type PlantedSeeds = Partial<Record<PlantedFault, number>>;
export type Findings = Partial<Record<PlantedFault, Awaited<ReturnType<typeof find>>>>;

export const tasks = {
  /** A single seed prints its course. */
  async seeds(search: SeedPlan, progress: (line: string) => void) {
    const total = { failures: [] as string[], acknowledged: 0, masters: 0, faults: {} as Partial<Record<FaultName, number>> };
    const isSingle = search.fixed.length === 1 && search.budgetMs === 0;
    for (const seed of seedsOf(search)) {
      if (total.failures.length === FAILURES_MAX) break;
      const { violation, acknowledged, masters, faults } = await run(seed, isSingle ? progress : undefined);
      if (violation !== undefined) total.failures.push(`${violation}\n${repeatLine(seed)}`);
      total.acknowledged += acknowledged;
      total.masters += masters;
      for (const name of faults) total.faults[name] = (total.faults[name] ?? 0) + 1;
    }
    return total;
  },

  async fingerprints(seeds: readonly number[]): Promise<string[]> {
    const fingerprints: string[] = [];
    for (const seed of seeds) fingerprints.push((await run(seed)).fingerprint);
    return fingerprints;
  },

  /** Plants one fault after the other. They share a process, because its first seeds run unoptimized and cost several times as much. */
  async find({ planted, known, seedsMax }: { planted: PlantedFault[]; known: PlantedSeeds; seedsMax: number }): Promise<Findings> {
    const findings: Findings = {};
    for (const fault of planted) findings[fault] = await find(fault, known[fault], seedsMax);
    return findings;
  },
};
