// What the examples in the documents use without declaring it.
import type { INestApplication } from '@nestjs/common';
import type { RocketMQTemplate } from 'nest-rocketmq';
import type { ClientInstance, Producer } from 'rocketmq-core/client';
import type { z as zod } from 'zod';

declare global {
  class Order {
    readonly id: string;
    readonly total: number;
  }
  class Charge {
    readonly orderId: string;
    readonly amount: number;
  }
  const order: Order;
  const AppModule: new () => object;

  const namesrvAddr: string;
  const signal: AbortSignal;
  const client: ClientInstance;
  const producer: Producer;
  const app: INestApplication;
  const template: RocketMQTemplate;

  /** That of @nestjs/config. */
  class ConfigService {
    get(name: string, fallback?: unknown): string;
    getOrThrow(name: string): string;
  }
  const z: typeof zod;
}
