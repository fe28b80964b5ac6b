import { Controller, HttpCode, Inject, Param, Post, UseGuards } from '@nestjs/common';
import { RocketMQTemplate } from 'nest-rocketmq';
import { Carrier } from '../src/orders/carrier.js';
import { topics } from '../src/orders/order-messages.js';
import { orderId } from '../src/orders/order-request.js';
import { OrdersService } from '../src/orders/orders.service.js';
import { ZodPipe } from '../src/orders/zod.pipe.js';
import { LocalGuard } from './local.guard.js';
import { carrierFault, UnreliableCarrier, type CarrierFault } from './unreliable-carrier.js';

@Controller('demo')
@UseGuards(LocalGuard)
export class DemoController {
  constructor(
    private readonly orders: OrdersService,
    private readonly template: RocketMQTemplate,
    @Inject(Carrier) private readonly carrier: UnreliableCarrier,
  ) {}

  /** Sends the message of an order again, as an application does when the answer to its send was lost. */
  @Post('orders/:id/duplicate')
  @HttpCode(204)
  async duplicate(@Param('id', new ZodPipe(orderId)) id: string): Promise<void> {
    const { customer, sku, quantity } = await this.orders.find(id);
    await this.template.send(topics.placed, { orderId: id, customer, sku, quantity }, { keys: id });
  }

  /** Pays the order, and makes its shipment fail once. */
  @Post('orders/:id/pay/:fault')
  @HttpCode(204)
  pay(@Param('id', new ZodPipe(orderId)) id: string, @Param('fault', new ZodPipe(carrierFault)) fault: CarrierFault) {
    return this.carrier.failAfter(id, fault, () => this.orders.pay(id));
  }
}
