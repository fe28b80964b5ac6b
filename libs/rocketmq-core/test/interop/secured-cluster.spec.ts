import { createReply, type Credentials, isNoPermission, type TransactionListener } from '../../src/client/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import { TestAuthority } from '../../testing/certificates.js';
import { eventually } from '../../testing/eventually.js';
import { startJavaBroker, withoutTimer } from '../kit/java-cluster.js';
import { JavaDriver } from '../kit/java-driver.js';
import { userProviders, users } from '../kit/java-secured-cluster.js';
import { JavaTools } from '../kit/java-tools.js';
import { isLong } from '../kit/sizes.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { ourBroker } from './clusters.js';
import { OurClient } from './our-clients.js';

const version = '5.5.1';
const timeoutMs = 240_000;
const { admin, shop } = users;
const access = { authenticationEnabled: true, authorizationEnabled: true, innerClientAuthenticationCredentials: JSON.stringify(admin) };
const whitelists = { authenticationWhitelist: '101,105,106', authorizationWhitelist: '101,105,106' };
const conf = { ...access, bindAddress: '127.0.0.1', transactionTimeOut: 500, transactionCheckInterval: 500 };

const asProperties = (values: object) => Object.entries(values).map(([key, value]) => `-D${key}=${String(value)}`);

// Apache's broker meets our client with users in credentials.spec.ts and with TLS in tls.long.spec.ts; the long set combines both.
const clusters = [
  { title: 'our broker with users and TLS', isOurs: true, useTls: true },
  { title: 'Apache’s broker with users and TLS', isOurs: false, useTls: true },
  { title: 'our broker with users', isOurs: true, useTls: false },
  { title: 'Apache’s broker with users', isOurs: false, useTls: false },
].filter(({ isOurs, useTls }) => (isOurs && useTls) || isLong);

