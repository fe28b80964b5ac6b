import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UserFile } from '../../src/auth/index.js';
import { Broker } from '../../src/broker/index.js';
import { ClientInstance } from '../../src/client/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import { GetBrokerClusterInfo } from '../../src/protocol/index.js';
import { NodeFileSystem, silentLogger } from '../../src/runtime/index.js';
import { passwordOf, signedBy, SigningClient, userOf } from './access-fixture.js';

// The cluster of docs/operations/security.md.
describe('a cluster whose users log in', () => {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-'));
  const innerClientAuthenticationCredentials = JSON.stringify({ accessKey: 'cluster', secretKey: passwordOf('cluster') });
  const nameServer = new NameServer({
    config: { listenPort: 0, authenticationEnabled: true, authenticationWhitelist: '105', innerClientAuthenticationCredentials },
  });
  let broker: Broker;
  beforeAll(async () => {
    await new UserFile(folder, new NodeFileSystem(), silentLogger).save([
      userOf('shop', ['Topic:orders', 'Group:billing']),
      userOf('neighbour', ['Topic:gardens']),
    ]);
    await nameServer.start();
    broker = new Broker({
      config: {
        listenPort: 0,
        namesrvAddr: nameServer.address,
        storePathRootDir: folder,
        mappedFileSizeCommitLog: 1024 * 1024,
        authenticationEnabled: true,
        authorizationEnabled: true,
        transactionTimeOut: 100,
        transactionCheckInterval: 100,
        innerClientAuthenticationCredentials,
      },
    });
    await broker.start();
  });
  afterAll(async () => {
    await broker.stop(1000);
    await nameServer.stop(0);
    rmSync(folder, { recursive: true });
  });

  it('registers its brokers with a signature', () => {
    expect(broker.readiness()).toEqual({ status: 'up' });
  });

  it('serves a user who may send and consume', async () => {
    const credentials = { accessKey: 'shop', secretKey: passwordOf('shop') };
    const client = new ClientInstance({ namesrvAddr: nameServer.address, credentials });
    await client.start();
    const producer = client.producer({ group: 'shop' });
    await producer.start();
    await producer.send({ topic: 'orders', body: Buffer.from('paid') });
    const received = new Promise<string>((resolve, reject) => {
      const consumer = client.pushConsumer({
        group: 'billing',
        consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
        subscriptions: new Map([['orders', '*']]),
        onMessage: ({ body }) => resolve(String(body)),
      });
      consumer.start().catch(reject);
    });
    expect(await received).toBe('paid');
    await expect(producer.send({ topic: 'refunds', body: Buffer.from('x') })).rejects.toThrow(/no permission for Pub on Topic:refunds/);
    await client.shutdown(1000);
  });

  it('tells strangers nothing but routes', async () => {
    const stranger = new SigningClient(nameServer.address, signedBy('stranger'));
    expect((await stranger.call(GetBrokerClusterInfo, {})).remark).toBe('the AccessKey or SecretKey is incorrect');
    await stranger.close();
  });

  it('sends the check of a transaction only to users of its topic, also when others have the same producer group', async () => {
    const asked: string[] = [];
    const askedOften = Promise.withResolvers<void>();
    const producerOf = async (accessKey: string) => {
      const client = new ClientInstance({ namesrvAddr: nameServer.address, credentials: { accessKey, secretKey: passwordOf(accessKey) } });
      await client.start();
      const checkLocalTransaction = () => {
        if (asked.push(accessKey) === 4) askedOften.resolve();
        return 'unknown' as const;
      };
      const executeLocalTransaction = () => 'unknown' as const;
      const producer = client.transactionProducer({
        group: 'shared',
        listeners: { one: { executeLocalTransaction, checkLocalTransaction } },
      });
      await producer.start();
      return { client, producer };
    };
    const [neighbour, shop] = [await producerOf('neighbour'), await producerOf('shop')];
    await neighbour.producer.send({ topic: 'gardens', body: 'rose' });
    await shop.producer.sendInTransaction({ topic: 'orders', body: 'secret' }, undefined);
    await askedOften.promise;
    await Promise.all([neighbour, shop].map(({ client }) => client.shutdown(1000)));
    expect(new Set(asked)).toEqual(new Set(['shop']));
  });

  it('fails the start of a forbidden consumer, and not that of another one of the same client', async () => {
    const client = new ClientInstance({
      namesrvAddr: nameServer.address,
      credentials: { accessKey: 'shop', secretKey: passwordOf('shop') },
    });
    await client.start();
    const producer = client.producer({ group: 'shop' });
    await producer.start();
    await producer.send({ topic: 'orders', body: 'another' });
    const received = Promise.withResolvers<void>();
    const options = {
      subscriptions: new Map([['orders', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      onMessage: () => received.resolve(),
    } as const;
    const starts = await Promise.allSettled(['forbidden', 'billing'].map((group) => client.pushConsumer({ ...options, group }).start()));
    expect(starts).toMatchObject([{ reason: { remark: expect.stringContaining('Sub on Group:forbidden') } }, { status: 'fulfilled' }]);
    await received.promise;
    await client.shutdown(1000);
  });
});
