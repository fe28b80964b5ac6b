import { Module, type DynamicModule } from '@nestjs/common';
import { ConfigModule } from '@nestjs/config';
import { AuditModule } from '../src/audit/audit.module.js';
import { HealthModule } from '../src/health/health.module.js';
import { Carrier } from '../src/orders/carrier.js';
import { OrdersModule } from '../src/orders/orders.module.js';
import { OrdersRepository } from '../src/orders/orders.repository.js';
import { PointsController } from '../src/points/points.controller.js';
import { PointsListener } from '../src/points/points.listener.js';
import { PointsService } from '../src/points/points.service.js';
import { PaymentProvider } from '../src/refunds/payment-provider.js';
import { RefundTransactionListener } from '../src/refunds/refund.transaction-listener.js';
import { RefundsController } from '../src/refunds/refunds.controller.js';
import { RefundsService } from '../src/refunds/refunds.service.js';
import { parseEnvFile } from '../src/settings.js';
import { clusterModules, mayHaveFormerTopic } from './cluster-modules.js';
import { CountingOrdersRepository } from './counting-orders.repository.js';
import { demoSettings } from './demo-settings.js';
import { demoDatabase } from './demo-database.js';
import { DemoModule, hasDemo } from './demo.module.js';
import { FormerOrdersListener } from './former-orders.listener.js';
import { FormerTransactionListener } from './former-transaction.listener.js';
import { NoticesModule } from './notices.module.js';
import { UnreliableCarrier } from './unreliable-carrier.js';
import { UnreliableRefunds } from './unreliable-refunds.js';

/**
 * The providers of a dynamic module replace those of its class that have the same token. The points and refunds are added here, because
 * their modules would import a second OrdersModule without the replacements.
 */
const demoOrders: DynamicModule = {
  module: OrdersModule,
  global: true,
  controllers: [PointsController, RefundsController],
  providers: [
    { provide: Carrier, useClass: UnreliableCarrier },
    { provide: OrdersRepository, useClass: CountingOrdersRepository },
    { provide: RefundTransactionListener, useClass: UnreliableRefunds },
    PointsListener,
    PointsService,
    RefundsService,
    PaymentProvider,
  ],
  exports: [Carrier, RefundTransactionListener, RefundsService],
};

/** What `npm start` of the repository runs in place of AppModule: the service with a broker, a carrier that fails on request, its page and the console. */
@Module({})
export class ShopModule {
  static async register(): Promise<DynamicModule> {
    // This also adds the variables of `.env` to the environment.
    const config = await ConfigModule.forRoot({ isGlobal: true, load: [demoSettings], parser: parseEnvFile });
    const pages = hasDemo(process.env) ? [DemoModule] : [];
    return {
      module: ShopModule,
      imports: [config, demoDatabase, ...clusterModules(demoSettings()), HealthModule, demoOrders, NoticesModule, AuditModule, ...pages],
      // These listeners would create their topic in a new installation.
      providers: mayHaveFormerTopic(demoSettings()) ? [FormerOrdersListener, FormerTransactionListener] : [],
    };
  }
}
