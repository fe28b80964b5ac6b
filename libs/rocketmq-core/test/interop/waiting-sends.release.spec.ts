import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClientInstance } from '../../src/client/index.js';
import { PollingInfo } from '../../src/protocol/index.js';
import { RemotingClient } from '../../src/remoting/index.js';
import { silentLogger, SystemClock } from '../../src/runtime/index.js';
import { eventually } from '../../testing/eventually.js';
import { Inbox } from '../client/cluster.js';
import { forbiddenFeatures } from '../client/forbidden-features.suite.js';
import { expectSendsToOutlast } from '../client/restart-under-load.suite.js';
import { type JavaServer, startJavaBroker, startJavaNameServer } from '../kit/java-cluster.js';

const version = '5.5.1';
const conf = { mappedFileSizeCommitLog: 16 * 1024 * 1024, autoCreateTopicEnable: false, recallMessageEnable: false };

describe(`our client at Apache ${version}`, () => {
  let storeFolder: string;
  let nameServer: JavaServer;
  let broker: JavaServer;

  async function startBroker(port?: number): Promise<void> {
    broker = await startJavaBroker({ version, nameServers: nameServer.address, storeFolder, conf, port });
  }
  const killAll = () => Promise.all([broker.kill(), nameServer.kill()]);

  beforeAll(async () => {
    storeFolder = mkdtempSync(join(tmpdir(), 'rocketmq-store-'));
    nameServer = await startJavaNameServer({ version });
    await startBroker();
  }, 240_000);

  afterAll(async () => {
    await killAll();
    rmSync(storeFolder, { recursive: true, force: true });
  });

  describe('without the features of rocketmq dev', () => forbiddenFeatures(() => nameServer.address));

  it('outlasts a graceful restart of the broker with waitForBrokerMs', async () => {
    const restart = { stop: () => broker.stop(), start: () => startBroker(broker.port) };
    await expectSendsToOutlast({ namesrvAddr: nameServer.address, keepsPipelineOrder: false, ...restart }, 'stopped');
  }, 240_000);

  it('lets the first send of a key wait for the broker of its topic, although another broker would create it', async () => {
    const warnings = new Inbox<string>();
    const logger = {
      log: (level: string, text: string) => void (level === 'warn' && /waiting for its topic/.test(text) && warnings.add(text)),
    };
    const [operator, client] = [
      new ClientInstance({ logger: silentLogger, namesrvAddr: nameServer.address }),
      new ClientInstance({ logger, namesrvAddr: nameServer.address }),
    ];
    let other: JavaServer | undefined;
    try {
      await operator.start();
      const { topics } = operator.admin();
      await topics.createOrUpdate({ topic: 'cold' });
      await eventually(async () => (await topics.route('cold')) !== undefined);
      const brokerName = (await topics.route('cold'))?.brokerDatas[0]?.brokerName;
      other = await startJavaBroker({
        version,
        nameServers: nameServer.address,
        conf: { ...conf, brokerName: 'other', autoCreateTopicEnable: true },
      });
      await broker.stop();
      await client.start();
      const producer = client.producer({ group: 'shop', waitForBrokerMs: 200_000 });
      await producer.start();
      const sent = producer.send({ topic: 'cold', body: 'x' }, { shardingKey: 'k' });
      await Promise.race([sent, warnings.until(1)]);
      await startBroker(broker.port);
      expect((await sent).queue.brokerName).toBe(brokerName);

      const fresh = { topic: 'fresh', body: 'x' };
      await expect(producer.send(fresh, { shardingKey: 'k', timeoutMs: 2000 })).rejects.toThrow('create it before the first send');
      expect((await producer.send(fresh)).queue.brokerName).toBe('other');
    } finally {
      await Promise.all([operator.shutdown(1000), client.shutdown(1000)]);
      await other?.stop();
    }
  }, 240_000);

  it('has no POP left at the broker when a consumer has shut down, because its messages would stay hidden', async () => {
    const client = new ClientInstance({ logger: silentLogger, namesrvAddr: nameServer.address });
    const remoting = new RemotingClient({ clock: new SystemClock(), logger: silentLogger });
    const asked = { consumerGroup: 'leavers', topic: 'held', queueId: -1 };
    const heldCount = async () => (await remoting.invoke(broker.address, PollingInfo, asked, { timeoutMs: 20_000 })).header.pollingNum;
    try {
      await client.start();
      await client.admin().topics.createOrUpdate({ topic: asked.topic });
      await eventually(async () => (await client.admin().topics.route(asked.topic)) !== undefined);
      const subscriptions = new Map([[asked.topic, '*']]);
      const consumer = client.pushConsumer({
        group: asked.consumerGroup,
        subscriptions,
        loadBalancing: 'message',
        onMessage: () => undefined,
      });
      await consumer.start();
      await eventually(async () => (await heldCount()) === 1);
      await consumer.shutdown();
      expect(await heldCount()).toBe(0);
    } finally {
      await Promise.all([client.shutdown(1000), remoting.close(1000)]);
    }
  }, 240_000);

  it('outlasts a kill of the broker and the name server with waitForBrokerMs', async () => {
    const start = async () => {
      nameServer = await startJavaNameServer({ version, port: nameServer.port });
      await startBroker(broker.port);
    };
    await expectSendsToOutlast({ namesrvAddr: nameServer.address, keepsPipelineOrder: false, stop: killAll, start }, 'killed');
  }, 240_000);
});
