import { Module, type DynamicModule, type Type } from '@nestjs/common';
import type { Settings } from '../settings.js';
import { Carrier } from './carrier.js';
import { OrderConfirmationListener } from './order-confirmation.listener.js';
import { OrderHistoryListener } from './order-history.listener.js';
import { OrderShippingListener } from './order-shipping.listener.js';
import { OrderTransactionListener } from './order-transaction.listener.js';
import { OrdersController } from './orders.controller.js';
import { OrdersService, PAYMENT_TIMEOUT_MS } from './orders.service.js';

// Listeners are ordinary providers: RocketMQModule finds their decorators.
@Module({})
export class OrdersModule {
  static forRoot({ PAYMENT_TIMEOUT_S }: Settings, carrier: Type<Carrier> = Carrier): DynamicModule {
    return {
      module: OrdersModule,
      controllers: [OrdersController],
      providers: [
        { provide: PAYMENT_TIMEOUT_MS, useValue: PAYMENT_TIMEOUT_S * 1000 },
        OrdersService,
        { provide: Carrier, useClass: carrier },
        OrderTransactionListener,
        OrderConfirmationListener,
        OrderHistoryListener,
        OrderShippingListener,
      ],
      exports: [OrdersService, Carrier],
    };
  }
}
