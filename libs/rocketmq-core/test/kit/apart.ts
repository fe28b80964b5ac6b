import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compileCore } from './compiled-core.js';

/** Prints the figures of a run. */
export function report(text: string): void {
  process.stderr.write(`${text}\n`);
}

// A run creates and drops a store every few milliseconds. With V8's default heap sizes, garbage collection takes a fifth of the time.
const HEAP = ['--min-semi-space-size=32', '--initial-old-space-size=256'];
// A quick search ends before most of V8's optimizations pay. Later versions of V8 have a cheaper first optimizer, and other flags.
const OPTIMIZER =
  (process.env.TEST_SIZE ?? 'quick') === 'quick' && process.versions.v8.startsWith('11.') ? ['--interrupt-budget=2000000'] : [];

type TaskTable = Record<string, (argument: never, progress: (line: string) => void) => Promise<unknown>>;

/**
 * Runs tasks in separate processes. In the virtual machine of a test runner, with proxied globals and instrumented code, a run of thousands
 * of stores takes several times as long.
 */
export class Apart<T extends TaskTable> {
  private folder = '';
  private readonly children = new Set<ChildProcess>();

  /** @param module path of a module of this package, below `test/`, that exports `tasks` */
  constructor(private readonly module: string) {}

  async prepare(): Promise<void> {
    this.folder = await mkdtemp(join(tmpdir(), 'rocketmq-apart-'));
    await compileCore(this.folder, ['testing', 'test/kit', 'test/crash', 'test/damage', 'test/simulation', 'test/listeners']);
  }

  /** Kills the tasks that are still running, for example after one of several has failed. */
  async dispose(): Promise<void> {
    for (const child of this.children) child.kill('SIGKILL');
    await rm(this.folder, { recursive: true, force: true });
  }

  /** @returns the result of the task; rejects with its error */
  async run<N extends keyof T & string>(name: N, argument: Parameters<T[N]>[0]): Promise<Awaited<ReturnType<T[N]>>> {
    const program = join(import.meta.dirname, 'apart-child.mjs');
    const args = [...HEAP, ...OPTIMIZER, program, join(this.folder, this.module), name, JSON.stringify(argument)];
    const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'pipe'] });
    this.children.add(child);
    let result = '';
    let lines = '';
    child.stdout.on('data', (chunk: Buffer) => (result += chunk.toString()));
    child.stderr.on('data', (chunk: Buffer) => {
      lines += chunk.toString();
      process.stderr.write(chunk);
    });
    try {
      const [code] = (await once(child, 'close')) as [number | null];
      if (code !== 0) throw new Error(`${name} ended with ${code}: ${lines}`);
    } finally {
      child.kill('SIGKILL');
      this.children.delete(child);
    }
    return JSON.parse(result) as Awaited<ReturnType<T[N]>>;
  }
}
