import {
  AuthCreateAcl,
  AuthCreateUser,
  AuthDeleteAcl,
  AuthDeleteUser,
  AuthListAcl,
  AuthListUser,
  AuthUpdateAcl,
  AuthUpdateUser,
  type Command,
} from '../../src/protocol/index.js';
import { withoutTimer } from '../kit/java-cluster.js';
import { userProviders } from '../kit/java-secured-cluster.js';
import { JavaTools } from '../kit/java-tools.js';
import { signedBy, SigningClient } from '../access/access-fixture.js';
import { apacheServers, type Cluster, servers } from './clusters.js';

const startMs = 240_000;
const login = { accessKey: 'admin', secretKey: 'secret-of-admin' };
const conf = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  initAuthenticationUser: JSON.stringify({ username: login.accessKey, password: login.secretKey }),
  innerClientAuthenticationCredentials: JSON.stringify({ accessKey: 'inner', secretKey: 'secret-of-inner' }),
  // The start of an Apache broker is over when it answers GET_BROKER_RUNTIME_INFO.
  authenticationWhitelist: '28',
  authorizationWhitelist: '28',
};

interface Side {
  readonly cluster: Cluster;
  readonly tools: JavaTools;
}

function start(kind: (typeof servers)[number] | undefined): Promise<Cluster> {
  if (kind === undefined) throw new Error('no server');
  return kind.start({ conf: kind.isOurs ? conf : { ...conf, ...userProviders, ...withoutTimer } });
}

/** What a command prints, with addresses named alike. Of a failure only the response code: the texts are our own. */
async function mqadmin({ cluster, tools }: Side, ...args: readonly string[]): Promise<string[]> {
  const printed = await tools.run(...args.map((word) => word.replace('BROKER', cluster.brokerAddress)), '-n', cluster.nameServers);
  const refusal = /CODE: \d+/.exec(printed);
  if (refusal !== null) return [refusal[0]];
  return printed
    .replaceAll(cluster.brokerAddress, '<broker>')
    .split('\n')
    .map((line) => line.trim().replaceAll(/\s+/g, ' '))
    .filter((line) => line !== '' && !/ WARN |^log4j|^SLF4J/.test(line));
}

