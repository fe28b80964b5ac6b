import { spawn } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';

/** Runs a shell command without colours. @returns its exit code (null after a signal), both outputs as one text, and the seconds it took */
export function run(command, onText = () => undefined) {
  const began = performance.now();
  return new Promise((resolve) => {
    const child = spawn(command, { shell: true, stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, FORCE_COLOR: '0' } });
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

/** Runs a command in a POSIX shell, and adds `cpuSeconds` to its result. That is the time of all the processes whose end was awaited. */
export async function runTimed(command, timesFile, onText) {
  writeFileSync(timesFile, '');
  const result = await run(`${command}\ncode=$?; times >${timesFile}; exit $code`, onText);
  const times = [...readFileSync(timesFile, 'utf8').matchAll(/(\d+)m\s*([\d.]+)/g)];
  rmSync(timesFile);
  return { ...result, cpuSeconds: times.reduce((sum, [, minutes, seconds]) => sum + 60 * minutes + Number(seconds), 0) };
}
