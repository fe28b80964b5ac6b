import { Module } from '@nestjs/common';
import { MemoryIdempotencyStore } from 'nest-rocketmq';
import { PointsController } from '../src/points/points.controller.js';
import { PointsService } from '../src/points/points.service.js';
import { demoSettings, type DemoSettings } from './demo-settings.js';
import { RedisKeys } from './redis-keys.js';
import { AWARDED_ORDERS, PointsListener } from './weak-points.listener.js';

const createStore = ({ REDIS_URL }: DemoSettings) =>
  REDIS_URL === undefined ? new MemoryIdempotencyStore() : RedisKeys.connect(REDIS_URL);

/** PointsModule with keys in Redis or in memory. */
@Module({
  controllers: [PointsController],
  providers: [{ provide: AWARDED_ORDERS, inject: [demoSettings.KEY], useFactory: createStore }, PointsService, PointsListener],
  exports: [AWARDED_ORDERS, PointsService],
})
export class WeakPointsModule {}
