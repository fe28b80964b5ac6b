import { Module, type DynamicModule } from '@nestjs/common';
import { MemoryIdempotencyStore } from 'nest-rocketmq';
import type { Settings } from '../settings.js';
import { PointsController } from './points.controller.js';
import { AWARDED_ORDERS, PointsListener } from './points.listener.js';
import { PointsService } from './points.service.js';
import { RedisKeys } from './redis-keys.js';

@Module({})
export class PointsModule {
  static forRoot({ REDIS_URL }: Settings): DynamicModule {
    const createStore = () => (REDIS_URL === undefined ? new MemoryIdempotencyStore() : RedisKeys.connect(REDIS_URL));
    return {
      module: PointsModule,
      controllers: [PointsController],
      providers: [{ provide: AWARDED_ORDERS, useFactory: createStore }, PointsService, PointsListener],
    };
  }
}
