import { Controller, HttpCode, Inject, Param, Post, UseGuards } from '@nestjs/common';
import { orderId } from '../src/orders/order-request.js';
import { ZodPipe } from '../src/orders/zod.pipe.js';
import { RefundTransactionListener } from '../src/refunds/refund.transaction-listener.js';
import { RefundsService } from '../src/refunds/refunds.service.js';
import { LocalGuard } from './local.guard.js';
import { refundFault, UnreliableRefunds, type RefundFault } from './unreliable-refunds.js';

@Controller('demo')
@UseGuards(LocalGuard)
export class LostRefundsController {
  constructor(
    private readonly refunds: RefundsService,
    @Inject(RefundTransactionListener) private readonly provider: UnreliableRefunds,
  ) {}

  /** Requests a refund, and leaves its result to the broker's check. */
  @Post('orders/:id/refund/:fault')
  @HttpCode(202)
  async refund(@Param('id', new ZodPipe(orderId)) id: string, @Param('fault', new ZodPipe(refundFault)) fault: RefundFault) {
    return { result: await this.provider.failDuring(id, fault, () => this.refunds.refund(id)) };
  }
}
