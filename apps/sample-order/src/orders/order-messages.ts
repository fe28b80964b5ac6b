import { defineTopics } from 'nest-rocketmq';
import { z } from 'zod';

const orderPlaced = z.object({ orderId: z.string(), customer: z.string(), sku: z.string(), quantity: z.number().int() });
const orderChanged = z.object({ orderId: z.string(), event: z.enum(['confirmed', 'paid', 'cancelled', 'refunded']) });
const orderReference = z.object({ orderId: z.string() });

export type OrderPlaced = z.infer<typeof orderPlaced>;
export type OrderChanged = z.infer<typeof orderChanged>;
export type OrderReference = z.infer<typeof orderReference>;

/**
 * All messages of this service. Senders and listeners share these definitions, so the compiler checks the payloads on both sides. At run time the schemas
 * validate them: an invalid message is not sent, and one that arrives becomes a dead letter.
 *
 * A hosted cluster takes only one type of message in each topic. With `type`, a send of another kind does not compile.
 */
export const topics = defineTopics({
  /** A new order. The outbox sends it when the order has been stored. */
  placed: { topic: 'new-orders', tag: 'placed', type: 'normal', payload: orderPlaced },
  /** A delayed message that arrives when the payment is due. */
  paymentDue: { topic: 'order-reminders', tag: 'payment-due', type: 'delay', payload: orderReference },
  /** Changes of an order. The order id is the sharding key, so listeners get the changes of one order in sequence. */
  changed: { topic: 'order-events', type: 'fifo', payload: orderChanged },
  /** A paid order for the carrier. */
  shipment: { topic: 'shipments', type: 'normal', payload: orderReference },
  /** A transactional message, which listeners receive only if the payment provider has made the refund. */
  refunded: { topic: 'refunds', type: 'transaction', payload: orderReference },
});
