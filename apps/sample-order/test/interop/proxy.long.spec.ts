import 'reflect-metadata';
import { RocketMQConnection } from 'nest-rocketmq';
import { rm } from 'node:fs/promises';
import { startApacheHosted } from '../../../../libs/nest-rocketmq/test/interop/apache-cluster.js';
import { eventually } from '../../../../libs/rocketmq-core/testing/eventually.js';
import { plannedShop, shopDay } from './shop-day.js';

describe('the order service behind Apache’s proxy 5.5.1, with typed topics and without auto-creation', () => {
  it('works unchanged once its plan is imported', async () => {
    const [cluster, { plan, dataDir }] = await Promise.all([startApacheHosted(), plannedShop()]);
    const administrator = new RocketMQConnection('administrator', { namesrvAddr: cluster.adminAddr });
    try {
      const { metadata, topics } = (await administrator.start()).admin();
      await metadata.import(metadata.parse(plan.toImportFile()));
      for (const { topic } of plan.topics) await eventually(`a route to ${topic}`, () => topics.route(topic), Boolean);
      expect(await shopDay({ NAMESRV_ADDR: cluster.namesrvAddr, DATA_DIR: dataDir })).toBe('works');
    } finally {
      await administrator.close();
      await Promise.all([cluster.stop(), rm(dataDir, { recursive: true, force: true })]);
    }
  }, 360_000);
});