describe('mqadmin manages the users of our broker as those of Apache’s', () => {
  let ours: Side;
  let apache: Side;

  beforeAll(async () => {
    const [ourCluster, apacheCluster] = await Promise.all([start(servers[0]), start(apacheServers[0])]);
    const tools = await JavaTools.start('5.5.1', ourCluster.nameServers, login);
    ours = { cluster: ourCluster, tools };
    apache = { cluster: apacheCluster, tools };
  }, startMs);
  afterAll(() => Promise.all([ours.tools.stop(), ours.cluster.stop(), apache.cluster.stop()]), startMs);

  const commands: readonly (readonly string[])[] = [
    ['listUser', '-b', 'BROKER'],
    ['createUser', '-b', 'BROKER', '-u', 'shop', '-p', 'secret-of-shop'],
    ['createUser', '-c', 'DefaultCluster', '-u', 'boss', '-p', 'secret-of-boss', '-t', 'Super'],
    ['createUser', '-b', 'BROKER', '-u', 'shop', '-p', 'another'],
    ['getUser', '-b', 'BROKER', '-u', 'shop'],
    ['getUser', '-b', 'BROKER', '-u', 'nobody'],
    ['updateUser', '-b', 'BROKER', '-u', 'shop', '-s', 'disable'],
    ['updateUser', '-b', 'BROKER', '-u', 'boss', '-t', 'Normal'],
    ['updateUser', '-c', 'DefaultCluster', '-u', 'boss', '-p', 'new-secret'],
    ['updateUser', '-b', 'BROKER', '-u', 'nobody', '-p', 'secret'],
    ['listUser', '-c', 'DefaultCluster'],
    ['listUser', '-b', 'BROKER', '-f', 'sho'],
    [
      'createAcl',
      '-b',
      'BROKER',
      '-s',
      'User:shop',
      '-r',
      'Topic:orders,Group:orders*',
      '-a',
      'Pub,Sub',
      '-i',
      '10.0.0.0/8',
      '-d',
      'Allow',
    ],
    ['createAcl', '-b', 'BROKER', '-s', 'User:shop', '-r', 'Topic:*', '-a', 'All', '-d', 'Deny'],
    ['createAcl', '-b', 'BROKER', '-s', 'User:boss', '-r', '*', '-a', 'all', '-d', 'allow'],
    ['createAcl', '-b', 'BROKER', '-s', 'User:nobody', '-r', 'Topic:orders', '-a', 'Pub', '-d', 'Allow'],
    ['createAcl', '-b', 'BROKER', '-s', 'User:shop', '-r', 'Topic:orders', '-a', 'Pub', '-i', 'somewhere', '-d', 'Allow'],
    ['createAcl', '-b', 'BROKER', '-s', 'User:shop', '-r', 'Topic:orders', '-a', 'Pub', '-d', 'Perhaps'],
    ['getAcl', '-b', 'BROKER', '-s', 'User:shop'],
    ['getAcl', '-b', 'BROKER', '-s', 'User:nobody'],
    ['getAcl', '-b', 'BROKER', '-s', 'User:admin'],
    ['updateAcl', '-c', 'DefaultCluster', '-s', 'User:shop', '-r', 'Topic:orders', '-a', 'Get', '-d', 'Deny'],
    ['listAcl', '-b', 'BROKER'],
    ['listAcl', '-b', 'BROKER', '-s', 'sho', '-r', 'orders'],
    ['deleteAcl', '-b', 'BROKER', '-s', 'User:shop', '-r', 'Topic:*'],
    ['listAcl', '-c', 'DefaultCluster'],
    ['deleteAcl', '-b', 'BROKER', '-s', 'User:shop'],
    ['deleteAcl', '-b', 'BROKER', '-s', 'User:shop'],
    ['deleteAcl', '-b', 'BROKER', '-s', 'User:nobody'],
    ['deleteUser', '-b', 'BROKER', '-u', 'boss'],
    ['deleteUser', '-b', 'BROKER', '-u', 'nobody'],
    ['listAcl', '-b', 'BROKER'],
    ['listUser', '-b', 'BROKER'],
  ];

  it.each(commands.map((args) => [args.join(' '), args] as const))('%s', async (_, args) => {
    const [mine, theirs] = await Promise.all([mqadmin(ours, ...args), mqadmin(apache, ...args)]);
    expect(mine.join('\n')).not.toMatch(/Caused by|usage:/);
    expect(mine).toEqual(theirs);
  });

  // As AclServiceImpl of rocketmq-dashboard: empty filters and lists instead of missing ones, whole users, one request for each resource.
  it('answers the requests of the dashboard’s ACL page alike', async () => {
    const [username, subject] = ['clerk', 'User:clerk'];
    const aclOf = (policyType: string, resource: string, sourceIps: string[]) => ({
      subject,
      policies: [{ policyType, entries: [{ resource, actions: ['Pub', 'Get'], sourceIps, decision: 'Allow' }] }],
    });
    const requests: [Command, Record<string, string>, object?][] = [
      [AuthCreateUser, { username }, { username, password: 'secret-of-clerk', userType: 'Normal', userStatus: 'enable' }],
      [AuthUpdateUser, { username }, { username, password: '', userType: 'Normal', userStatus: 'disable' }],
      [AuthListUser, { filter: '' }],
      [AuthCreateAcl, { subject }, aclOf('Custom', 'Topic:bills', [])],
      [AuthCreateAcl, { subject }, aclOf('Default', 'Group:*', [])],
      [AuthUpdateAcl, { subject }, aclOf('Custom', 'Topic:bills', ['10.0.0.1'])],
      [AuthListAcl, { subjectFilter: 'cle', resourceFilter: '' }],
      [AuthListAcl, { subjectFilter: '', resourceFilter: 'bills' }],
      [AuthDeleteAcl, { subject, resource: 'Topic:bills' }],
      [AuthListAcl, { subjectFilter: '', resourceFilter: '' }],
      [AuthDeleteAcl, { subject, resource: '' }],
      [AuthDeleteUser, { username }],
    ];
    const answersOf = async ({ cluster }: Side) => {
      const client = new SigningClient(cluster.brokerAddress, signedBy(login.accessKey, login.secretKey));
      const answers = [];
      for (const [command, header, sent] of requests) {
        const { code, body } = await client.call(command, header, sent && Buffer.from(JSON.stringify(sent)));
        answers.push({ request: command.name, code, body: body && (JSON.parse(body.toString()) as unknown) });
      }
      await client.close();
      return answers;
    };
    const mine = await answersOf(ours);
    expect(mine.filter(({ code }) => code !== 0)).toEqual([]);
    expect(mine).toEqual(await answersOf(apache));
  });

  it('moves users and policies to Apache’s broker and back', async () => {
    const [here, there] = [ours.cluster.brokerAddress, apache.cluster.brokerAddress];
    await mqadmin(ours, 'createUser', '-b', here, '-u', 'mover', '-p', 'secret-of-mover');
    await mqadmin(
      ours,
      'createAcl',
      '-b',
      here,
      '-s',
      'User:mover',
      '-r',
      'Topic:moved*',
      '-a',
      'Pub,Get',
      '-i',
      'fd00::/8',
      '-d',
      'Allow',
    );
    await mqadmin(ours, 'copyUser', '-f', here, '-t', there);
    await mqadmin(ours, 'copyAcl', '-f', here, '-t', there);
    const show = async (side: Side) => [
      await mqadmin(side, 'getUser', '-b', 'BROKER', '-u', 'mover'),
      await mqadmin(side, 'getAcl', '-b', 'BROKER', '-s', 'User:mover'),
    ];
    const before = await show(ours);
    expect(before.flat().join('\n')).toMatch(/secret-of-mover[^]*Topic:moved\*/);
    expect(await show(apache)).toEqual(before);
    await mqadmin(ours, 'deleteUser', '-b', here, '-u', 'mover');
    await mqadmin(apache, 'copyUser', '-f', there, '-t', here, '-u', 'mover');
    await mqadmin(apache, 'copyAcl', '-f', there, '-t', here, '-s', 'User:mover');
    expect(await show(ours)).toEqual(before);
  });
});
