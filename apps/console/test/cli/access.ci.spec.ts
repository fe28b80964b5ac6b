import { ClassicSet, type Member } from '../../../../libs/rocketmq-core/test/classic-sets/classic-set.js';
import { runLine } from './terminal.js';

// The cluster of docs/operations/security.md, whose name server does not know the users of the brokers.
const secured = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  initAuthenticationUser: JSON.stringify({ username: 'admin', password: 'secret-of-admin' }),
  innerClientAuthenticationCredentials: JSON.stringify({ accessKey: 'cluster', secretKey: 'secret-of-cluster' }),
};
const whitelists = { authenticationWhitelist: '101,105,106', authorizationWhitelist: '101,105,106' };

let set: ClassicSet;
let master: Member;
let slave: Member;

const run = (line: string, user = 'ops') =>
  runLine(line, { env: { NAMESRV_ADDR: set.nameServer.address, ROCKETMQ_ACCESS_KEY: user, ROCKETMQ_SECRET_KEY: `secret-of-${user}` } });

async function succeed(line: string, user?: string) {
  const result = await run(line, user);
  if (result.code !== 0) throw new Error(`${line} ended with ${result.code}: ${result.stderr}`);
  return result;
}

const allow = (resources: string) => succeed(`createAcl -s User:shop -r ${resources} -a All -d Allow`);
const maySend = async () => (await run('send orders x', 'shop')).code === 0;
const mayInspect = async () => (await run('topic info orders', 'shop')).code === 0;

beforeEach(async () => {
  set = await ClassicSet.start(secured, { ...secured, ...whitelists });
  master = await set.add('SYNC_MASTER');
  slave = await set.addSlave(master);
  await succeed('createUser -u ops -p secret-of-ops -t Super', 'admin');
  for (const line of ['createUser -u shop -p secret-of-shop', 'topic create orders -r 1 -w 1', 'updateSubGroup -g billing'])
    await succeed(line);
});
afterEach(() => set.close());

describe('a revocation', () => {
  it.each(['Topic:orders,Group:billing', 'topic:orders -r Group:billing -r Topic:orders', 'Topic:orders,Group:billing,Topic:other'])(
    'removes the last policies of a user with -r %s',
    async (resources) => {
      await allow('Topic:orders,Group:billing');
      expect(await maySend()).toBe(true);
      expect((await succeed(`deleteAcl -s User:shop -r ${resources}`)).stdout).toContain('Topic:orders,Group:billing');
      expect(await maySend()).toBe(false);
    },
  );

  it('shows what exists when it matches nothing, and does not fail', async () => {
    await allow('Topic:orders');
    const existing = {
      'deleteAcl -s User:shop -r Topic:order': 'Topic:orders',
      'deleteUser -u Shop': 'shop',
      'group delete biling': 'billing',
    };
    for (const [line, name] of Object.entries(existing)) {
      const { stdout, stderr } = await succeed(line);
      expect(stdout).not.toContain('DELETED');
      expect(stderr).toContain(`these exist: ${name}`);
    }
  });

  it('is refused when it would cover only one of several names', async () => {
    for (const line of ['deleteUser -u shop -u ann', 'deleteUser -u shop,ann', 'deleteUser -u shop -c a -c b', 'group delete billing,mail'])
      expect(await run(line)).toMatchObject({ code: 2, stderr: expect.stringContaining('once for each') });
  });

  it('lets a script override its own defaults in other options', async () => {
    await allow('Topic:*');
    for (const line of ['listUser -f x -f shop', 'getUser -u x -u shop', 'updateUser -u shop -s enable -s disable'])
      expect((await succeed(line)).stderr).toContain('only its last value applies');
    expect(await maySend()).toBe(false);
  });

  it('refuses a grant that would remove actions, and lets updateAcl name those that it removes', async () => {
    const policy = '-s User:shop -r Group:news -d Allow';
    const current = async () =>
      (JSON.parse((await succeed('getAcl -s User:shop --json')).stdout) as { resource: string; sourceIps?: string[] }[]).filter(
        ({ resource }) => resource === 'Group:news',
      );
    await succeed(`createAcl ${policy} -a Sub,Create -i 10.0.0.1`);
    for (const line of [`${policy} -a Get`, '-s User:shop -r Group:news -d Deny -a Get'])
      expect(await run(`createAcl ${line}`)).toMatchObject({
        code: 2,
        stderr: expect.stringMatching(/Allow Sub,Create on Group:news.*updateAcl/),
      });
    expect(await run(`createAcl ${policy} -a Sub,Create,Get`)).toMatchObject({ code: 0, stderr: '' });
    expect(await current()).toMatchObject([{ actions: ['Sub', 'Create', 'Get'], sourceIps: ['10.0.0.1'] }]);
    expect(await run(`updateAcl ${policy} -a Get`)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('removed Allow Sub,Create on Group:news'),
    });
    expect(await current()).toMatchObject([{ actions: ['Get'], sourceIps: ['10.0.0.1'] }]);
    await succeed(`createAcl ${policy} -a Get -i any`);
    expect((await current())[0]?.sourceIps ?? []).toEqual([]);
  });

  it('adds a second Deny to the first, and leaves replacing it to updateAcl', async () => {
    await allow('Topic:*');
    const deny = '-s User:shop -r Topic:orders -d Deny -a';
    await succeed(`createAcl ${deny} Get`);
    await succeed(`createAcl ${deny} Pub`);
    expect(await run(`createAcl ${deny} All -i 10.0.0.1`)).toMatchObject({ code: 2, stderr: expect.stringContaining('updateAcl') });
    expect([await mayInspect(), await maySend()]).toEqual([false, false]);
    await succeed(`updateAcl ${deny} Pub`);
    expect([await mayInspect(), await maySend()]).toEqual([true, false]);
  });
});

