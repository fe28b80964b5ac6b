import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** Starts a Redis server that writes no files. @returns a function that stops it */
export async function startRedis(port: number): Promise<() => Promise<void>> {
  const server = spawn('redis-server', ['--port', String(port), '--bind', '127.0.0.1', '--save', '']);
  await new Promise<void>((resolve, reject) => {
    server.stdout.on('data', (text: Buffer) => text.includes('Ready to accept connections') && resolve());
    server.once('error', () => reject(new Error('Redis is not installed (Debian: apt-get install redis-server)')));
    server.once('exit', (code) => reject(new Error(`Redis ended with ${code}`)));
  });
  const ended = once(server, 'exit');
  return async () => {
    server.kill();
    await ended;
  };
}
