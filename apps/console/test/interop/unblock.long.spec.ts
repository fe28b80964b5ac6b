import { jest } from '@jest/globals';
import { ClientInstance } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { type SecuredCluster, startSecuredCluster, users } from '../../../../libs/rocketmq-core/test/kit/java-secured-cluster.js';
import { type RunningConsole, startConsole } from '../../src/index.js';
import { ApiClient } from '../server/api-client.js';
import { unblockingTests } from '../server/unblock.suite.js';

jest.setTimeout(240_000);

describe('a message that blocks an ordered key at Apache 5.5.1', () => {
  let cluster: SecuredCluster;
  let running: RunningConsole;
  let client: ClientInstance;

  beforeAll(async () => {
    // POP needs the timer.
    cluster = await startSecuredCluster('5.5.1', { timerWheelEnable: true });
    const connection = { namesrvAddr: cluster.nameServers, credentials: users.admin };
    running = await startConsole({ connection, port: 0 });
    client = new ClientInstance(connection);
    await client.start();
  });
  afterAll(async () => {
    await Promise.all([running.close(), client.shutdown()]);
    await cluster.stop();
  });

  unblockingTests(() => ({
    client,
    api: new ApiClient(running.url),
    until: (ask, isExpected) => eventually('the answer', ask, isExpected),
  }));
});
