import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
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

  it('outlasts a kill of the broker and the name server with waitForBrokerMs', async () => {
    const start = async () => {
      nameServer = await startJavaNameServer({ version, port: nameServer.port });
      await startBroker(broker.port);
    };
    await expectSendsToOutlast({ namesrvAddr: nameServer.address, keepsPipelineOrder: false, stop: killAll, start }, 'killed');
  }, 240_000);
});
