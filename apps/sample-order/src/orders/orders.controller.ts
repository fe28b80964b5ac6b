import { Body, Controller, Get, Headers, HttpCode, Param, Post } from '@nestjs/common';
import { randomUUID } from 'node:crypto';
import { orderHeaders, orderId, orderRequest, type OrderRequest } from './order-request.js';
import { OrdersService } from './orders.service.js';
import { ZodPipe } from './zod.pipe.js';

@Controller('orders')
export class OrdersController {
  constructor(private readonly orders: OrdersService) {}

  @Post()
  place(@Body(new ZodPipe(orderRequest)) request: OrderRequest, @Headers() headers: unknown) {
    // Nest applies no pipes to headers.
    const { 'idempotency-key': key = randomUUID() } = new ZodPipe(orderHeaders).transform(headers);
    return this.orders.place(request, key);
  }

  @Post(':id/pay')
  @HttpCode(204)
  pay(@Param('id', new ZodPipe(orderId)) id: string) {
    return this.orders.pay(id);
  }

  @Get(':id/history')
  history(@Param('id', new ZodPipe(orderId)) id: string) {
    return this.orders.history(id);
  }

  @Get(':id')
  find(@Param('id', new ZodPipe(orderId)) id: string) {
    return this.orders.find(id);
  }
}
