import { Broker, type BrokerConfig } from '../../src/broker/index.js';
import { PROPERTIES_SIZE_MAX, PropertyName } from '../../src/protocol/index.js';
import { MemoryFileSystem, SeededRandom } from '../../testing/index.js';
import { Cluster, Inbox } from '../client/cluster.js';

const topic = 'orders';

let cluster: Cluster;
let broker: Broker;

async function start(files: MemoryFileSystem, config: Partial<BrokerConfig> = {}) {
  const place = { listenPort: 0, namesrvAddr: cluster.namesrvAddr, storePathRootDir: '/store', mappedFileSizeCommitLog: 8 << 20 };
  broker = new Broker({ config: { ...place, ...config }, files });
  await broker.start();
  const client = await cluster.client();
  await client.admin().topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
  const producer = client.producer({ group: 'shop' });
  await producer.start();
  return { client, producer };
}

beforeEach(async () => {
  cluster = await Cluster.start([]);
});
afterEach(async () => {
  await cluster.stop();
  await broker.stop(1000);
});

describe('a broker that sets nothing', () => {
  it('keeps an acknowledged message through a power cut', async () => {
    const files = new MemoryFileSystem();
    await (await start(files)).producer.send({ topic, body: 'first' });
    const disk = files.crash('nothing', new SeededRandom(1));
    await broker.stop(0);
    expect(await (await start(disk)).producer.send({ topic, body: 'second' })).toMatchObject({ queueOffset: 1 });
  });

  it.each([
    ['a message', {}],
    ['a delayed message', { delayMs: 1 }],
  ])('accepts %s with as many bytes of properties as without checksums, and delivers it', async (_, delay) => {
    const sizes = Array.from({ length: 300 }, (__, below) => PROPERTIES_SIZE_MAX - below).filter((size) => size % 5 === 0);
    const sendAll = async ({ producer }: Awaited<ReturnType<typeof start>>) => {
      const sends = sizes.map((size) => producer.send({ topic, body: 'x', properties: { note: 'n'.repeat(size) }, ...delay }));
      return (await Promise.allSettled(sends)).filter(({ status }) => status === 'fulfilled').length;
    };
    const accepted = await sendAll(await start(new MemoryFileSystem(), { enabledAppendPropCRC: false }));
    await broker.stop(1000);
    const started = await start(new MemoryFileSystem());
    expect(await sendAll(started)).toBe(accepted);
    const haveChecksums = new Inbox<boolean>();
    const subscriptions = new Map([[topic, '*']]);
    await started.client
      .pushConsumer({
        group: 'billing',
        subscriptions,
        onMessage: ({ properties }) => haveChecksums.add(properties.has(PropertyName.CRC32)),
      })
      .start();
    expect(new Set(await haveChecksums.until(accepted))).toEqual(new Set([true, false]));
  });
});
