import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClientInstance, isNoPermission } from 'rocketmq-core/client';
import { SystemClock } from 'rocketmq-core/internal/runtime';
import { RequestCode } from 'rocketmq-core/internal/protocol';
import { eventually } from 'rocketmq-core/internal/testing';
import { type SecuredCluster, startSecuredCluster, users } from '../../../../libs/rocketmq-core/test/kit/java-secured-cluster.js';
import { type RunningConsole, startConsole } from '../../src/index.js';
import { isGranted } from '../../src/server/access/viewer-rights.js';
import { ClusterView } from '../../src/server/cluster/cluster-view.js';
import { ApiClient } from '../server/api-client.js';

describe('the login of the console at Apache 5.5.1', () => {
  let cluster: SecuredCluster;
  let running: RunningConsole;

  beforeAll(async () => {
    cluster = await startSecuredCluster('5.5.1');
    running = await startConsole({ connection: { namesrvAddr: cluster.nameServers }, port: 0 });
  }, 240_000);
  afterAll(() => Promise.all([running.close(), cluster.stop()]));

  it('admits the users of the broker with their rights, and shows no password', async () => {
    const [admin, guest] = [new ApiClient(running.url), new ApiClient(running.url)];
    const login = { username: 'guest', password: 'secret-of-the-guest' };
    expect(await admin.call('GET session')).toMatchObject({ loginRequired: true });
    await admin.call('POST session', { username: users.admin.accessKey, password: users.admin.secretKey });
    await admin.call('POST user', login);
    await expect(guest.call('POST session', { ...login, password: 'wrong' })).rejects.toMatchObject({ code: 'login-failed' });
    await guest.call('POST session', login);
    const topic = { topic: 'orders', readQueueNums: 1, writeQueueNums: 1 };
    await expect(guest.call('POST topic', topic)).rejects.toMatchObject({ code: 'no-permission' });
    await admin.call('POST topic', topic);
    const [broker] = (await admin.call('GET overview')).brokers;
    await admin.call('PUT policy', { username: 'guest', resource: 'Cluster:*', actions: ['Get'], decision: 'Allow' });
    const settings = await guest.call('GET settings', { address: broker!.address });
    const list = await admin.call('GET users');
    expect(list.users.find(({ username }) => username === 'guest')).toMatchObject({ policies: [{ resource: 'Cluster:*' }] });
    expect(JSON.stringify([list, settings])).not.toContain('secret-of');
  });

  it('offers a user the actions that the broker accepts', async () => {
    const [admin, clerk] = [new ApiClient(running.url), new ApiClient(running.url)];
    const login = { username: 'clerk', password: 'secret-of-the-clerk' };
    await admin.call('POST session', { username: users.admin.accessKey, password: users.admin.secretKey });
    await admin.call('POST user', login);
    await admin.call('PUT policy', { username: 'clerk', resource: 'Cluster:*', actions: ['Get'], decision: 'Allow' });
    await admin.call('PUT policy', { username: 'clerk', resource: 'Topic:bill*', actions: ['Pub', 'Get'], decision: 'Allow' });
    await admin.call('PUT policy', { username: 'clerk', resource: 'Topic:bills-old', actions: ['Pub'], decision: 'Deny' });
    await clerk.call('POST session', login);
    for (const [topic, expected] of Object.entries({ bills: 'done', 'bills-old': 'no-permission', wages: 'no-permission' })) {
      await admin.call('POST topic', { topic, readQueueNums: 1, writeQueueNums: 1 });
      const { forbidden } = await clerk.call('GET permissions', { topic });
      const outcome = await clerk.call('POST message', { topic, body: 'one' }).then(
        () => 'done',
        ({ code }: { code: string }) => code,
      );
      expect([topic, outcome, forbidden.includes('send')]).toEqual([topic, expected, expected !== 'done']);
      expect(forbidden).toContain('deleteTopic');
      const credentials = { accessKey: login.username, secretKey: login.password };
      const view = new ClusterView({ namesrvAddr: cluster.nameServers, credentials }, new SystemClock());
      const mayRepairOutbox = view.run(() => isGranted(view, { code: RequestCode.SEND_MESSAGE_V2, type: 'Topic', name: topic }));
      expect(await mayRepairOutbox.finally(() => view.close())).toBe(expected === 'done');
    }
    expect(await admin.call('GET permissions')).toEqual({ forbidden: [] });
  });

  describe('for a user who has the permissions for a reset, but none on the cluster', () => {
    const credentials = { accessKey: 'team-user', secretKey: 'secret-of-the-team' };
    const topic = 'team-orders';
    const clients: ClientInstance[] = [];
    let team: ReturnType<ClientInstance['admin']>;
    let localOffsetStoreDir: string;

    async function loggedIn(user: typeof credentials) {
      const client = new ClientInstance({ namesrvAddr: cluster.nameServers, credentials: user, mqClientApiTimeoutMs: 20_000 });
      clients.push(client);
      await client.start();
      return client;
    }

    beforeAll(async () => {
      localOffsetStoreDir = await mkdtemp(join(tmpdir(), 'rocketmq-team-'));
      const client = await loggedIn(users.admin);
      const admin = client.admin();
      await admin.users.create({ username: credentials.accessKey, password: credentials.secretKey });
      await admin.acls.put(
        credentials.accessKey,
        ['Topic:team-*', 'Group:team-*'].map((resource) => ({ resource, actions: ['Get', 'Update'], decision: 'Allow' })),
      );
      await admin.topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
      await admin.groups.createOrUpdate({ groupName: 'team-billing' });
      await eventually('the route', () => admin.topics.route(topic), Boolean);
      const producer = client.producer({ group: 'team', sendMsgTimeoutMs: 20_000 });
      await producer.start();
      const { queue } = await producer.send({ topic, body: 'one' });
      await eventually('the message', () => admin.offsets.max(queue), Boolean);
      await admin.offsets.commit('team-billing', queue, 0);
      team = (await loggedIn(credentials)).admin();
    });
    afterAll(async () => {
      await Promise.all(clients.map((client) => client.shutdown()));
      await rm(localOffsetStoreDir, { recursive: true });
    });

    it('skips nothing without force, although the broker ignores that field, and resets a single queue', async () => {
      const [address = ''] = await team.topics.brokersOf(topic);
      expect(await team.cluster.brokerConfig(address).catch(isNoPermission)).toBe(true);
      const { items, failures } = await team.offsets.previewReset('team-billing', topic, { force: false });
      expect({ items, failures }).toMatchObject({ items: [{ current: 0, target: 0 }], failures: [] });
      const { queue } = items[0]!;
      expect(await team.offsets.reset('team-billing', topic, { force: false })).toEqual([[queue, 0]]);
      expect(await team.offsets.reset('team-billing', topic)).toEqual([[queue, 1]]);
      expect(await team.offsets.reset('team-billing', topic, { queue, offset: 0 })).toEqual([[queue, 0]]);
    });

    it('refuses a reset that would reach only one member of a broadcasting group', async () => {
      const options = { group: 'team-caches', subscriptions: new Map([[topic, '*']]), localOffsetStoreDir, onMessage: () => undefined };
      for (const member of [await loggedIn(users.admin), await loggedIn(users.admin)])
        await member.pushConsumer({ ...options, messageModel: 'BROADCASTING' }).start();
      await expect(team.offsets.reset('team-caches', topic)).rejects.toThrow('would reset only one member');
    });
  });
});
