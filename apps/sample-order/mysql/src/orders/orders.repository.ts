import { Injectable } from '@nestjs/common';
import { InjectRepository } from '@nestjs/typeorm';
import { createHash } from 'node:crypto';
import { Equal, In, IsNull, Or, type Repository } from 'typeorm';
import { OrderHistoryEntity } from './order-history.entity.js';
import { OrderEntity } from './order.entity.js';
import type { NewOrder, Order, OrderStatus, Shipping } from './order.js';

const hashOf = (key: string) => createHash('sha256').update(key).digest('hex');

/** Each method joins the transaction that is open around its call, if there is one. */
@Injectable()
export class OrdersRepository {
  constructor(
    @InjectRepository(OrderEntity) private readonly orders: Repository<OrderEntity>,
    @InjectRepository(OrderHistoryEntity) private readonly changes: Repository<OrderHistoryEntity>,
  ) {}

  /** @throws Error if another order has this key */
  async insert(order: NewOrder, idempotencyKey: string): Promise<void> {
    await this.orders.insert({ ...order, idempotencyKeyHash: hashOf(idempotencyKey), createdAt: new Date() });
  }

  async findById(id: string): Promise<Order | undefined> {
    return (await this.orders.findOneBy({ id })) ?? undefined;
  }

  async findByKey(idempotencyKey: string): Promise<Order | undefined> {
    return (await this.orders.findOneBy({ idempotencyKeyHash: hashOf(idempotencyKey) })) ?? undefined;
  }

  /** @returns false, without a change, if the order has none of the statuses in `from` */
  async changeStatus(id: string, from: OrderStatus[], to: OrderStatus): Promise<boolean> {
    const { affected } = await this.orders.update({ id, status: In(from) }, { status: to });
    return affected === 1;
  }

  /** The same claimant may claim an order again, as it does after a crash. @returns false if the order is not paid, or has another claimant */
  async claim(id: string, claimant: string): Promise<boolean> {
    const { affected } = await this.orders.update(
      { id, status: 'PAID', claimedBy: Or(IsNull(), Equal(claimant)) },
      { claimedBy: claimant },
    );
    return affected === 1;
  }

  async release(id: string, claimant: string): Promise<void> {
    await this.orders.update({ id, claimedBy: claimant }, { claimedBy: null });
  }

  async claimantOf(id: string): Promise<string | undefined> {
    const order = await this.orders.findOne({ where: { id }, select: { id: true, claimedBy: true } });
    return order?.claimedBy ?? undefined;
  }

  /** Also releases the claim of the shipment. */
  async recordShipping(id: string, shipping: Shipping): Promise<void> {
    await this.orders.update({ id }, { shipping, claimedBy: null });
  }

  /** Does nothing if the order already has this event. */
  async addToHistory(orderId: string, event: string): Promise<void> {
    await this.changes.createQueryBuilder().insert().values({ orderId, event }).orIgnore().updateEntity(false).execute();
  }

  async history(orderId: string): Promise<string[]> {
    const rows = await this.changes.find({ where: { orderId }, order: { position: 'ASC' } });
    return rows.map(({ event }) => event);
  }
}
