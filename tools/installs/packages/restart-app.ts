// A service that sends a message for each order without an outbox, and inserts one row for each message. restarts.mjs runs two instances of it.
import 'reflect-metadata';
import { Controller, Injectable, Module, Param, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Idempotent, pgAdapter, RocketMQDatabaseModule, RocketMQListener, RocketMQModule, RocketMQTemplate } from 'nest-rocketmq';
import { Pool } from 'pg';

const pool = new Pool({ connectionString: process.env.DATABASE_URL });

@Controller('orders')
class OrdersController {
  constructor(private readonly rocketmq: RocketMQTemplate) {}

  @Post(':id')
  async place(@Param('id') id: string): Promise<void> {
    await this.rocketmq.send('orders', { id });
  }
}

@Injectable()
class ShippingListener {
  @Idempotent()
  @RocketMQListener({ topic: 'orders', group: 'shipping' })
  async ship({ id }: { readonly id: string }): Promise<void> {
    await pool.query('INSERT INTO shipments VALUES ($1)', [id]);
  }
}

@Module({
  imports: [
    RocketMQModule.forRoot({ namesrvAddr: process.env.NAMESRV_ADDR, ensureTopics: 'create', waitForBrokerMs: 60_000 }),
    RocketMQDatabaseModule.forRoot({ adapter: pgAdapter(pool), createTables: true }),
  ],
  controllers: [OrdersController],
  providers: [ShippingListener],
})
class AppModule {}

const app = await NestFactory.create(AppModule);
await app.enableShutdownHooks().listen(0, '127.0.0.1');
console.log(`accepting orders at ${await app.getUrl()}`);
