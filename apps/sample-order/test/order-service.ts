import type { DynamicModule, INestApplication } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { RocketMQConnection, type DeliveryReport } from 'nest-rocketmq';
import { RocketMQTestingModule, type RocketMQTesting } from 'nest-rocketmq/testing';
import { AppModule } from '../src/app.module.js';
import { readSettings, settings } from '../src/settings.js';
import { createTestDatabase } from './test-database.js';

export interface OrderService {
  readonly app: INestApplication;
  /** Closes the application and removes its database. */
  stop(): Promise<void>;
}

/** Creates the application with exactly these settings, whatever the shell or a `.env` file contains. */
export async function createApp(env: Record<string, string>, ...modules: DynamicModule[]): Promise<INestApplication> {
  const builder = Test.createTestingModule({ imports: [AppModule, ...modules] });
  const module = await builder.overrideProvider(settings.KEY).useValue(readSettings(env)).compile();
  return module.createNestApplication();
}

/** Starts the service on a free port, with the test broker and an empty database. */
export async function startOrderService(testing: RocketMQTesting, env: Record<string, string> = {}): Promise<OrderService> {
  const database = await createTestDatabase();
  const app = await createApp({ ...database.env, ...env }, RocketMQTestingModule.override({ testing }));
  await app.listen(0, '127.0.0.1');
  return { app, stop: () => app.close().finally(database.remove) };
}

/** Resolves when the next call of a listener of the group has ended, optionally for one order. */
export function nextDelivery({ app }: OrderService, group: string, orderId?: string): Promise<DeliveryReport> {
  return new Promise((resolve) => {
    const remove = app.get(RocketMQConnection).observers.add({
      ended: (report) => {
        if (report.context.getGroup() !== group || (orderId !== undefined && !report.context.getKeys().includes(orderId))) return;
        remove();
        resolve(report);
      },
    });
  });
}
