import {
  type BrokerNode,
  type GroupSummary,
  isNoPermission,
  type MessageQueue,
  type TopicQueue,
  type TopicRouteData,
} from 'rocketmq-core/client';
import { retryTopic } from 'rocketmq-core/internal/protocol';
import { optional, required, type ValuesOf } from '../definition/command.js';
import { NotFound, UsageError } from '../definition/errors.js';
import type { Session } from '../definition/session.js';
import { address, name } from '../definition/values.js';
import { brokerNameOption, type BrokerScope, namesOf, reportAbsent, warnOfStopped } from './absent-brokers.js';
import { sortedByQueue } from './rows.js';

export const topicOption = required('t', name, 'the topic name');
export const groupOption = required('g', name, 'the consumer group name');
export const clusterOption = optional('c', name, 'limit the command to the brokers in this cluster');
export const targetOptions = {
  brokerAddr: optional('b', address, 'run the command on the broker at this address'),
  clusterName: optional('c', name, 'run the command on the brokers in this cluster'),
  brokerName: brokerNameOption,
};

export type Target = Partial<ValuesOf<typeof targetOptions>>;
type Roles = 'masters' | 'masters and slaves';

/** The registered brokers that match. @throws NotFound without a match */
export async function findBrokers({ admin }: Session, choice: Target): Promise<[BrokerNode, ...BrokerNode[]]> {
  let brokers = await admin.cluster.brokers();
  const conditions = [
    ['cluster', 'cluster', choice.clusterName],
    ['broker', 'brokerName', choice.brokerName],
    ['broker at', 'address', choice.brokerAddr],
  ] as const;
  for (const [noun, field, wanted] of conditions) {
    if (wanted === undefined || brokers.length === 0) continue;
    const known = new Set(brokers.map((broker) => broker[field]));
    if (!known.has(wanted)) await assertNotStopped(admin, (broker) => broker[field] === wanted);
    if (!known.has(wanted)) throw new NotFound(`there is no ${noun} ${wanted}; specify one of: ${[...known].join(', ')}`);
    brokers = brokers.filter((broker) => broker[field] === wanted);
  }
  const [first, ...others] = brokers;
  if (first === undefined) throw new NotFound('no brokers are registered with the name server');
  return [first, ...others];
}

/** A stopped broker must not be taken for a typing error. @throws OperationFailed */
async function assertNotStopped(
  { cluster }: Session['admin'],
  isWanted: (broker: BrokerScope['stopped'][number]) => boolean,
): Promise<void> {
  const brokerNames = namesOf((await cluster.scope()).stopped.filter(isWanted));
  if (brokerNames.length > 0) (await cluster.scope({ brokerNames })).assertPresent();
}

/** The brokers that a command concerns, including the absent ones. @throws NotFound for an unknown cluster or broker */
export async function findScope(session: Session, target: Target, topic?: string): Promise<BrokerScope> {
  return session.admin.cluster.scope(await choiceOf(session, target, topic));
}

/** As `findScope`, for a listing, which asks only one name server. */
export async function findListedScope(session: Session, target: Target, topic?: string): Promise<BrokerScope> {
  return session.admin.cluster.scope(await choiceOf(session, target, topic), {}, 'one name server');
}

async function choiceOf(session: Session, { clusterName, brokerName }: Target, topic: string | undefined) {
  if ((clusterName ?? brokerName) !== undefined) await findBrokers(session, { clusterName, brokerName });
  return { topic, cluster: clusterName, brokerNames: brokerName === undefined ? undefined : [brokerName] };
}

/** With `-b` there is no scope, because that option works without a name server. */
async function addressesOf(session: Session, target: Target, roles: Roles, find: typeof findScope) {
  const { brokerAddr, clusterName, brokerName } = target;
  if (brokerAddr !== undefined && (clusterName ?? brokerName) !== undefined)
    throw new UsageError(`-b and ${clusterName === undefined ? '--brokerName' : '-c'} cannot be used together`);
  if (brokerAddr !== undefined) return { masters: [brokerAddr], slaves: [], scope: undefined };
  const slaves = (await findBrokers(session, target)).filter(({ role }) => role === 'slave' && roles !== 'masters');
  const scope = await find(session, target);
  return { masters: scope.masters.map((master) => master.address), slaves, scope };
}

/** Asks each broker of the target, by default those of all clusters. */
export async function askBrokers<R>(session: Session, target: Target, roles: Roles, ask: (address: string) => Promise<R>): Promise<R[]> {
  const { masters, slaves, scope } = await addressesOf(session, target, roles, findListedScope);
  if (scope !== undefined) {
    warnOfStopped(session, scope);
    for (const set of scope.absent) if (!scope.stopped.includes(set)) session.fail('the replica set has no master', set.brokerName);
  }
  return session.each('brokers', [...masters, ...slaves.map((slave) => slave.address)], ask);
}

