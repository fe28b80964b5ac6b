import { Controller, HttpCode, Param, Post } from '@nestjs/common';
import { RefundsService } from './refunds.service.js';

@Controller('orders')
export class RefundsController {
  constructor(private readonly refunds: RefundsService) {}

  @Post(':id/refund')
  @HttpCode(202)
  async refund(@Param('id') id: string) {
    return { result: await this.refunds.refund(id) };
  }
}
