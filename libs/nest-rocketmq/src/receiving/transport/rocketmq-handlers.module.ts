import { Module, type DynamicModule, type OnModuleDestroy } from '@nestjs/common';
import { DiscoveryModule, DiscoveryService } from '@nestjs/core';
import { HookOrder, HookOrderModule } from '../../compat/hook-order.module.js';
import type { RocketMQServer } from './rocketmq.server.js';

export interface RocketMQHandlersModuleOptions {
  /** The strategy of the microservice: `RocketMQServer.standalone(…)`. */
  readonly strategy: RocketMQServer;
}

export class StrategyLifecycle implements OnModuleDestroy {
  constructor(
    readonly strategy: RocketMQServer,
    readonly discovery: DiscoveryService,
  ) {}

  async onModuleDestroy(): Promise<void> {
    await this.strategy.close();
  }
}

/**
 * For a microservice with `RocketMQServer.standalone` and without RocketMQModule. It makes retry policies see the original errors of handlers with
 * `@EventPattern` and `@MessagePattern`, and drains handlers on a signal before any module is destroyed. A transport can do neither alone: Nest does
 * not give it the methods of its handlers, and closes it only after the modules. RocketMQModule does both itself.
 */
@Module({ imports: [DiscoveryModule, HookOrderModule] })
export class RocketMQHandlersModule {
  static forRoot({ strategy }: RocketMQHandlersModuleOptions): DynamicModule {
    const lifecycle = {
      provide: StrategyLifecycle,
      inject: [DiscoveryService, HookOrder],
      useFactory: (discovery: DiscoveryService, order: HookOrder) => {
        strategy.adoptHandlers(discovery);
        return order.startLastAndEndFirst(StrategyLifecycle, new StrategyLifecycle(strategy, discovery));
      },
    };
    return { module: RocketMQHandlersModule, providers: [lifecycle] };
  }
}
