import type { Broker } from 'rocketmq-core/broker';
import { Bed } from './kit/bed.js';
import { bodiesOf, handleOf, subscribing } from './kit/raw-client.js';

describe('a group that the first gRPC consumer creates', () => {
  let bed: Bed;
  let other: Broker;

  beforeAll(async () => {
    bed = await Bed.start();
    ({ broker: other } = await bed.addBroker('broker-b'));
    for (const topic of ['parcels', 'late', 'steps']) await bed.createTopic(topic, 'FIFO');
    await bed.createTopic('clicks');
  });
  afterAll(() => bed.stop());

  const orderAtBrokers = (group: string) =>
    [bed.broker, other].map((broker) => broker.gatewayHost.local?.group(group)?.consumeMessageOrderly);
  const settingsOf = (group: string, ...topics: string[]) => ({
    settings: {
      clientType: 'SIMPLE_CONSUMER',
      subscription: {
        group: { name: group },
        subscriptions: topics.flatMap((topic) => subscribing(group, topic).settings.subscription.subscriptions),
      },
    },
  });

  it('is ordered on every broker if it subscribes only to FIFO topics', async () => {
    const client = bed.client();
    const { first } = await client.telemetry(settingsOf('tracking', 'parcels', 'steps'));
    expect([first.settings, orderAtBrokers('tracking')]).toMatchObject([{ subscription: { fifo: true } }, [true, true]]);
    for (const body of ['shipped', 'delivered']) await client.send('parcels', body, { messageGroup: 'parcel-1' });
    const [shipped] = await client.take(1, 'tracking', 'parcels', { batchSize: 1 });
    expect(await client.poll('tracking', 'parcels')).toEqual([]);
    await client.ack('tracking', 'parcels', handleOf(shipped));
    expect(bodiesOf(await client.take(1, 'tracking', 'parcels'))).toEqual(['delivered']);
    expect(bed.logged).toEqual([]);
  });

  it('is ordered if a simple consumer subscribes to a FIFO topic after its start', async () => {
    const client = bed.client();
    await client.telemetry(settingsOf('late'));
    await client.poll('late', 'late');
    expect(orderAtBrokers('late')).toEqual([true, true]);
  });

  it('is not ordered if it also subscribes to another topic', async () => {
    const client = bed.client();
    await client.telemetry(settingsOf('mixed', 'steps', 'clicks'));
    await client.poll('mixed', 'steps');
    expect(orderAtBrokers('mixed')).toEqual([false, false]);
  });

  it('starts at the first message of an old topic', async () => {
    const client = bed.client();
    await bed.createTopic('history');
    for (const body of ['1', '2']) await client.send('history', body);
    expect(bodiesOf(await client.take(2, 'archive', 'history')).toSorted()).toEqual(['1', '2']);
  });

  it('does not replace an unordered group that exists', async () => {
    await bed.admin.groups.createOrUpdate({ groupName: 'statistics' });
    await bed.client().telemetry(settingsOf('statistics', 'steps'));
    expect(orderAtBrokers('statistics')).toEqual([false, false]);
  });
});
