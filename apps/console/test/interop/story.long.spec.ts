import { jest } from '@jest/globals';
import type { ClientOptions } from 'rocketmq-core/client';
import { type SecuredCluster, startSecuredCluster, users } from '../../../../libs/rocketmq-core/test/kit/java-secured-cluster.js';
import { Traffic } from '../browser/traffic.js';
import { storyDelays, storySearchTests, storyStateTests } from '../server/story.suite.js';

jest.setTimeout(240_000);

describe('the story of a message on Apache 5.5.1', () => {
  let cluster: SecuredCluster;
  let connection: ClientOptions;
  let traffic: Traffic;

  beforeAll(async () => {
    cluster = await startSecuredCluster('5.5.1', { ...storyDelays, timerWheelEnable: true });
    connection = { namesrvAddr: cluster.nameServers, credentials: users.admin };
    traffic = await new Traffic(connection).start();
  });
  afterAll(async () => {
    await traffic.client.shutdown();
    await cluster.stop();
  });

  storySearchTests(() => ({ traffic, connection }), false);
  storyStateTests(() => ({ traffic, connection }));
});
