import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Broker } from 'rocketmq-core/broker';
import type { ClientInstance, SendResult } from 'rocketmq-core/client';
import { freeListenPort } from 'rocketmq-core/internal/testing';
import { runLine } from '../cli/terminal.js';
import type { ApiClient } from './api-client.js';
import type { Overview } from '../../src/api/cluster.js';
import { ConsoleFixture, root, withLogin } from './console-fixture.js';

const topic = 'orders';
const group = 'billing';
const queue = { topic, brokerName: 'b', queueId: 0 };
const problems = [{ source: 'b', code: 'broker-unreachable' }];

let fixture: ConsoleFixture;
let api: ApiClient;
let client: ClientInstance;
let sent: SendResult;

async function start(): Promise<void> {
  fixture = await ConsoleFixture.start(['a', 'b']);
  api = await fixture.open();
  client = await fixture.cluster.client();
  await api.call('POST topic', { topic, readQueueNums: 1, writeQueueNums: 1 });
  await client.admin().groups.createOrUpdate({ groupName: group });
  const producer = client.producer({ group: 'shop' });
  await producer.start();
  sent = await producer.send({ topic, body: 'on b' }, { queue });
  await api.call('GET overview');
}

const departure = () =>
  fixture.until(
    () => api.call('GET overview'),
    ({ brokers }) => brokers.some(({ failure }) => failure?.message.includes('no longer registered')),
  );

describe('a broker that has left the name server', () => {
  beforeAll(start);
  afterAll(() => fixture.stop());

  it('is named in every result that lacks it, until it returns', async () => {
    await fixture.cluster.stopBroker('b');
    await departure();
    expect(await api.call('GET groups')).toMatchObject({ problems });
    expect(await api.call('GET messages', { topic })).toMatchObject({ messages: [], problems });
    expect(await api.call('GET group/reset', { group, topic, to: 'last' })).toMatchObject({ problems });
    expect(await api.call('GET messages.csv', { topic })).toContain('does not include messages from b');
    await fixture.cluster.startBroker({ brokerName: 'b' });
    await fixture.until(
      () => api.call('GET messages', { topic }),
      (page) => page.messages.length === 1 && page.problems.length === 0,
    );
  });

  it('is shown by a console that never saw it, where a reset fails and can later be finished', async () => {
    await fixture.cluster.stopBroker('b');
    const later = await fixture.open();
    const reset = { group, topic, to: 'last' } as const;
    const missesB = { status: 503, message: expect.stringContaining('b is not running, so the operation reached only a') };
    expect((await later.call('GET overview')).brokers).toMatchObject([
      { brokerName: 'a' },
      { brokerName: 'b', failure: { code: 'broker-unreachable' } },
    ]);
    expect(await later.call('GET topics')).toMatchObject({ problems });
    await expect(later.call('POST group/reset', reset)).rejects.toMatchObject(missesB);
    await expect(later.call('PUT topic', { topic, readQueueNums: 1, writeQueueNums: 1 })).rejects.toMatchObject(missesB);
    await fixture.cluster.startBroker({ brokerName: 'b' });
    expect(await later.call('GET group/reset', { ...reset, brokerName: 'b' })).toMatchObject({ queues: [{ brokerName: 'b' }], skipped: 1 });
    await later.call('POST group/reset', { ...reset, brokerName: 'b' });
    expect(await client.admin().offsets.consumerOffset(group, queue)).toBe(1);
  });
});

