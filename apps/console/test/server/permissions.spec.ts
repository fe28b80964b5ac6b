import { ClientInstance } from 'rocketmq-core/client';
import { RequestCode } from 'rocketmq-core/internal/protocol';
import type { Action, Input } from '../../src/api/index.js';
import { ApiClient } from './api-client.js';
import { ConsoleFixture, root, withLogin } from './console-fixture.js';

type Policy = Omit<Input<'PUT policy'>, 'username'>;
const allow = (resource: string, ...actions: Policy['actions']): Policy => ({ resource, actions, decision: 'Allow' });
const topic = 'orders';
const group = 'billing';
const queues = { readQueueNums: 1, writeQueueNums: 1 };

let fixture: ConsoleFixture;
let operator: ApiClient;
let client: ClientInstance;

async function logIn(username: string, policies: readonly Policy[]): Promise<ApiClient> {
  const user = { username, password: `secret-of-${username}` };
  await operator.call('POST user', user);
  for (const policy of [allow('*', 'Get', 'List'), ...policies]) await operator.call('PUT policy', { username, ...policy });
  const api = new ApiClient(operator.url);
  await api.call('POST session', user);
  return api;
}

beforeAll(async () => {
  fixture = await ConsoleFixture.start(['broker-a'], withLogin);
  operator = await fixture.open();
  await operator.call('POST session', root);
  client = new ClientInstance({ ...fixture.options.connection, credentials: { accessKey: root.username, secretKey: root.password } });
  await client.start();
  for (const name of [topic, `%DLQ%${group}`]) await client.admin().topics.createOrUpdate({ topic: name, ...queues });
  await client.admin().groups.createOrUpdate({ groupName: group });
});
afterAll(async () => {
  await client.shutdown();
  await fixture.stop();
});

describe('the actions that the console offers', () => {
  it.each<[string, Policy[], Action[]]>([
    ['reader', [], []],
    ['sender', [allow('Topic:ord*', 'Pub', 'Create')], ['send', 'saveTopic']],
    ['denied', [allow('Topic:*', 'Pub'), { ...allow('Topic:orders', 'Pub'), decision: 'Deny' }], []],
    ['elsewhere', [{ ...allow('Topic:orders', 'Pub'), sourceIps: ['192.0.2.0/24'] }], []],
    ['browser', [allow('Group:billing', 'Sub'), allow('Group:TOOLS_CONSUMER', 'Sub')], []],
    ['support', [allow('Group:billing*', 'Sub'), allow('Group:TOOLS_CONSUMER', 'Sub')], ['changeLetters']],
    ['owner', [allow('Group:billing', 'Create', 'Update'), allow('Topic:orders', 'Update')], ['saveGroup', 'resetOffsets']],
    ['manager', [allow('Cluster:DefaultCluster', 'Update')], ['changeUsers']],
  ])('are those that the broker accepts from the user %s', async (username, policies, expected) => {
    const api = await logIn(username, policies);
    const attempts: [Action, () => Promise<unknown>][] = [
      ['send', () => api.call('POST message', { topic, body: 'one' })],
      ['saveTopic', () => api.call('PUT topic', { topic, ...queues })],
      ['saveGroup', () => api.call('PUT group', { group, retryMaxTimes: 3 })],
      ['resetOffsets', () => api.call('POST group/reset', { group, topic, to: 'first' })],
      ['changeLetters', () => api.call('POST dead-letters/dismiss', { group })],
      ['changeUsers', () => api.call('PUT user', { username, userStatus: 'enable' })],
      ['deleteGroup', () => api.call('DELETE group', { group, force: true })],
      ['deleteTopic', () => api.call('DELETE topic', { topic, force: true })],
    ];
    const { forbidden } = await api.call('GET permissions', { topic, group });
    for (const [action, attempt] of attempts) {
      const outcome = await attempt().then(
        () => 'done',
        ({ code }: { code: string }) => code,
      );
      expect([action, forbidden.includes(action), outcome]).toEqual(
        expected.includes(action) ? [action, false, 'done'] : [action, true, 'no-permission'],
      );
    }
  });

  it('include a new topic if some name is allowed, and everything for a super user', async () => {
    const { forbidden } = await (await logIn('team', [allow('Topic:team-*', 'Create')])).call('GET permissions');
    expect(forbidden.filter((action) => action.startsWith('save'))).toEqual(['saveGroup']);
    expect(await operator.call('GET permissions')).toEqual({ forbidden: [] });
  });

  it('come from a broker that limits the number of questions', async () => {
    const questions = Array.from({ length: 33 }, () => ({ code: RequestCode.SEND_MESSAGE_V2, type: 'Topic' as const }));
    await expect(client.admin().users.checkPermissions(fixture.cluster.broker().address, questions)).rejects.toThrow('up to 32');
  });
});
