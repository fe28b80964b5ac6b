import { jest } from '@jest/globals';
import { type AdminClient, ClientInstance, type ClientOptions } from 'rocketmq-core/client';
import { nextMillisecond } from 'rocketmq-core/internal/testing';
import { Traffic } from '../browser/traffic.js';
import { jsonRows, runLine } from '../cli/terminal.js';
import { ApiClient } from './api-client.js';
import { ConsoleFixture, root, withLogin } from './console-fixture.js';
import { causedBy, outline, sendMany, sendOne, storyDelays, storySearchTests, storyStateTests } from './story.suite.js';

jest.setTimeout(60_000);

const config = { ...withLogin, ...storyDelays, recallMessageEnable: true };

let fixture: ConsoleFixture;
let connection: ClientOptions;
let traffic: Traffic;
let api: ApiClient;

const bed = () => ({ traffic, connection });
const read = (idOrKey: string) => api.call('GET story', { idOrKey });

function useCluster(): void {
  beforeAll(async () => {
    fixture = await ConsoleFixture.start(['broker-a'], config);
    connection = { ...fixture.options.connection, credentials: { accessKey: root.username, secretKey: root.password } };
    [traffic, api] = await Promise.all([new Traffic(connection).start(), fixture.open()]);
    await api.call('POST session', root);
  });
  afterAll(async () => {
    jest.restoreAllMocks();
    await traffic.client.shutdown();
    await fixture.stop();
  });
}

