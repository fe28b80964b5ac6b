import { Module, type DynamicModule, type Type } from '@nestjs/common';
import { ConfigModule } from '@nestjs/config';
import { RocketMQHealthModule } from 'nest-rocketmq/health';
import { DatabaseModule } from './database/database.js';
import { HealthController } from './health.controller.js';
import { embeddedBroker, rocketmqModules } from './messaging.js';
import { Carrier } from './orders/carrier.js';
import { OrdersModule } from './orders/orders.module.js';
import { PointsModule } from './points/points.module.js';
import { settings } from './settings.js';

@Module({ controllers: [HealthController] })
export class AppModule {
  static async register(carrier: Type<Carrier> = Carrier): Promise<DynamicModule> {
    // This also adds the variables of `.env` to the environment.
    const config = await ConfigModule.forRoot({ isGlobal: true, load: [settings] });
    return {
      module: AppModule,
      global: true,
      imports: [
        config,
        DatabaseModule,
        ...(settings().NAMESRV_ADDR === undefined ? [embeddedBroker()] : []),
        ...rocketmqModules(),
        RocketMQHealthModule.register(),
        OrdersModule,
        PointsModule,
      ],
      providers: [{ provide: Carrier, useClass: carrier }],
      exports: [Carrier],
    };
  }
}
