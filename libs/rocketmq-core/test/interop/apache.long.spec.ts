import { type JavaServer, startJavaBroker, startJavaNameServer } from '../kit/java-cluster.js';
import { JavaDriver } from '../kit/java-driver.js';
import { JavaTools } from '../kit/java-tools.js';
import { expectAliOnsToSendAndReceive } from '../ali-ons/ali-ons-run.js';
import { clientVersions } from './clusters.js';
import { createTopic } from './our-clients.js';

// The oracle by itself: what the other suites compare with must answer on this machine, with each of its clients.
describe.each(['5.5.1', '5.3.3', '4.9.7'])('Apache RocketMQ %s', (server) => {
  let nameServer: JavaServer;
  let broker: JavaServer;

  beforeAll(async () => {
    nameServer = await startJavaNameServer({ version: server });
    broker = await startJavaBroker({
      version: server,
      nameServers: nameServer.address,
      conf: { mappedFileSizeCommitLog: 16 * 1024 * 1024 },
    });
  }, 240_000);

  afterAll(async () => {
    await Promise.all([broker.kill(), nameServer.kill()]);
  }, 240_000);

  it.each(clientVersions)(
    'serves the Java client %s',
    async (client) => {
      const topic = `oracle-${client.replaceAll('.', '-')}`;
      const driver = await JavaDriver.start(client, nameServer.address);
      try {
        await driver.producer({ name: 'p', compressOver: 1000 });
        for (const mode of ['sync', 'async', 'batch'] as const) {
          const { results, failures } = await driver.send({
            name: 'p',
            topic,
            mode,
            prefix: mode,
            count: 10,
            tags: 'A,B',
            properties: { k: 'v é' },
          });
          expect(failures).toEqual([]);
          expect(results.every(({ status }) => status === 'SEND_OK')).toBe(true);
        }
        await driver.send({ name: 'p', topic, mode: 'sync', prefix: 'big', size: 5000, count: 1 });
        await driver.send({ name: 'p', topic, mode: 'oneway', prefix: 'oneway', count: 10 });
        await driver.consumer({ name: 'c', group: `group-${topic}`, topic });
        await driver.until('all received', () => new Set(driver.received('c').map(({ keys }) => keys)).size === 41);
        const big = driver.received('c').find(({ keys }) => keys === 'big-0');
        expect(big?.bodyLength).toBe(5000);
        expect(driver.received('c').find(({ keys }) => keys === 'sync-1')).toMatchObject({
          tags: 'B',
          body: 'sync-1',
          properties: { k: 'v é' },
        });
        const offsets = await driver.offsets(topic);
        expect(offsets.reduce((sum, { max }) => sum + max, 0)).toBe(41);
        expect(await driver.pullAll(15, { topic, expression: 'A' })).toHaveLength(15);
      } finally {
        await driver.stop();
      }
    },
    240_000,
  );

  it('serves ali-ons', async () => {
    await createTopic(nameServer.address, 'from-node');
    await expectAliOnsToSendAndReceive(nameServer.address, 'from-node');
  }, 240_000);

  it('lists its cluster', async () => {
    const tools = await JavaTools.start('5.5.1', nameServer.address);
    try {
      expect(await tools.run('clusterList')).toContain(broker.address);
    } finally {
      await tools.stop();
    }
  }, 240_000);
});
