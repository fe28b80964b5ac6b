import { RocketMQConnection } from 'nest-rocketmq';
import { setTimeout as sleep } from 'node:timers/promises';

const START_MS = 30_000;

/** Creates a topic through a Nest application, as soon as the broker has registered. */
export async function createTopic(app, topic, queues) {
  const { topics } = (await app.get(RocketMQConnection).start()).admin();
  for (const endMs = performance.now() + START_MS; ; await sleep(100)) {
    try {
      return await topics.createOrUpdate({ topic, readQueueNums: queues, writeQueueNums: queues });
    } catch (error) {
      if (performance.now() > endMs) throw error;
    }
  }
}
