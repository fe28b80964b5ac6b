import { type SecuredCluster, startSecuredCluster, users } from '../../../../libs/rocketmq-core/test/kit/java-secured-cluster.js';
import { type RunningConsole, startConsole } from '../../src/index.js';
import { ApiClient } from '../server/api-client.js';

describe('the login of the console at Apache 5.5.0', () => {
  let cluster: SecuredCluster;
  let running: RunningConsole;

  beforeAll(async () => {
    cluster = await startSecuredCluster('5.5.0');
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
});
