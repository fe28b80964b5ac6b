import type { GroupLag, GroupMembers, GroupProgress, MemberSubscription, MessageQueue } from 'rocketmq-core/client';
import { dlqTopic, isRetryTopic, retryTopic, topicOfPopRetry } from 'rocketmq-core/internal/protocol';
import { backlogOf } from 'rocketmq-core/internal/client';
import type { GroupDetail, GroupList, GroupQueue, ParsedInput, PendingList, Problem } from '../../api/index.js';
import { ApiError, complete, problemsOf } from '../api-error.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { ttlBySize } from '../cluster/read-cache.js';
import { groupConfigs, memberCounts } from './group-survey.js';
import type { Handlers } from './handlers.js';
import { merged, reportedBy } from './reported-problems.js';
import { droppedSubscriptions } from './subscriptions.js';
import { allMasters, requireTopic } from './topics.js';

const TTL_MS_PER_MEMBER = 500;

const noGroup = (group: string) => new ApiError('not-found', `group ${group} was not found on any running broker`, 'group');
const timeOf = (to: ParsedInput<'GET group/reset'>['to']) => (to === 'first' ? 0 : to);
const listOf = (brokerName: string | undefined) => (brokerName === undefined ? undefined : [brokerName]);
const withoutMaster = (source: string): Problem => ({
  source,
  code: 'broker-unreachable',
  message: `the master of ${source} is down, so the change cannot be applied to that replica set`,
});
/** The list and its lags are complete, which `no-permission` would deny. */
const membersDenied: Problem = {
  source: 'groups',
  code: 'assumed',
  message: 'the consumers of the groups that you may not read were not counted',
};
const settingsUnread = (source: string): Problem => ({ source, code: 'assumed', message: 'the settings of the group could not be read' });
const withoutRetries = (subscriptions: readonly MemberSubscription[]) => subscriptions.filter(({ topic }) => !isRetryTopic(topic));

/** Such a group only stores the states of dead letters. A broker may also have one with the suffix `_filtered`, which holds the offset of filtered resends. */
function isResendProgress({ group, topics }: GroupLag, groups: ReadonlyMap<string, unknown>): boolean {
  const owner = /^(.+)_redrive(?:_filtered)?$/.exec(group)?.[1];
  return owner !== undefined && (topics.length === 0 ? groups.has(owner) : topics.some(({ topic }) => topic === dlqTopic(owner)));
}

/** Apache makes a group `<group>_<topic>` when a dead letter is resent to the POP retry topic of that name. It never consumes. */
const isNamedAfterPopRetry = ({ group, topics }: GroupLag, committedTopics: ReadonlySet<string>): boolean =>
  topics.length === 0 && committedTopics.has(retryTopic(group));

async function listGroups(view: ClusterView): Promise<GroupList> {
  const [configs, lags, dropped] = await Promise.all([groupConfigs(view), view.lags.current(), droppedSubscriptions(view)]);
  const lagsByGroup = new Map(lags.items.map((row) => [row.group, row]));
  const committedTopics = new Set(lags.items.flatMap(({ topics }) => topics.map(({ topic }) => topic)));
  const rows = configs.items.map(({ group, isSystem }) => {
    const found = lagsByGroup.get(group) ?? { group, lag: 0, perSecond: 0, topics: [] };
    const topics = found.topics.map(({ topic }) => topic).filter((topic) => !isRetryTopic(topic));
    return {
      group,
      system: isSystem || isResendProgress(found, lagsByGroup) || isNamedAfterPopRetry(found, committedTopics),
      lag: found.lag,
      ...(found.lag > 0 && found.perSecond === 0 && { isStanding: true as const }),
      topics,
      ...(dropped.has(group) && { dropped: dropped.get(group) }),
    };
  });
  rows.sort((a, b) => b.lag - a.lag);
  const members = await memberCounts(view);
  const counts = rows.map(({ group, system }) => (system ? undefined : members.get(group)));
  return {
    at: lags.at,
    groups: rows.map((row, index) => ({ ...row, members: counts[index] === 'denied' ? undefined : counts[index] })),
    problems: [...problemsOf(configs, lags), ...(counts.includes('denied') ? [membersDenied] : [])],
  };
}

function queueRows(group: string, progress: readonly GroupProgress[], members: GroupMembers): GroupQueue[] {
  const keyOf = ({ topic, queueId, brokerName }: MessageQueue) => `${topic} ${queueId} ${brokerName}`;
  const owners = new Map(members.items.flatMap(({ clientId, report }) => report?.queues.map((queue) => [keyOf(queue), clientId]) ?? []));
  const popped = new Set(members.items.flatMap(({ report }) => report?.poppedTopics ?? []));
  return progress.map(({ queue, offsets }) => ({
    ...queue,
    brokerOffset: offsets.brokerOffset,
    consumerOffset: offsets.consumerOffset,
    ...backlogOf(offsets),
    lastConsumedAt: offsets.lastTimestamp > 0 ? offsets.lastTimestamp : undefined,
    clientId: owners.get(keyOf(queue)),
    isShared: popped.has(topicOfPopRetry(group, queue.topic) ?? queue.topic),
  }));
}

