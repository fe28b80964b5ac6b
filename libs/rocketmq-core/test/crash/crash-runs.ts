import { messageOf } from '../../src/base/index.js';
import type { MessageStore } from '../../src/store/index.js';
import { crashPolicies, MemoryFileSystem, type DiskOperation } from '../../testing/memory-file-system.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import type { Image, KnownDisks, KnownImage } from './known-disks.js';
import {
  checkFound,
  consumeAll,
  copyOf,
  isOfOffset,
  newHistory,
  settle,
  steps,
  StoreDriver,
  verifyAfterCrash,
  type Ending,
  type Flush,
  type History,
  type Setup,
  type Step,
} from './store-script.js';

export const flushes: readonly Flush[] = ['SYNC_FLUSH', 'ASYNC_FLUSH'];
export type MakeDisk = () => MemoryFileSystem;
type Fault = NonNullable<MemoryFileSystem['fault']>;

/** Many runs only wait for turns of the event loop. */
const AT_A_TIME = 8;

/** Runs several items in parallel, because they share the turns they wait for. After a failure no further item starts. */
export async function severalAtATime<T>(items: IterableIterator<T>, work: (item: T) => Promise<void>): Promise<void> {
  let hasFailed = false;
  const workOn = async (): Promise<void> => {
    for (let next = items.next(); next.done !== true && !hasFailed; next = items.next()) await work(next.value);
  };
  const fail = (error: unknown): never => {
    hasFailed = true;
    throw error;
  };
  await Promise.all(Array.from({ length: AT_A_TIME }, () => workOn().catch(fail)));
}

export function scriptsUpTo(length: number): Step[][] {
  if (length === 0) return [[]];
  const shorter = scriptsUpTo(length - 1);
  const longest = shorter
    .filter((script) => script.length === length - 1)
    .flatMap((script) => steps.map((step): Step[] => [...script, step]));
  return [...shorter, ...longest];
}

interface Run {
  readonly files: MemoryFileSystem;
  readonly history: History;
  /** Number of disk operations in the script. */
  readonly operations: number;
}

/** Runs the script on a new disk with a fault. */
async function runOn(files: MemoryFileSystem, script: readonly Step[], flush: Flush, fault: Fault): Promise<Run> {
  const history = newHistory();
  files.fault = fault;
  await new StoreDriver(files, { flush }, history).run(script);
  files.fault = undefined;
  return { files, history, operations: files.operationCount };
}

async function verifyEveryEnding({ files, history }: Run, setup: Setup, seed: number, what: string): Promise<void> {
  for (const policy of crashPolicies) {
    const ending: Ending = policy === 'everything' ? 'kill' : 'power cut';
    const disk = files.crash(policy, new SeededRandom(seed));
    await verifyImage({ disk, history, ending, what: `${setup.flush} ${what}, ${policy}` }, setup);
  }
}

/**
 * Cuts the power before every operation of the last step and of the shutdown, with every crash policy. Shorter scripts cover the earlier
 * steps. One run is enough, because each cut is made on a copy of the disk. Identical copies are verified once.
 * @param known disks of earlier scripts; also defines how the store flushes
 * @returns the number of different crashes
 */
