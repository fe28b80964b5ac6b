import { Controller, HttpCode, Inject, Param, Post, UseGuards } from '@nestjs/common';
import { RocketMQTemplate } from 'nest-rocketmq';
import { Carrier } from '../src/orders/carrier.js';
import { topics } from '../src/orders/order-messages.js';
import { OrdersService } from '../src/orders/orders.service.js';
import { ZodPipe } from '../src/orders/zod.pipe.js';
import { RefundTransactionListener } from '../src/refunds/refund.transaction-listener.js';
import { LocalGuard } from './local.guard.js';
import { carrierFault, UnreliableCarrier, type CarrierFault } from './unreliable-carrier.js';
import { refundFault, UnreliableRefunds, type RefundFault } from './unreliable-refunds.js';

@Controller('demo')
@UseGuards(LocalGuard)
export class DemoController {
  constructor(
    private readonly orders: OrdersService,
    private readonly template: RocketMQTemplate,
    @Inject(Carrier) private readonly carrier: UnreliableCarrier,
    @Inject(RefundTransactionListener) private readonly refunds: UnreliableRefunds,
  ) {}

  /** Sends the message of an order again, as an application does when the answer to its send was lost. */
  @Post('orders/:id/duplicate')
  @HttpCode(204)
  async duplicate(@Param('id') orderId: string): Promise<void> {
    const { customer, sku, quantity } = await this.orders.find(orderId);
    await this.template.send(topics.placed, { orderId, customer, sku, quantity }, { keys: orderId });
  }

  /** Makes the next shipment of the order fail. */
  @Post('orders/:id/carrier/:fault')
  @HttpCode(204)
  async failShipment(@Param('id') id: string, @Param('fault', new ZodPipe(carrierFault)) fault: CarrierFault): Promise<void> {
    const order = await this.orders.find(id);
    this.carrier.failOnce(order.id, fault);
  }

  /** Leaves the next refund of the order to the broker's check. */
  @Post('orders/:id/provider/:fault')
  @HttpCode(204)
  async failRefund(@Param('id') id: string, @Param('fault', new ZodPipe(refundFault)) fault: RefundFault): Promise<void> {
    const order = await this.orders.find(id);
    this.refunds.failOnce(order.id, fault);
  }
}
