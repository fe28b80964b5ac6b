import { PropertyName } from '../../../protocol/index.js';
import { InvalidInput, isNoPermission } from '../../errors.js';
import { ranged } from '../../config/ranges.js';
import type { ReceivedMessage } from '../../message-types.js';
import type { AdminCallLimits } from '../admin-call.js';
import { destinationOf } from '../waiting-scan.js';
import type { DelayedCount } from './delayed-count.js';
import { laggingGroups } from './lagging-groups.js';
import type { ProcedureParts } from './procedure-parts.js';
import { type ProcedureOptions, ProcedureWait } from './waiting.js';

type ShrinkParts = ProcedureParts & { readonly delayedCount: DelayedCount };

export interface ShrinkOptions extends ProcedureOptions {
  /** Number of queues that remain on each broker, at least 1. */
  readonly queues: number;
}

/**
 * Removes queues from a topic without losing messages: ends writes to the surplus queues, waits until every group has consumed them, and then ends
 * reads. Brokers that already have few enough queues are not changed, so the procedure can be repeated.
 */
export async function shrink(parts: ShrinkParts, topic: string, options: ShrinkOptions): Promise<void> {
  const { topics, clock } = parts;
  const waiting = new ProcedureWait(clock, options);
  const { limits } = waiting;
  const queues = ranged('queues', options.queues, options.queues, [1, 65_535]);
  (await parts.cluster.scope({ topic }, limits)).assertPresent();
  const addresses = await topics.brokersOf(topic, limits);
  if (addresses.length === 0) throw new InvalidInput('topic', `topic ${topic} was not found on any broker`);
  for (const address of addresses) {
    const config = await topics.config(topic, address, limits);
    if (config !== undefined && config.writeQueueNums > queues) await topics.put({ ...config, writeQueueNums: queues }, address, limits);
  }
  await waiting.settled();
  for (const address of addresses) {
    await dispatched(parts, address, waiting);
    await waiting.until(() => delayedInSurplus(parts, { address, topic, queues }, limits));
    await dispatched(parts, address, waiting);
  }
  await waiting.until(() =>
    laggingGroups(parts, topic, { counts: ({ queueId }) => queueId >= queues, brokerCount: addresses.length, limits }),
  );
  for (const address of addresses) {
    const config = await topics.config(topic, address, limits);
    if (config !== undefined && config.readQueueNums > queues) await topics.put({ ...config, readQueueNums: queues }, address, limits);
  }
}

/**
 * Waits until the queues contain every message that the broker has stored so far. Until then, a delayed message that has just been stored or
 * delivered counts neither as waiting nor as a backlog.
 */
async function dispatched({ cluster }: ShrinkParts, address: string, waiting: ProcedureWait): Promise<void> {
  let target = Infinity;
  const pending = async () => {
    const info = await cluster.runtimeInfo(address, waiting.limits);
    const end = Number(info.get('commitLogMaxOffset'));
    // A log that a failover has truncated may never reach its former end.
    target = Math.min(target, end);
    return end - Number(info.get('dispatchBehindBytes')) < target ? [`${address} to add its latest messages to their queues`] : [];
  };
  await waiting.until(pending).catch((error: unknown) => {
    if (!isNoPermission(error)) throw error;
  });
}

/** Apache delivers a delayed message to its original queue even if that queue is no longer read. Our broker chooses a remaining one. */
async function delayedInSurplus(
  { cluster, delayedCount, nameInCluster }: ShrinkParts,
  { address, topic, queues }: { address: string; topic: string; queues: number },
  limits: AdminCallLimits,
): Promise<string[]> {
  const name = nameInCluster(topic);
  const matches = (message: ReceivedMessage) =>
    destinationOf(message) === name && Number(message.properties.get(PropertyName.REAL_QID)) >= queues;
  try {
    if ((await cluster.runtimeInfo(address, limits)).get('brokerVersionDesc')?.startsWith('rocketmq-core') === true) return [];
    const count = await delayedCount.at(address, { ...limits, withLevels: true, matches });
    return count > 0 ? [`${address} to deliver its delayed messages for the queues that are being removed (${count} left)`] : [];
  } catch (error) {
    // The permissions on a topic and its groups are sufficient to shrink it.
    if (isNoPermission(error)) return [];
    throw error;
  }
}