describe('the story of a message', () => {
  useCluster();
  storySearchTests(bed, true);

  it('is cut off after 100 messages', async () => {
    await traffic.createTopic('rows');
    await sendMany(traffic, 'rows', 150, causedBy(await sendOne(traffic, 'orders', 'import')));
    const { messages, truncated } = await read('import');
    expect([messages.length, truncated]).toEqual([100, true]);
  });

  it('shows when a timed effect is due, and that it was recalled', async () => {
    const producer = traffic.client.producer({ group: 'timers' });
    await producer.start();
    const cause = causedBy(await sendOne(traffic, 'orders', 'timed'));
    const { recallHandle = '' } = await producer.send({ topic: 'orders', body: 'due', delayMs: 3_600_000, ...cause });
    expect((await read('timed')).messages[1]).toMatchObject({ topic: 'orders', absence: 'delayed', dueAt: expect.any(Number) });
    await producer.recall('orders', recallHandle);
    expect((await read('timed')).messages[1]).toMatchObject({ absence: 'recalled' });
  });

  it('leaves out and names the topics that the viewer may not read', async () => {
    const order = await sendOne(traffic, 'orders', 'public');
    await sendOne(traffic, 'mails', 'notice', causedBy(await sendOne(traffic, 'salaries', 'confidential', causedBy(order)), order));
    await sendOne(traffic, 'salaries', 'bonus', { ...causedBy(order), delayTimeLevel: 10 });
    const user = { username: 'support', password: 'secret-of-support' };
    await api.call('POST user', user);
    await api.call('PUT policy', { username: 'support', resource: '*', actions: ['Get', 'List'], decision: 'Allow' });
    await api.call('PUT policy', { username: 'support', resource: 'Topic:salaries', actions: ['All'], decision: 'Deny' });
    const viewer = new ApiClient(api.url);
    await expect(viewer.call('GET story', { idOrKey: order })).rejects.toMatchObject({ code: 'login-required' });
    await viewer.call('POST session', user);
    const story = await viewer.call('GET story', { idOrKey: order });
    expect(outline(story)).toEqual(['public', '-notice']);
    expect(story.problems).toMatchObject([{ source: 'salaries', code: 'no-permission' }]);
  });

  it('is printed by the command line, with control characters escaped', async () => {
    await sendOne(traffic, 'mails', '\u001b[2J', causedBy(await sendOne(traffic, 'orders', 'printed')));
    const flags = `-n ${fixture.cluster.namesrvAddr} --accessKey ${root.username}`;
    const env = { ROCKETMQ_SECRET_KEY: root.password };
    expect((await runLine(`story printed ${flags}`, { env })).stdout).toMatch(
      /^\* orders {2}printed .*\n {4}\* mails {2}\\u001b\[2J .*\n$/,
    );
    expect(await jsonRows(`story printed ${flags}`, { env })).toMatchObject([await read('printed')]);
    expect((await runLine(`story unknown ${flags}`, { env })).code).toBe(3);
  });

  storyStateTests(bed);

  it('does not claim that a message was consumed if the viewer may not read its retry or its dead letter', async () => {
    await sendOne(traffic, 'refunds', 'refund');
    await traffic.consume('refusing', { refunds: '*' }, () => ({ deadLetter: true }));
    await traffic.hasLag('refusing', 'refunds', 0);
    const user = { username: 'clerk', password: 'secret-of-clerk' };
    await api.call('POST user', user);
    await api.call('PUT policy', { username: 'clerk', resource: '*', actions: ['Get', 'List'], decision: 'Allow' });
    const viewer = new ApiClient(api.url);
    await viewer.call('POST session', user);
    const stateWithout = async (topic: string, idOrKey: string, group: string) => {
      await api.call('PUT policy', { username: 'clerk', resource: `Topic:${topic}`, actions: ['All'], decision: 'Deny' });
      const { messages, problems } = await viewer.call('GET story', { idOrKey });
      return [messages[0]?.groups?.find((row) => row.group === group)?.state, problems.some(({ source }) => source === topic)];
    };
    expect([
      await stateWithout('%DLQ%refusing', 'refund', 'refusing'),
      await stateWithout('SCHEDULE_TOPIC_XXXX', 'payment', 'failing'),
    ]).toEqual([
      ['unknown', true],
      ['unknown', true],
    ]);
  });

  it("needs only a team's own permissions, which reveal no delayed message of another team", async () => {
    const order = await sendOne(traffic, 'shop-orders', 'shared-key');
    for (const topic of ['shop-mails', 'payroll'])
      for (const delay of [{ delayMs: 3_600_000 }, { delayTimeLevel: 10 }])
        await sendOne(traffic, topic, 'later', { ...causedBy(order), ...delay });
    const results = {
      'shop-billing': undefined,
      'shop-fraud': { deadLetter: true, reason: 'stolen' },
      'shop-stock': { retry: true, delayMs: 3_600_000, reason: 'sold out' },
      analytics: undefined,
    } as const;
    for (const [group, result] of Object.entries(results)) await traffic.consume(group, { 'shop-orders': '*' }, () => result);
    for (const group of Object.keys(results)) await traffic.hasLag(group, 'shop-orders', 0);
    const user = { username: 'shop', password: 'secret-of-shop' };
    await api.call('POST user', user);
    for (const resource of ['Cluster:*', 'Topic:shop-*', 'Group:shop-*'])
      await api.call('PUT policy', { username: 'shop', resource, actions: ['Get'], decision: 'Allow' });
    const env = { NAMESRV_ADDR: fixture.cluster.namesrvAddr, ROCKETMQ_ACCESS_KEY: 'shop', ROCKETMQ_SECRET_KEY: user.password };
    const { code, stdout, stderr } = await runLine(`story ${order} --json`, { env });
    const groups = [{ state: 'consumed' }, { state: 'dead-letter', reason: 'stolen' }, { state: 'retrying', reason: 'sold out' }];
    expect(JSON.parse(stdout)).toMatchObject({ messages: [{ groups }, { topic: 'shop-mails' }, { topic: 'shop-mails' }] });
    expect([code, stderr]).toEqual([0, expect.not.stringMatching(/SCHEDULE|timer/)]);
    const client = new ClientInstance({ ...connection, credentials: { accessKey: 'shop', secretKey: user.password } });
    const found = client.admin().messages.find('later', ['SCHEDULE_TOPIC_XXXX', 'rmq_sys_wheel_timer']);
    const { items } = await found.finally(() => client.shutdown());
    expect(items.map(({ properties }) => properties.get('REAL_TOPIC'))).toEqual(['shop-mails', 'shop-mails']);
  });

  it('names the outage for which a message is waiting', async () => {
    await sendOne(traffic, 'parcels', 'delivered');
    let release = (): void => undefined;
    const released = new Promise<undefined>((resolve) => (release = () => resolve(undefined)));
    const consumer = await traffic.consume('tracking', { parcels: '*' }, ({ keys }) => (keys.includes('held') ? released : undefined));
    consumer.reportedProblems = () => Promise.resolve([{ kind: 'paused', group: 'tracking', text: 'the carrier is down' }]);
    await traffic.hasLag('tracking', 'parcels', 0);
    await sendOne(traffic, 'parcels', 'held');
    const { messages } = await read('held').finally(release);
    expect(messages[0]?.groups).toEqual([{ group: 'tracking', state: 'waiting', reason: 'the carrier is down' }]);
  });

  it('knows that a group which shares messages is still retrying', async () => {
    await traffic.pauseSharedRetry('sharing', 'shared');
    expect((await read('hopeless')).messages).toMatchObject([{ groups: [{ group: 'sharing', state: 'retrying' }] }]);
  });

  it('keeps its index across a restart, but no longer relies on it alone', async () => {
    const order = await sendOne(traffic, 'orders', 'restarted');
    await sendOne(traffic, 'mails', 'kept', causedBy(order));
    await nextMillisecond();
    await fixture.cluster.stopBroker();
    await fixture.cluster.startBroker({ brokerName: 'broker-a', ...config });
    const { items, completeSince } = await traffic.admin.messages.byRoot('mails', order);
    expect(completeSince).toBeGreaterThan(items[0]!.storeTimestamp);
    expect(outline(await read(order))).toEqual(['restarted', '-kept']);
  });
});

describe('the story of a message on a broker that does not index roots', () => {
  useCluster();
  beforeEach(() => {
    const methods = Object.getPrototypeOf(traffic.admin.messages) as AdminClient['messages'];
    jest.spyOn(methods, 'byRoot').mockResolvedValue({ items: [], failures: [], completeSince: Infinity });
  });
  storySearchTests(bed, false);
});
