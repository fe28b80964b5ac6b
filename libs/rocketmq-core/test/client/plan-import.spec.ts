import type { AdminClient, PolicySettings } from '../../src/client/index.js';
import { Cluster } from './cluster.js';

let cluster: Cluster;
let admin: AdminClient;

beforeAll(async () => {
  const initAuthenticationUser = '{"username":"admin","password":"secret-of-admin"}';
  cluster = await Cluster.start(['a', 'b'], { authenticationEnabled: true, authorizationEnabled: true, initAuthenticationUser });
  admin = (await cluster.client({ credentials: { accessKey: 'admin', secretKey: 'secret-of-admin' } })).admin();
  await admin.users.create({ username: 'shop', password: 'secret-of-shop' });
});
afterAll(() => cluster.stop());

const sub: PolicySettings = { resource: 'Topic:orders', actions: ['Sub'], decision: 'Allow' };
const plan = JSON.stringify({ acls: [{ subject: 'User:shop', policies: [{ policyType: 'Custom', entries: [sub] }] }] });
const entries = async () => (await admin.acls.list(cluster.broker('b').address))[0]?.policies?.[0]?.entries;

describe('the import of a cluster plan', () => {
  it.each<[Partial<PolicySettings>, string, string[]]>([
    [{ actions: ['Pub'] }, 'changed', ['Pub', 'Sub']],
    [{ actions: ['Pub'], sourceIps: ['127.0.0.1'] }, 'changed', ['Pub', 'Sub']],
    [{ actions: ['Pub', 'Sub'] }, 'unchanged', ['Pub', 'Sub']],
    [{ actions: ['All'] }, 'unchanged', ['All']],
    [{ actions: ['Pub'], decision: 'Deny' }, 'failed', ['Pub']],
  ])('takes nothing away from %j', async (current, outcome, actions) => {
    await admin.acls.put('shop', [{ ...sub, ...current }]);
    expect(await admin.metadata.import(admin.metadata.parse(plan), { overwrite: true })).toMatchObject([{ outcome }, { outcome }]);
    expect(await entries()).toEqual([{ ...sub, ...current, actions }]);
  });

  it('differs from that of an export, which restores the earlier permissions', async () => {
    await admin.acls.put('shop', [sub]);
    const file = admin.metadata.stringify(await admin.metadata.export({ only: ['users'] }));
    await admin.acls.put('shop', [{ ...sub, actions: ['All'] }]);
    await admin.metadata.import(admin.metadata.parse(file), { overwrite: true });
    expect(await entries()).toEqual([sub]);
  });
});
