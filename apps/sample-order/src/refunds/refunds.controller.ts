import { Controller, HttpCode, Param, Post } from '@nestjs/common';
import { orderId } from '../orders/order-request.js';
import { ZodPipe } from '../orders/zod.pipe.js';
import { RefundsService } from './refunds.service.js';

@Controller('orders')
export class RefundsController {
  constructor(private readonly refunds: RefundsService) {}

  @Post(':id/refund')
  @HttpCode(202)
  async refund(@Param('id', new ZodPipe(orderId)) id: string) {
    return { result: await this.refunds.refund(id) };
  }
}
