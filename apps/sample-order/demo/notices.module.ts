import { Module } from '@nestjs/common';
import { MemoryIdempotencyStore } from 'nest-rocketmq';
import { demoSettings, type DemoSettings } from './demo-settings.js';
import { NoticesListener, NOTIFIED_ORDERS } from './notices.listener.js';
import { RedisKeys } from './redis-keys.js';

const createStore = ({ REDIS_URL }: DemoSettings) =>
  REDIS_URL === undefined ? new MemoryIdempotencyStore() : RedisKeys.connect(REDIS_URL);

@Module({ providers: [{ provide: NOTIFIED_ORDERS, inject: [demoSettings.KEY], useFactory: createStore }, NoticesListener] })
export class NoticesModule {}
