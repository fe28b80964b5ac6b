import type { Stage } from './events.js';
import { TOPIC } from './plan.js';
import { SEGMENT_SIZE, type SingleBroker } from './servers.js';

/** A day more than the retention time. */
export const TOPIC_AGE_MS = 4 * 24 * 3_600_000;
const OTHER_TOPIC = 'history';

/**
 * Lets retention delete a first message of each queue, so that a new group starts at the end and not at offset 0. The brokers must be in their first
 * process, which runs `TOPIC_AGE_MS` ago.
 */
export async function ageTopic({ brokers, plan, shop, when }: Stage): Promise<void> {
  const { client } = shop;
  const producer = client.producer({ group: 'history', compressMsgBodyOverHowmuch: SEGMENT_SIZE });
  await producer.start();
  await client.admin().topics.createOrUpdate({ topic: OTHER_TOPIC, readQueueNums: 1, writeQueueNums: 1 });
  const send = (topic: string, brokerName: string, queueId: number, size: number) =>
    producer.send({ topic, body: Buffer.alloc(size) }, { queue: { topic, brokerName, queueId } });
  for (const { name } of brokers) {
    for (let queueId = 0; queueId < plan.queueCount; queueId += 1) await send(TOPIC, name, queueId, 1);
    // The second of these begins a new segment.
    for (let count = 0; count < 2; count += 1) await send(OTHER_TOPIC, name, 0, SEGMENT_SIZE / 2);
  }
  await producer.shutdown();
  const expire = async (broker: SingleBroker) => {
    broker.interrupt('stop', 0);
    await when(() => broker.isReady);
    broker.store?.expireNow();
    await when(() => broker.store?.minQueueOffset(TOPIC, 0) === 1);
  };
  await Promise.all((brokers as SingleBroker[]).map(expire));
}
