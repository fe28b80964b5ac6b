import { Column, Entity, Index, PrimaryColumn } from 'typeorm';

/** The bonus points that each payment has earned, and that each refund has taken back. */
@Entity('points_entries')
export class PointsEntryEntity {
  @PrimaryColumn({ name: 'order_id', length: 36 })
  orderId!: string;

  @PrimaryColumn({ length: 16 })
  event!: string;

  /** With the default collation, `ada` and `Ada` would be one customer. */
  @Index('points_entries_by_customer')
  @Column({ length: 100, charset: 'utf8mb4', collation: 'utf8mb4_bin' })
  customer!: string;

  @Column('int')
  amount!: number;
}
