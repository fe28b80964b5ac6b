import { ConflictException, Inject, Injectable, NotFoundException } from '@nestjs/common';
import { RocketMQDatabase, RocketMQTemplate } from 'nest-rocketmq';
import { randomUUID } from 'node:crypto';
import { settings, type Settings } from '../settings.js';
import { topics, type OrderChanged } from './order-messages.js';
import type { OrderRequest } from './order-request.js';
import type { NewOrder, Order } from './order.js';
import { OrdersRepository } from './orders.repository.js';

@Injectable()
export class OrdersService {
  constructor(
    private readonly orders: OrdersRepository,
    private readonly database: RocketMQDatabase<unknown>,
    private readonly template: RocketMQTemplate,
    @Inject(settings.KEY) private readonly config: Settings,
  ) {}

  /**
   * Stores a new order and sends its message, or does neither. A repeated request with the same `idempotencyKey` gets the first response and sends nothing.
   */
  async place(request: OrderRequest, idempotencyKey: string): Promise<NewOrder> {
    const order = (await this.orders.findByKey(idempotencyKey)) ?? (await this.storeAndPublish(request, idempotencyKey));
    const isSame = order.customer === request.customer && order.sku === request.sku && order.quantity === request.quantity;
    if (!isSame) throw new ConflictException('this Idempotency-Key has already been used for a different order');
    return { id: order.id, ...request, status: 'PLACED' };
  }

  async find(id: string): Promise<Order> {
    const order = await this.orders.findById(id);
    if (!order) throw new NotFoundException(`order ${id} was not found`);
    return order;
  }

  /** The changes of the order, oldest first. */
  history(id: string): Promise<string[]> {
    return this.orders.history(id);
  }

  /**
   * Stores the payment and its two messages in one database transaction, through the outbox: every paid order is shipped. A second call changes nothing.
   */
  async pay(id: string): Promise<void> {
    await this.database.transaction(async () => {
      if (!(await this.orders.changeStatus(id, ['PLACED', 'CONFIRMED'], 'PAID'))) return;
      await this.publishChange(id, 'paid');
      await this.template.send(topics.shipment, { orderId: id }, { keys: id });
    });
    if ((await this.find(id)).status === 'CANCELLED') throw new ConflictException('the order was cancelled');
  }

  /** Joins the transaction of its listener, so the reminder is sent only with the confirmation. */
  async confirm(orderId: string): Promise<void> {
    await this.database.transaction(async () => {
      const isConfirmed = await this.orders.changeStatus(orderId, ['PLACED'], 'CONFIRMED');
      const delayMs = this.config.PAYMENT_TIMEOUT_S * 1000;
      await this.template.send(topics.paymentDue, { orderId }, { keys: orderId, delayMs });
      if (isConfirmed) await this.publishChange(orderId, 'confirmed');
    });
  }

  /** Handles the reminder, which may arrive twice, or after the payment. The condition on the status makes both harmless. */
  async cancelUnpaid(id: string): Promise<void> {
    await this.database.transaction(async () => {
      if (await this.orders.changeStatus(id, ['CONFIRMED'], 'CANCELLED')) await this.publishChange(id, 'cancelled');
    });
  }

  async markRefunded(id: string): Promise<void> {
    await this.database.transaction(async () => {
      if (await this.orders.changeStatus(id, ['PAID'], 'REFUNDED')) await this.publishChange(id, 'refunded');
    });
  }

  /** The send joins the transaction, so the message is delivered only if the order is stored. This also works while the broker is down. */
  private async storeAndPublish(request: OrderRequest, idempotencyKey: string): Promise<NewOrder> {
    const order: NewOrder = { id: randomUUID(), ...request, status: 'PLACED' };
    try {
      await this.database.transaction(async () => {
        await this.orders.insert(order, idempotencyKey);
        await this.template.send(topics.placed, { orderId: order.id, ...request }, { keys: order.id });
      });
      return order;
    } catch (error) {
      // The key is unique, and a simultaneous request may have stored its order first.
      const first = await this.orders.findByKey(idempotencyKey);
      if (!first) throw error;
      return first;
    }
  }

  /** The outbox sends the message when the transaction commits. The sharding key keeps the changes of an order in the order of their commits. */
  private async publishChange(orderId: string, event: OrderChanged['event']): Promise<void> {
    await this.template.send(topics.changed, { orderId, event }, { keys: orderId, shardingKey: orderId });
  }
}
