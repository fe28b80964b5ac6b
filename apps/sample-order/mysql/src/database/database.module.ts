import { Global, Module } from '@nestjs/common';
import { TypeOrmModule } from '@nestjs/typeorm';
import { RocketMQDatabaseModule, typeOrmAdapter } from 'nest-rocketmq';
import { DataSource } from 'typeorm';
import { settings, type Settings } from '../settings.js';
import { DatabaseHealth } from './database.health.js';
import { dataSourceOptions } from './database.options.js';
import { openDataSource } from './open-data-source.js';

@Global()
@Module({
  imports: [
    TypeOrmModule.forRootAsync({
      inject: [settings.KEY],
      useFactory: ({ DATABASE_URL }: Settings) => dataSourceOptions(DATABASE_URL),
      dataSourceFactory: (options) => openDataSource(options!),
    }),
    // Idempotency keys, outbox and transaction log are stored beside the orders. A migration creates their tables.
    RocketMQDatabaseModule.forRootAsync({
      inject: [DataSource],
      useFactory: (dataSource: DataSource) => ({ adapter: typeOrmAdapter(dataSource) }),
    }),
  ],
  providers: [DatabaseHealth],
  exports: [DatabaseHealth],
})
export class DatabaseModule {}
