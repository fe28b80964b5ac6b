import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import pg from 'pg';

const dist = join(import.meta.dirname, '../../dist');

async function ordersUrl(input: Readable): Promise<string> {
  for await (const line of createInterface({ input })) {
    const url = /accepting orders at (\S+)/.exec(line)?.[1];
    if (url !== undefined) return url;
  }
  throw new Error('the service ended before it accepted orders');
}

/** Runs the unchanged service in another process, and kills it after the provider has made the refund but before the broker knows that. */
export async function refundAndKill(orderId: string, servers: { NAMESRV_ADDR: string; DATABASE_URL: string }): Promise<void> {
  const database = new pg.Client({ connectionString: servers.DATABASE_URL });
  await database.connect();
  const env = { PATH: process.env.PATH, HTTP_PORT: '0', ...servers };
  const service = spawn(process.execPath, ['src/main.js'], { cwd: dist, env, stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(service, 'exit');
  try {
    const url = await ordersUrl(service.stdout);
    // The lock holds the refund back until the process is frozen, so the process never sees the result.
    await database.query('BEGIN; LOCK provider_refunds');
    fetch(`${url}/${orderId}/refund`, { method: 'POST' }).catch(() => undefined);
    while ((await database.query(`SELECT FROM pg_locks WHERE relation = 'provider_refunds'::regclass AND NOT granted`)).rowCount === 0);
    service.kill('SIGSTOP');
    await database.query('COMMIT');
    while ((await database.query('SELECT FROM provider_refunds WHERE order_id = $1', [orderId])).rowCount === 0);
  } finally {
    service.kill('SIGKILL');
    await Promise.all([exited, database.end()]);
  }
}
