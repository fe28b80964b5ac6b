import { ConflictException, Inject, Injectable, NotFoundException } from '@nestjs/common';
import { and, asc, eq, inArray, sql } from 'drizzle-orm';
import { RocketMQOutbox, RocketMQTemplate } from 'nest-rocketmq';
import { drizzleQueries, type PgQueries } from 'nest-rocketmq/outbox-postgres';
import { randomUUID } from 'node:crypto';
import { Database, type Queries } from '../database/database.js';
import { orderHistory, orders, placements, processedMessages } from '../database/schema.js';
import { topics, type OrderChanged, type OrderPlaced } from './order-messages.js';
import type { OrderRequest } from './order-request.js';

type OrderRow = typeof orders.$inferSelect;

/** The consumer group whose messages `confirm` records as processed. */
export const CONFIRMATION_GROUP = 'order-confirmation';

/** Injection token: how long an order may stay unpaid, in milliseconds. */
export const PAYMENT_TIMEOUT_MS = Symbol('PAYMENT_TIMEOUT_MS');

@Injectable()
export class OrdersService {
  constructor(
    private readonly database: Database,
    private readonly template: RocketMQTemplate,
    private readonly outbox: RocketMQOutbox<PgQueries>,
    @Inject(PAYMENT_TIMEOUT_MS) private readonly paymentTimeoutMs: number,
  ) {}

  /**
   * Stores a new order and sends its message, or does neither. A repeated request with the same `idempotencyKey` gets the first answer and sends nothing.
   */
  async place(request: OrderRequest, idempotencyKey: string) {
    const order = (await this.findByKey(idempotencyKey)) ?? (await this.storeAndPublish(request, idempotencyKey));
    const isSame = order.customer === request.customer && order.sku === request.sku && order.quantity === request.quantity;
    if (!isSame) throw new ConflictException('this Idempotency-Key was used for another order');
    return { id: order.id, customer: order.customer, sku: order.sku, quantity: order.quantity, status: 'PLACED' as const };
  }

  async find(id: string) {
    const { customer, sku, quantity, status, confirmations, createdAt } = await this.findById(id);
    return { id, customer, sku, quantity, status, confirmations, createdAt };
  }

  /** The changes of the order, oldest first. */
  async history(id: string): Promise<readonly string[]> {
    const rows = await this.database.queries
      .select()
      .from(orderHistory)
      .where(eq(orderHistory.orderId, id))
      .orderBy(asc(orderHistory.position));
    return rows.map(({ event }) => event);
  }

  /**
   * Stores the payment and its two messages in one database transaction, through the outbox: every paid order is shipped. A second call changes nothing.
   */
  async pay(id: string): Promise<void> {
    await this.database.queries.transaction(async (transaction) => {
      const isPayable = and(eq(orders.id, id), inArray(orders.status, ['PLACED', 'CONFIRMED']));
      const [paid] = await transaction.update(orders).set({ status: 'PAID' }).where(isPayable).returning();
      if (!paid) return;
      await this.publishChange(transaction, id, 'paid');
      await this.outbox.add(drizzleQueries(transaction, sql), topics.shipment, { orderId: id }, { keys: id });
    });
    if ((await this.findById(id)).status !== 'PAID') throw new ConflictException('the order was cancelled');
  }

  /**
   * Strong idempotent consumption. The key of the message and the change of the order are in one transaction, so only the first delivery
   * changes the order. The reminder is sent each time, because the process may have died before it.
   */
  async confirm({ orderId }: OrderPlaced): Promise<'handled' | 'duplicate'> {
    const result = await this.database.queries.transaction(async (transaction) => {
      const [isFirst] = await transaction
        .insert(processedMessages)
        .values({ consumerGroup: CONFIRMATION_GROUP, messageKey: orderId })
        .onConflictDoNothing()
        .returning();
      if (!isFirst) return 'duplicate';
      const change = { status: 'CONFIRMED' as const, confirmations: sql`${orders.confirmations} + 1` };
      const isNew = and(eq(orders.id, orderId), eq(orders.status, 'PLACED'));
      const [confirmed] = await transaction.update(orders).set(change).where(isNew).returning();
      if (confirmed) await this.publishChange(transaction, orderId, 'confirmed');
      return 'handled';
    });
    await this.template.send(topics.paymentDue, { orderId }, { keys: orderId, delayMs: this.paymentTimeoutMs });
    return result;
  }

