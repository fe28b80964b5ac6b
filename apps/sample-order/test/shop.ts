import { jest } from '@jest/globals';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ShopModule } from '../demo/shop.module.js';
import { startService } from '../demo/start-service.js';
import type { OrderService } from './order-service.js';
import { createTestDatabase } from './test-database.js';

/** What `npm start` of the repository runs, on free ports and with its data in a temporary folder. */
export interface Shop extends OrderService {
  readonly folder: string;
  /** @param keepData whether to keep the folder for a later start */
  stop(keepData?: boolean): Promise<void>;
}

/** Runs `start` with these settings. Empty ones keep the servers of a `.env` file or of the shell out of the tests. */
export async function withSettings<T>(env: Record<string, string>, start: () => Promise<T>): Promise<T> {
  const empty = ['HTTP_HOST', 'NAMESRV_ADDR', 'DATABASE_URL', 'REDIS_URL', 'ROCKETMQ_TLS_CA'].map((name) => [name, ''] as const);
  const ports = { HTTP_PORT: '0', NAMESRV_PORT: '0', BROKER_PORT: '0', GRPC_PORT: '0' };
  const replaced = jest.replaceProperty(process, 'env', { ...process.env, ...Object.fromEntries(empty), ...ports, ...env });
  try {
    return await start();
  } finally {
    replaced.restore();
  }
}

async function newFolder({ DATABASE_URL }: Record<string, string>): Promise<string> {
  return DATABASE_URL === undefined ? (await createTestDatabase()).env.DATA_DIR : mkdtemp(join(tmpdir(), 'sample-order-'));
}

export async function startShop(env: Record<string, string> = {}): Promise<Shop> {
  const folder = env.DATA_DIR ?? (await newFolder(env));
  const app = await withSettings({ ...env, DATA_DIR: folder }, async () =>
    startService(await ShopModule.register(), { logger: ['error'] }),
  );
  let closed: Promise<void> | undefined;
  const stop = async (keepData = false) => {
    await (closed ??= app.close());
    if (!keepData) await rm(folder, { recursive: true, force: true });
  };
  return { app, folder, stop };
}
