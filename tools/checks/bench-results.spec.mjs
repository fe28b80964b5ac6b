import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rate, serverTable } from '../../bench/kit/figures.mjs';
import { save } from '../../bench/results.mjs';

describe('saving a benchmark', () => {
  let folder;
  const read = (name, from = folder) => readFileSync(join(from, name), 'utf8').replaceAll(/ +/g, ' ');

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'bench-results-'));
    cpSync('bench/results.md', join(folder, 'results.md'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it('adds a new section, and arrives at the committed summary and chart', () => {
    save('New', '# Title\n\nMethod.', folder);
    expect(read('results.md').split('\n## New\n')).toEqual([read('results.md', 'bench'), expect.stringContaining('Method.')]);
    expect(read('results.svg')).toBe(read('results.svg', 'bench'));
    expect(read('results.svg').match(/is better/g)).toHaveLength(12);
  });

  it('compares single listeners with graphile-worker, and batches with the faster setup of pg-boss', () => {
    const report = `# Chains

Method.

| | Chains/s at full load |
| - | - |
| ours | 400 (390–410) |
| graphile-worker | 300 |
| ours, batch listeners | 800 |
| pg-boss | 900 |
| pg-boss without NOTIFY | 1,100 |`;
    save('chain', report, folder);
    expect(read('results.md')).toContain('single listeners](#chains-of-transactions) | 400 | 300 (graphile-worker) |');
    expect(read('results.md')).toContain('batch listeners](#chains-of-transactions) | 800 | 1,100 (pg-boss) |');
  });

  function saveTurns(secondsByName) {
    const turns = Object.entries(secondsByName).map(([name, all]) => [name, all.map((seconds) => ({ count: 6000, seconds }))]);
    const row = ['messages a second', Object.fromEntries(turns), rate, { apache: { least: 1 } }];
    return save('gRPC', `# gRPC\n\nMethod.\n\n${serverTable({ ours: 'ours', apache: 'Apache 5.5.1' }, [row])}`, folder);
  }

  it('divides sums, and does not widen the interval of a ratio when the machine slows down for all contestants', () => {
    saveTurns({ ours: [2, 4], apache: [1, 2] });
    expect(read('results.md')).toContain('| 2,000 (1,500–3,000) | 4,000 (3,000–6,000) | 0.50 (0.50–0.50) |\n');
    expect(read('results.md')).toContain('| [gRPC: messages/s](#grpc) | 2,000 | 4,000 (Apache 5.5.1) |');
  });

  it('gives a ratio that varies an interval, which narrows with the number of rounds', () => {
    saveTurns({ ours: [2, 2], apache: [1, 2] });
    expect(read('results.md')).toContain('| 0.75 (0.50–1.00) |\n');
    saveTurns({ ours: Array(100).fill(2), apache: Array(50).fill([1, 2]).flat() });
    expect(read('results.md')).toContain('| 0.75 (0.70–0.80) |\n');
  });

  it('replaces a section without goals and other builds, and updates summary and chart', () => {
    const report = `# gRPC

Starts in 24 ms (goal 100).

| | Apache 5.5.1 | other build | ours | goal |
| - | - | - | - | - |
| messages a second | 3,000 (1–2) | 7 | 1,000 ✗ | ≥ 1 |
| ours to the other build | 1 | 2 | 3 | |`;
    save('gRPC', report, folder);
    const page = read('results.md');
    expect(page).toContain('| messages a second | 3,000 (1–2) | 1,000 |\n');
    expect(page).toContain('| [gRPC: messages/s](#grpc) | 1,000 | 3,000 (Apache 5.5.1) |');
    expect(page).not.toMatch(/goal|other build|✗|gRPC: server CPU/);
    expect(read('results.svg')).toMatch(/width="70".*\n.*>1,000 .*\n.*width="210".*\n.*>3,000 /);
  });
});
