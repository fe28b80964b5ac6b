import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';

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
