import { ClientInstance, type Credentials, isNoPermission, type PolicySettings } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { Cluster } from '../kit/cluster.js';
import { startFailing } from '../kit/failing-application.js';

const keysOf = (accessKey: string): Credentials => ({ accessKey, secretKey: `secret-of-${accessKey}` });

describe("the retry limit of a listener's group", () => {
  let cluster: Cluster;
  let root: ClientInstance;

  async function userWith(name: string, policies: readonly PolicySettings[]): Promise<Credentials> {
    await root.admin().users.create({ username: name, password: keysOf(name).secretKey });
    await root.admin().acls.put(name, policies);
    return keysOf(name);
  }

  /** The topic, the group and the user have the same name, and the user has only the permissions that the manual lists for consuming. */
  async function failingIn(name: string, retryMaxTimes: number) {
    await root.admin().topics.createOrUpdate({ topic: name, readQueueNums: 1, writeQueueNums: 1 });
    await root.admin().groups.createOrUpdate({ groupName: name, retryMaxTimes });
    const resources = [`Topic:${name}`, `Group:${name}`];
    const keys = await userWith(
      name,
      resources.map((resource) => ({ resource, actions: ['Sub'], decision: 'Allow' })),
    );
    const producer = root.producer({ group: name });
    await producer.start();
    const app = await startFailing(cluster.namesrvAddr, keys, { topic: name, group: name });
    return { ...app, send: () => producer.send({ topic: name, body: '{}' }) };
  }

  const deadLetterIn = (group: string) => eventually(async () => (await root.deadLetters().list([group]))[0]?.messages === 1);

  beforeAll(async () => {
    const broker = {
      authenticationEnabled: true,
      authorizationEnabled: true,
      innerClientAuthenticationCredentials: JSON.stringify(keysOf('root')),
      messageDelayLevel: '1s 1s 1s 1s',
    };
    cluster = await Cluster.start({ broker });
    root = new ClientInstance({ namesrvAddr: cluster.namesrvAddr, credentials: keysOf('root') });
    await root.start();
  });
  afterAll(async () => {
    await root.shutdown(1000);
    await cluster.stop();
  });

  it('decides what the log and the observers announce for a user who may only consume', async () => {
    const app = await failingIn('billing', 1);
    try {
      await app.send();
      expect(await app.reports.atLeast(2)).toEqual([{ fate: 'retry' }, { fate: 'dead letter' }]);
      expect(app.lines.at(-1)).toContain('the message becomes a dead letter (attempt 2)');
      await deadLetterIn('billing');
    } finally {
      await app.close();
    }
  });

  it('is read again when an operator changes it while the listener runs', async () => {
    const app = await failingIn('mailing', 16);
    try {
      await app.send();
      await app.reports.atLeast(1);
      await root.admin().groups.createOrUpdate({ groupName: 'mailing', retryMaxTimes: 2 });
      await deadLetterIn('mailing');
      expect(app.reports.items.at(-1)).toEqual({ fate: 'dead letter' });
    } finally {
      await app.close();
    }
  });

  it.each<[string, string, PolicySettings[], boolean]>([
    ['may consume in the group', 'member', [{ resource: 'Group:shipping', actions: ['Sub'], decision: 'Allow' }], true],
    ['may consume only in another group', 'stranger', [{ resource: 'Group:gardens', actions: ['Sub'], decision: 'Allow' }], false],
    [
      'may read all groups and is forbidden to consume',
      'monitor',
      [
        { resource: 'Group:*', actions: ['Get'], decision: 'Allow' },
        { resource: 'Group:shipping', actions: ['Sub'], decision: 'Deny' },
      ],
      true,
    ],
  ])('follows the policies of a user who %s', async (_, name, policies, isReadable) => {
    await root.admin().groups.createOrUpdate({ groupName: 'shipping', retryMaxTimes: 3 });
    const [address = ''] = await root.admin().topics.brokersOf('TBW102');
    const client = new ClientInstance({ namesrvAddr: cluster.namesrvAddr, credentials: await userWith(name, policies) });
    await client.start();
    const asked = client.admin().groups.config('shipping', address, { mayCreate: true });
    const limit = await asked
      .then((config) => config?.retryMaxTimes)
      .catch((error: unknown) => (isNoPermission(error) ? 'refused' : error));
    await client.shutdown(1000);
    expect(limit).toBe(isReadable ? 3 : 'refused');
  });
});
