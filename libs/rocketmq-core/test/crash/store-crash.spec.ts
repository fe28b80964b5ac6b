import { Apart, APART_TIMEOUT_MS, isLong, report } from '../kit/apart.js';
import { flushes } from './crash-runs.js';
import type { Flush } from './store-script.js';
import type { tasks } from './tasks.js';

const LENGTH_MAX = isLong ? 5 : 3;
/** Each planted fault must be found within this many crashes. A search takes a few seconds. */
const CANARY_CRASHES_MAX = 2500;

const apart = new Apart<typeof tasks>('test/crash/tasks.js');
beforeAll(() => apart.prepare());
afterAll(() => apart.dispose());

describe('a power cut at every operation', () => {
  const cutScripts = (flush: Flush) => apart.run('cutScripts', { flush, lengthMax: LENGTH_MAX, isShared: !isLong });
  const runs = new Map<Flush, ReturnType<typeof cutScripts>>();

  // Runs in parallel, because each task occupies a processor.
  beforeAll(async () => {
    for (const flush of flushes) runs.set(flush, cutScripts(flush));
    await Promise.allSettled(runs.values());
  }, APART_TIMEOUT_MS);

  it.each(flushes)('loses nothing acknowledged and invents nothing (%s)', async (flush) => {
    const { scripts = 0, crashes = 0, disks } = (await runs.get(flush)) ?? {};
    report(`${flush}: ${scripts} scripts of up to ${LENGTH_MAX} steps, ${crashes} crashes, ${disks} different disks`);
    expect(scripts).toBeGreaterThan(isLong ? 19_000 : 400);
    expect(crashes).toBeGreaterThan(isLong ? 1_000_000 : 20_000);
  });
});

describe('the harness itself', () => {
  it.each([
    ['a disk that does not sync', /lost|holes/],
    ['a folder that is not synced', /lost/],
    ['an answer that comes before the sync has ended', /lost|holes/],
    ['a flushed position that moves although the sync has failed', /lost|holes|a later one existed/],
    ['a file of a queue that is skipped', /has no message|no entry|follows the end/],
    ['a tail that is not erased', /came back|twice|out of order|never sent|the message/],
  ] as const)('finds %s', async (name, expected) => {
    const { complaint, crashes, tookMs } = await apart.run('canary', { name });
    report(`${name}: found after ${crashes} crashes in ${tookMs} ms`);
    expect(complaint).toMatch(expected);
    expect(crashes).toBeLessThanOrEqual(CANARY_CRASHES_MAX);
  });
});
