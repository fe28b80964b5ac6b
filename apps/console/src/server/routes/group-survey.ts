import { sleep } from 'rocketmq-core/client';
import { problemsOf } from '../api-error.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { TTL_MS_PER_GROUP } from '../cluster/lag-monitor.js';
import { ttlBySize } from '../cluster/read-cache.js';

const GROUPS_AT_ONCE = 50;
/** After this time, a survey continues in the background, and pages show the counts that are known so far. */
const SURVEY_WAIT_MS = 3000;

/** Reads all groups, because a broker creates a group when it is asked for the settings of an unknown one. */
export const groupConfigs = ({ admin, cache }: ClusterView) =>
  cache.read(
    'group configs',
    () => admin.catalog.groups(),
    ({ items }) => ttlBySize(items.length, TTL_MS_PER_GROUP),
  );

/** Limits the requests that are open at a time, so that a survey of thousands of groups does not fill the queues of a broker. */
export async function askEach<T>(groups: readonly T[], ask: (group: T) => Promise<void>): Promise<void> {
  const waiting = groups.values();
  const work = async () => {
    for (const group of waiting) await ask(group);
  };
  await Promise.all(Array.from({ length: GROUPS_AT_ONCE }, work));
}

async function countMembers(view: ClusterView): Promise<ReadonlyMap<string, number | undefined>> {
  const [configs, lags] = await Promise.all([groupConfigs(view), view.lags.current()]);
  const lagOf = new Map(lags.items.map(({ group, lag }) => [group, lag]));
  const groups = configs.items.filter(({ isSystem }) => !isSystem).sort((a, b) => (lagOf.get(b.group) ?? 0) - (lagOf.get(a.group) ?? 0));
  const counts = new Map<string, number | undefined>();
  let hasFailed = false;
  await askEach(groups, async ({ group }) => {
    // A broker that does not respond would make each further group wait for a timeout.
    if (hasFailed) return;
    const { items, failures } = await view.admin.members.ofGroup(group, { reports: false });
    hasFailed ||= problemsOf({ failures }).some(({ code }) => code !== 'no-permission');
    counts.set(group, items.length === 0 && failures.length > 0 ? undefined : items.length);
    view.members.counts.set(group, counts.get(group));
  });
  view.members.counts = counts;
  return counts;
}

/** By group, as far as they are known. Counting takes a request for each group and broker. */
export async function memberCounts(view: ClusterView): Promise<ReadonlyMap<string, number | undefined>> {
  const { cache, clock, members } = view;
  const survey = () => {
    const counted = countMembers(view);
    const ended = new AbortController();
    members.ready = Promise.race([counted, sleep(clock, SURVEY_WAIT_MS, ended.signal)]).finally(() => ended.abort());
    return counted;
  };
  // The cache handles a rejection, and the next request then begins another survey.
  void cache.read('member counts', survey, ({ size }) => ttlBySize(size, 2 * TTL_MS_PER_GROUP));
  await members.ready;
  return members.counts;
}

/**
 * Puts the groups that may have members before those that have none, and keeps their order otherwise.
 * @param room how many groups the caller can use. If all of them fit, no members are counted
 */
export async function liveFirst<T extends { readonly group: string }>(
  view: ClusterView,
  rows: readonly T[],
  room: number,
): Promise<readonly T[]> {
  if (rows.length <= room) return rows;
  const counts = await memberCounts(view);
  const isOffline = ({ group }: T) => Number(counts.get(group) === 0);
  return rows.toSorted((a, b) => isOffline(a) - isOffline(b));
}
