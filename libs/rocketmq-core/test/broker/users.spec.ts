import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { innerSigning } from '../../src/auth/index.js';
import { ClientInstance, type AdminClient, type Credentials } from '../../src/client/index.js';
import {
  AuthCreateUser,
  AuthUpdateUser,
  PollingInfo,
  PopMessage,
  PullMessage,
  RequestCode,
  ResponseCode,
} from '../../src/protocol/index.js';
import { RemotingClient } from '../../src/remoting/index.js';
import { silentLogger, SystemClock } from '../../src/runtime/index.js';
import { eventually } from '../../testing/eventually.js';
import { PLAIN_PULL } from '../../testing/pull-fields.js';
import { BrokerFixture } from './broker-fixture.js';
import { itOnPosix } from '../kit/conditions.js';

const boss = { accessKey: 'boss', secretKey: 'secret-of-boss' };
const deputy = { accessKey: 'deputy', secretKey: 'secret-of-deputy' };
const shop = { accessKey: 'shop', secretKey: 'secret-of-shop' };
const on = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  initAuthenticationUser: JSON.stringify({ username: boss.accessKey, password: boss.secretKey }),
};
const cluster = { resource: 'Cluster:C', actions: ['All'], decision: 'Allow' } as const;
const refusal = (responseCode: number) => expect.objectContaining({ responseCode }) as unknown;