/** A cluster whose brokers are all stopped only causes a warning, because it may have been shut down for good. @throws UsageError when there are several */
export async function onlyCluster(session: Session, advice: string): Promise<string> {
  const brokers = await findBrokers(session, {});
  const clusters = new Set(brokers.map(({ cluster }) => cluster));
  if (clusters.size > 1) throw new UsageError(`multiple clusters are registered (${[...clusters].join(', ')}): ${advice}`);
  const [{ cluster: running }] = brokers;
  const { stopped } = await findListedScope(session, {});
  for (const other of new Set(stopped.map(({ cluster }) => cluster)))
    if (other !== running) session.output.note(`cluster ${other} is not running, so the command applies only to ${running}`);
  return running;
}

export async function targetOrOnlyCluster(session: Session, target: Target): Promise<Target> {
  if ((target.brokerAddr ?? target.clusterName ?? target.brokerName) !== undefined) return target;
  return { clusterName: await onlyCluster(session, 'specify a broker with -b or a cluster with -c') };
}

interface ChangeTarget extends Target {
  /** An absent broker is missed only if it has this topic. */
  readonly topic?: string;
  /** Replaces `reportAbsent`. Its second argument includes the absent brokers that do not have the topic. */
  readonly report?: (concerned: BrokerScope, whole: BrokerScope) => void;
}

/**
 * Changes each broker of the target, by default of the only cluster, and then reports the absent ones. Slaves follow only when all running masters have
 * accepted the change.
 * @returns a row for each changed broker
 */
export async function changeBrokers<R extends object>(
  session: Session,
  { topic, report = (scope) => reportAbsent(session, scope), ...named }: ChangeTarget,
  roles: Roles,
  change: (address: string) => Promise<R>,
) {
  const target = await targetOrOnlyCluster(session, named);
  const { masters, slaves, scope } = await addressesOf(session, target, roles, findScope);
  const concerned = topic !== undefined && scope?.absent.length ? await findScope(session, target, topic) : undefined;
  const followers = slaves.filter(({ brokerName }) => namesOf(scope?.masters ?? []).includes(brokerName)).map((slave) => slave.address);
  const changeAll = (addresses: readonly string[]) =>
    session.each('brokers', addresses, async (address) => ({ address, ...(await change(address)) }));
  const rows = await changeAll(masters);
  if (!session.hasFailures) rows.push(...(await changeAll(followers)));
  else if (followers.length > 0)
    session.output.note(`the change failed on at least one master, so it was not applied to these slaves: ${followers.join(', ')}`);
  if (scope !== undefined) report(concerned ?? scope, scope);
  return rows;
}

/** The items whose queues are in a cluster; all without one. */
export async function inCluster<T extends { readonly queue: MessageQueue }>(
  session: Session,
  clusterName: string | undefined,
  items: readonly T[],
): Promise<readonly T[]> {
  if (clusterName === undefined) return items;
  const brokers = await findBrokers(session, { clusterName });
  return items.filter(({ queue }) => brokers.some(({ brokerName }) => brokerName === queue.brokerName));
}

/** @throws NotFound; OperationFailed if only absent brokers have the topic */
export async function findRoute({ admin }: Session, topic: string): Promise<TopicRouteData> {
  const route = await admin.topics.route(topic);
  if (route !== undefined) return route;
  (await admin.cluster.scope({ topic })).assertPresent();
  throw new NotFound(`topic ${topic} does not exist`);
}

/** The queues of a topic that match, in order. @throws NotFound without a match */
export async function findQueues(
  session: Session,
  choice: Partial<MessageQueue> & { readonly topic: string; readonly cluster?: string },
): Promise<[TopicQueue, ...TopicQueue[]]> {
  const { topic, cluster, brokerName, queueId } = choice;
  await findRoute(session, topic);
  const isChosen = (broker: { readonly brokerName: string }) => brokerName === undefined || broker.brokerName === brokerName;
  const { items, failures, notices } = await session.admin.catalog.queues(topic);
  const queues = await inCluster(session, cluster, session.itemsOf({ items, failures: failures.filter(isChosen), notices }));
  const [first, ...others] = sortedByQueue(queues).filter(
    ({ queue }) => isChosen(queue) && (queueId === undefined || queue.queueId === queueId),
  );
  if (first !== undefined) return [first, ...others];
  throw new NotFound(
    `topic ${topic} has no ${queueId === undefined ? 'queues' : `queue ${queueId}`} on ${brokerName ?? cluster ?? 'any broker'}`,
  );
}

/** Searches the list of all groups, because asking an Apache broker for one group creates it. @throws NotFound */
export async function findGroup(session: Session, group: string, onlyBroker?: string): Promise<GroupSummary> {
  const { items, failures } = await session.admin.catalog.groups();
  const relevant = failures.filter(({ brokerName }) => brokerName === (onlyBroker ?? brokerName));
  const found = session.itemsOf({ items, failures: relevant }).find((summary) => summary.group === group);
  if (found === undefined) throw new NotFound(`consumer group ${group} does not exist`);
  return found;
}

/** As `findGroup`, but a group that has consumed is recognised without the permission to list all groups. @throws NotFound */
export async function assertGroup(session: Session, group: string, brokerName?: string): Promise<void> {
  const { catalog, topics } = session.admin;
  const isListDenied = (await catalog.groups()).failures.some(({ error }) => isNoPermission(error));
  if (isListDenied && ((await topics.route(retryTopic(group))) ?? (await catalog.progress(group)).items[0]) !== undefined) return;
  await findGroup(session, group, brokerName);
}
