import { Module } from '@nestjs/common';
import { OrdersModule } from '../orders/orders.module.js';
import { PaymentProvider } from './payment-provider.js';
import { RefundTransactionListener } from './refund.transaction-listener.js';
import { RefundsController } from './refunds.controller.js';
import { RefundsService } from './refunds.service.js';

@Module({
  imports: [OrdersModule],
  controllers: [RefundsController],
  providers: [RefundsService, RefundTransactionListener, PaymentProvider],
})
export class RefundsModule {}
