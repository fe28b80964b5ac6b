import type { ClusterResult, GroupSummary } from 'rocketmq-core/client';
import { failureOf } from '../api-error.js';
import type { ClusterView, MemberCount } from '../cluster/cluster-view.js';
import { TTL_MS_PER_GROUP } from '../cluster/lag-monitor.js';
import { ttlBySize } from '../cluster/read-cache.js';

const GROUPS_AT_ONCE = 50;

/** Reads all groups, because a broker creates a group when it is asked for the settings of an unknown one. */
export const groupConfigs = ({ admin, cache }: ClusterView): Promise<ClusterResult<GroupSummary>> =>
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

function memberCounter({ admin }: ClusterView, brokers: readonly { readonly address: string }[]) {
  // A broker that does not respond would make each further group wait for a timeout.
  const failed = new Set<string>();
  const clientIdsAt = async (address: string, group: string) => {
    if (failed.has(address)) return undefined;
    try {
      return (await admin.groups.connections(group, address))?.connectionSet.map(({ clientId }) => clientId) ?? [];
    } catch (error) {
      if (failureOf(error).code === 'no-permission') return 'denied';
      failed.add(address);
      return undefined;
    }
  };
  return async (group: string): Promise<MemberCount> => {
    const lists = await Promise.all(brokers.map(({ address }) => clientIdsAt(address, group)));
    const { size } = new Set(lists.flatMap((clientIds) => (Array.isArray(clientIds) ? clientIds : [])));
    if (size === 0 && lists.includes('denied')) return 'denied';
    return size === 0 && lists.includes(undefined) ? undefined : size;
  };
}

/** By group, as far as they are known. Counting takes a request for each group and broker. */
export function memberCounts(view: ClusterView): Promise<ReadonlyMap<string, MemberCount>> {
  return view.memberCounts.read(async (note) => {
    const [configs, lags, brokers] = await Promise.all([groupConfigs(view), view.lags.current(), view.brokers.onePerSet()]);
    const lagOf = new Map(lags.items.map(({ group, lag }) => [group, lag]));
    const groups = configs.items.filter(({ isSystem }) => !isSystem).sort((a, b) => (lagOf.get(b.group) ?? 0) - (lagOf.get(a.group) ?? 0));
    const count = memberCounter(view, brokers);
    await askEach(groups, async ({ group }) => note(group, await count(group)));
    return ttlBySize(groups.length, 2 * TTL_MS_PER_GROUP);
  });
}

/**
 * Puts the groups with members first, those with an unknown count next, and those without members last. Keeps their order otherwise.
 * @param room how many groups the caller can use. If all of them fit, no members are counted
 */
export async function liveFirst<T extends { readonly group: string }>(
  view: ClusterView,
  rows: readonly T[],
  room: number,
): Promise<readonly T[]> {
  if (rows.length <= room) return rows;
  const counts = await memberCounts(view);
  const rankOf = ({ group }: T) => {
    const count = counts.get(group);
    if (typeof count !== 'number') return 1;
    return count > 0 ? 0 : 2;
  };
  return rows.toSorted((a, b) => rankOf(a) - rankOf(b));
}
