import { Module } from '@nestjs/common';
import { TypeOrmModule } from '@nestjs/typeorm';
import { OrdersModule } from '../orders/orders.module.js';
import { PointsController } from './points.controller.js';
import { PointsEntryEntity } from './points-entry.entity.js';
import { PointsListener } from './points.listener.js';
import { PointsService } from './points.service.js';

@Module({
  imports: [OrdersModule, TypeOrmModule.forFeature([PointsEntryEntity])],
  controllers: [PointsController],
  providers: [PointsService, PointsListener],
})
export class PointsModule {}
