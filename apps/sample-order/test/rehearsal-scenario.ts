import type { INestApplicationContext } from '@nestjs/common';
import type { RehearsalTools } from 'nest-rocketmq/testing';
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { Carrier } from '../src/orders/carrier.js';
import { OrdersService } from '../src/orders/orders.service.js';
import { PointsService } from '../src/points/points.service.js';
import { RefundsService } from '../src/refunds/refunds.service.js';

type Shop = INestApplicationContext;

/** Start the service with these settings. The scenario moves the clock of the broker past this time. */
export const scenarioSettings = { PAYMENT_TIMEOUT_S: '20' };

/** A call may be repeated after a failure, so the carrier does not count its calls. It records those that should never be made. */
function watchCarrier(shop: Shop): string[] {
  const mistakes: string[] = [];
  const running = new Set<string>();
  shop.get(Carrier).ship = async (orderId) => {
    if (running.has(orderId)) mistakes.push('two calls at once for one order');
    running.add(orderId);
    // A rehearsal can hold or fail this query, which makes the carrier slow or unavailable.
    const { status, shipping } = await shop
      .get(OrdersService)
      .find(orderId)
      .finally(() => running.delete(orderId));
    if (status !== 'PAID' || shipping === 'SHIPPED') mistakes.push(`a call for an order that is ${status} and ${shipping}`);
    return 'accepted';
  };
  return mistakes;
}

/** What the service knows about an order, and what it has told other services. */
async function outcomeOf(shop: Shop, { testing }: RehearsalTools, id: string) {
  const sent = async (topic: string) => (await testing.published(topic)).filter(({ keys }) => keys.includes(id));
  const orders = shop.get(OrdersService);
  const { status, shipping } = await orders.find(id);
  return {
    status,
    shipping,
    history: await orders.history(id),
    events: (await sent('order-events')).map(({ payload }) => (payload as { event: string }).event),
    reminders: (await sent('order-reminders')).length,
    shipments: (await sent('shipments')).length,
  };
}

/** A new customer places two orders, which both get a payment reminder. One is paid at once, shipped and refunded, and the other is cancelled. */
export function paidAndUnpaid() {
  let [customer, unpaid, paid] = ['', '', ''];
  let carrierMistakes: string[] = [];
  let pointsBeforeRefund = 0;
  return {
    broker: { hosted: true },
    act: async (shop: Shop, { testing, settle }: RehearsalTools) => {
      const orders = shop.get(OrdersService);
      carrierMistakes = watchCarrier(shop);
      customer = randomUUID();
      unpaid = (await orders.place({ customer, sku: 'book', quantity: 1 }, randomUUID())).id;
      paid = (await orders.place({ customer, sku: 'book', quantity: 2 }, randomUUID())).id;
      // No `settle` comes before the payment, so that it can overtake the confirmation.
      await orders.pay(paid);
      await settle();
      await testing.advance((Number(scenarioSettings.PAYMENT_TIMEOUT_S) + 2) * 1000);
      for (const id of [unpaid, paid]) await testing.waitFor('order-reminders', ({ keys }) => keys.includes(id), { timeoutMs: 30_000 });
      await settle();
      pointsBeforeRefund = await shop.get(PointsService).balance(customer);
      await shop.get(RefundsService).refund(paid);
      await testing.waitFor('refunds');
      await settle();
      await assert.rejects(orders.pay(unpaid), /cancelled/, 'the late payment was accepted');
    },
    observe: async (shop: Shop, tools: RehearsalTools) => ({
      unpaid: await outcomeOf(shop, tools, unpaid),
      paid: await outcomeOf(shop, tools, paid),
      points: [pointsBeforeRefund, await shop.get(PointsService).balance(customer)],
      carrierMistakes,
    }),
  };
}

const cancelled = ['confirmed', 'cancelled'];
const refunded = ['confirmed', 'paid', 'refunded'];

export const expectedResult = {
  unpaid: { status: 'CANCELLED', shipping: null, history: cancelled, events: cancelled, reminders: 1, shipments: 0 },
  paid: {
    status: 'REFUNDED',
    shipping: 'SHIPPED',
    history: refunded.toSpliced(2, 0, 'shipped'),
    events: refunded,
    reminders: 1,
    shipments: 1,
  },
  points: [20, 0],
  carrierMistakes: [],
};
