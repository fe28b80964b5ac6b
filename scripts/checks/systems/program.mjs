import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** Only ends a check that hangs. An install under Wine takes minutes. */
const PATIENCE_MS = 1_200_000;

/** Polls until `find` returns something truthy. */
export async function until(what, find) {
  for (const began = Date.now(); Date.now() - began < PATIENCE_MS; await sleep(100)) {
    const found = await find();
    if (found) return found;
  }
  throw new Error(`timed out waiting for ${what}`);
}

/** Starts a program. Its output goes to a file in `folder`, because Node under Wine cannot write to a Unix pipe. */
export function startProgram(folder, [command, ...args], options = {}) {
  const log = join(folder, `${randomUUID()}.log`);
  const file = openSync(log, 'a');
  const child = spawn(command, args, { ...options, stdio: ['ignore', file, file] });
  closeSync(file);
  const output = () => readFileSync(log, 'utf8');
  const printed = (pattern) =>
    until(pattern, () => {
      const match = pattern.exec(output());
      if (match === null && (child.exitCode ?? child.signalCode) !== null) throw new Error(`${command} ended early:\n${output()}`);
      return match;
    });
  return { child, output, printed, exited: once(child, 'exit').then(([code]) => code) };
}
