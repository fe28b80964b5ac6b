import { spawn } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';

/**
 * Runs a shell command without colours.
 * @param signal kills the command and the processes that it has started
 * @returns its exit code (null after a signal), both outputs as one text, and the seconds it took
 */
export function run(command, onText = () => undefined, signal = undefined) {
  const began = performance.now();
  return new Promise((resolve) => {
    const child = spawn(command, {
      shell: true,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, FORCE_COLOR: '0' },
      detached: signal !== undefined,
    });
    const kill = () => process.kill(-child.pid, 'SIGKILL');
    signal?.addEventListener('abort', kill);
    child.on('exit', () => signal?.removeEventListener('abort', kill));
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      const decoder = new StringDecoder('utf8');
      stream.on('data', (chunk) => {
        const text = decoder.write(chunk);
        onText(text);
        output += text;
      });
    }
    child.on('close', (code) => resolve({ code, output, seconds: (performance.now() - began) / 1000 }));
  });
}

// Jest closes each run with "Tests: 1 failed, 2 passed, 3 total"; a step without that line counts as one test.
export function testCountsOf({ code, output }) {
  const lines = [...output.matchAll(/^Tests:\s+(.*)$/gm)].map(([, line]) => line);
  if (lines.length === 0) return { passed: code === 0 ? 1 : 0, failed: code === 0 ? 0 : 1 };
  const sumOf = (word) => lines.reduce((sum, line) => sum + Number(new RegExp(`(\\d+) ${word}`).exec(line)?.[1] ?? 0), 0);
  const failed = sumOf('failed');
  return { passed: sumOf('passed'), failed: code !== 0 && failed === 0 ? 1 : failed };
}

const FAILURE_LINES_MAX = 30;

/** The start of each failure that Jest has reported, and the commands that repeat them. Hosts of CI often keep only the end of a long output. */
export function failuresOf({ output }) {
  const reports = output.match(/^ {2}● (?!Console$).*(\n( {4}.*)?$)*|^To repeat: .*/gm) ?? [];
  return reports.map((report) => report.trim().split(/\n+/).slice(0, FAILURE_LINES_MAX).join('\n'));
}

/** Runs a command in a POSIX shell, and adds `cpuSeconds` to its result. That is the time of all the processes whose end was awaited. */
export async function runTimed(command, timesFile, onText) {
  writeFileSync(timesFile, '');
  const result = await run(`${command}\ncode=$?; times >${timesFile}; exit $code`, onText);
  const times = [...readFileSync(timesFile, 'utf8').matchAll(/(\d+)m\s*([\d.]+)/g)];
  rmSync(timesFile);
  return { ...result, cpuSeconds: times.reduce((sum, [, minutes, seconds]) => sum + 60 * minutes + Number(seconds), 0) };
}
