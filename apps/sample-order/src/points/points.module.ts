import { Module } from '@nestjs/common';
import { OrdersModule } from '../orders/orders.module.js';
import { PointsController } from './points.controller.js';
import { PointsListener } from './points.listener.js';
import { PointsService } from './points.service.js';

@Module({ imports: [OrdersModule], controllers: [PointsController], providers: [PointsService, PointsListener] })
export class PointsModule {}
