// Finds the retries and dead letters that survive the deletion of their topic, because they are stored in the topics of their groups.
import { dlqTopic, isSystemGroup, lengthOf, type MessageExt, PropertyName, retryTopic } from '../../protocol/index.js';
import { originTopicOf } from '../origin-topic.js';
import type { AdminCallLimits } from './admin-call.js';
import { type DoomedTopic, isLastingRefusal, type OrphanedCount } from './deletion-guard.js';
import { DelayedAdmin } from './delayed.js';
import type { BrokerTools } from './procedures/brokers/broker-tools.js';
import { pendingLetters } from './procedures/brokers/remaining-messages.js';
import type { QueueRange } from './store-reader.js';

type Found = Pick<OrphanedCount, 'count' | 'isPartial'>;

/** The most messages that are read of one kind, group and broker. */
const READ_MAX = 10_000;

const unlessRefused = <T>(asked: Promise<T>): Promise<T | undefined> =>
  asked.catch((error: unknown) => {
    if (!isLastingRefusal(error)) throw error;
    return undefined;
  });

/** The groups that have offsets in a topic, or a stored subscription with a lag. */
export async function readersOf(
  { topics, groups }: BrokerTools,
  { address, topic }: DoomedTopic,
  limits: AdminCallLimits,
): Promise<Set<string>> {
  const subscribers = (await groups.laggingAt(address, undefined, limits)).filter((one) => one.topic === topic).map(({ group }) => group);
  return new Set([...(await topics.groupsAt(topic, address, limits)), ...subscribers]);
}

/** Counts what the user may read. @throws OperationFailed */
export async function orphanedMessages(
  tools: BrokerTools,
  doomed: readonly DoomedTopic[],
  limits: AdminCallLimits,
): Promise<OrphanedCount[]> {
  const { call, store, cluster } = tools;
  const sums = new Map<string, OrphanedCount>();
  const add = (kind: OrphanedCount['kind'], group: string, { count, isPartial }: Found = { count: 0, isPartial: true }) => {
    const last = sums.get(`${kind} ${group}`);
    sums.set(`${kind} ${group}`, { kind, group, count: count + (last?.count ?? 0), isPartial: isPartial || last?.isPartial === true });
  };
  for (const one of doomed) {
    const { address, topic } = one;
    const groups = [...((await unlessRefused(readersOf(tools, one, limits))) ?? [])].filter((group) => !isSystemGroup(group));
    if (groups.length === 0) continue;
    const delayed = await unlessRefused(new DelayedAdmin(call, store, cluster).retriesFrom(topic, address, limits));
    for (const group of groups) {
      add('retries', group, delayed && { count: delayed.get(retryTopic(group)) ?? 0, isPartial: false });
      add('retries', group, await unlessRefused(dueRetries(tools, one, group, limits)));
      add('deadLetters', group, await unlessRefused(deadLetters(tools, one, group, limits)));
    }
  }
  return [...sums.values()].filter(({ count }) => count > 0);
}

async function dueRetries(tools: BrokerTools, { address, topic }: DoomedTopic, group: string, limits: AdminCallLimits): Promise<Found> {
  const unconsumed: QueueRange[] = [];
  for (const range of await tools.store.ranges(address, retryTopic(group), limits))
    if (range.to > range.from)
      unconsumed.push({ ...range, from: Math.max(range.from, await tools.store.committed(address, range.queue, group, limits)) });
  return countIn(tools, unconsumed, ({ properties }) => properties.get(PropertyName.RETRY_TOPIC) === topic, limits);
}

async function deadLetters(tools: BrokerTools, { address, topic }: DoomedTopic, group: string, limits: AdminCallLimits): Promise<Found> {
  const pending = await pendingLetters(tools, await tools.store.ranges(address, dlqTopic(group), limits), limits);
  return countIn(tools, pending, (message) => originTopicOf(group, message) === topic, limits);
}

async function countIn(
  { store }: BrokerTools,
  ranges: readonly QueueRange[],
  matches: (message: MessageExt) => boolean,
  limits: AdminCallLimits,
): Promise<Found> {
  let count = 0;
  let left = READ_MAX;
  for (const range of ranges) {
    const to = Math.min(range.to, range.from + left);
    left -= Math.max(0, to - range.from);
    for await (const message of store.read({ ...range, to }, limits)) if (matches(message)) count += 1;
  }
  return { count, isPartial: lengthOf(ranges) > READ_MAX };
}
