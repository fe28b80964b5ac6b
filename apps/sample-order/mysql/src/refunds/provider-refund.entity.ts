import { Column, Entity, Index, PrimaryColumn } from 'typeorm';

/** The records of the simulated payment provider. A request without an order has been cancelled. */
@Entity('provider_refunds')
export class ProviderRefundEntity {
  @PrimaryColumn({ name: 'request_id', length: 64 })
  requestId!: string;

  @Index('provider_refunds_by_order', { unique: true })
  @Column('varchar', { name: 'order_id', length: 36, nullable: true })
  orderId!: string | null;
}
