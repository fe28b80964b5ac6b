import type { ClientInstance } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { ConsoleFixture } from './console-fixture.js';

let fixture: ConsoleFixture;
let client: ClientInstance;
let messageId: string;

beforeAll(async () => {
  fixture = await ConsoleFixture.start(['broker-a']);
  client = await fixture.cluster.client();
  await client.admin().topics.createOrUpdate({ topic: 'jobs', readQueueNums: 1, writeQueueNums: 1 });
  const producer = client.producer({ group: 'shop' });
  await producer.start();
  ({ messageId } = await producer.send({ topic: 'jobs', body: 'hopeless' }));
});
afterAll(() => fixture.stop());

const subscribed = {
  subscriptions: new Map([['jobs', '*']]),
  consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
  persistConsumerOffsetIntervalMs: 100,
} as const;
const failuresOf = async (name: string) => (await (await fixture.open()).call('GET failures')).groups.filter(({ group }) => group === name);

describe('a failure that no broker knows of', () => {
  it.each([
    ['ledger', { orderly: true }, true],
    ['journal', { orderly: true, loadBalancing: 'message' }, true],
    ['render', { loadBalancing: 'message' }, false],
  ] as const)('marks the group %s with %j as failing', async (group, options, isOrderly) => {
    let calls = 0;
    const onMessage = () => {
      calls += 1;
      return { retry: true, delayMs: 30_000, reason: 'no account' } as const;
    };
    await client.pushConsumer({ ...subscribed, ...options, group, onMessage }).start();
    await eventually(
      async () => calls > 0 && (await client.admin().catalog.lags()).items.some((row) => row.group === group && row.lag > 0),
    );
    expect(await failuresOf(group)).toEqual([
      {
        group,
        retrying: 0,
        deadLetters: 0,
        inConsumers: { isOrderly, topics: ['jobs'] },
        lastFailure: { failedAt: expect.any(Number) as number, messageId, attempt: 1, reason: 'no account' },
        lastError: 'no account',
      },
    ]);
  });

  it('no longer counts once an ordered group has caught up', async () => {
    let calls = 0;
    const onMessage = () => (calls++ === 0 ? ({ retry: true, delayMs: 10 } as const) : undefined);
    await client.pushConsumer({ ...subscribed, group: 'audit', orderly: true, onMessage }).start();
    await eventually(async () => calls > 1 && (await client.admin().groups.lag('audit', 'jobs')) === 0);
    expect(await failuresOf('audit')).toEqual([]);
  });

  it('is reported for each of more than 50 active groups', async () => {
    const crowd = await fixture.cluster.client();
    const names = Array.from({ length: 55 }, (_, index) => `crowd-${index}`);
    const failed = new Set<string>();
    const start = (group: string) => {
      const onMessage = () => {
        failed.add(group);
        return { retry: true, delayMs: 30_000 } as const;
      };
      return crowd.pushConsumer({ ...subscribed, group, orderly: true, onMessage }).start();
    };
    await Promise.all(names.map(start));
    const isCrowd = ({ group }: { group: string }) => names.includes(group);
    const behind = async () => (await client.admin().catalog.lags()).items.filter((row) => isCrowd(row) && row.lag > 0);
    await eventually(async () => failed.size === 55 && (await behind()).length === 55);
    const { groups } = await (await fixture.open()).call('GET failures');
    expect(groups.filter((row) => isCrowd(row) && row.inConsumers?.isOrderly === true)).toHaveLength(55);
    await crowd.shutdown();
    for (const group of names) await client.admin().groups.delete(group, { cleanOffset: true });
  });

  it('is reported although 100 abandoned groups have a greater lag, also while a broker is unreachable', async () => {
    const { topics, groups, offsets } = client.admin();
    await topics.createOrUpdate({ topic: 'busy', readQueueNums: 1, writeQueueNums: 1 });
    const producer = client.producer({ group: 'busy' });
    await producer.start();
    for (const body of ['a', 'b']) await producer.send({ topic: 'busy', body });
    const abandon = async (_: unknown, i: number) => {
      await groups.createOrUpdate({ groupName: `preview-${i}` });
      await offsets.reset(`preview-${i}`, 'busy', { to: 0 });
    };
    await Promise.all(Array.from({ length: 100 }, abandon));
    const onMessage = () => ({ retry: true, delayMs: 30_000 }) as const;
    await client.pushConsumer({ ...subscribed, group: 'vault', orderly: true, onMessage }).start();
    await eventually(async () => (await groups.lag('vault', 'jobs')) === 1 && (await failuresOf('vault')).length > 0);
    const listed = (await (await fixture.open()).call('GET groups')).groups;
    expect(listed[99]).toMatchObject({ lag: 2, members: 0 });
    expect(listed.find(({ group }) => group === 'vault')).toMatchObject({ members: 1 });

    await fixture.registerBrokenBroker('broken', 'elsewhere');
    expect(await failuresOf('vault')).toMatchObject([{ inConsumers: { isOrderly: true } }]);
    const partial = (await (await fixture.open()).call('GET groups')).groups;
    expect(partial[99]).not.toHaveProperty('members');
    expect(partial.find(({ group }) => group === 'vault')).toMatchObject({ members: 1 });
  });
});
