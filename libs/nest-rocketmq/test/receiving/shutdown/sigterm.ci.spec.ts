import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { sampleOf, sizes } from '../../../../rocketmq-core/test/kit/sizes.js';
import { Arrivals, Cluster } from '../../kit/listening.js';
import { compileNest } from '../../kit/compiled-nest.js';
import { itOnPosix } from '../../../../rocketmq-core/test/kit/conditions.js';

/** Longer than any test here waits. */
const NEVER_MS = 3_600_000;

interface ChildOptions {
  readonly form: string;
  readonly topic: string;
  readonly handlers: 'quick' | 'told' | 'endless';
  readonly drainTimeoutMs?: number;
}

describe('an application that gets SIGTERM', () => {
  let folder: string;
  let program: string | undefined;
  let cluster: Cluster;
  const children: ChildProcessWithoutNullStreams[] = [];

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'sigterm-'));
    [cluster, [program]] = await Promise.all([Cluster.start(), compileNest(folder, ['test/receiving/shutdown/listening-child'])]);
  });
  afterAll(async () => {
    for (const child of children) child.kill('SIGKILL');
    await cluster.stop();
    await rm(folder, { recursive: true, force: true });
  });

  function start({ form, topic, handlers, drainTimeoutMs = NEVER_MS }: ChildOptions) {
    const args = [program ?? '', form, cluster.embedded.namesrvAddr, topic, handlers, String(drainTimeoutMs)];
    const child = spawn(process.execPath, args, { stdio: 'pipe' });
    children.push(child);
    child.stderr.pipe(process.stderr);
    const lines = new Arrivals<string>();
    createInterface({ input: child.stdout }).on('line', (line) => lines.add(line));
    const exited = once(child, 'close');
    const end = () => {
      child.kill('SIGTERM');
      return exited;
    };
    return { child, lines, exited, end };
  }

  const waiting = async (topic: string) => (await cluster.beside.start()).admin().groups.lag(topic, topic);
  const bySignal = [null, 'SIGTERM'];

  describe.each(sampleOf(['context', 'hybrid', 'microservice'], sizes.applicationFormsOneIn))('as %s', (form) => {
    itOnPosix('ends its running handler, commits, and exits by the signal; the next process goes on behind it', async () => {
      const topic = `sigterm-${form}`;
      await cluster.createTopic(topic, 1);
      await cluster.send(topic, ['1']);
      const first = start({ form, topic, handlers: 'told' });
      await first.lines.atLeast(1);
      first.child.kill('SIGTERM');
      expect(await first.lines.atLeast(2)).toEqual(['handling 1', 'draining']);
      await cluster.send(topic, ['2']);
      first.child.stdin.write('end\n');
      expect(await first.exited).toEqual(bySignal);
      expect(first.lines.items).toEqual(['handling 1', 'draining', 'handled 1', 'destroyed']);
      expect(await waiting(topic)).toBe(1);

      const next = start({ form, topic, handlers: 'quick' });
      expect(await next.lines.atLeast(2)).toEqual(['handling 2', 'handled 2']);
      expect(await next.end()).toEqual(bySignal);
      expect(next.lines.items).toEqual(['handling 2', 'handled 2', 'draining', 'destroyed']);
      expect(await waiting(topic)).toBe(0);
    });

    itOnPosix('tells a handler that outlives the drain to stop; its message is delivered again to the next process', async () => {
      const topic = `outlived-${form}`;
      await cluster.createTopic(topic, 1);
      await cluster.send(topic, ['1']);
      const first = start({ form, topic, handlers: 'endless', drainTimeoutMs: 50 });
      await first.lines.atLeast(1);
      expect(await first.end()).toEqual(bySignal);
      // The child runs in real time, where so short a drain may also end before its first rebalance does. That is a warning.
      const lines = first.lines.items.filter((line) => !line.includes('a shutdown step did not complete'));
      expect(lines).toEqual(['handling 1', 'draining', 'aborted 1', 'destroyed']);
      expect(await waiting(topic)).toBe(1);

      const next = start({ form, topic, handlers: 'quick' });
      expect(await next.lines.atLeast(2)).toEqual(['handling 1', 'handled 1']);
      expect(await next.end()).toEqual(bySignal);
      expect(await waiting(topic)).toBe(0);
    });
  });
});
