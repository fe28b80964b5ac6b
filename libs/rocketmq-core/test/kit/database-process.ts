import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { promisify } from 'node:util';

/** Installs a server that Debian lacks. With the lock, a second worker waits for the first. @returns the folder of its programs */
export async function installedServer(name: 'postgres' | 'mysql' | 'mongodb', version: string | undefined): Promise<string> {
  await mkdir('.cache', { recursive: true });
  const install = [process.execPath, 'tools/versions/install-server.mjs', name, ...(version === undefined ? [] : [version])];
  return (await promisify(execFile)('flock', [`.cache/${name}.lock`, ...install])).stdout.trim();
}

/** Starts a server, and resolves when it has written `readyText` to its log. */
export function launchServer(
  command: [string, string[]],
  cwd: string,
  readyText: string,
  log: 'stdout' | 'stderr' = 'stderr',
): Promise<ChildProcess> {
  const server = spawn(...command, { stdio: log === 'stdout' ? ['ignore', 'pipe', 'ignore'] : ['ignore', 'ignore', 'pipe'], cwd });
  let output = '';
  return new Promise((resolve, reject) => {
    server[log]?.on('data', (text: Buffer) => {
      output = output.slice(-2000) + text.toString();
      if (output.includes(readyText)) resolve(server);
    });
    server.once('error', reject);
    server.once('exit', (code) => reject(new Error(`the database server ended with ${code}: ${output}`)));
  });
}

export async function endServer(server: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  const ended = once(server, 'exit');
  if (server.kill(signal)) await ended;
}
