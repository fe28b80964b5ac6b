import { defineTopics } from 'nest-rocketmq';
import { z } from 'zod';

const orderPlaced = z.object({ orderId: z.string(), customer: z.string(), sku: z.string(), quantity: z.number().int() });
const orderChanged = z.object({ orderId: z.string(), event: z.enum(['confirmed', 'paid', 'cancelled']) });
const orderReference = z.object({ orderId: z.string() });

export type OrderPlaced = z.infer<typeof orderPlaced>;
export type OrderChanged = z.infer<typeof orderChanged>;
export type OrderReference = z.infer<typeof orderReference>;

/**
 * All messages of this service. Senders and listeners share these definitions, so the compiler checks the payloads on both sides. At run time the schemas
 * validate them: an invalid message is not sent, and one that arrives becomes a dead letter.
 */
export const topics = defineTopics({
  /** A new order. Sent in a transaction with the order itself. */
  placed: { topic: 'orders', tag: 'placed', payload: orderPlaced },
  /** A delayed message that arrives when the payment is due. */
  paymentDue: { topic: 'orders', tag: 'payment-due', payload: orderReference },
  /** Changes of an order. The order id is the sharding key, so listeners get the changes of one order in sequence. */
  changed: { topic: 'order-events', payload: orderChanged },
  /** A paid order for the carrier. */
  shipment: { topic: 'shipments', payload: orderReference },
});
