import { BadRequestException, Body, Controller, Get, Headers, HttpCode, Param, Post } from '@nestjs/common';
import { randomUUID } from 'node:crypto';
import { orderRequest, type OrderRequest } from './order-request.js';
import { OrdersService } from './orders.service.js';
import { ZodPipe } from './zod.pipe.js';

@Controller('orders')
export class OrdersController {
  constructor(private readonly orders: OrdersService) {}

  @Post()
  place(@Body(new ZodPipe(orderRequest)) request: OrderRequest, @Headers('Idempotency-Key') idempotencyKey?: string) {
    // All clients that send an empty key would share it, and get each other's orders.
    if (idempotencyKey === '') throw new BadRequestException('the Idempotency-Key must not be empty');
    return this.orders.place(request, idempotencyKey ?? randomUUID());
  }

  @Post(':id/pay')
  @HttpCode(204)
  pay(@Param('id') id: string) {
    return this.orders.pay(id);
  }

  @Get(':id/history')
  history(@Param('id') id: string) {
    return this.orders.history(id);
  }

  @Get(':id')
  find(@Param('id') id: string) {
    return this.orders.find(id);
  }
}
