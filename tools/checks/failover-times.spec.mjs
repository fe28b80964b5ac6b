import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const times = (count, ...slow) => [...slow, ...Array(count - slow.length).fill(900)];

describe('the check of fail-over times', () => {
  let folder;
  beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'rocketmq-times-'))));
  afterEach(() => rmSync(folder, { recursive: true }));

  it.each([
    ['accepts twice the goals', [], [times(6, 10_000), times(4, 16_000)], 0, 'slowest of 4 is 16000 ms'],
    ['refuses a slow kill', [], [times(6, 10_001), times(4)], 1, 'limit 10000 ms: missed'],
    ['refuses a slow freeze', [], [times(6), times(4, 16_001)], 1, 'limit 16000 ms: missed'],
    ['refuses a run without freezes', [], [times(10), []], 1, 'not measured'],
    ['refuses a missing file', [], undefined, 1, '0 of 10 times'],
    ['accepts one slow time in a hundred of the long set', ['--long'], [times(100, 60_000), times(100)], 0, 'p99 of 100 is 900 ms'],
    ['refuses two', ['--long'], [times(100, 5001, 5001), times(100)], 1, 'limit 5000 ms: missed'],
    ['refuses a short run as the long set', ['--long'], [times(6), times(4)], 1, '10 of 100 times'],
  ])('%s', (_, flags, measured, status, line) => {
    const file = join(folder, 'times.json');
    if (measured) writeFileSync(file, JSON.stringify({ 'kill master': measured[0], 'freeze master': measured[1] }));
    const script = join(import.meta.dirname, 'failover-times.mjs');
    const ended = spawnSync(process.execPath, [script, ...flags, file], { encoding: 'utf8' });
    expect(ended).toMatchObject({ status, stdout: expect.stringContaining(line) });
  });
});
