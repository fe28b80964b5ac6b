import { Module, type DynamicModule } from '@nestjs/common';
import { ConfigModule } from '@nestjs/config';
import { HealthModule } from '../health/health.module.js';
import { Carrier } from '../orders/carrier.js';
import { OrdersModule } from '../orders/orders.module.js';
import { OrdersRepository } from '../orders/orders.repository.js';
import { parseEnvFile } from '../settings.js';
import { clusterModules } from './cluster-modules.js';
import { CountingOrdersRepository } from './counting-orders.repository.js';
import { demoSettings } from './demo-settings.js';
import { demoDatabase } from './demo-database.js';
import { DemoModule, hasDemo } from './demo.module.js';
import { FormerReminderListener } from './former-reminder.listener.js';
import { FormerTransactionListener } from './former-transaction.listener.js';
import { UnreliableCarrier } from './unreliable-carrier.js';
import { WeakPointsModule } from './weak-points.module.js';

/** The providers of a dynamic module replace those of its class that have the same token. */
const demoOrders: DynamicModule = {
  module: OrdersModule,
  global: true,
  providers: [
    { provide: Carrier, useClass: UnreliableCarrier },
    { provide: OrdersRepository, useClass: CountingOrdersRepository },
  ],
  exports: [Carrier],
};

/** What `npm start` of the repository runs in place of AppModule: the service with a broker, a carrier that fails on request, its page and the console. */
@Module({ providers: [FormerReminderListener, FormerTransactionListener] })
export class ShopModule {
  static async register(): Promise<DynamicModule> {
    // This also adds the variables of `.env` to the environment.
    const config = await ConfigModule.forRoot({ isGlobal: true, load: [demoSettings], parser: parseEnvFile });
    const pages = hasDemo(process.env) ? [DemoModule] : [];
    return {
      module: ShopModule,
      imports: [config, demoDatabase, ...clusterModules(demoSettings()), HealthModule, demoOrders, WeakPointsModule, ...pages],
    };
  }
}
