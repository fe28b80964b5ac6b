import type { Broker } from '../../src/broker/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import { type TestCertificate, TestAuthority } from '../../testing/certificates.js';
import { freeListenPort } from '../../testing/free-ports.js';
import { type JavaServer, startJavaBroker, startJavaNameServer, withoutTimer } from '../kit/java-cluster.js';
import { JavaDriver } from '../kit/java-driver.js';
import { JavaTools } from '../kit/java-tools.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { ourBroker } from './clusters.js';
import { OurClient } from './our-clients.js';

const VERSION = '5.5.1';
const PASSWORD = 'secret';

describe('TLS only, with certificates of both ends', () => {
  const store = temporaryFolder('tls-store');
  let authority: TestAuthority;
  let server: TestCertificate;
  let client: TestCertificate;

  beforeAll(() => {
    authority = new TestAuthority();
    const issue = (): TestCertificate => {
      const { cert, key } = authority.issue('IP:127.0.0.1');
      // The form that Apache's instructions suggest, with a cipher that OpenSSL still has.
      return { cert, key: authority.encryptWithTripleDes(key, PASSWORD) };
    };
    [server, client] = [issue(), issue()];
  });
  afterAll(() => {
    authority.remove();
    store.remove();
  });

  /** The same settings for our servers, Apache's servers and Java clients. */
  const settings = () => ({
    'tls.server.need.client.auth': 'require' as const,
    'tls.server.authClient': true,
    'tls.server.certPath': server.cert,
    'tls.server.keyPath': server.key,
    'tls.server.keyPassword': PASSWORD,
    'tls.server.trustCertPath': authority.cert,
    'tls.client.authServer': true,
    'tls.client.certPath': client.cert,
    'tls.client.keyPath': client.key,
    'tls.client.keyPassword': PASSWORD,
    'tls.client.trustCertPath': authority.cert,
  });
  const properties = () => [
    '-Dtls.enable=true',
    '-Dtls.test.mode.enable=false',
    '-Dtls.config.file=/nowhere/tls.properties',
    ...Object.entries(settings()).map(([key, value]) => `-D${key}=${value}`),
  ];

  it('Java clients and mqadmin use our servers', async () => {
    const tls = { ...settings(), 'tls.server.mode': 'enforcing' as const };
    const nameServer = new NameServer({ config: { ...tls, listenPort: 0 } });
    await nameServer.start();
    const broker: Broker = ourBroker(store.folder, { ...tls, namesrvAddr: nameServer.address, listenPort: await freeListenPort() });
    await broker.start();
    const [driver, tools] = await Promise.all([
      JavaDriver.start(VERSION, nameServer.address, properties()),
      JavaTools.start(VERSION, nameServer.address, undefined, properties()),
    ]);
    try {
      await driver.producer({ name: 'p' });
      const { failures } = await driver.send({ name: 'p', topic: 'secret', mode: 'sync', prefix: 'm', count: 10, size: 100_000 });
      expect(failures).toEqual([]);
      await driver.routed('secret');
      await driver.consumer({ name: 'c', group: 'readers', topic: 'secret' });
      await driver.until('all received', () => driver.received('c').length >= 10);
      expect(await tools.run('clusterList')).toContain(broker.address);
    } finally {
      await Promise.all([driver.stop(), tools.stop()]);
      await broker.stop(1000);
      await nameServer.stop(1000);
    }
  }, 240_000);

  it('our client uses the servers of Apache', async () => {
    const jvm = ['-Dtls.server.mode=enforcing', ...properties()];
    const running: JavaServer[] = [await startJavaNameServer({ version: VERSION, jvm })];
    const nameServers = running[0]?.address ?? '';
    const ready = {
      ca: authority.read(authority.cert),
      cert: authority.read(client.cert),
      key: authority.read(client.key),
      passphrase: PASSWORD,
    };
    try {
      running.push(await startJavaBroker({ version: VERSION, nameServers, conf: withoutTimer, jvm, tls: ready }));
      const ours = await OurClient.start({ namesrvAddr: nameServers, tls: { ca: authority.cert, ...client, passphrase: PASSWORD } });
      const producer = ours.instance.producer({ group: 'p', sendMsgTimeoutMs: 20_000 });
      await producer.start();
      await expect(producer.send({ topic: 'secret', body: Buffer.alloc(100_000) })).resolves.toMatchObject({ status: 'SEND_OK' });
      await ours.stop();
      for (const tls of [undefined, { ca: authority.cert }]) {
        const refused = await OurClient.start({ namesrvAddr: nameServers, tls });
        await expect(refused.instance.admin().topics.list()).rejects.toThrow(/accept only TLS|certificate/);
        await refused.stop();
      }
    } finally {
      await Promise.all(running.map((one) => one.kill()));
    }
  }, 240_000);
});
