import { Module, type DynamicModule } from '@nestjs/common';
import { RocketMQModule, RocketMQOutboxModule, type RocketMQConnectionOptions } from 'nest-rocketmq';
import { EmbeddedRocketMQ, EmbeddedRocketMQModule } from 'nest-rocketmq/embedded';
import { join } from 'node:path';
import { Database } from './database/database.js';
import { DatabaseModule } from './database/database.module.js';
import { DemoModule, hasDemo } from './demo/demo.module.js';
import { topics } from './orders/order-messages.js';
import { OrdersModule } from './orders/orders.module.js';
import { PointsModule } from './points/points.module.js';
import { clusterAccess, type Settings } from './settings.js';

const topicNames = [...new Set(Object.values(topics).map(({ topic }) => topic))];

/**
 * The options for the embedded broker and for a cluster. Each service needs its own producer group, because brokers ask any member of the group about
 * its transactions.
 */
const connectionOptions: RocketMQConnectionOptions = {
  producer: { group: 'order-service' },
  // A dead-letter topic exists only after the first dead letter. Its listener looks for it at this interval.
  client: { pollNameServerIntervalMs: 5000 },
  ensureTopics: 'create',
  topics: topicNames.map((topic) => ({ topic, readQueueNums: 4, writeQueueNums: 4 })),
};

// With NAMESRV_ADDR the service uses a cluster, otherwise a broker inside this process. Nothing else differs.
function rocketmqModules(settings: Settings): DynamicModule[] {
  const { NAMESRV_ADDR: namesrvAddr } = settings;
  if (namesrvAddr !== undefined) {
    const client = { ...connectionOptions.client, ...clusterAccess(settings) };
    return [RocketMQModule.forRoot({ namesrvAddr, ...connectionOptions, client })];
  }
  return [
    EmbeddedRocketMQModule.forRootAsync({
      // Injected only to start the broker after the database: if the database cannot be opened, no broker is left running.
      inject: [Database],
      useFactory: () => ({
        dataDir: join(settings.DATA_DIR, 'rocketmq'),
        namesrvPort: settings.NAMESRV_PORT,
        brokerPort: settings.BROKER_PORT,
        // The default gRPC port gives way to the service's own.
        grpc: settings.GRPC_PORT === undefined ? settings.HTTP_PORT !== 8081 : { grpcServerPort: settings.GRPC_PORT },
        // A disk error has stopped the broker. Shut down, so that the supervisor of the process restarts it.
        onFailure: () => process.kill(process.pid, 'SIGTERM'),
      }),
    }),
    RocketMQModule.forRootAsync({
      inject: [EmbeddedRocketMQ],
      useFactory: (embedded: EmbeddedRocketMQ) => ({ namesrvAddr: embedded.namesrvAddr, ...connectionOptions }),
    }),
  ];
}

@Module({})
export class AppModule {
  static forRoot(settings: Settings): DynamicModule {
    const outbox = RocketMQOutboxModule.forRootAsync({ inject: [Database], useFactory: ({ outbox: store }: Database) => ({ store }) });
    const orders = hasDemo(settings) ? DemoModule.forRoot(settings) : OrdersModule.forRoot(settings);
    return {
      module: AppModule,
      imports: [DatabaseModule.forRoot(settings), ...rocketmqModules(settings), outbox, orders, PointsModule.forRoot(settings)],
    };
  }
}
