import type { AdminClient, ClientInstance, ReceivedMessage } from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';
import { Cluster, Inbox } from './cluster.js';
import { receiveAll, textOf } from './message-sharing.suite.js';

const root = { accessKey: 'root', secretKey: 'secret-of-root' };
const operator = { accessKey: 'operator', secretKey: 'secret-of-the-operator' };

describe('the administration of groups that pop', () => {
  let cluster: Cluster;
  let client: ClientInstance;
  let admin: AdminClient;
  /** Has the permissions that the manual names for resending the dead letters of `render`. */
  let restricted: ClientInstance;

  const subscriber = (group: string) =>
    ({ group, subscriptions: new Map([['jobs', '*']]), consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' }) as const;

  async function simple(group: string, orderly = false) {
    const consumer = client.simpleConsumer({ ...subscriber(group), orderly, invisibleTimeMs: 3_600_000, maxReconsumeTimes: 0 });
    await consumer.start();
    return consumer;
  }

  /** Leaves the group without members, with a dead letter on each broker. */
  async function giveUpAll(group: string, orderly = false): Promise<void> {
    const consumer = await simple(group, orderly);
    for (const message of await receiveAll(consumer, 2)) await consumer.changeInvisibleTime(message, 0);
    const further = receiveAll(consumer, 1).catch(() => []);
    await eventually(async () => (await client.deadLetters().list([group]))[0]?.messages === 2);
    await consumer.shutdown();
    await further;
    await eventually(async () => (await admin.groups.lag(group)) === 0);
  }

  beforeAll(async () => {
    cluster = await Cluster.start(['a', 'b'], {
      authenticationEnabled: true,
      authorizationEnabled: true,
      initAuthenticationUser: JSON.stringify({ username: root.accessKey, password: root.secretKey }),
    });
    client = await cluster.client({ credentials: root });
    admin = client.admin();
    await admin.topics.createOrUpdate({ topic: 'jobs', readQueueNums: 1, writeQueueNums: 1 });
    await admin.users.create({ username: operator.accessKey, password: operator.secretKey });
    const resources = ['Topic:%DLQ%render', 'Group:render', 'Group:render_redrive', 'Group:TOOLS_CONSUMER'];
    await admin.acls.put(
      operator.accessKey,
      resources.map((resource) => ({ resource, actions: ['Get', 'Sub'], decision: 'Allow' })),
    );
    restricted = await cluster.client({ credentials: operator });
    const producer = client.producer({ group: 'shop' });
    await producer.start();
    for (const brokerName of ['a', 'b'])
      await producer.send({ topic: 'jobs', body: brokerName }, { queue: { topic: 'jobs', brokerName, queueId: 0 } });
  });

  afterAll(() => cluster.stop());

  it('resends dead letters to a group without a retry topic, with the permissions on the group alone', async () => {
    await giveUpAll('render');
    // A group behind Apache's proxy sends no heartbeat, which would create this topic.
    await admin.topics.delete('%RETRY%render');
    expect(await restricted.deadLetters().redrive('render')).toMatchObject({ redriven: 2, ended: 'all' });
    await eventually(async () => (await restricted.admin().groups.retryLag('render', 'jobs')) === 2);
    const resent = await receiveAll(await simple('render'), 2);
    expect(resent.map((message) => [textOf(message), message.topic]).sort()).toEqual([
      ['a', 'jobs'],
      ['b', 'jobs'],
    ]);
    expect((await admin.catalog.groups()).items.map(({ group }) => group)).not.toContain('render_jobs');
  });

  it('resends dead letters to the ordinary retry topic after the group has gone back to queues', async () => {
    await giveUpAll('changed');
    const puller = client.pushConsumer({ ...subscriber('changed'), onMessage: () => undefined });
    await puller.start();
    await eventually(() => puller.figures().filter(({ commitOffset }) => commitOffset !== undefined).length === 4);
    await puller.shutdown();
    expect(await client.deadLetters().redrive('changed')).toMatchObject({ redriven: 2 });
    const inbox = new Inbox<ReceivedMessage>();
    await client.pushConsumer({ ...subscriber('changed'), onMessage: (message) => inbox.add(message) }).start();
    expect((await inbox.until(2)).map(({ queue }) => queue.topic)).toEqual(['%RETRY%changed', '%RETRY%changed']);
  });

  it.each([false, true])('resends dead letters to a group that was reset while it had no members (ordered: %s)', async (orderly) => {
    const group = `skipping-${orderly}`;
    await giveUpAll(group, orderly);
    await admin.offsets.reset(group, 'jobs');
    await client.deadLetters().redrive(group);
    expect((await receiveAll(await simple(group, orderly), 2)).map(textOf).sort()).toEqual(['a', 'b']);
  });

  it('refuses to resend to a group that pops in order', async () => {
    await admin.groups.createOrUpdate({ groupName: 'ordered', consumeMessageOrderly: true });
    await giveUpAll('ordered', true);
    const { redriven, error } = await client.deadLetters().redrive('ordered');
    expect([redriven, error?.message]).toEqual([0, expect.stringContaining('is an ordered consumer group')]);
  });

  it('counts the lag on brokers without the retry topic of the group', async () => {
    const consumer = await simple('slow');
    await receiveAll(consumer, 2);
    await consumer.shutdown();
    await admin.topics.delete('%RETRY%slow');
    await admin.topics.createOrUpdate({ topic: '%RETRY%slow', readQueueNums: 1, writeQueueNums: 1 }, { brokerName: 'a' });
    expect(await admin.groups.lag('slow')).toBe(2);
    expect((await admin.groups.progress('slow', 'jobs')).map(({ queue }) => queue.brokerName)).toEqual(['a', 'b']);
  });

  it('deletes the POP retry topic of a group with its offsets, and its route with the last broker', async () => {
    await giveUpAll('gone');
    const brokers = await admin.topics.brokersOf('jobs');
    const kept = () => Promise.all(brokers.map(async (address) => (await admin.topics.config('%RETRY%gone_jobs', address)) !== undefined));
    const isRouted = async () => (await admin.topics.route('%RETRY%gone_jobs')) !== undefined;
    await admin.groups.delete('gone');
    expect(await kept()).toEqual([true, true]);
    await admin.groups.delete('gone', { cleanOffset: true, target: { address: brokers[0] ?? '' } });
    expect([await kept(), await isRouted()]).toEqual([[false, true], true]);
    await admin.groups.delete('gone', { cleanOffset: true });
    expect([await kept(), await isRouted()]).toEqual([[false, false], false]);
  });

  it('deletes the routes of POP retry topics with their topic, and keeps that of a group with such a name', async () => {
    await admin.groups.createOrUpdate({ groupName: 'slow_jobs' });
    await admin.topics.createOrUpdate({ topic: '%RETRY%slow_jobs', readQueueNums: 1, writeQueueNums: 1 });
    const names = async () => (await admin.topics.list()).filter((topic) => topic.endsWith('_jobs'));
    expect(await names()).toContain('%RETRY%render_jobs');
    await admin.topics.delete('jobs', 'all', { force: true });
    expect(await names()).toEqual(['%RETRY%slow_jobs']);
  });
});
