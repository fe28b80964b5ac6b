import { Controller, Get, Query } from '@nestjs/common';
import { orderRequest } from '../orders/order-request.js';
import { ZodPipe } from '../orders/zod.pipe.js';
import { PointsService } from './points.service.js';

@Controller('points')
export class PointsController {
  constructor(private readonly points: PointsService) {}

  @Get()
  async find(@Query(new ZodPipe(orderRequest.pick({ customer: true }))) { customer }: { customer: string }) {
    return { customer, balance: await this.points.balance(customer) };
  }
}
