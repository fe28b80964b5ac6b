import { Test } from '@nestjs/testing';
import { Cluster } from '../../../rocketmq-core/test/client/cluster.js';
import { RocketMQModule, RocketMQTemplate } from '../../src/index.js';

let cluster: Cluster;
afterEach(() => cluster.stop());

it('an application that starts while the broker of a topic is away neither creates the topic elsewhere nor moves its keys', async () => {
  cluster = await Cluster.start(['a', 'b']);
  const { topics } = (await cluster.client()).admin();
  await topics.createOrUpdate({ topic: 'parcels' }, { brokerName: 'b' });
  await cluster.stopBroker('b');
  const imports = [RocketMQModule.forRoot({ namesrvAddr: cluster.namesrvAddr, ensureTopics: 'create', topics: ['parcels'] })];
  const app = await Test.createTestingModule({ imports }).compile();
  try {
    await app.init();
    const send = () => app.get(RocketMQTemplate).send('parcels', 1, { shardingKey: 'key' });
    await expect(send()).rejects.toThrow('broker b has no master');
    expect(await topics.route('parcels')).toBeUndefined();
    await cluster.startBroker({ brokerName: 'b' });
    expect(await send()).toMatchObject({ queue: { brokerName: 'b' } });
  } finally {
    await app.close();
  }
});