describe('the users of a broker', () => {
  let fixture: BrokerFixture;
  const instances: ClientInstance[] = [];
  const here = () => ({ address: fixture.broker.address });

  function adminAs(credentials?: Credentials): AdminClient {
    const instance = new ClientInstance({
      namesrvAddr: '127.0.0.1:1',
      instanceName: `admin-${instances.length}`,
      ...(credentials && { credentials }),
    });
    instances.push(instance);
    return instance.admin();
  }

  beforeEach(async () => {
    fixture = new BrokerFixture();
    await fixture.start(on);
    const admin = adminAs(boss);
    await admin.users.create({ username: deputy.accessKey, password: deputy.secretKey }, here());
    await admin.acls.put(deputy.accessKey, [cluster], here());
  });
  afterEach(async () => {
    await Promise.all(instances.splice(0).map((instance) => instance.shutdown(1000)));
    await fixture.close();
  });

  it('may do what their policies allow, from the moment of the change and after a restart', async () => {
    const admin = adminAs(boss);
    await admin.users.create({ username: 'shop', password: shop.secretKey }, here());
    const config = () => adminAs(shop).topics.config('TBW102', fixture.broker.address);
    await expect(config()).rejects.toEqual(refusal(ResponseCode.NO_PERMISSION));
    await admin.acls.put('shop', [{ resource: 'Topic:TBW*', actions: ['Get'], decision: 'Allow' }], here());
    expect(await config()).toMatchObject({ topicName: 'TBW102' });
    await fixture.stop();
    await fixture.start(on);
    expect(await config()).toMatchObject({ topicName: 'TBW102' });
    await admin.acls.put('shop', [{ resource: 'Topic:TBW102', actions: ['Get'], sourceIps: ['127.0.0.0/8'], decision: 'Deny' }], here());
    await expect(config()).rejects.toEqual(refusal(ResponseCode.NO_PERMISSION));
    await admin.acls.delete('shop', { resource: 'Topic:TBW102', target: here() });
    expect(await config()).toMatchObject({ topicName: 'TBW102' });
    await admin.users.update({ username: 'shop', userStatus: 'disable' }, here());
    await expect(config()).rejects.toEqual(refusal(ResponseCode.NO_PERMISSION));
    await admin.users.delete('shop', here());
    expect(await admin.acls.list(fixture.broker.address, { subject: 'shop' })).toEqual([]);
  });

  it.each<[string, number, (admin: AdminClient) => Promise<void>]>([
    ['their deletion', ResponseCode.NO_PERMISSION, ({ users }) => users.delete('deputy', here())],
    ['a new password', ResponseCode.NO_PERMISSION, ({ users }) => users.update({ username: 'deputy', password: 'new' }, here())],
    ['the loss of a policy', ResponseCode.NO_PERMISSION, ({ acls }) => acls.delete('deputy', { resource: '*', target: here() })],
    ['an unrelated change', ResponseCode.SUCCESS, ({ acls }) => acls.delete('deputy', { resource: 'Cluster:C', target: here() })],
  ])('have their waiting pulls and POPs checked again after %s', async (_, code, change) => {
    const sends = String(RequestCode.SEND_MESSAGE_V2);
    await fixture.stop();
    await fixture.start({ ...on, authenticationWhitelist: sends, authorizationWhitelist: sends });
    const admin = adminAs(boss);
    await admin.acls.put('deputy', [{ ...cluster, resource: '*' }], here());
    await admin.topics.createOrUpdate({ topic: 'T' }, here());
    const hooks = innerSigning({ innerClientAuthenticationCredentials: JSON.stringify(deputy) } as Parameters<typeof innerSigning>[0]);
    const client = new RemotingClient({ clock: new SystemClock(), logger: silentLogger, hooks });
    const [{ address }, limits] = [here(), { timeoutMs: 60_000 }];
    const pull = {
      ...PLAIN_PULL,
      consumerGroup: 'G',
      topic: 'T',
      queueId: 0,
      queueOffset: 0,
      sysFlag: 2 | 4,
      suspendTimeoutMillis: 60_000,
    };
    const popped = { consumerGroup: 'H', topic: 'T', queueId: -1 };
    const pop = { ...popped, maxMsgNums: 1, invisibleTime: 60_000, pollTime: 60_000, bornTime: 0, initMode: 0 };
    const waiting = Promise.all([client.invoke(address, PullMessage, pull, limits), client.invoke(address, PopMessage, pop, limits)]);
    await eventually(async () => (await client.invoke(address, PollingInfo, popped, limits)).header.pollingNum === 1);
    await change(admin);
    await fixture.client().send('T', 'x');
    expect(await waiting.finally(() => client.close(0))).toMatchObject([{ code }, { code }]);
  });

  it('cannot be given or denied a list of resources as if it were one', async () => {
    const { acls } = adminAs(boss);
    const resource = 'Topic:a,Group:b';
    await expect(acls.put('deputy', [{ resource, actions: ['Sub'], decision: 'Deny' }], here())).rejects.toThrow(resource);
    await expect(acls.delete('deputy', { resource, target: here() })).rejects.toThrow('is a list');
  });

  it('log in with a new password at once, and no longer with the old one', async () => {
    await adminAs(boss).users.update({ username: 'deputy', password: 'new-secret' }, here());
    await expect(adminAs(deputy).users.list(fixture.broker.address)).rejects.toEqual(refusal(ResponseCode.NO_PERMISSION));
    const renewed = adminAs({ accessKey: 'deputy', secretKey: 'new-secret' });
    expect((await renewed.users.list(fixture.broker.address)).map(({ username }) => username)).toEqual(['boss', 'deputy']);
  });

  it('show their passwords to super users alone', async () => {
    const passwordsFor = async (credentials: Credentials) =>
      (await adminAs(credentials).users.list(fixture.broker.address)).map(({ password }) => password);
    expect(await passwordsFor(boss)).toEqual([boss.secretKey, deputy.secretKey]);
    expect(await passwordsFor(deputy)).toEqual(['', '']);
    expect(await adminAs(deputy).users.get('boss', fixture.broker.address)).toMatchObject({
      username: 'boss',
      password: '',
      userType: 'Super',
    });
  });

  it('do not make or touch a super user unless they are one', async () => {
    const { users } = adminAs(deputy);
    await expect(users.create({ username: 'x', password: 'secret', userType: 'Super' }, here())).rejects.toEqual(
      refusal(ResponseCode.SYSTEM_ERROR),
    );
    await expect(users.update({ username: 'deputy', userType: 'Super' }, here())).rejects.toEqual(refusal(ResponseCode.SYSTEM_ERROR));
    await expect(users.update({ username: 'boss', password: 'mine' }, here())).rejects.toEqual(refusal(ResponseCode.NO_PERMISSION));
    await expect(users.delete('boss', here())).rejects.toEqual(refusal(ResponseCode.NO_PERMISSION));
    await users.create({ username: 'x', password: 'secret' }, here());
  });

  it('are locked out of a broker without a super user until the settings name a new one', async () => {
    await expect(adminAs(boss).users.delete('boss', here())).rejects.toEqual(refusal(ResponseCode.INVALID_PARAMETER));
    await fixture.stop();
    await fixture.start({ ...on, authenticationEnabled: false, authorizationEnabled: false });
    await adminAs(boss).users.delete('boss', here());
    await fixture.stop();
    await fixture.start(on);
    await expect(adminAs(boss).users.list(fixture.broker.address)).rejects.toEqual(refusal(ResponseCode.NO_PERMISSION));
    await fixture.stop();
    await fixture.start({ ...on, initAuthenticationUser: JSON.stringify({ username: 'rescue', password: 'secret-of-rescue' }) });
    const rescue = adminAs({ accessKey: 'rescue', secretKey: 'secret-of-rescue' });
    await rescue.users.create({ username: 'boss', password: boss.secretKey, userType: 'Super' }, here());
    expect(await adminAs(boss).users.list(fixture.broker.address)).toHaveLength(3);
  });

  it('are refused with a reason that does not quote a password', async () => {
    const { users, acls } = adminAs(boss);
    const reasons = await Promise.all(
      [
        users.create({ username: 'deputy', password: 'secret' }, here()),
        users.create({ username: 'x' }, here()),
        users.create({ username: '', password: 'secret' }, here()),
        users.create({ username: 'x', password: 'secret', userType: 'Supr' as 'Super' }, here()),
        users.update({ username: 'x', password: 'secret' }, here()),
        acls.put('x', [cluster], here()),
        acls.put('deputy', [{ ...cluster, resource: 'Topc:T' }], here()),
        acls.put('deputy', [{ ...cluster, actions: ['Publish' as 'Pub'] }], here()),
        acls.put('deputy', [{ ...cluster, sourceIps: ['localhost'] }], here()),
        acls.delete('deputy', { resource: 'Topc:T', target: here() }),
      ].map((call) => call.then(() => 'no refusal', String)),
    );
    for (const [at, part] of [
      'deputy already exists',
      'a password is required',
      'the username is missing',
      'Supr is not one of Super, Normal',
      'the user x does not exist',
      'the user x does not exist',
      'Topc:T',
      'Publish is not one of All, Pub',
      'localhost is neither',
      'Topc:T is not a valid resource',
    ].entries())
      expect(reasons[at]).toContain(part);
    expect(reasons.join('\n')).not.toContain('secret');
    expect(await acls.get('deputy', fixture.broker.address)).toMatchObject({ subject: 'User:deputy', policies: [{ entries: [cluster] }] });
  });

  itOnPosix('are in a file for the owner of the broker alone', () => {
    const file = join(fixture.root, 'config/auth.json');
    expect((statSync(file).mode & 0o777).toString(8)).toBe('600');
    expect(readFileSync(file, 'utf8')).toContain(deputy.secretKey);
  });
});

describe('a broker without a login', () => {
  const fixture = new BrokerFixture();
  beforeAll(() => fixture.start());
  afterAll(() => fixture.close());

  it('takes users from everybody, so that they are there before it is switched on, and shows no password', async () => {
    const instance = new ClientInstance({ namesrvAddr: '127.0.0.1:1' });
    const { users } = instance.admin();
    const { address } = fixture.broker;
    await users.create({ username: 'boss', password: 'secret', userType: 'Super' }, { address });
    expect(await users.list(address)).toEqual([{ username: 'boss', password: '', userType: 'Super', userStatus: 'enable' }]);
    await instance.shutdown(1000);
  });

  it('does not quote a body that is no user', async () => {
    const client = fixture.client();
    for (const command of [AuthCreateUser, AuthUpdateUser]) {
      const answer = await client.call(command, { username: 'x' }, { body: Buffer.from('{"password":secret}') });
      expect(answer).toMatchObject({ code: ResponseCode.SYSTEM_ERROR, remark: 'the request body does not describe a user' });
    }
  });
});
