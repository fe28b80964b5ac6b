import { Cluster } from './cluster.js';
import { forbiddenFeatures } from './forbidden-features.suite.js';

let cluster: Cluster;
beforeAll(async () => void (cluster = await Cluster.start(['a'], { autoCreateTopicEnable: false })));
afterAll(() => cluster.stop());

describe('a broker with the default features', () => {
  forbiddenFeatures(() => cluster.namesrvAddr);

  it('names updateBrokerConfigEnable when a change of its settings is refused', async () => {
    const admin = (await cluster.client()).admin();
    const change = admin.cluster.updateBrokerConfig(cluster.broker('a').address, { fileReservedTime: '1' });
    await expect(change).rejects.toThrow('updateBrokerConfigEnable');
  });
});
