import { Column, Entity, Index, PrimaryColumn } from 'typeorm';
import type { Order, OrderStatus } from './order.js';

@Entity('orders')
export class OrderEntity implements Order {
  @PrimaryColumn({ length: 36, charset: 'utf8mb4', collation: 'utf8mb4_bin' })
  id!: string;

  /** A hash, because a key can be longer than an index allows, and because MySQL would compare keys without regard to case. */
  @Index('orders_by_idempotency_key', { unique: true })
  @Column('char', { name: 'idempotency_key_hash', length: 64, select: false })
  idempotencyKeyHash?: string;

  @Column({ length: 100 })
  customer!: string;

  @Column({ length: 100 })
  sku!: string;

  @Column('int')
  quantity!: number;

  @Column('varchar', { length: 16 })
  status!: OrderStatus;

  @Column('varchar', { length: 16, nullable: true })
  shipping!: Order['shipping'];

  @Column('datetime', { name: 'created_at', precision: 3 })
  createdAt!: Date;

  @Column('varchar', { name: 'claimed_by', length: 64, nullable: true, select: false })
  claimedBy?: string | null;
}
