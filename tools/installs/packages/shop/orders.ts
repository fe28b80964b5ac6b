import { Controller, Injectable, Module } from '@nestjs/common';
import { MessageAttempt, RocketMQListener, RocketMQModule } from 'nest-rocketmq';
import { ReplaySubject } from 'rxjs';

@Injectable()
export class Shipping {
  readonly shipped = new ReplaySubject<number>();

  @RocketMQListener('shipping')
  ship(@MessageAttempt() attempt: number): void {
    if (attempt === 1) throw new Error('the warehouse is closed');
    this.shipped.next(attempt);
  }
}

@Controller()
export class Billing {
  readonly billed = new ReplaySubject<string>();

  @RocketMQListener('billing')
  bill(order: { id: string }): void {
    this.billed.next(order.id);
  }
}

@Module({
  imports: [RocketMQModule.forFeature({ listeners: { shipping: { topic: 'orders', group: 'shipping', consumeFrom: 'first' } } })],
  providers: [Shipping],
})
export class ShippingModule {}

@Module({
  imports: [RocketMQModule.forFeature({ listeners: { billing: { topic: 'orders', group: 'billing', consumeFrom: 'first' } } })],
  controllers: [Billing],
})
export class BillingModule {}