describe('the first administrator', () => {
  it('stays deleted after a restart and a promotion, and can be created again', async () => {
    expect((await succeed('deleteUser -u admin')).stderr).toContain('initAuthenticationUser');
    await slave.stop();
    for (const member of [master, slave]) {
      await master.stop();
      await member.runAs('ASYNC_MASTER');
      expect((await run('listUser', 'admin')).code).toBe(1);
      expect((await succeed('listUser')).stdout).not.toContain('admin');
    }
    await succeed('createUser -u admin -p secret-of-admin -t Super');
    await succeed('listUser', 'admin');
  });

  it('can change its own password, and gets a notice about the name servers', async () => {
    expect((await succeed('updateUser -u admin -p changed', 'admin')).stderr).toContain('name servers have their own users');
    expect((await run(`listUser -b ${slave.broker.address}`, 'admin')).code).toBe(1);
  });
});

describe('a user that only the brokers know', () => {
  it('lists and deletes topics and groups', async () => {
    for (const line of ['send orders x -k 7', 'groups', 'dlq list', 'statsAll', 'find 7', 'story 7', 'problems', 'group delete billing'])
      await succeed(line);
    expect((await succeed('topics')).stdout).toContain('orders');
    await succeed('topic delete orders');
    expect((await run('topicRoute -t orders')).code).toBe(3);
  });

  it('gets an error that names the user who may change the name servers', async () => {
    const result = await run('updateOrderConf -t orders -m delete');
    expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining('initAuthenticationUser') });
  });

  it('resets its own group without a permission on the cluster, and sees the time with its zone', async () => {
    await allow('Topic:orders,Group:billing');
    await succeed('group reset billing orders 0');
    const { stderr } = await succeed('group reset billing orders 1700000000', 'shop');
    expect(Date.parse(/\S+[+-]\d\d:\d\d/.exec(stderr)?.[0] ?? '')).toBe(1_700_000_000_000);
    await succeed('group info billing', 'shop');
  });
});
