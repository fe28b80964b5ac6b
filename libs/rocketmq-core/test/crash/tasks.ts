import { messageOf } from '../../src/base/index.js';
import type { DiskOperation } from '../../testing/memory-file-system.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { type SeedPlan, seedsOf } from '../kit/seeds.js';
import { canaries } from './canaries.js';
import { cutEverywhere, failEverywhere, flushes, liveThrough, scriptsUpTo, severalAtATime } from './crash-runs.js';
import { KnownDisks } from './known-disks.js';
import { failInLongScript, operationsOf, someFaults } from './long-script.js';
import { type Flush, type Step, steps } from './store-script.js';

type Progress = (line: string) => void;

/** One case in `oneIn`, chosen by the seed. */
interface Sample {
  readonly oneIn: number;
  readonly seed: number;
}

/** Reports the number of crashes per second. */
class Rate {
  private readonly startedMs = performance.now();

  of(crashes: number): string {
    return `${crashes} crashes, ${Math.round((crashes / (performance.now() - this.startedMs)) * 1000)} a second`;
  }
}

/** Runs between two progress lines. */
const RUNS_PER_LINE = 1000;

/** Tasks that the specs run in a separate process. Arguments and results are JSON. */
export const tasks = {
  /**
   * Runs every script up to a length, with a power cut at every operation.
   * @param oneIn the share of the longest scripts that runs. The seed chooses them, and other ones for each flush mode
   * @param longer each of its seeds adds a script with one more step
   */
  async cutScripts(
    { flush, lengthMax, oneIn, seed, longer }: Sample & { flush: Flush; lengthMax: number; longer: SeedPlan },
    progress: Progress,
  ) {
    const shift = seed + flushes.indexOf(flush);
    // Scripts are numbered by their steps, so a fixed stride could always choose the same last step.
    const isChosen = (number: number) => (number + new SeededRandom(Math.floor(number / oneIn)).below(oneIn) + shift) % oneIn === 0;
    const scripts = scriptsUpTo(lengthMax).filter((script, number) => script.length < lengthMax || isChosen(number));
    const known = new KnownDisks(flush);
    const rate = new Rate();
    let crashes = 0;
    for (const [number, script] of scripts.entries()) {
      crashes += await cutEverywhere(script, known);
      if ((number + 1) % RUNS_PER_LINE === 0) {
        progress(`${flush}: ${number + 1} of ${scripts.length} scripts, ${rate.of(crashes)}, ${known.size} disks`);
      }
    }
    for (const own of seedsOf(longer)) {
      const random = new SeededRandom(own);
      const script = Array.from({ length: lengthMax + 1 }, () => steps[random.below(steps.length)] as Step);
      crashes += await cutEverywhere(script, known);
    }
    return { scripts: scripts.length, crashes, disks: known.size };
  },

  /** Runs with the seeds from 1 on until the number of crashes is reached, and then with those of the plan. */
  async live({ crashesMin, plan }: { crashesMin: number; plan: SeedPlan }, progress: Progress) {
    const rate = new Rate();
    let crashes = 0;
    let lived = 0;
    function* seeds() {
      for (let seed = 1; crashes < crashesMin; seed += 1) yield seed;
      yield* seedsOf(plan);
    }
    await severalAtATime(seeds(), async (seed) => {
      const more = await liveThrough(seed).catch((error: unknown) => {
        throw new Error(`seed ${seed}: ${messageOf(error)}`, { cause: error });
      });
      crashes += more;
      lived += 1;
      if (lived % (10 * RUNS_PER_LINE) === 0) progress(rate.of(crashes));
    });
    return { crashes, seeds: lived };
  },

  /** Runs short scripts in which one operation after the other fails. @returns the number of operations for each script and error */
  async failEverywhere({ flush, scripts, oneIn, seed }: Sample & { flush: Flush; scripts: readonly string[] }) {
    const once = ({ index }: DiskOperation, n: number) => index === n;
    const fromThenOn = ({ index }: DiskOperation, n: number) => index >= n;
    const counts: number[] = [];
    for (const script of scripts) {
      for (const code of ['EIO', 'ENOSPC']) {
        for (const isDue of [once, fromThenOn]) {
          const first = (seed + counts.length) % oneIn;
          counts.push(await failEverywhere([...script] as Step[], flush, { code, isDue, first, step: oneIn }));
        }
      }
    }
    return counts;
  },

  /** Runs a script of 2 000 messages once for each of `count` faults of each seed. */
  async failInLongScript({ count, search }: { count: number; search: SeedPlan }) {
    const { messages, operations } = await operationsOf('SYNC_FLUSH');
    let [seeds, runs, due] = [0, 0, 0];
    for (const seed of seedsOf(search)) {
      seeds += 1;
      for (const plan of await someFaults(count, new SeededRandom(seed))) {
        runs += 1;
        if (await failInLongScript(plan)) due += 1;
      }
    }
    return { seeds, runs, due, messages, operations };
  },

  /** @returns the problem found, undefined when there is none, and the number of crashes and time it took */
  async canary({ name }: { name: keyof typeof canaries }) {
    const tally = { crashes: 0 };
    const startedMs = performance.now();
    const complaint = await canaries[name](tally).then(() => undefined, messageOf);
    return { complaint, crashes: tally.crashes, tookMs: Math.round(performance.now() - startedMs) };
  },
};
