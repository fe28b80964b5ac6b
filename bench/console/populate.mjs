// Fills a cluster. Each group has a topic with two messages in each queue, and has consumed the first ones.
import { setTimeout as sleep } from 'node:timers/promises';
import { ClientInstance } from 'rocketmq-core/client';

const QUEUES = 4;
const PARALLEL = 64;

async function until(what, check) {
  const deadline = AbortSignal.timeout(120_000);
  while (!(await check().catch(() => false))) {
    if (deadline.aborted) throw new Error(`bench: timed out waiting for ${what}`);
    await sleep(200);
  }
}

async function inBatches(count, run) {
  for (let first = 0; first < count; first += PARALLEL) {
    await Promise.all(Array.from({ length: Math.min(PARALLEL, count - first) }, (_, at) => run(first + at)));
  }
}

export async function populate(namesrvAddr, { topics, groups }) {
  const client = new ClientInstance({ namesrvAddr });
  const admin = client.admin();
  const limits = { timeoutMs: 60_000 };
  try {
    await client.start();
    await until('the broker', async () => (await admin.cluster.brokers()).length > 0);
    const [{ address, brokerName }] = await admin.cluster.brokers();
    await inBatches(topics, (n) =>
      admin.topics.createOrUpdate({ topic: `topic-${n}`, readQueueNums: QUEUES, writeQueueNums: QUEUES }, { address }, limits),
    );
    await until('the routes', async () => (await admin.topics.list()).filter((topic) => topic.startsWith('topic-')).length === topics);
    const producer = client.producer({ group: 'bench' });
    await producer.start();
    await inBatches(groups, async (n) => {
      const [group, topic] = [`group-${n}`, `topic-${n % topics}`];
      await admin.groups.createOrUpdate({ groupName: group }, { address }, limits);
      for (let queueId = 0; queueId < QUEUES; queueId++) {
        const queue = { topic, brokerName, queueId };
        for (const body of ['consumed', 'waiting']) await producer.send({ topic, body }, { queue, ...limits });
        await admin.offsets.commit(group, queue, 1, limits);
      }
    });
  } finally {
    await client.shutdown();
  }
}
