import { Module } from '@nestjs/common';
import { OrderConfirmationListener } from './order-confirmation.listener.js';
import { OrderHistoryListener } from './order-history.listener.js';
import { OrderShippingListener } from './order-shipping.listener.js';
import { OrdersController } from './orders.controller.js';
import { OrdersService } from './orders.service.js';

// Listeners are ordinary providers: RocketMQModule finds their decorators.
@Module({
  controllers: [OrdersController],
  providers: [OrdersService, OrderConfirmationListener, OrderHistoryListener, OrderShippingListener],
  exports: [OrdersService],
})
export class OrdersModule {}
