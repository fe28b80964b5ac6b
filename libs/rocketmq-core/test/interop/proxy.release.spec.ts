import { dlqTopic } from '../../src/protocol/index.js';
import { eventually } from '../../testing/eventually.js';
import { freeListenPort } from '../../testing/free-ports.js';
import { apacheClassPath, compiledClasses } from '../kit/java-artifacts.js';
import { JavaHome, type JavaServer, startJavaProxy } from '../kit/java-cluster.js';
import { JavaProcess } from '../kit/java-process.js';
import { type Cluster, servers } from './clusters.js';
import { createTopic, OurClient } from './our-clients.js';

const sdkVersion = '5.2.2';
const patienceMs = 240_000;
/** The scenes of java/grpc/Sdk.java, and the types of their topics. */
const scenes = { simple: 'NORMAL', push: 'NORMAL', fifo: 'FIFO' };

// This belongs to the release check, because the proxy gives a broker only 2 s for most requests (MessagingProcessor.DEFAULT_TIMEOUT_MILLS).
describe.each(servers)('Apache’s SDK for gRPC, through Apache’s proxy in front of $title', (server) => {
  const home = new JavaHome();
  const lines: string[] = [];
  let cluster: Cluster;
  let client: OurClient;
  let proxy: JavaServer;
  let sdk: JavaProcess;

  /** `body attempt` of each delivery. */
  const deliveriesOf = (scene: string) => lines.filter((line) => line.startsWith(`${scene} `)).map((line) => line.slice(scene.length + 1));

  async function deadLettersOf(group: string): Promise<string[]> {
    const { topics } = client.instance.admin();
    await eventually(`dead letters of ${group}`, () => topics.route(dlqTopic(group)), Boolean);
    const { received } = await client.consumer({ group: `dead-${group}`, topic: dlqTopic(group) });
    await client.until('a dead letter', () => received.length > 0);
    return received.map(({ body }) => body.toString());
  }

  const untilNoLag = (group: string) =>
    eventually(
      `the end of the lag of ${group}`,
      () => client.instance.admin().groups.lag(group),
      (lag) => lag === 0,
    );

  beforeAll(async () => {
    cluster = await server.start();
    client = await OurClient.start({ namesrvAddr: cluster.nameServers });
    for (const [scene, type] of Object.entries(scenes)) {
      await createTopic(cluster.nameServers, scene, new Map([['+message.type', type]]));
      await client.instance.admin().groups.createOrUpdate({ groupName: scene, retryMaxTimes: 1, consumeMessageOrderly: type === 'FIFO' });
    }
    const grpcServerPort = await freeListenPort();
    proxy = await startJavaProxy({ version: '5.5.1', nameServers: cluster.nameServers, conf: { grpcServerPort } });
    sdk = new JavaProcess({
      title: 'Java SDK',
      mainClass: 'Sdk',
      classPath: [compiledClasses('grpc', 'client-java', sdkVersion), apacheClassPath('client-java', sdkVersion)],
      args: [`127.0.0.1:${grpcServerPort}`],
      homeFolder: home.folder,
    });
    sdk.onLine((line) => lines.push(line));
    await sdk.line(/^done$/, patienceMs);
  }, 2 * patienceMs);

  afterAll(async () => {
    await Promise.all([sdk.kill(), proxy.kill(), client.stop()]);
    await cluster.stop();
    home.remove();
  }, patienceMs);

  it(
    'a simple consumer filters, changes invisible times and acknowledges',
    async () => {
      await untilNoLag('simple');
      expect(deliveriesOf('simple').sort()).toEqual(['expired 1', 'expired 2', 'extended 1']);
    },
    patienceMs,
  );

  it(
    'a push consumer gets failed messages again, until they are dead letters',
    async () => {
      expect(await deadLettersOf('push')).toEqual(['fail-always']);
      await untilNoLag('push');
      expect(deliveriesOf('push').sort()).toEqual(['fail-always 1', 'fail-always 2', 'fail-once 1', 'fail-once 2', 'first 1', 'last 1']);
    },
    patienceMs,
  );

  it(
    'a FIFO consumer keeps the order over failures and a dead letter',
    async () => {
      expect(await deadLettersOf('fifo')).toEqual(['fail-always']);
      await untilNoLag('fifo');
      expect(deliveriesOf('fifo')).toEqual(['first 1', 'fail-once 1', 'fail-once 2', 'fail-always 1', 'fail-always 2', 'last 1']);
    },
    patienceMs,
  );
});
