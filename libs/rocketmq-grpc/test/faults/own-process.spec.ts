import { join } from 'node:path';
import { ClientInstance, type ClientOptions } from 'rocketmq-core/client';
import { NameServer, type NamesrvConfig } from 'rocketmq-core/namesrv';
import { eventually, freeListenPort } from 'rocketmq-core/internal/testing';
import { TestAuthority } from '../../../rocketmq-core/testing/certificates.js';
import { temporaryFolder } from '../../../rocketmq-core/testing/temporary-folder.js';
import { root, secured } from '../kit/bed.js';
import { buildServers, startBrokerProgram } from '../kit/programs.js';
import { bodiesOf, handleOf, RawClient, signed, subscribing } from '../kit/raw-client.js';

describe('a gateway with grpcProcess=true', () => {
  let home: ReturnType<typeof temporaryFolder>;
  const closing: (() => unknown)[] = [];
  beforeAll(buildServers);
  beforeEach(() => {
    home = temporaryFolder('grpc-process');
    closing.push(home.remove);
  });
  afterEach(async () => {
    for (const close of closing.splice(0).reverse()) await close();
  });

  async function startNamesrv(config: Partial<NamesrvConfig>): Promise<string> {
    const namesrv = new NameServer({ config: { listenPort: 0, kvConfigPath: join(home.folder, 'kv.json'), ...config } });
    closing.push(() => namesrv.stop(0));
    await namesrv.start();
    return namesrv.address;
  }
  async function startBroker(settings: Parameters<typeof startBrokerProgram>[0]) {
    const broker = await startBrokerProgram({ storePathRootDir: home.folder, grpcProcess: true, ...settings });
    closing.push(() => broker.program.kill());
    return broker;
  }
  function adminOf(options: ClientOptions) {
    const client = new ClientInstance(options);
    closing.push(() => client.shutdown());
    return client.admin();
  }
  function connect(...args: ConstructorParameters<typeof RawClient>): RawClient {
    const client = new RawClient(...args);
    closing.push(() => client.close());
    return client;
  }

  it('serves two brokers with users and TLS, and follows each change of a user at once', async () => {
    const authority = new TestAuthority();
    closing.push(() => authority.remove());
    const { cert, key } = authority.issue('IP:127.0.0.1');
    const tls = { 'tls.server.mode': 'enforcing', 'tls.server.certPath': cert, 'tls.server.keyPath': key } as const;
    const namesrvAddr = await startNamesrv(tls);
    const settings = {
      ...secured,
      ...tls,
      namesrvAddr,
      'tls.client.trustCertPath': authority.cert,
      innerClientAuthenticationCredentials: '{"accessKey":"inner","secretKey":"secret of inner"}',
    };
    const { users, acls, topics } = adminOf({ namesrvAddr, credentials: root, tls: { ca: authority.cert } });
    const single = await startBroker({ ...settings, grpcProcess: false });
    await users.create({ username: 'ada', password: 'first' });
    await acls.put('ada', [
      { resource: 'Topic:orders', actions: ['Pub', 'Sub'], decision: 'Allow' },
      { resource: 'Group:billing', actions: ['Sub'], decision: 'Allow' },
    ]);
    await topics.createOrUpdate({ topic: 'orders', readQueueNums: 1, writeQueueNums: 1 });
    single.program.child.kill('SIGTERM');
    await single.program.exited;

    const more = { brokerProcesses: 2, brokerAddDelay: 0, managementAddress: '0.0.0.0' };
    const { program, grpcEndpoint, management } = await startBroker({ ...settings, ...more });
    await program.until(() => program.lines.some((line) => line.includes('added the new broker')));
    await eventually(async () => (await topics.route('orders'))?.queueDatas.filter(({ perm }) => perm === 6).length === 2);
    const ada = (password: string) => connect(`https://${grpcEndpoint}`, signed('ada', password), { ca: authority.read(authority.cert) });
    const client = ada('first');
    for (const body of ['a', 'b']) expect((await client.send('orders', body)).code).toBe('OK');
    expect((await topics.stats('orders')).map(([, { maxOffset }]) => maxOffset)).toEqual([1, 1]);
    const messages = await client.take(2, 'billing', 'orders');
    expect(bodiesOf(messages).sort()).toEqual(['a', 'b']);
    expect((await client.ack('billing', 'orders', ...messages.map(handleOf))).code).toBe('OK');
    expect((await client.send('salaries')).code).toBe('UNAUTHORIZED');

    await users.update({ username: 'ada', password: 'other' });
    expect([(await client.send('orders')).code, (await ada('other').send('orders')).code]).toEqual(['UNAUTHORIZED', 'OK']);
    const scrape = async (login: string) =>
      (await fetch(`${management}/metrics`, { headers: { authorization: `Basic ${btoa(login)}` } })).status;
    expect([await scrape('ada:other'), await scrape('root:wrong'), await scrape('root:secret of root')]).toEqual([401, 401, 200]);
    expect(program.lines.join('\n')).not.toContain('secret of');
  });

  it('serves a replica in controller mode, creates topics and groups, and answers a held receive at its stop', async () => {
    const controllerAddr = `127.0.0.1:${await freeListenPort()}`;
    const namesrvAddr = await startNamesrv({
      enableControllerInNamesrv: true,
      controllerDLegerPeers: `n0-${controllerAddr}`,
      controllerDLegerSelfId: 'n0',
      controllerStorePath: join(home.folder, 'controller'),
    });
    const set = { enableControllerMode: true, controllerAddr, haAllowedAddresses: '127.0.0.1', minInSyncReplicas: 1 };
    const { program, grpcEndpoint, management } = await startBroker({ ...set, namesrvAddr });
    await eventually(async () => (await fetch(`${management}/readyz`)).ok);
    expect(await (await fetch(`${management}/healthz`)).json()).toMatchObject({ status: 'up', replication: { role: 'master' } });

    const client = connect(grpcEndpoint);
    const withoutTopics = subscribing('audit', 'orders');
    withoutTopics.settings.subscription.subscriptions.length = 0;
    expect((await connect(grpcEndpoint).telemetry(withoutTopics)).code).toBe('OK');
    expect((await client.send('orders', 'first')).code).toBe('OK');
    expect(bodiesOf(await client.take(1, 'billing', 'orders'))).toEqual(['first']);

    const held = client.receive('billing', 'orders');
    // The calls of one connection arrive in order.
    await client.send('other');
    program.child.kill('SIGTERM');
    expect([(await held).code, await program.exited]).toEqual(['MESSAGE_NOT_FOUND', 0]);
  });
});
