import { messageOf } from '../../src/base/index.js';
import type { MessageStore } from '../../src/store/index.js';
import { crashPolicies, MemoryFileSystem, type CrashPolicy, type DiskOperation } from '../../testing/memory-file-system.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { flushes, verifyImage } from './crash-runs.js';
import { newHistory, SMALL, StoreDriver, type Flush, type History, type Step } from './store-script.js';

/**
 * About 2 000 messages. Some of them expire, their topic is deleted once, the store is restarted, offsets are saved, and several files of
 * each kind are created.
 */
const LONG_SCRIPT = [...'AMMSMMFDMXMSMMRBMMFMMSMMOMMAMMSMMFMMBMMRMMSMMFMMMMSMMOMMMMFMM'] as Step[];

const codes = ['EIO', 'ENOSPC', 'SHORT', 'EMFILE'] as const;

interface PlannedFault {
  readonly flush: Flush;
  readonly code: (typeof codes)[number];
  /** Number of the operation that fails. `SHORT` affects the next write from there on, `EMFILE` the next time a file or folder is opened. */
  readonly position: number;
  /** Whether all later operations fail too. */
  readonly isPersistent: boolean;
  /** Crash policy at the end. `everything` is a kill. */
  readonly policies: readonly CrashPolicy[];
}

/** @returns the number of operations in the script without a fault, and the last position at which each fault can still occur */
export async function operationsOf(flush: Flush) {
  const files = new MemoryFileSystem();
  const last = { EIO: 0, ENOSPC: 0, SHORT: 0, EMFILE: 0 };
  files.fault = ({ index, kind }) => {
    last.EIO = last.ENOSPC = index;
    if (kind === 'write') last.SHORT = index;
    return undefined;
  };
  files.openFault = () => void (last.EMFILE = files.operationCount);
  const history = newHistory();
  await new StoreDriver(files, { flush, sizes: SMALL }, history).run(LONG_SCRIPT);
  const refused = history.sent.filter(({ acknowledged }) => !acknowledged);
  if (refused.length > 0) throw new Error(`${refused.length} messages were refused although nothing failed`);
  return { operations: files.operationCount, messages: history.sent.length, last };
}

const kinds = codes.flatMap((code) => [false, true].map((isPersistent) => ({ code, isPersistent })));

/** Positions spread over the whole script. The kinds of fault take turns, so that eight faults have them all. */
export async function someFaults(count: number, random: SeededRandom): Promise<PlannedFault[]> {
  const plans: PlannedFault[] = [];
  const firstKind = random.below(kinds.length);
  for (const [at, flush] of flushes.entries()) {
    const { operations, last } = await operationsOf(flush);
    for (let i = at; i < count; i += flushes.length) {
      const kind = kinds[(firstKind + plans.length) % kinds.length] ?? { code: 'EIO', isPersistent: false };
      const position = Math.min(Math.floor(((i + random.below(1000) / 1000) * operations) / count), last[kind.code]);
      const policies = [random.below(3) === 0 ? 'everything' : (crashPolicies[random.below(crashPolicies.length)] ?? 'nothing')];
      plans.push({ flush, position, policies, ...kind });
    }
  }
  return plans;
}

/**
 * Runs the script with the fault. No acknowledged message may be lost, no refused message may count as stored, and a failed sync must stop
 * the store permanently.
 * @returns whether the fault occurred
 */
export async function failInLongScript(plan: PlannedFault): Promise<boolean> {
  const { flush, code, position, isPersistent, policies } = plan;
  const what = `${flush} ${code} at operation ${position}${isPersistent ? ' and ever after' : ''}`;
  const setup = { flush, sizes: SMALL };
  const files = new MemoryFileSystem();
  const history = newHistory();
  const watch = new Watch(history);
  let isOver = false;
  const take = (isDue: boolean): string | undefined => {
    if (isOver || !isDue) return undefined;
    isOver = !isPersistent;
    watch.hasFailed = true;
    return code;
  };
  if (code === 'EMFILE') files.openFault = () => take(files.operationCount >= position);
  else {
    files.fault = (operation) => {
      const fault = take(operation.index >= position && (code !== 'SHORT' || operation.kind === 'write'));
      if (fault !== undefined) watch.failed(operation);
      return fault;
    };
  }
  try {
    await new StoreDriver(files, setup, history).run(LONG_SCRIPT, { afterStep: (store) => watch.look(store) });
  } catch (error) {
    throw new Error(`${what}: ${messageOf(error)}`, { cause: error });
  }
  files.fault = files.openFault = undefined;
  for (const policy of policies) {
    const ending = policy === 'everything' ? 'kill' : 'power cut';
    const disk = files.crash(policy, new SeededRandom(position + 1));
    await verifyImage({ disk, history, ending, what: `${what}, ${policy}` }, setup);
  }
  return watch.hasFailed;
}

/** Checks the store after each step: rule 4, and whether its counters match the acknowledged messages. */
class Watch {
  hasFailed = false;
  private hasSyncFailed = false;
  private store: MessageStore | undefined;
  private mustHaveFailed: string | undefined;
  private before = 0;
  /** Number of messages acknowledged when the store failed. */
  private atFailure: number | undefined;

  constructor(private readonly history: History) {}

  failed({ kind, path }: DiskOperation): void {
    this.hasSyncFailed ||= kind === 'sync' || kind === 'sync-folder';
    if (kind === 'sync' && /\/(commitlog|consumequeue|checkpoint)/.test(path)) this.mustHaveFailed ??= `${kind} of ${path}`;
  }

  look(store: MessageStore): void {
    const acknowledged = this.history.sent.filter((sent) => sent.acknowledged).length;
    // A new store has verified what the disk has.
    if (store !== this.store) {
      this.mustHaveFailed = undefined;
      this.atFailure = undefined;
      this.before = this.store === undefined ? 0 : acknowledged;
      this.store = store;
    }
    this.checkCount(store, acknowledged - this.before);
    const { kind } = store.status;
    if (kind === 'failed' && !this.hasSyncFailed) throw new Error('the store has failed although no sync has');
    if (this.mustHaveFailed !== undefined && kind === 'running') throw new Error(`the store runs after a failed ${this.mustHaveFailed}`);
    if (this.atFailure !== undefined && (kind === 'running' || acknowledged > this.atFailure)) {
      throw new Error(`the store had failed, now it is ${kind} and has acknowledged ${acknowledged} instead of ${this.atFailure} messages`);
    }
    if (kind === 'failed') this.atFailure ??= acknowledged;
  }

  /** Messages answered with "flush timeout" are counted once they are durable. */
  private checkCount(store: MessageStore, acknowledged: number): void {
    const { putTimes } = store.figures();
    const late = this.history.sent.filter((sent) => sent.isLate).length;
    if (putTimes < acknowledged || putTimes > acknowledged + late) {
      throw new Error(`${putTimes} messages counted as stored, ${acknowledged} acknowledged`);
    }
  }
}
