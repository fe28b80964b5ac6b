import type { ClientInstance, Producer } from '../../src/client/index.js';
import { DEAD_LETTER_REASON } from '../../src/client/reserved-names.js';
import { sleep, SystemClock } from '../../src/runtime/index.js';
import { eventually } from '../../testing/eventually.js';
import { Cluster, Inbox } from '../client/cluster.js';

let cluster: Cluster;
let client: ClientInstance;
let producer: Producer;

beforeAll(async () => {
  cluster = await Cluster.start(['broker-a'], { rebalanceLockMaxLiveTime: 3000 });
  client = await cluster.client();
  producer = client.producer({ group: 'shop' });
  await producer.start();
  for (const topic of ['orders', 'mail', 'news'])
    await client.admin().topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 }, 'all');
});
afterAll(() => cluster.stop());

it('leaves a topic to the lite pull consumer that subscribes to more', async () => {
  const start = async (tags: string) => {
    const consumer = (await cluster.client()).litePullConsumer({ group: 'lite' });
    await consumer.subscribe('orders', tags);
    await consumer.start();
    return consumer;
  };
  const [old, next] = [await start('paid'), await start('paid || refunded')];
  for (const body of 'abcd') await producer.send({ topic: 'orders', tags: 'refunded', body });
  const bodies = new Set<string>();
  for await (const { body } of next) if (bodies.add(body.toString()).size === 4) break;
  // Each member rebalances by itself, so the old one may notice the change later.
  await eventually(() => old.assignment.length === 0);
  expect([...bodies].sort()).toEqual([...'abcd']);
});

it('does not give the POP retries of the group shop to a later group shop_mail', async () => {
  const start = async (group: string, topic: string, loadBalancing: 'queue' | 'message') => {
    const calls = new Inbox<string>();
    await client
      .pushConsumer({
        group,
        loadBalancing,
        subscriptions: new Map([[topic, '*']]),
        onMessage: (message, { attempt }) => {
          calls.add(message.topic);
          return attempt === 1 ? { retry: true, delayMs: 1000 } : undefined;
        },
      })
      .start();
    await producer.send({ topic, body: 'x' });
    return calls.until(2);
  };
  await start('shop', 'mail', 'message');
  expect(await start('shop_mail', 'news', 'queue')).toEqual(['news', 'news']);
});

it('names a member with other subscriptions until it leaves, also in a namespace', async () => {
  const [one, other] = [await cluster.client({ namespace: 'dev' }), await cluster.client({ namespace: 'dev' })];
  await one.admin().topics.createOrUpdate({ topic: 'orders', readQueueNums: 2, writeQueueNums: 2 }, 'all');
  const start = async (instance: ClientInstance, tags: string) => {
    const consumer = instance.pushConsumer({ group: 'named', subscriptions: new Map([['orders', tags]]), onMessage: () => undefined });
    await consumer.start();
    return consumer;
  };
  const consumer = await start(one, 'a || b');
  await start(await cluster.client({ namespace: 'dev' }), 'b || a');
  await start(other, 'a');
  await eventually(() => consumer.conflictingMember === other.clientId);
  await other.shutdown();
  await eventually(() => consumer.conflictingMember === undefined);
});

it('makes a dead letter of a forwarded message that kills each member that takes it', async () => {
  for (const topic of ['jobs', '%DLQ%workers'])
    await client.admin().topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 }, 'all');
  const reasons = new Inbox<string | undefined>();
  await client
    .pushConsumer({
      group: 'audit',
      subscriptions: new Map([['%DLQ%workers', '*']]),
      onMessage: ({ properties }) => reasons.add(properties.get(DEAD_LETTER_REASON)),
    })
    .start();
  // The first member has the only queue.
  for (const instanceName of 'abcdef') {
    const member = await cluster.client({ instanceName });
    const subscriptions = new Map([['jobs', instanceName === 'a' ? 'old' : 'new']]);
    const onMessage = () => member['remoting'].close(0).then(() => void member.shutdown(0));
    await member.pushConsumer({ group: 'workers', subscriptions, maxReconsumeTimes: 2, onMessage }).start();
  }
  await producer.send({ topic: 'jobs', tags: 'new', body: 'x' });
  expect(await reasons.until(1)).toEqual([expect.stringContaining('the process crashed')]);
});

it('does not repeat a forwarded message when the owner of its queue shuts down during the call', async () => {
  await client.admin().topics.createOrUpdate({ topic: 'invoices', readQueueNums: 1, writeQueueNums: 1 }, 'all');
  const [calls, releases] = [new Inbox<string>(), new Inbox<'released'>()];
  const start = async (instanceName: string, tags: string) => {
    const consumer = (await cluster.client({ instanceName })).pushConsumer({
      group: 'billing',
      subscriptions: new Map([['invoices', tags]]),
      onMessage: async ({ body }) => {
        calls.add(body.toString());
        await releases.until(1);
      },
    });
    await consumer.start();
    return consumer;
  };
  // The first member has the only queue.
  const owner = await start('billing-a', 'old');
  await start('billing-b', 'new');
  await producer.send({ topic: 'invoices', tags: 'new', body: 'first' });
  await calls.until(1);
  const stopped = owner.shutdown();
  releases.add('released');
  await stopped;
  await producer.send({ topic: 'invoices', tags: 'new', body: 'second' });
  expect(await calls.until(2)).toEqual(['first', 'second']);
});

describe.each(['queue', 'message'] as const)('the only subscriber of a tag crashes (%s)', (loadBalancing) => {
  async function crash(topic: string) {
    await client.admin().topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 }, 'all');
    const bodies = new Inbox<string>();
    const start = async (tags: string) => {
      const member = await cluster.client();
      const subscriptions = new Map([[topic, tags]]);
      const consumer = member.pushConsumer({
        group: topic,
        loadBalancing,
        subscriptions,
        onMessage: ({ body }) => bodies.add(body.toString()),
      });
      await consumer.start();
      return { member, consumer };
    };
    const { consumer } = await start('old');
    const { member } = await start('old || new');
    await eventually(() => consumer.conflictingMember !== undefined);
    await member['remoting'].close(0);
    await member.shutdown(0);
    await eventually(() => consumer.conflictingMember === undefined);
    for (const tags of ['new', 'old']) await producer.send({ topic, tags, body: tags });
    return { bodies, start };
  }

  it('keeps its messages until it has restarted', async () => {
    const { bodies, start } = await crash(`restarted-${loadBalancing}`);
    await sleep(new SystemClock(), 1000);
    await start('old || new');
    await eventually(async () => (await bodies.until(2)).includes('new'));
  });

  it('goes on when it does not return', async () => {
    const topic = `gone-${loadBalancing}`;
    const { bodies } = await crash(topic);
    expect(await bodies.until(1)).toEqual(['old']);
    await eventually(async () => (await client.admin().groups.lag(topic, topic)) === 0);
  });
});
