// A key must outlast every message that arrived while it was valid. A lagging group has such messages, so the purge of keys waits for it.
import { isCallRefused } from 'rocketmq-core/client';
import { isOperationFailed } from 'rocketmq-core/internal/base';
import { retryTopic } from 'rocketmq-core/internal/protocol';
import type { RocketMQConnection } from '../../../connection/rocketmq.connection.js';

/** @returns at least the age of the oldest message that the group has not finished, or Infinity while it is unknown */
export async function backlogAgeMs(connection: RocketMQConnection, group: string, signal?: AbortSignal): Promise<number> {
  const admin = connection.unwrap().admin();
  let oldestMs = Infinity;
  try {
    // The offsets of a deleted group can remain, but its retry topic does not.
    if ((await admin.topics.route(retryTopic(group), { signal })) === undefined) return 0;
    const queues = await admin.groups.progress(group, undefined, { signal });
    // The time is that of the last finished message, or 0 if there is none.
    oldestMs = queues
      .filter(({ offsets }) => offsets.consumerOffset < offsets.brokerOffset)
      .reduce((oldest, { offsets }) => Math.min(oldest, Math.max(0, offsets.lastTimestamp)), oldestMs);
    // The progress omits a topic in which the group has no offset, or whose listener has been rolled back.
    const { items } = await admin.subscriptions.list({ group, signal });
    if (items.some(({ topic, lag }) => lag > 0 && !queues.some(({ queue }) => queue.topic === topic))) return Infinity;
  } catch (error) {
    if (!isOperationFailed(error)) throw error;
    // A missing permission, or Apache's proxy, would otherwise stop the purge for good.
    if (!isCallRefused(error) || error.retriable) return Infinity;
  }
  return Math.max(0, connection.clock.now() - oldestMs);
}
