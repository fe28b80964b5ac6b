import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { lastRelease } from '../../../../tools/capture-release/releases.mjs';
import { ClientInstance } from '../../src/client/index.js';
import { dlqTopic } from '../../src/protocol/index.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { Deployment, topicsOf } from '../deployments/deployment.js';
import type { Mode } from '../deployments/member.js';
import { inProcesses } from '../deployments/processes.js';
import type { MortalProcess } from '../faults/mortal-process.js';
import { compileRelease } from '../kit/compiled-core.js';
import { testFolder } from '../kit/test-folder.js';
import { apache, type Cluster, servers } from './clusters.js';
import { createTopic } from './our-clients.js';

const folder = testFolder('mixed-releases', ['test/deployments']);
const release = lastRelease();
let released: string;

beforeAll(async () => {
  released = await folder.of(release);
  await compileRelease(release, released);
  await cp(join(folder.compiled, 'test'), join(released, 'test'), { recursive: true });
});

const cases = [...servers.filter(({ isOurs }) => isOurs), apache('5.5.1')];

describe.each(cases)(`members of ${release} and of this version at $title`, (server) => {
  let cluster: Cluster;
  let client: ClientInstance;
  const processes: MortalProcess[] = [];

  beforeAll(async () => {
    cluster = await server.start();
    client = new ClientInstance({ namesrvAddr: cluster.nameServers });
    await client.start();
  }, 240_000);

  afterAll(async () => {
    await Promise.all(processes.map((child) => child.kill()));
    await client.shutdown();
    await cluster.stop();
  }, 240_000);

  // The two members have no tag in common, and each owns queues, so each forwards about half of what it pulls.
  it.each<Mode>(['queue', 'ordered', 'ordered-by-key'])('forward to each other, and handle each message once: %s', async (mode) => {
    const producer = client.producer({ group: 'shop', sendMsgTimeoutMs: 20_000 });
    await producer.start();
    await Promise.all([...topicsOf(mode), dlqTopic(mode)].map((topic) => createTopic(cluster.nameServers, topic)));
    const folders = [released, folder.compiled];
    const handled: number[] = [];
    const launch = inProcesses(cluster.nameServers, () => folders.shift() ?? '', processes);
    const deployment = new Deployment(mode, mode, {
      producer,
      launch: (plan, report) =>
        launch(plan, (call) => {
          if (call.end === 'handled') handled.push(call.id);
          report(call);
        }),
      leaseMs: 16_000,
      patienceMs: 120_000,
      random: new SeededRandom(1),
    });
    await deployment.watchDeadLetters(client);
    const members = [await deployment.deploy('first'), await deployment.deploy('disjoint')];
    // The first round may meet the rebalance, which can repeat messages.
    await deployment.send(20);
    await deployment.settle();
    await deployment.send(60);
    await deployment.settle();
    for (const member of members) await deployment.remove(member, 'stop');
    expect(handled.filter((id) => id >= 20)).toHaveLength(60);
  });
});
