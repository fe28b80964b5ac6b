import 'reflect-metadata';
import { NestFactory } from '@nestjs/core';
import { eventually } from 'rocketmq-core/internal/testing';
import { RocketMQListener, RocketMQModule, RocketMQTemplate } from '../../src/index.js';
import type { FeatureCluster } from '../features/feature-world.js';
import { startApache } from './apache-cluster.js';

describe('fifty new groups that start together at Apache 5.5.1', () => {
  let cluster: FeatureCluster;

  beforeAll(async () => {
    cluster = await startApache({ conf: {} });
  }, 240_000);
  afterAll(() => cluster.stop());

  it('all receive a message that is sent right after the start, in every mode', async () => {
    const modes = [{}, { orderly: true }, { loadBalancing: 'message' }] as const;
    const groups = Array.from({ length: 50 }, (_, number) => `group-${number}`);
    const receivers = new Set<string>();
    const providers = groups.map((group, at) => {
      class Listener {
        @RocketMQListener({ id: group, topic: 'orders', group, ...modes[at % modes.length] })
        take() {
          receivers.add(group);
        }
      }
      return Listener;
    });
    const imports = [RocketMQModule.forRoot({ namesrvAddr: cluster.namesrvAddr, ensureTopics: 'create' })];
    const app = await NestFactory.createApplicationContext(
      { module: class App {}, imports, providers },
      { logger: false, abortOnError: false },
    );
    try {
      await app.get(RocketMQTemplate).send('orders', 1);
      await eventually(() => receivers.size === groups.length);
      expect(receivers).toEqual(new Set(groups));
    } finally {
      await app.close();
    }
  }, 240_000);
});