export async function cutEverywhere(
  script: readonly Step[],
  known: KnownDisks,
  makeDisk: MakeDisk = () => new MemoryFileSystem(),
): Promise<number> {
  const { flush } = known;
  const files = makeDisk();
  const history = newHistory();
  const images = new Map<string, KnownImage>();
  let from = script.length === 0 ? 0 : Infinity;
  const takeImages = (operation: number): void => {
    if (operation < from) return;
    const historyThen = copyOf(history);
    const historyText = JSON.stringify(history);
    for (const [policyIndex, policy] of crashPolicies.entries()) {
      const disk = files.picture(policy, new SeededRandom(operation * crashPolicies.length + policyIndex + 1));
      const ending: Ending = policy === 'everything' ? 'kill' : 'power cut';
      const digest = disk.digest((path) => !isOfOffset(path));
      const key = `${digest} ${disk.digest(isOfOffset)} ${ending} ${historyText}`;
      if (images.has(key)) continue;
      const what = `${flush} ${script.join('')} cut before operation ${operation}, ${policy}`;
      images.set(key, { disk, digest, history: historyThen, ending, what });
    }
  };
  files.fault = ({ index }) => void takeImages(index);
  const onStep = (index: number): void => void (index === script.length - 1 && (from = files.operationCount));
  const driver = new StoreDriver(files, { flush }, history);
  await driver.run(script, { onStep, onEnd: consumeAll });
  if (driver.refusal !== undefined) throw new Error(`${flush} ${script.join('')}: ${messageOf(driver.refusal)}`, { cause: driver.refusal });
  takeImages(files.operationCount);
  await severalAtATime(images.values(), (image) => known.verify(image));
  return images.size;
}

export async function verifyImage({ disk, history, ending, what }: Image, setup: Setup): Promise<void> {
  await verifyAfterCrash(disk, setup, ending, history).catch((error: unknown) => {
    throw new Error(`${what}: ${messageOf(error)}`, { cause: error });
  });
}

interface Failing {
  readonly code: string;
  readonly isDue: (operation: DiskOperation, n: number) => boolean;
  /** The operations `first`, `first + step` and so on fail. Default: all. */
  readonly first?: number;
  readonly step?: number;
}

/** Makes the operations of the script fail in turn, once or from then on. @returns the number of operations */
export async function failEverywhere(
  script: readonly Step[],
  flush: Flush,
  { code, isDue, first = 0, step = 1 }: Failing,
  makeDisk: MakeDisk = () => new MemoryFileSystem(),
): Promise<number> {
  for (let n = first; ; n += step) {
    const run = await runOn(makeDisk(), script, flush, (operation) => (isDue(operation, n) ? code : undefined));
    await verifyEveryEnding(run, { flush }, n + 1, `${script.join('')} with ${code} at operation ${n}`);
    if (run.operations <= n) return run.operations;
  }
}

export interface Living {
  readonly makeDisk?: MakeDisk;
  /** Steps that the scripts consist of. */
  readonly pool?: readonly Step[];
}

const LIVES = 6;
/** Most short scripts need more operations than the first limit, and some more than the second. */
const CUT_BEFORE = [40, 40, 120];

/**
 * Runs one store through several scripts, kills and power failures, some of them during recovery.
 * @returns how often it was stopped in the middle
 */
export async function liveThrough(seed: number, { makeDisk = () => new MemoryFileSystem(), pool = [...steps, 'E'] }: Living = {}) {
  const random = new SeededRandom(seed);
  const flush = flushes[random.below(2)] ?? 'SYNC_FLUSH';
  const history = newHistory();
  let files = makeDisk();
  let ending: Ending = 'kill';
  let crashes = 0;
  for (let life = 1; life <= LIVES; life += 1) {
    const isLast = life === LIVES;
    const script = isLast ? [] : Array.from({ length: 1 + random.below(6) }, () => pool[random.below(pool.length)] ?? 'A');
    const cut = isLast ? Infinity : random.below(CUT_BEFORE[random.below(CUT_BEFORE.length)] ?? 1);
    const disk = files;
    disk.fault = ({ index }) => void (index === cut && disk.halt());
    const onOpen = async (store: MessageStore) => {
      const found = await consumeAll(store).catch((error: unknown) => {
        if (disk.isHalted) return undefined;
        throw error;
      });
      if (found === undefined) return;
      checkFound(found, flush, ending, history);
      settle(history, found);
      ending = 'kill';
    };
    await new StoreDriver(disk, { flush }, history).run(script, { onOpen });
    disk.fault = undefined;
    if (disk.isHalted) crashes += 1;
    const policy = crashPolicies[random.below(crashPolicies.length)] ?? 'nothing';
    if (policy === 'everything') files = disk.restart();
    else {
      files = disk.crash(policy, random);
      ending = 'power cut';
    }
  }
  return crashes;
}
