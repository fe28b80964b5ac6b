import type { INestApplication } from '@nestjs/common';
import { RocketMQConnection, type DeliveryReport } from 'nest-rocketmq';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startService } from '../src/bootstrap.js';
import { readSettings } from '../src/settings.js';
import { copyEmptyDatabase } from './empty-database.js';

/** The order service on free ports, with its data in a temporary folder. */
export interface OrderService {
  readonly app: INestApplication;
  readonly folder: string;
  /** @param keepData whether to keep the folder for a later start */
  stop(keepData?: boolean): Promise<void>;
}

export async function startOrderService(env: Record<string, string> = {}, folder?: string): Promise<OrderService> {
  const dataDir = folder ?? (await mkdtemp(join(tmpdir(), 'sample-order-')));
  const settings = readSettings({ HTTP_PORT: '0', NAMESRV_PORT: '0', BROKER_PORT: '0', GRPC_PORT: '0', DATA_DIR: dataDir, ...env });
  const database = join(dataDir, 'orders');
  if (settings.DATABASE_URL === undefined && !existsSync(database)) await copyEmptyDatabase(database);
  const app = await startService(settings, ['error']);
  let closed: Promise<void> | undefined;
  const stop = async (keepData = false) => {
    await (closed ??= app.close());
    if (!keepData) await rm(dataDir, { recursive: true, force: true });
  };
  return { app, folder: dataDir, stop };
}

/** Resolves when the next call of a listener of the group has ended. */
export function nextDelivery({ app }: OrderService, group: string): Promise<DeliveryReport> {
  return new Promise((resolve) => {
    const remove = app.get(RocketMQConnection).observers.add({
      ended: (report) => {
        if (report.context.getGroup() !== group) return;
        remove();
        resolve(report);
      },
    });
  });
}
