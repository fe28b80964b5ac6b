import { Logger } from '@nestjs/common';
import { EmbeddedRocketMQ } from 'nest-rocketmq/embedded';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { freeListenPort } from 'rocketmq-core/internal/testing';
import { ifLong } from '../../../../libs/rocketmq-core/test/kit/sizes.js';
import { recoveryProcedures, type RecoveryCluster } from './recovery.suite.js';

async function startCluster(dataDir: string): Promise<RecoveryCluster> {
  Logger.overrideLogger(false);
  const options = { dataDir, namesrvPort: await freeListenPort(), brokerPort: await freeListenPort() };
  let servers = await EmbeddedRocketMQ.start(options);
  const restart = async (whileDown: () => Promise<unknown>) => {
    await servers.onApplicationShutdown();
    await whileDown();
    servers = await EmbeddedRocketMQ.start(options);
  };
  return {
    get namesrvAddr() {
      return servers.namesrvAddr;
    },
    moveNameServer: () => restart(async () => (options.namesrvPort = await freeListenPort())),
    loseStore: (restore) => restart(() => rm(join(dataDir, 'store'), { recursive: true }).then(restore)),
    stop: () => servers.onApplicationShutdown(),
  };
}

describe.each(['postgres' as const, ...ifLong('mysql' as const)])('the recovery procedures on %s', (dialect) =>
  recoveryProcedures(dialect, startCluster, true),
);
