import type { DataSourceOptions } from 'typeorm';
import { OrderHistoryEntity } from '../orders/order-history.entity.js';
import { OrderEntity } from '../orders/order.entity.js';
import { PointsEntryEntity } from '../points/points-entry.entity.js';
import { ProviderRefundEntity } from '../refunds/provider-refund.entity.js';
import { Orders1760000000000 } from './migrations/1760000000000-orders.js';
import { RocketMQ1760000000001 } from './migrations/1760000000001-rocketmq.js';
import { Refunds1760000000002 } from './migrations/1760000000002-refunds.js';
import { Claims1760000000003 } from './migrations/1760000000003-claims.js';
import { Points1760000000004 } from './migrations/1760000000004-points.js';

/** The options of the service and of TypeORM's command line. List each new entity and migration here. */
export const dataSourceOptions = (url: string | undefined): DataSourceOptions => ({
  type: 'mysql',
  url,
  timezone: 'Z',
  entities: [OrderEntity, OrderHistoryEntity, PointsEntryEntity, ProviderRefundEntity],
  migrations: [Orders1760000000000, RocketMQ1760000000001, Refunds1760000000002, Claims1760000000003, Points1760000000004],
});
