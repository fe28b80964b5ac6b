import { isCallRefused, type StoredSubscription } from 'rocketmq-core/client';
import { ResponseCode } from 'rocketmq-core/internal/protocol';
import { problemsOf } from '../api-error.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { TTL_MS_PER_GROUP } from '../cluster/lag-monitor.js';
import { ttlBySize } from '../cluster/read-cache.js';
import type { Handlers } from './handlers.js';

const isUnsupported = (error: Error) => isCallRefused(error) && error.responseCode === ResponseCode.REQUEST_CODE_NOT_SUPPORTED;

/** The topics that no member reads on any broker, with their lags. */
const idleAmong = (subscriptions: readonly StoredSubscription[]) =>
  [...Map.groupBy(subscriptions, ({ topic }) => topic)]
    .filter(([, rows]) => rows.every(({ state }) => state === 'dropped' || state === 'stopped'))
    .map(([topic, rows]) => ({ topic, lag: rows.reduce((sum, { lag }) => sum + lag, 0) }));

/** By group: the topics with messages that it has dropped while it runs. The list of groups reports a broker that fails. */
export async function droppedSubscriptions({ admin, cache }: ClusterView): Promise<ReadonlyMap<string, ReturnType<typeof idleAmong>>> {
  const found = await cache.read(
    'all subscriptions',
    () => admin.subscriptions.list(),
    ({ items }) => ttlBySize(items.length, TTL_MS_PER_GROUP),
  );
  const dropped = new Map<string, ReturnType<typeof idleAmong>>();
  for (const [group, rows] of Map.groupBy(found.items, (row) => row.group)) {
    const topics = rows.some(({ state }) => state === 'dropped') ? idleAmong(rows).filter(({ lag }) => lag > 0) : [];
    if (topics.length > 0) dropped.set(group, topics);
  }
  return dropped;
}

export const subscriptionHandlers = {
  /** Apache's brokers store no subscriptions, and keep nothing for them. */
  async 'GET group/idle-subscriptions'({ group }, { admin, cache }) {
    const found = await cache.read(`subscriptions ${group}`, () => admin.subscriptions.list({ group }));
    const subscriptions = idleAmong(found.items);
    return { subscriptions, problems: problemsOf({ ...found, failures: found.failures.filter(({ error }) => !isUnsupported(error)) }) };
  },

  async 'DELETE group/subscription'({ group, topic }, { admin }) {
    await admin.subscriptions.remove(group, topic);
  },
} satisfies Partial<Handlers>;
