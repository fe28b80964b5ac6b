import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { rate, serverTable } from '../../bench/kit/figures.mjs';
import { ranged } from '../../bench/kit/report.mjs';
import { commandOf, save } from '../../bench/results/save.mjs';
import { workloadReport } from '../../bench/servers/workloads.mjs';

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

  it('begins each committed section and a new one with the version, the date and the command', () => {
    save('New', '# Title\n\nHardware.', folder);
    const sections = read('results.md').split(/^## /m).slice(1);
    for (const section of sections) expect(section).toMatch(/^.+\n\nVersion [\d.]+, [\d-]{10}, `(node|npm) /);
  });

  it('records the options of a command, except those that name a folder or a section', () => {
    const args = ['--save', '--other', '/some/clone', '--only', 'ours', '--data=/some/disk', '--node-args=--a --b', '--save', 'servers'];
    expect(commandOf({ execArgv: ['--expose-gc'], argv: ['node', resolve('bench/servers/run.mjs'), ...args] })).toBe(
      "node --expose-gc bench/servers/run.mjs --only ours '--node-args=--a --b'",
    );
  });

  it('prints a median with its confidence interval, and not with the range of the rounds', () => {
    expect(ranged([1, ...Array(20).fill(2), 9])).toBe('2.00 (2.00–2.00)');
    expect(ranged([1, 2, 9])).toBe('2.00 (1.00–9.00)');
    expect(ranged([2])).toBe('2.00');
  });

  it('prints the sends and the idle memory among the workloads, but saves them only with the servers', () => {
    const turns = { ours: [{ count: 1000, seconds: 1, serverUs: 5000, all: 100 }] };
    const report = workloadReport({ sends: turns, query: turns, starts: turns }, { rounds: 2, fewRounds: 2, warmUpTurns: 1 }, 'Hardware');
    expect(report).toMatch(/Sends of 1 KiB[^]*Resident MiB idle/);
    save('workloads', report, folder);
    const [saved] = /^## Workloads[^#]*/m.exec(read('results.md'));
    expect(saved.match(/(?<=^\| )[^|-][^|]*(?= \|)/gm)).toEqual(['Queries by key, per second', '… server CPU µs for each']);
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