async function describeGroup(view: ClusterView, group: string): Promise<GroupDetail> {
  const { admin, cache } = view;
  const [configs, progress, members] = await Promise.all([
    groupConfigs(view),
    cache.read(`progress ${group}`, () => admin.catalog.progress(group)),
    cache.read(
      `members ${group}`,
      () => admin.members.ofGroup(group),
      ({ items }) => ttlBySize(items.length, TTL_MS_PER_MEMBER),
    ),
  ]);
  const summary = configs.items.find((one) => one.group === group);
  const config = summary?.brokers[0]?.config;
  const queues = queueRows(group, progress.items, members);
  // A user may read this group without the permission to list all groups.
  const problems = problemsOf(progress, members);
  if (config === undefined && [queues, members.items, problems, configs.failures].every(({ length }) => length === 0)) throw noGroup(group);
  return {
    group,
    ...(summary?.isSystem === true && { isSystem: true }),
    lag: queues.reduce((sum, { lag }) => sum + lag, 0),
    inFlight: queues.reduce((sum, { inFlight }) => sum + inFlight, 0),
    retries: queues.reduce((sum, { topic, lag }) => sum + (isRetryTopic(topic) ? lag : 0), 0),
    queues,
    members: members.items.map(({ report, language = '', ...member }) => ({
      ...member,
      language,
      subscriptions: report && withoutRetries(report.subscriptions),
      retryLimit: report?.retryLimit,
      hasOwnRetryLimit: report?.hasOwnRetryLimit,
    })),
    reported: merged(reportedBy(group, members.items)),
    subscriptions: withoutRetries(members.subscriptions),
    contradictions: members.conflicts.map(({ topic }) => topic),
    isOrderly: members.items.some(({ report }) => report?.isOrderly),
    messageModel: members.messageModel,
    settings: config && { consumeEnable: config.consumeEnable, retryMaxTimes: config.retryMaxTimes },
    problems: problems.length === 0 && config === undefined && configs.failures.length > 0 ? [settingsUnread(group)] : problems,
  };
}

export const groupHandlers = {
  'GET groups': (_, view) => listGroups(view),

  'GET group': ({ group }, view) => describeGroup(view, group),

  'GET group/lag': ({ group }, { lags }) => lags.seriesOf(group),

  async 'POST group'({ group, ...settings }, { admin }) {
    if (complete(await admin.catalog.groups()).items.some((one) => one.group === group))
      throw new ApiError('already-exists', `group ${group} already exists`, 'group');
    await admin.groups.createOrUpdate({ groupName: group, ...settings });
  },

  async 'PUT group'({ group, ...changes }, { admin }) {
    const scope = await admin.cluster.scope();
    const found = complete(await admin.catalog.groups()).items.find((one) => one.group === group);
    if (found === undefined) throw noGroup(group);
    await scope.change(async (address) => {
      const master = scope.masters.find((one) => one.address === address);
      if (found.brokers.some(({ brokerName }) => brokerName === master?.brokerName))
        await admin.groups.createOrUpdate({ groupName: group, ...changes }, { address });
    }, 'save the settings again');
  },

  'GET group/pending': async ({ group }, view): Promise<PendingList> => view.admin.groups.pending(group, await allMasters(view)),

  async 'DELETE group'({ group, force }, view) {
    const addresses = (await view.admin.cluster.scope()).masters.map(({ address }) => address);
    if (force !== true) await view.admin.groups.assertNothingPending(group, addresses);
    await view.admin.groups.delete(group, { deleteTopics: true, force: true });
  },

  async 'GET group/reset'({ group, topic, to, direction, brokerName: only }, view) {
    await requireTopic(view, topic);
    const { masters, absent, stopped } = await view.admin.cluster.scope({ topic, brokerNames: listOf(only) });
    // The view adds the stopped brokers to every result.
    const problems = absent.filter((set) => !stopped.includes(set)).map(({ brokerName }) => withoutMaster(brokerName));
    const brokerNames = masters.map(({ brokerName }) => brokerName);
    const { items, repeated, skipped, needsDirection, waitingRetries, expiredBefore } = complete(
      await view.admin.offsets.previewReset(group, topic, { to: timeOf(to), direction, brokerNames }),
    );
    const queues = items.map(({ queue: { brokerName, queueId }, current, target }) => ({ brokerName, queueId, from: current, to: target }));
    return { queues, repeated, skipped, needsDirection, waitingRetries, expiredBefore, problems };
  },

  async 'POST group/reset'({ group, topic, to, direction, brokerName }, view) {
    await requireTopic(view, topic);
    await view.admin.offsets.reset(group, topic, { to: timeOf(to), direction, brokerNames: listOf(brokerName) });
  },
} satisfies Partial<Handlers>;
