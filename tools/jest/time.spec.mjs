import { AsyncLocalStorage } from 'node:async_hooks';
import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as realDelay } from 'node:timers/promises';
import { itWith } from '../../libs/rocketmq-core/test/kit/conditions.js';

const delay = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

describe('the time of a test', () => {
  it('runs timers in their order, each at its time', async () => {
    const startMs = Date.now();
    const fired = [];
    await Promise.all([3000, 1000, 2000].map((ms) => delay(ms).then(() => fired.push(Math.floor((Date.now() - startMs) / 10) * 10))));
    expect(fired).toEqual([1000, 2000, 3000]);
  });

  it('does not count a stall of the process', async () => {
    const startMs = performance.now();
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    await new Promise(setImmediate);
    await new Promise(setImmediate);
    expect(performance.now() - startMs).toBeLessThan(30);
  });

  itWith('mkfifo')('stands still while a file operation is pending', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'jest-time-'));
    const pipe = join(folder, 'pipe');
    execFileSync('mkfifo', [pipe]);
    // The reader waits in the thread pool until the pipe has a writer.
    const reader = open(pipe, constants.O_RDONLY);
    await new Promise(setImmediate);
    const startMs = Date.now();
    await realDelay(50);
    const passedMs = Date.now() - startMs;
    closeSync(openSync(pipe, constants.O_WRONLY));
    await (await reader).close();
    rmSync(folder, { recursive: true });
    expect(passedMs).toBe(0);
  });

  it('calls a timer in the context of the code that set it', async () => {
    const storage = new AsyncLocalStorage();
    const seen = new Promise((resolve) => storage.run('mine', () => setTimeout(() => resolve(storage.getStore()), 5)));
    expect(await seen).toBe('mine');
  });
});
