import type { GroupLag, GroupMember, LastFailure } from 'rocketmq-core/client';
import type { ConsumerFailures } from '../../api/index.js';
import type { ClusterView, Reported } from '../cluster/cluster-view.js';
import { ttlBySize } from '../cluster/read-cache.js';
import { askEach, liveFirst, memberCounts } from './group-survey.js';
import { reportedBy } from './reported-problems.js';

const ASKED_GROUPS_MAX = 50;
const TTL_MS_PER_REQUEST = 500;
/** A frozen consumer must not hold up the overview for long. */
const LIMITS = { timeoutMs: 2000 };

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

/** At Apache's brokers a popped message leaves the lag at once, and shows only in the rate. */
const isActive = ({ lag, perSecond }: GroupLag) => lag > 0 || perSecond > 0;

/** @returns how long the reports stay valid, in milliseconds */
async function askConsumers({ admin }: ClusterView, groups: readonly GroupLag[], note: (group: string, reported: Reported) => void) {
  let requests = 0;
  const ask = async (row: GroupLag) => {
    const { items } = await admin.members.ofGroup(row.group, LIMITS);
    requests += 1 + items.length;
    const failures = { inConsumers: failuresAmong(items, row), lastFailure: lastFailureAmong(items) };
    note(row.group, { ...failures, problems: reportedBy(row.group, items) });
  };
  await askEach(groups, ask);
  return ttlBySize(requests, TTL_MS_PER_REQUEST);
}

/** By group. No broker learns of an application's problems, of a failure in an ordered queue, or of the first failure of a popped message. */
export async function consumerFailures(view: ClusterView): Promise<ReadonlyMap<string, Reported>> {
  const byLag = (await view.lags.current()).items.toSorted((a, b) => b.lag - a.lag || b.topics.length - a.topics.length);
  const groups = await liveFirst(view, byLag, ASKED_GROUPS_MAX);
  const counts = groups.length > 2 * ASKED_GROUPS_MAX ? await memberCounts(view) : undefined;
  // The first groups are asked whatever their count, which may be outdated or unknown.
  const surveyed = groups.filter(({ group }, index) => index < 2 * ASKED_GROUPS_MAX || Number(counts?.get(group)) > 0);
  const activeGroups = groups.filter(isActive);
  const askActive = async () => {
    const byGroup = new Map<string, Reported>();
    const chosen = activeGroups.slice(0, ASKED_GROUPS_MAX);
    return { byGroup, ttlMs: await askConsumers(view, chosen, (group, reported) => byGroup.set(group, reported)) };
  };
  // Idle groups can have problems too. The wider survey is repeated less often, so that it does not delay the news about active groups.
  const [wide, active] = await Promise.all([
    view.reportedProblems.read((note) => askConsumers(view, surveyed, note)),
    view.cache.read('active consumers', askActive, ({ ttlMs }) => ttlMs),
  ]);
  // The failures in the wider survey are older, so they count only for the active groups that were not asked just now.
  const unasked = new Set(activeGroups.slice(ASKED_GROUPS_MAX).map(({ group }) => group));
  const older = [...wide].map(([group, reported]) => [group, unasked.has(group) ? reported : { problems: reported.problems }] as const);
  return new Map<string, Reported>([...older, ...active.byGroup]);
}
