import { Module } from '@nestjs/common';
import { MemoryIdempotencyStore } from 'nest-rocketmq';
import { settings, type Settings } from '../settings.js';
import { PointsController } from './points.controller.js';
import { AWARDED_ORDERS, PointsListener } from './points.listener.js';
import { PointsService } from './points.service.js';
import { RedisKeys } from './redis-keys.js';

const createStore = ({ REDIS_URL }: Settings) => (REDIS_URL === undefined ? new MemoryIdempotencyStore() : RedisKeys.connect(REDIS_URL));

@Module({
  controllers: [PointsController],
  providers: [{ provide: AWARDED_ORDERS, inject: [settings.KEY], useFactory: createStore }, PointsService, PointsListener],
})
export class PointsModule {}
