import { Module } from '@nestjs/common';
import { ConfigModule } from '@nestjs/config';
import { AuditModule } from './audit/audit.module.js';
import { DatabaseModule } from './database/database.module.js';
import { HealthModule } from './health/health.module.js';
import { MessagingModule } from './messaging.module.js';
import { OrdersModule } from './orders/orders.module.js';
import { PointsModule } from './points/points.module.js';
import { RefundsModule } from './refunds/refunds.module.js';
import { parseEnvFile, settings } from './settings.js';

@Module({
  imports: [
    ConfigModule.forRoot({ isGlobal: true, load: [settings], parser: parseEnvFile }),
    DatabaseModule,
    MessagingModule,
    HealthModule,
    OrdersModule,
    PointsModule,
    RefundsModule,
    AuditModule,
  ],
})
export class AppModule {}