describe('a replica set without its master', () => {
  let storePathRootDir: string;
  let master: Broker;
  const run = (line: string) => runLine(`${line} -n ${fixture.cluster.namesrvAddr}`);

  beforeAll(async () => {
    await start();
    await api.call('POST topic', { topic: 'spare', readQueueNums: 1, writeQueueNums: 1 });
    master = fixture.cluster.broker('b');
    storePathRootDir = mkdtempSync(join(tmpdir(), 'rocketmq-slave-'));
    const slave = await fixture.cluster.startBroker({
      brokerName: 'b',
      brokerId: 1,
      brokerRole: 'SLAVE',
      storePathRootDir,
      listenPort: await freeListenPort(),
    });
    const { topics, groups, cluster } = client.admin();
    await fixture.until(
      () => Promise.all([topics.config(topic, slave.address), groups.configs(slave.address), cluster.figures(slave.address)]),
      ([config, configs, { commitLogBytes }]) => config !== undefined && configs.has(group) && Boolean(commitLogBytes),
    );
    await fixture.until(
      () => api.call('GET overview'),
      ({ brokers }) => brokers.length === 3,
    );
    await master.stop(1000);
    await departure();
    await fixture.until(
      () => api.call('GET topic', { topic }),
      ({ messages }) => messages === 1,
    );
  });
  afterAll(async () => {
    await master.stop(0);
    await fixture.stop();
    rmSync(storePathRootDir, { recursive: true });
  });

  it('shows its messages and topics', async () => {
    const place = { ...queue, queueOffset: 0 };
    expect(await api.call('GET message', place)).toMatchObject({ preview: 'on b' });
    expect(await api.call('GET message/track', place)).toMatchObject({ problems: [] });
    expect(await api.call('GET messages', { topic, id: sent.offsetMessageId })).toMatchObject({ messages: [{ place }] });
    expect(await api.call('GET topic', { topic })).toMatchObject({ brokers: [{ brokerName: 'a' }, { brokerName: 'b' }] });
  });

  it('is asked for a delivery, instead of the host in the message id', async () => {
    const { stderr } = await run(`queryMsgById -t ${topic} -i ${sent.offsetMessageId} -g ${group} -d absent`);
    expect(stderr).toContain(`refused by ${fixture.cluster.broker('b').address}`);
  });

  it('misses no change silently', async () => {
    const refusal = { message: expect.stringContaining('b has no master, so the operation reached only a') };
    expect(await api.call('GET group/reset', { group, topic, to: 'last' })).toMatchObject({ problems });
    await expect(api.call('POST group/reset', { group, topic, to: 'last' })).rejects.toMatchObject(refusal);
    await expect(api.call('PUT group', { group, consumeEnable: false })).rejects.toMatchObject(refusal);
    await expect(api.call('DELETE group', { group })).rejects.toMatchObject(refusal);
    await expect(api.call('DELETE topic', { topic })).rejects.toMatchObject(refusal);
    await expect(api.call('DELETE user', { username: 'shop' })).rejects.toMatchObject(refusal);
    expect(await run('deleteTopic -c DefaultCluster -t spare')).toMatchObject({ code: 1, stderr: expect.stringContaining('no master') });
  });

  it('shows one master again when its slave takes over', async () => {
    const rolesOf = ({ brokers }: Overview) => brokers.filter(({ brokerName }) => brokerName === 'b').map(({ role }) => role);
    expect(rolesOf(await api.call('GET overview'))).toEqual(['master', 'slave']);
    const slave = fixture.cluster.broker('b');
    const listenPort = Number(slave.address.split(':')[1]);
    await slave.stop(1000);
    await fixture.cluster.startBroker({ brokerName: 'b', storePathRootDir, listenPort });
    const overview = await fixture.until(
      () => api.call('GET overview'),
      ({ brokers }) => brokers.some(({ brokerName, role, figures }) => brokerName === 'b' && role === 'master' && figures !== undefined),
    );
    expect(rolesOf(overview)).toEqual(['replaced', 'master']);
  });
});

describe('a secured cluster of which only a slave is left', () => {
  afterAll(() => fixture.stop());

  it('checks logins and shows its users', async () => {
    fixture = await ConsoleFixture.start([], withLogin);
    const innerClientAuthenticationCredentials = JSON.stringify({ accessKey: root.username, secretKey: root.password });
    await fixture.cluster.startBroker({
      ...withLogin,
      innerClientAuthenticationCredentials,
      brokerName: 'b',
      brokerId: 1,
      brokerRole: 'SLAVE',
    });
    api = await fixture.open();
    await fixture.until(() => api.call('POST session', root), Boolean);
    await expect(api.call('POST session', { ...root, password: 'wrong' })).rejects.toMatchObject({ status: 401 });
    expect(await api.call('GET users')).toMatchObject({ enabled: true, users: [{ username: root.username }] });
  });
});