// The cluster of docs/operations/security.md. Both brokers register with our secured name server.
describe.each(clusters)('$title', ({ isOurs, useTls }) => {
  const closing: (() => unknown)[] = [];
  let connect: (credentials?: Credentials) => Promise<OurClient>;
  let java: JavaDriver;
  let ours: OurClient;

  async function startServers() {
    const [authority, store] = [new TestAuthority(), temporaryFolder('secured-store')];
    closing.push(() => [authority, store].forEach((one) => one.remove()));
    const { cert, key } = authority.issue('IP:127.0.0.1');
    const settings = {
      'tls.enable': useTls,
      'tls.server.mode': useTls ? 'enforcing' : 'disabled',
      'tls.server.certPath': cert,
      'tls.server.keyPath': key,
      'tls.client.authServer': true,
      'tls.client.trustCertPath': authority.cert,
    } as const;
    const jvm = asProperties({ ...settings, 'tls.test.mode.enable': false });
    const tls = useTls ? { ca: authority.read(authority.cert) } : undefined;
    const nameServer = new NameServer({ config: { ...settings, ...access, ...whitelists, listenPort: 0 } });
    await nameServer.start();
    closing.push(() => nameServer.stop(0));
    const namesrvAddr = nameServer.address;
    if (isOurs) {
      const broker = ourBroker(store.folder, { ...settings, ...conf, namesrvAddr, listenPort: 0 });
      await broker.start();
      closing.push(() => broker.stop(0));
    } else {
      const broker = await startJavaBroker({
        version,
        nameServers: namesrvAddr,
        conf: { ...conf, ...userProviders, ...withoutTimer },
        jvm,
        tls,
      });
      closing.push(() => broker.kill());
    }
    return { namesrvAddr, jvm, tls };
  }

  beforeAll(async () => {
    const { namesrvAddr, jvm, tls } = await startServers();
    connect = async (credentials) => {
      const client = await OurClient.start({
        namesrvAddr,
        tls,
        credentials,
        mqClientApiTimeoutMs: 20_000,
        heartbeatBrokerIntervalMs: 2000,
      });
      closing.push(() => client.stop());
      return client;
    };
    const tools = await JavaTools.start(version, namesrvAddr, admin, jvm);
    closing.push(() => tools.stop());
    const resources = 'Topic:shop*,Group:shop*,Topic:DefaultCluster_REPLY_TOPIC';
    // The first handshake of a JVM on a busy machine takes longer than mqadmin waits.
    await eventually(
      'mqadmin connects',
      () => tools.run('listUser', '-c', 'DefaultCluster'),
      (text) => text.includes(admin.accessKey),
    );
    for (const command of [
      `createUser -u ${shop.accessKey} -p ${shop.secretKey}`,
      `createAcl -s User:${shop.accessKey} -r ${resources} -a Pub,Sub,Get -d Allow`,
    ])
      expect(await tools.run(...command.split(' '), '-c', 'DefaultCluster')).toContain('success');
    const { topics } = (await connect(admin)).instance.admin();
    for (const topic of ['shop-deals', 'shop-ask-java', 'shop-ask-ours', 'foreign']) {
      await topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 }, 'all', { timeoutMs });
      await eventually(
        `a route to ${topic}`,
        () => topics.route(topic),
        (route) => route !== undefined,
      );
    }
    java = await JavaDriver.start(version, namesrvAddr, [...jvm, ...asProperties(shop)]);
    closing.push(() => java.stop());
    await java.routed('foreign');
    await java.producer({ name: 'plain' });
    ours = await connect(shop);
  }, timeoutMs);
  afterAll(async () => {
    for (const close of closing.reverse()) await close();
  }, timeoutMs);

  it(
    'carries requests and replies in both directions',
    async () => {
      const producer = ours.instance.producer({ group: 'asking', sendMsgTimeoutMs: 20_000 });
      await producer.start();
      await java.consumer({ name: 'answering', group: 'shop-java-answers', topic: 'shop-ask-java', replyProducer: 'plain' });
      const reply = await producer.request({ topic: 'shop-ask-java', body: 'price' }, { timeoutMs: 60_000 });
      expect(reply.body.toString()).toContain('price');
      const consumer = ours.instance.pushConsumer({
        group: 'shop-our-answers',
        subscriptions: new Map([['shop-ask-ours', '*']]),
        consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
        onMessage: async (request) => void (await producer.send(createReply(request, 'cheap'))),
      });
      await consumer.start();
      await java.tell('request', { name: 'plain', topic: 'shop-ask-ours', into: 'replies', timeoutMs: 60_000 });
      expect(java.received('replies')).toMatchObject([{ body: 'cheap' }]);
    },
    timeoutMs,
  );

  it(
    'refuses a foreign topic, a wrong key and no key',
    async () => {
      const { failures } = await java.send({ name: 'plain', topic: 'foreign', prefix: 'm' });
      expect(failures).toHaveLength(1);
      for (const [credentials, topic] of [
        [shop, 'foreign'],
        [{ ...shop, secretKey: 'wrong' }, 'shop-deals'],
        [undefined, 'shop-deals'],
      ] as const) {
        const producer = (await connect(credentials)).instance.producer({ group: 'refused', sendMsgTimeoutMs: 20_000 });
        await producer.start();
        expect(await producer.send({ topic, body: 'x' }).catch(isNoPermission)).toBe(true);
      }
    },
    timeoutMs,
  );

  it(
    'checks the transactions of both clients, and delivers them to both',
    async () => {
      const topic = 'shop-deals';
      const listener: TransactionListener = { executeLocalTransaction: () => 'unknown', checkLocalTransaction: () => 'commit' };
      const producer = ours.instance.transactionProducer({ group: 'deals', listeners: { listener }, sendMsgTimeoutMs: 20_000 });
      await producer.start();
      await producer.sendInTransaction({ topic, body: 'ours-0' }, undefined);
      const { received } = await ours.consumer({ group: 'shop-ours', topic });
      await ours.until('the transaction of our client', () => received.length > 0, 60_000);
      // Apache's broker names this topic in a check, and its client repeats the name in the answer.
      const halves = { resource: 'Topic:RMQ_SYS_TRANS_HALF_TOPIC', actions: ['Pub'], decision: 'Allow' } as const;
      if (!isOurs) await (await connect(admin)).instance.admin().acls.put(shop.accessKey, [halves]);
      await java.producer({ name: 'deals', outcomes: 'unknown', checks: 'commit' });
      expect((await java.send({ name: 'deals', topic, mode: 'transaction', prefix: 'java' })).failures).toEqual([]);
      await java.consumer({ name: 'reader', group: 'shop-java', topic });
      const bodiesOf = (messages: readonly { readonly body?: unknown }[]) => new Set(messages.map(({ body }) => String(body)));
      await ours.until('both at our client', () => bodiesOf(received).size === 2);
      await java.until('both at the Java client', () => bodiesOf(java.received('reader')).size === 2);
      for (const messages of [received, java.received('reader')]) expect(bodiesOf(messages)).toEqual(new Set(['java-0', 'ours-0']));
    },
    timeoutMs,
  );
});
