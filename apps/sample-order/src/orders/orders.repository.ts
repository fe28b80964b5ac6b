import { Injectable } from '@nestjs/common';
import { and, asc, eq, inArray, isNull, or } from 'drizzle-orm';
import { Database } from '../database/database.js';
import { orderHistory, orders } from '../database/schema.js';
import type { NewOrder, Order, OrderStatus, Shipping } from './order.js';

const orderColumns = {
  id: orders.id,
  customer: orders.customer,
  sku: orders.sku,
  quantity: orders.quantity,
  status: orders.status,
  shipping: orders.shipping,
  createdAt: orders.createdAt,
};

/** Each method joins the transaction that is open around its call, if there is one. */
@Injectable()
export class OrdersRepository {
  constructor(protected readonly database: Database) {}

  /** @throws Error if another order has this key */
  async insert(order: NewOrder, idempotencyKey: string): Promise<void> {
    await this.database.queries.insert(orders).values({ ...order, idempotencyKey });
  }

  async findById(id: string): Promise<Order | undefined> {
    const [order] = await this.database.queries.select(orderColumns).from(orders).where(eq(orders.id, id));
    return order;
  }

  async findByKey(idempotencyKey: string): Promise<Order | undefined> {
    const [order] = await this.database.queries.select(orderColumns).from(orders).where(eq(orders.idempotencyKey, idempotencyKey));
    return order;
  }

  /** @returns false, without a change, if the order has none of the statuses in `from` */
  async changeStatus(id: string, from: OrderStatus[], to: OrderStatus): Promise<boolean> {
    const isExpected = and(eq(orders.id, id), inArray(orders.status, from));
    const changed = await this.database.queries.update(orders).set({ status: to }).where(isExpected).returning({ id: orders.id });
    return changed.length > 0;
  }

  /** The same claimant may claim an order again, as it does after a crash. @returns false if the order is not paid, or has another claimant */
  async claim(id: string, claimant: string): Promise<boolean> {
    const isFree = and(eq(orders.id, id), eq(orders.status, 'PAID'), or(isNull(orders.claimedBy), eq(orders.claimedBy, claimant)));
    const claimed = await this.database.queries.update(orders).set({ claimedBy: claimant }).where(isFree).returning({ id: orders.id });
    return claimed.length > 0;
  }

  async release(id: string, claimant: string): Promise<void> {
    const isOwn = and(eq(orders.id, id), eq(orders.claimedBy, claimant));
    await this.database.queries.update(orders).set({ claimedBy: null }).where(isOwn);
  }

  async claimantOf(id: string): Promise<string | undefined> {
    const [order] = await this.database.queries.select({ claimedBy: orders.claimedBy }).from(orders).where(eq(orders.id, id));
    return order?.claimedBy ?? undefined;
  }

  /** Also releases the claim of the shipment. */
  async recordShipping(id: string, shipping: Shipping): Promise<void> {
    await this.database.queries.update(orders).set({ shipping, claimedBy: null }).where(eq(orders.id, id));
  }

  /** Does nothing if the order already has this event. */
  async addToHistory(orderId: string, event: string): Promise<void> {
    await this.database.queries.insert(orderHistory).values({ orderId, event }).onConflictDoNothing();
  }

  async history(orderId: string): Promise<string[]> {
    const rows = await this.database.queries
      .select()
      .from(orderHistory)
      .where(eq(orderHistory.orderId, orderId))
      .orderBy(asc(orderHistory.position));
    return rows.map(({ event }) => event);
  }
}
