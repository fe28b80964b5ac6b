import { jest } from '@jest/globals';
import type { INestApplication } from '@nestjs/common';
import { type ClusterPlan, clusterPlan, RocketMQConnection, RocketMQListenerRegistry } from 'nest-rocketmq';
import { randomUUID } from 'node:crypto';
import { eventually } from '../../../../libs/rocketmq-core/testing/eventually.js';
import { Carrier } from '../../src/orders/carrier.js';
import { OrdersService } from '../../src/orders/orders.service.js';
import { PointsService } from '../../src/points/points.service.js';
import { RefundsService } from '../../src/refunds/refunds.service.js';
import { createApp } from '../order-service.js';
import { createTestDatabase } from '../test-database.js';

const NO_PERMISSION = 16;
const isRefusal = (error: unknown) => (error as { readonly responseCode?: number } | undefined)?.responseCode === NO_PERMISSION;

/** The plan of the service, made without a cluster, and a folder for its data. */
export async function plannedShop(): Promise<{ readonly plan: ClusterPlan; readonly dataDir: string }> {
  const { env } = await createTestDatabase();
  const app = await createApp(env);
  const plan = clusterPlan(app);
  await app.close();
  return { plan, dataDir: env.DATA_DIR };
}

/** Uses every topic and listener of the service. @returns `refused` as soon as the cluster denies it a permission */
export async function shopDay(env: Record<string, string>): Promise<'works' | 'refused'> {
  const app = await createApp({ ...env, PAYMENT_TIMEOUT_S: '1' });
  try {
    await twoOrders(await app.init());
    return 'works';
  } catch (error) {
    if (isRefusal(error)) return 'refused';
    throw error;
  } finally {
    await app.close();
  }
}

/** One order is never paid. The other is paid, refused by the carrier and refunded. */
async function twoOrders(app: INestApplication): Promise<void> {
  let refusal: Error | undefined;
  const reported: string[] = [];
  app.get(RocketMQConnection).observers.add({
    sent: ({ errors }) => void (refusal ??= errors.find(isRefusal)),
    ended: ({ context, fate }) => {
      if (context.getGroup() === 'order-shipping-refused' && fate === 'consumed') reported.push(...context.getKeys());
    },
  });
  jest.spyOn(app.get(Carrier), 'ship').mockResolvedValue('refused');
  const [orders, registry] = [app.get(OrdersService), app.get(RocketMQListenerRegistry)];
  const order = { customer: randomUUID(), sku: 'book', quantity: 1 };
  // The time for the payment begins with the confirmation.
  await registry.stop('order-confirmation');
  const [unpaid, paid] = [await orders.place(order, randomUUID()), await orders.place(order, randomUUID())];
  await orders.pay(paid.id);
  await registry.start('order-confirmation');
  const observe = async () => ({
    histories: [await orders.history(unpaid.id), await orders.history(paid.id)],
    points: await app.get(PointsService).balance(order.customer),
    isReported: reported.includes(paid.id),
  });
  const expected = JSON.stringify({
    histories: [
      ['confirmed', 'cancelled'],
      ['confirmed', 'paid'],
    ],
    points: 10,
    isReported: true,
  });
  await eventually(expected, observe, (seen) => refusal !== undefined || JSON.stringify(seen) === expected);
  if (refusal !== undefined) throw refusal;
  await app.get(RefundsService).refund(paid.id);
  await eventually(
    'the refund',
    () => orders.history(paid.id),
    (events) => events.includes('refunded'),
  );
}
