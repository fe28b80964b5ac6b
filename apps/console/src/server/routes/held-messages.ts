import type { ReceivedMessage } from 'rocketmq-core/client';
import {
  parseDelayLevels,
  PropertyName,
  SCHEDULE_TOPIC,
  TRANS_CHECK_MAX_TIME_TOPIC,
  TRANS_HALF_TOPIC,
} from 'rocketmq-core/internal/protocol';
import type { FoundRow } from '../../api/index.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { delayOf, messageRow } from './message-rows.js';

async function dueAtOfLevel({ admin, brokers, cache }: ClusterView, { queue, storeTimestamp }: ReceivedMessage) {
  const broker = (await brokers.onePerSet()).find(({ brokerName }) => brokerName === queue.brokerName);
  if (broker === undefined) return undefined;
  // A user may read a message without the permission to read the settings.
  const settings = await cache.read(`settings ${broker.address}`, () => admin.cluster.settings(broker.address)).catch(() => undefined);
  const delayMs = settings && parseDelayLevels(settings.get('messageDelayLevel') ?? '')[queue.queueId];
  return delayMs === undefined ? undefined : storeTimestamp + delayMs;
}

/** A message that a broker holds back in a system topic gets the topic that it was sent to, and the reason why it waits. */
export async function foundRow(view: ClusterView, message: ReceivedMessage): Promise<FoundRow> {
  const row = messageRow(message);
  if ([TRANS_HALF_TOPIC, TRANS_CHECK_MAX_TIME_TOPIC].includes(message.queue.topic))
    return { ...row, topic: message.properties.get(PropertyName.REAL_TOPIC) ?? row.topic, isInTransaction: true };
  const delay = delayOf(message);
  if (delay === undefined) return row;
  if (await view.admin.delayed.isDiscarded(message)) return { ...row, topic: delay.topic, delay: { isDiscarded: true } };
  const dueAt = message.queue.topic === SCHEDULE_TOPIC ? await dueAtOfLevel(view, message) : delay.dueAt;
  return { ...row, topic: delay.topic, delay: { dueAt } };
}
