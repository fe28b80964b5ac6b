import { SCHEDULE_TOPIC } from '../../src/protocol/index.js';
import { Cluster } from './cluster.js';

describe('reading a queue by tag', () => {
  let cluster: Cluster;
  beforeAll(async () => (cluster = await Cluster.start(['broker-a'])));
  afterAll(() => cluster.stop());

  async function read(topic: string, queueId: number, tags: readonly string[], delayTimeLevel?: number) {
    const client = await cluster.client();
    const producer = client.producer({ group: 'P' });
    await producer.start();
    const queue = { topic: 'T', brokerName: 'broker-a', queueId: 0 };
    for (const tag of tags) await producer.send({ topic: 'T', body: 'x', tags: tag, ...(delayTimeLevel && { delayTimeLevel }) }, { queue });
    const { messages, nextOffset } = await client.admin().messages.read({ ...queue, topic, queueId }, 0, { tags: 'Aa || paid' });
    return [messages.map((message) => message.tags), nextOffset];
  }

  it('gets the matches of more than a page in one request, without a tag that has the same hash', async () => {
    const tags = ['Aa', ...Array<string>(40).fill('other'), 'BB', 'paid'];
    expect(await read('T', 0, tags)).toEqual([['Aa', 'paid'], 43]);
  });

  it('finds delayed messages, whose queue does not hold their tags', async () => {
    expect(await read(SCHEDULE_TOPIC, 17, ['other', 'paid'], 18)).toEqual([['paid'], 2]);
  });
});
