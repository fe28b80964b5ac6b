import { ClientInstance } from '../../src/client/index.js';
import { dlqTopic } from '../../src/protocol/index.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { Deployment, topicsOf } from '../deployments/deployment.js';
import type { Mode } from '../deployments/member.js';
import { inProcesses } from '../deployments/processes.js';
import type { MortalProcess } from '../faults/mortal-process.js';
import { testFolder } from '../kit/test-folder.js';
import { apache, type Cluster, servers } from './clusters.js';
import { createTopic } from './our-clients.js';

/** The modes of a round play side by side, with three processes each. */
const rounds: { played: Mode[] }[] = [
  { played: ['queue', 'ordered', 'message'] },
  { played: ['simple', 'message-ordered', 'sql', 'message-sql'] },
  { played: ['batches', 'ordered-by-key'] },
];
const folder = testFolder('deployment', ['test/deployments']);

describe.each([...servers.filter(({ isOurs }) => isOurs), apache('5.5.1')])('a rolling deployment at $title', (server) => {
  let cluster: Cluster;
  let client: ClientInstance;
  const processes: MortalProcess[] = [];

  beforeAll(async () => {
    cluster = await server.start({ conf: { enablePropertyFilter: true } });
    client = new ClientInstance({ namesrvAddr: cluster.nameServers });
    await client.start();
  }, 240_000);

  afterAll(async () => {
    await Promise.all(processes.map((child) => child.kill()));
    await client.shutdown();
    await cluster.stop();
  }, 240_000);

  async function play(mode: Mode): Promise<void> {
    const producer = client.producer({ group: 'shop', sendMsgTimeoutMs: 20_000 });
    await producer.start();
    await Promise.all([...topicsOf(mode), dlqTopic(mode)].map((topic) => createTopic(cluster.nameServers, topic)));
    const launch = inProcesses(cluster.nameServers, () => folder.compiled, processes);
    const deployment = new Deployment(mode, mode, { producer, launch, leaseMs: 16_000, patienceMs: 120_000, random: new SeededRandom(1) });
    await deployment.watchDeadLetters(client);
    const old = await deployment.deploy('addedTopic');
    const next = await deployment.deploy('addedTag');
    await deployment.send(20);
    const rival = await deployment.deploy('changedTag');
    await next.blockDuring(() => deployment.send(20));
    await deployment.settle();
    await deployment.remove(old, 'stop');
    await deployment.send(20);
    // The queue locks of a killed process last for a minute.
    await deployment.remove(rival, 'kill', { isDuringCalls: true });
    await deployment.send(20);
    await deployment.settle();
  }

  it.each(rounds)(
    'loses no message while processes with other listeners come, freeze and die: $played',
    async ({ played }) => {
      const results = await Promise.allSettled(played.map(play));
      expect(results.filter(({ status }) => status === 'rejected')).toEqual([]);
    },
    600_000,
  );
});