  /** Handles the reminder, which may arrive twice, or after the payment. The condition on the status makes both harmless. */
  async cancelUnpaid(id: string): Promise<void> {
    await this.database.queries.transaction(async (transaction) => {
      const isUnpaid = and(eq(orders.id, id), eq(orders.status, 'CONFIRMED'));
      const [cancelled] = await transaction.update(orders).set({ status: 'CANCELLED' }).where(isUnpaid).returning();
      if (cancelled) await this.publishChange(transaction, id, 'cancelled');
    });
  }

  /**
   * The local transaction of a new order.
   * @returns false when the idempotency key already has an order, or when `settlePlacement` has decided that this order will not exist
   */
  async store(id: string, request: OrderRequest, idempotencyKey: string): Promise<boolean> {
    const row = { id, idempotencyKey, status: 'PLACED' as const, ...request };
    return this.database.queries.transaction(async (transaction) => {
      const placement = { orderId: id, isPlaced: true };
      const [isFirst] = await transaction.insert(placements).values(placement).onConflictDoNothing().returning();
      if (!isFirst) return false;
      const [stored] = await transaction.insert(orders).values(row).onConflictDoNothing({ target: orders.idempotencyKey }).returning();
      if (!stored) await transaction.update(placements).set({ isPlaced: false }).where(eq(placements.orderId, id));
      return stored !== undefined;
    });
  }

  /**
   * Decides for good whether an order exists. When another process is storing the order, the insert waits for its transaction. When no process is, the new
   * row prevents that one stores the order later, after its message was rolled back.
   */
  async settlePlacement(id: string): Promise<boolean> {
    const { queries } = this.database;
    await queries.insert(placements).values({ orderId: id, isPlaced: false }).onConflictDoNothing();
    const [placement] = await queries.select().from(placements).where(eq(placements.orderId, id));
    return placement?.isPlaced === true;
  }

  /** Sends the message in a transaction whose local part is `store`, which OrderTransactionListener calls. */
  private async storeAndPublish(request: OrderRequest, idempotencyKey: string): Promise<OrderRow> {
    const orderId = randomUUID();
    const message = { destination: topics.placed, payload: { orderId, ...request }, keys: orderId };
    const { localError } = await this.template.sendInTransaction(message, { request, idempotencyKey });
    if (localError !== undefined)
      throw localError instanceof Error ? localError : new Error('the order was not stored', { cause: localError });
    // Found by its key: a request with the same key may have stored another order at the same time.
    const order = await this.findByKey(idempotencyKey);
    if (!order) throw new Error(`the order ${orderId} was not stored`);
    return order;
  }

  /** The outbox sends the message when the transaction commits. The sharding key keeps the changes of an order in the order of their commits. */
  private async publishChange(transaction: Queries, orderId: string, event: OrderChanged['event']): Promise<void> {
    const options = { keys: orderId, shardingKey: orderId };
    await this.outbox.add(drizzleQueries(transaction, sql), topics.changed, { orderId, event }, options);
  }

  private async findByKey(idempotencyKey: string): Promise<OrderRow | undefined> {
    const [order] = await this.database.queries.select().from(orders).where(eq(orders.idempotencyKey, idempotencyKey));
    return order;
  }

  private async findById(id: string): Promise<OrderRow> {
    const [order] = await this.database.queries.select().from(orders).where(eq(orders.id, id));
    if (!order) throw new NotFoundException(`there is no order ${id}`);
    return order;
  }
}
