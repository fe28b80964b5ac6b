import type { GroupLag, GroupMember, LastFailure } from 'rocketmq-core/client';
import type { ConsumerFailures, FailingGroup } from '../../api/index.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { ttlBySize } from '../cluster/read-cache.js';

const ASKED_GROUPS_MAX = 50;
const TTL_MS_PER_REQUEST = 500;
/** A frozen consumer must not hold up the overview for long. */
const LIMITS = { timeoutMs: 2000 };

type Reported = Pick<FailingGroup, 'inConsumers' | 'lastFailure'>;

function failuresAmong(members: readonly GroupMember[], { topics: lags }: GroupLag): ConsumerFailures | undefined {
  const reports = members.flatMap(({ report }) => report ?? []);
  const isBehind = (topic: string) => lags.some((row) => row.topic === topic && row.lag > 0);
  const topics = reports.flatMap(({ failedTopics = [], poppedTopics = [], isOrderly }) =>
    failedTopics.filter((topic) => (isOrderly ? isBehind(topic) : poppedTopics.includes(topic))),
  );
  return topics.length === 0 ? undefined : { isOrderly: reports.some(({ isOrderly }) => isOrderly), topics: [...new Set(topics)].sort() };
}

function lastFailureAmong(members: readonly GroupMember[]): LastFailure | undefined {
  const failures = members.flatMap(({ report }) => (report?.isOrderly || report?.poppedTopics ? (report.lastFailure ?? []) : []));
  return failures.sort((a, b) => b.failedAt - a.failedAt)[0];
}

async function askConsumers({ admin, lags }: ClusterView) {
  // At Apache's brokers a popped message leaves the lag at once, and shows only in the rate.
  const active = (await lags.current()).items.filter(({ lag, perSecond }) => lag > 0 || perSecond > 0).sort((a, b) => b.lag - a.lag);
  const byGroup = new Map<string, Reported>();
  let requests = 0;
  const ask = async (row: GroupLag) => {
    const { items } = await admin.members.ofGroup(row.group, LIMITS);
    requests += 1 + items.length;
    byGroup.set(row.group, { inConsumers: failuresAmong(items, row), lastFailure: lastFailureAmong(items) });
  };
  await Promise.all(active.slice(0, ASKED_GROUPS_MAX).map(ask));
  return { byGroup, requests };
}

/** By group. No broker learns of a failure in an ordered queue, or of the first failure of a popped message. */
export async function consumerFailures(view: ClusterView): Promise<ReadonlyMap<string, Reported>> {
  const { byGroup } = await view.cache.read(
    'consumer failures',
    () => askConsumers(view),
    ({ requests }) => ttlBySize(requests, TTL_MS_PER_REQUEST),
  );
  return byGroup;
}
