// src/messaging.ts
import type { INestApplication } from '@nestjs/common';
import { ClientsModule } from '@nestjs/microservices';
import {
  RocketMQClient,
  RocketMQConnection,
  RocketMQModule,
  RocketMQServer,
} from 'nest-rocketmq';

/** @param clients the names under which the service injects a ClientProxy */
export function messaging(service: string, clients: string[] = []) {
  const { NAMESRV_ADDR, MQ_PASSWORD, MQ_CERT } = process.env;
  return [
    RocketMQModule.forRoot({
      namesrvAddr: NAMESRV_ADDR ?? '127.0.0.1:9876',
      defaultGroup: service,
      producer: { group: service },
      waitForBrokerMs: 60_000,
      // In production, an administrator creates the topics.
      ensureTopics: MQ_PASSWORD ? 'check' : 'create',
      client: {
        ...(MQ_PASSWORD && {
          credentials: { accessKey: service, secretKey: MQ_PASSWORD },
        }),
        ...(MQ_CERT && { tls: { ca: MQ_CERT } }),
      },
    }),
    ClientsModule.registerAsync({
      isGlobal: true,
      clients: clients.map((name) => ({
        name,
        inject: [RocketMQConnection],
        useFactory: (connection: RocketMQConnection) => ({
          customClass: RocketMQClient,
          options: { connection },
        }),
      })),
    }),
  ];
}

export async function startMessaging(app: INestApplication) {
  const strategy = app.get(RocketMQServer);
  app.connectMicroservice({ strategy }, { inheritAppConfig: true });
  app.enableShutdownHooks();
  await app.startAllMicroservices();
  await app.init();
}
