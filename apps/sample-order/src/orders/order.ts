import type { OrderRequest } from './order-request.js';

export type OrderStatus = 'PLACED' | 'CONFIRMED' | 'PAID' | 'CANCELLED' | 'REFUNDED';
type Shipping = 'SHIPPED' | 'REFUSED';

export interface Order extends OrderRequest {
  readonly id: string;
  readonly status: OrderStatus;
  /** Null until the carrier has accepted or refused a paid order. */
  readonly shipping: Shipping | null;
  readonly createdAt: Date;
}

export type NewOrder = Omit<Order, 'shipping' | 'createdAt'>;
