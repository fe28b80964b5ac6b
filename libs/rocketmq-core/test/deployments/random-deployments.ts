import { dlqTopic } from '../../src/protocol/index.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { Cluster } from '../client/cluster.js';
import { Deployment, type Launch, pick, topicsOf, type Version, versions } from './deployment.js';
import { type Mode, startMember } from './member.js';

const GROUP = 'billing';
const LEASE_MS = 2000;

/** Lets time pass as a step of the scenario. In `npm test` the timers are fake. */
const advance = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

function inProcess(cluster: Cluster, random: SeededRandom): Launch {
  return async (plan, report) => {
    const client = await cluster.client({ instanceName: random.bytes(4).toString('hex') });
    let blocked: Promise<void> | undefined;
    await startMember(client, plan, async (call) => {
      await blocked;
      report(call);
    });
    return {
      stop: () => client.shutdown(),
      // Without connections the shutdown commits, unlocks and hands back nothing.
      kill: async () => {
        blocked = new Promise(() => undefined);
        await client['remoting'].close(0);
        await client.shutdown(0);
      },
      // Longer than one request for a forwarded message waits.
      blockDuring: (work) => (blocked = work().then(() => advance(1200))),
    };
  };
}

/** Deploys, rolls back, kills and blocks members at random, with messages after each step. @throws Error for the first wrong fate */
async function runDeployments(mode: Mode, seed: number, steps: number): Promise<void> {
  const cluster = await Cluster.start(['broker-a'], { enablePropertyFilter: true, rebalanceLockMaxLiveTime: LEASE_MS });
  try {
    const random = new SeededRandom(seed);
    const client = await cluster.client();
    const producer = client.producer({ group: 'shop' });
    await producer.start();
    for (const topic of [...topicsOf(GROUP), dlqTopic(GROUP)])
      await client.admin().topics.createOrUpdate({ topic, readQueueNums: 3, writeQueueNums: 3 }, 'all');
    const deployment = new Deployment(mode, GROUP, {
      producer,
      random,
      leaseMs: LEASE_MS,
      patienceMs: 4 * LEASE_MS,
      launch: inProcess(cluster, random),
    });
    await deployment.watchDeadLetters(client);
    for (let step = 0; step < steps; step += 1) {
      await change(deployment, random);
      await deployment.send(10);
      // The next change meets either a quiet group, or retries that are stored and still wait.
      if (random.below(4) === 0) await deployment.settle();
      await advance(150);
    }
    await deployment.settle();
  } finally {
    await cluster.stop();
  }
}

async function change(deployment: Deployment, random: SeededRandom): Promise<void> {
  const members = [...deployment.members.keys()];
  const action = members.length < 2 ? 'deploy' : pick(['deploy', 'stop', 'stop', 'kill', 'block'] as const, random);
  if (action === 'deploy') await deployment.deploy(pick(Object.keys(versions) as Version[], random));
  else if (action === 'block') await pick(members, random).blockDuring(() => deployment.send(10));
  else await deployment.remove(pick(members, random), action);
}

/** The runs wait for their timers together. @returns what went wrong in each failed one */
export async function failuresOf(runs: readonly (readonly [Mode, number])[], steps: number): Promise<string[]> {
  const failures: string[] = [];
  await Promise.all(
    runs.map(([mode, seed]) =>
      runDeployments(mode, seed, steps).catch((error: unknown) => failures.push(`${mode}, seed ${seed}: ${String(error)}`)),
    ),
  );
  return failures;
}
