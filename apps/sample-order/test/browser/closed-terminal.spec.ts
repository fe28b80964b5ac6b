// This spec needs no browser, but it needs the build that this step has.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { createTestDatabase } from '../test-database.js';

it('shuts down cleanly when its terminal is closed', async () => {
  const { env, remove } = await createTestDatabase();
  const ports = { HTTP_PORT: '0', NAMESRV_PORT: '0', BROKER_PORT: '0', GRPC_PORT: '0' };
  const shop = spawn(process.execPath, ['demo/main.js'], { cwd: join(import.meta.dirname, '../../dist'), env: { ...env, ...ports } });
  const exited = once(shop, 'exit');
  // The broker removes this file when it has closed its store.
  const isStoreOpen = () => existsSync(join(env.DATA_DIR, 'rocketmq/store/abort'));
  try {
    for await (const line of createInterface({ input: shop.stdout })) if (line === 'Place an order:') break;
    expect(isStoreOpen()).toBe(true);
    for (const stream of [shop.stdout, shop.stderr]) stream.destroy();
    shop.kill('SIGHUP');
    expect([await exited, isStoreOpen()]).toEqual([[null, 'SIGHUP'], false]);
  } finally {
    shop.kill('SIGKILL');
    await exited;
    await remove();
  }
});
