import type { DynamicModule } from '@nestjs/common';
import { RocketMQModule } from 'nest-rocketmq';
import { EmbeddedRocketMQ, EmbeddedRocketMQModule } from 'nest-rocketmq/embedded';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Database } from '../src/database/database.js';
import { rocketmqOptions } from '../src/messaging.module.js';
import { topics } from '../src/orders/order-messages.js';
import type { Settings } from '../src/settings.js';
import { demoSettings, type DemoSettings } from './demo-settings.js';
import { FORMER_TOPIC } from './former-orders.listener.js';

/** Naming the former topic lets the transaction log roll back an order that was left open there, even if it has no row for that topic. */
const demoOptions = (values: Settings) => ({ ...rocketmqOptions(values), transactions: { topics: [FORMER_TOPIC, topics.refunded.topic] } });

const brokerFolder = (dataFolder: string) => join(dataFolder, 'rocketmq');

/** Whether the broker may still have messages in the former topic. An external cluster cannot be asked before the listeners are declared. */
export function mayHaveFormerTopic({ NAMESRV_ADDR, DATA_DIR }: DemoSettings): boolean {
  if (NAMESRV_ADDR !== undefined) return true;
  const file = join(brokerFolder(DATA_DIR), 'store', 'config', 'topics.json');
  // The broker reads the backup if a crash has damaged the file.
  return [file, `${file}.bak`].some((path) => existsSync(path) && readFileSync(path, 'utf8').includes(`"${FORMER_TOPIC}"`));
}

const embeddedBroker = (): DynamicModule =>
  EmbeddedRocketMQModule.forRootAsync({
    // The database comes first: if it cannot be opened, no broker is left running.
    inject: [demoSettings.KEY, Database],
    useFactory: ({ DATA_DIR, NAMESRV_PORT, BROKER_PORT, GRPC_PORT, HTTP_PORT }: DemoSettings) => ({
      dataDir: brokerFolder(DATA_DIR),
      namesrvPort: NAMESRV_PORT,
      brokerPort: BROKER_PORT,
      // With the default of 30 s, a visitor of the page would wait too long for the check of a refund.
      broker: { transactionCheckInterval: 3000 },
      // The default gRPC port gives way to the service's own.
      grpc: GRPC_PORT === undefined ? HTTP_PORT !== 8081 : { grpcServerPort: GRPC_PORT },
      // A disk error has stopped the broker. Shut down, so that a supervisor restarts the process. On Windows `kill` would skip the hooks.
      onFailure: () => process.emit('SIGTERM', 'SIGTERM'),
    }),
  });

const embeddedConnection = (): DynamicModule =>
  RocketMQModule.forRootAsync({
    inject: [demoSettings.KEY, EmbeddedRocketMQ],
    // Keys and certificates are meant for an external cluster.
    useFactory: (values: DemoSettings, { namesrvAddr }: EmbeddedRocketMQ) =>
      demoOptions({
        ...values,
        NAMESRV_ADDR: namesrvAddr,
        ROCKETMQ_ACCESS_KEY: undefined,
        ROCKETMQ_SECRET_KEY: undefined,
        ROCKETMQ_TLS_CA: undefined,
      }),
  });

/** The connection to the cluster of NAMESRV_ADDR, or else to a name server and a broker inside this process. */
export const clusterModules = ({ NAMESRV_ADDR }: DemoSettings) =>
  NAMESRV_ADDR === undefined
    ? [embeddedBroker(), embeddedConnection()]
    : [RocketMQModule.forRootAsync({ inject: [demoSettings.KEY], useFactory: demoOptions })];
