import { Module } from '@nestjs/common';
import { TypeOrmModule } from '@nestjs/typeorm';
import { Carrier } from './carrier.js';
import { OrderConfirmationListener } from './order-confirmation.listener.js';
import { OrderHistoryListener } from './order-history.listener.js';
import { OrderShippingListener } from './order-shipping.listener.js';
import { OrderHistoryEntity } from './order-history.entity.js';
import { OrderEntity } from './order.entity.js';
import { OrdersController } from './orders.controller.js';
import { OrdersRepository } from './orders.repository.js';
import { OrdersService } from './orders.service.js';

// Listeners are ordinary providers: RocketMQModule finds their decorators.
@Module({
  imports: [TypeOrmModule.forFeature([OrderEntity, OrderHistoryEntity])],
  controllers: [OrdersController],
  providers: [OrdersService, OrdersRepository, Carrier, OrderConfirmationListener, OrderHistoryListener, OrderShippingListener],
  exports: [OrdersService, OrdersRepository],
})
export class OrdersModule {}
