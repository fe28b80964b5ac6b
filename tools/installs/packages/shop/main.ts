// The service of every existing application; applications.mjs adds adapter.ts. It must end without process.exit, which shows that nothing stays open.
// Usage: node main.js <data folder> [--providers-only]
import { strict as assert } from 'node:assert';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { RocketMQClient, RocketMQConnection, RocketMQModule, RocketMQServer } from 'nest-rocketmq';
import { EmbeddedRocketMQ, EmbeddedRocketMQModule } from 'nest-rocketmq/embedded';
import { LoopbackGuard, RocketMQConsoleModule } from 'nest-rocketmq/console/nest';
import { firstValueFrom } from 'rxjs';
import { Adapter } from './adapter';
import { useConsole } from './console';
import { Billing, BillingModule, Shipping, ShippingModule } from './orders';

const hasControllers = !process.argv.includes('--providers-only');
const consolePaths = ['rocketmq', 'second'];

@Module({
  imports: [
    EmbeddedRocketMQModule.forRoot({ dataDir: process.argv[2], namesrvPort: 0, brokerPort: 0, broker: { messageDelayLevel: '1s 1s 1s' } }),
    RocketMQModule.forRootAsync({
      inject: [EmbeddedRocketMQ],
      useFactory: ({ namesrvAddr }: EmbeddedRocketMQ) => ({ namesrvAddr, ensureTopics: 'create' as const }),
    }),
    ...consolePaths.map((path) =>
      RocketMQConsoleModule.forRootAsync({
        path,
        guard: LoopbackGuard,
        inject: [EmbeddedRocketMQ],
        useFactory: ({ namesrvAddr }: EmbeddedRocketMQ) => ({ connection: { namesrvAddr } }),
      }),
    ),
    ShippingModule,
    ...(hasControllers ? [BillingModule] : []),
  ],
})
class AppModule {}

async function main(): Promise<void> {
  const app = await NestFactory.create(AppModule, new Adapter(), { logger: ['error', 'warn'] });
  if (hasControllers) app.connectMicroservice({ strategy: app.get(RocketMQServer) });
  await app.startAllMicroservices();
  await app.setGlobalPrefix('admin').listen(0, '127.0.0.1');

  const client = new RocketMQClient({ connection: app.get(RocketMQConnection) });
  await firstValueFrom(client.emit('orders', { id: 'first' }));
  assert.equal(await firstValueFrom(client.status), 'connected');
  assert.equal(await firstValueFrom(app.get(Shipping).shipped), 2);
  if (hasControllers) assert.equal(await firstValueFrom(app.get(Billing).billed), 'first');
  for (const path of consolePaths) await useConsole(`${await app.getUrl()}/admin/${path}`);
  await client.close();
  await app.close();
  console.log('shipped');
}

void main();
