import {
  decodeConsumerConnection,
  decodeConsumeStats,
  decodeGroupForbidden,
  decodeMessageRequestModeSerializeWrapper,
  decodeSubscriptionGroupConfig,
  decodeSubscriptionGroupWrapper,
  DeleteSubscriptiongroup,
  DeleteTopicInBroker,
  encodeDataVersion,
  dlqTopic,
  encodeSetMessageRequestModeRequestBody,
  encodeSubscriptionGroupConfig,
  type ConsumerConnection,
  GetAllMessageRequestMode,
  GetAllSubscriptiongroupConfig,
  GetConsumerConnectionList,
  GetConsumeStats,
  GetSubscriptiongroupConfig,
  isRetryTopic,
  ListSubscriptions,
  type MessageQueue,
  type MessageRequestMode,
  messageRequestModes,
  newGroupProblem,
  type OffsetWrapper,
  PollingInfo,
  popRetryTopics,
  ResponseCode,
  retryTopic,
  SetMessageRequestMode,
  stateTopicOf,
  SubscriptionGroupConfig,
  SubscriptionList,
  type SubscriptionRow,
  topicOfPopRetry,
  UpdateAndCreateSubscriptiongroup,
  UpdateAndGetGroupForbidden,
} from '../../protocol/index.js';
import { parseSwitch, ranged } from '../config/ranges.js';
import { type CallRefused, InvalidInput, isCallRefused, isNoPermission } from '../errors.js';
import type { AdminCall, AdminCallLimits, AdminTarget } from './admin-call.js';
import { REPEAT } from './broker-scope.js';
import { unlessCallRefused, unlessRefusedWith } from './cluster-result.js';
import { type DeletionGuard, type DoomedTopic, isLastingRefusal, type PendingCount, type PendingReport } from './deletion-guard.js';
import { everyPage } from './pages.js';
import { backlogOf, queueLags } from './queue-lags.js';
import { committedProgress } from './queue-progress.js';
import type { TopicAdmin } from './topics.js';
import { UnknownNames } from './unknown-names.js';

/** The progress of a group in one queue. */
export interface GroupProgress {
  readonly queue: MessageQueue;
  readonly offsets: OffsetWrapper;
}

type GroupSettings = Partial<SubscriptionGroupConfig> & Pick<SubscriptionGroupConfig, 'groupName'>;

interface StatsHeader {
  readonly consumerGroup: string;
  readonly topic?: string;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);
const lagsOf = (rows: readonly GroupProgress[]): number[] => rows.map(({ offsets }) => backlogOf(offsets).lag);

/** The topics that belong to a group, apart from its POP retry topics. */
const topicsOf = (group: string) => [retryTopic(group), dlqTopic(group), stateTopicOf(group)];

/** Manages consumer groups. As Java: the group part of DefaultMQAdminExt. */
export class GroupAdmin {
  constructor(
    private readonly call: AdminCall,
    private readonly topics: TopicAdmin,
    private readonly guard?: DeletionGuard,
  ) {}

  /**
   * Creates or changes a group on every broker of the target. An existing group keeps the settings that are not given, and a new one has Java's
   * defaults. A change that sets `consumeEnable` to false fails if a broker is absent, because the group would go on consuming there.
   * @throws InvalidInput, CallRefused, OperationFailed
   */
  createOrUpdate(config: GroupSettings, target: AdminTarget = 'all', limits: AdminCallLimits = {}): Promise<void> {
    return this.write(config, target, limits, (address) => this.config(config.groupName, address, limits));
  }

  /** As `createOrUpdate`, but the settings that are not given get Java's defaults. It needs no permission to read the group. @internal */
  put(config: GroupSettings, target: AdminTarget, limits: AdminCallLimits = {}): Promise<void> {
    return this.write(config, target, limits, () => Promise.resolve(undefined));
  }

  /** A broker replaces the settings of a group as a whole, except for `attributes`, which lists changes. */
  private async write(
    config: GroupSettings,
    target: AdminTarget,
    limits: AdminCallLimits,
    currentAt: (address: string) => Promise<SubscriptionGroupConfig | undefined>,
  ): Promise<void> {
    const problem = newGroupProblem(config.groupName);
    if (problem !== undefined) throw new InvalidInput('groupName', problem);
    const named = Object.fromEntries(Object.entries<unknown>(config).filter(([, value]) => value !== undefined));
    const apply = async (address: string) => {
      const current = (await currentAt(address)) ?? SubscriptionGroupConfig.decode('{}');
      const body = encodeSubscriptionGroupConfig({ ...current, attributes: new Map(), ...named });
      await this.call.broker(address, UpdateAndCreateSubscriptiongroup, {}, { ...limits, body });
    };
    if (config.consumeEnable === false) await this.call.change(target, limits, apply);
    else await this.call.create(`group ${config.groupName}`, target, limits, apply);
  }

  /** What the group still waits for on these brokers: its backlog, its retries and its dead letters. @internal */
  pending(group: string, addresses: readonly string[], limits: AdminCallLimits = {}): Promise<PendingReport> {
    return this.pendingIn(group, addresses, { withBacklog: true, deleteTopics: true }, limits);
  }

  /** The topics that are deleted with the group on all of these brokers. Not all of them need exist. @internal */
  async ownTopics(group: string, addresses: readonly string[], limits: AdminCallLimits = {}): Promise<string[]> {
    return topicsOf(group).toSpliced(1, 0, ...(await this.popRetryTopicsAt(addresses, group, limits)));
  }

  /**
   * The stored subscriptions with a lag, by their names in the cluster. Unlike the progress, they include those without offsets and those that
   * a running group has dropped. Apache's brokers and earlier releases have none. @internal
   */
  async laggingAt(address: string, group: string | undefined, limits: AdminCallLimits): Promise<SubscriptionRow[]> {
    try {
      const { body } = await this.call.broker(address, ListSubscriptions, { consumerGroup: group }, limits);
      return SubscriptionList.decode(body).subscriptions.filter(({ lag }) => lag > 0);
    } catch (error) {
      if (!isCallRefused(error) || error.retriable) throw error;
      return [];
    }
  }

  /** @throws InvalidInput unless `pending` finds nothing @internal */
  async assertNothingPending(group: string, addresses: readonly string[]): Promise<void> {
    await this.guard?.assertNone(`group ${group}`, this.pending(group, addresses));
  }

  /** Counts the topics that `delete` removes, and with `withBacklog` also what the group has not consumed of the others. */
  private async pendingIn(
    group: string,
    addresses: readonly string[],
    { withBacklog, deleteTopics }: { readonly withBacklog: boolean; readonly deleteTopics: boolean },
    limits: AdminCallLimits,
  ): Promise<PendingReport> {
    const { call } = this;
    const refusals = new Map<PendingCount['kind'], string>();
    const unlessRefused = (kind: PendingCount['kind'], listing: Promise<string[]>) =>
      listing.catch((error: unknown) => {
        if (!isLastingRefusal(error)) throw error;
        refusals.set(kind, error.message);
        return [];
      });
    const own = deleteTopics ? topicsOf(group) : [];
    for (const address of addresses) own.push(...(await unlessRefused('retries', this.popRetryTopicsAt([address], group, limits))));
    const doomed: DoomedTopic[] = [];
    const reader = call.nameInCluster(group);
    for (const address of addresses) {
      const consumed = withBacklog ? await unlessRefused('backlog', this.consumedAt(address, group, limits)) : [];
      for (const topic of own) doomed.push({ address, topic: call.nameInCluster(topic), reader });
      for (const topic of consumed) doomed.push({ address, topic: call.nameInCluster(topic), reader, stays: true });
    }
    const { pending = [], uncounted = [] } = (await this.guard?.count(doomed, limits)) ?? {};
    for (const { kind, reason } of uncounted) refusals.set(kind, reason);
    return { pending, uncounted: Array.from(refusals, ([kind, reason]) => ({ kind, reason })) };
  }

  private async consumedAt(address: string, group: string, limits: AdminCallLimits): Promise<string[]> {
    return [
      ...(await this.rowsAt(address, { consumerGroup: group }, limits)).map(({ queue }) => queue.topic).filter((one) => !isRetryTopic(one)),
      ...(await this.laggingAt(address, group, limits)).map(({ topic }) => topic),
    ];
  }

  /**
   * Deletes a group.
   * @param options `cleanOffset` also deletes its offsets, and the POP retry topics that the user may delete. `deleteTopics` does that too,
   * and deletes its retry and dead-letter topics. If one of these topics has waiting retries or pending dead letters, the call needs `force`
   * @throws InvalidInput, CallRefused, OperationFailed
   */
  async delete(
    group: string,
    options: {
      readonly cleanOffset?: boolean;
      readonly deleteTopics?: boolean;
      readonly force?: boolean | undefined;
      readonly target?: AdminTarget;
    } & AdminCallLimits = {},
  ): Promise<void> {
    const { deleteTopics: withTopics = false, cleanOffset: withOffsets = withTopics, force = false, target = 'all', ...limits } = options;
    const deleteTopics = parseSwitch(withTopics);
    const cleanOffset = parseSwitch(withOffsets);
    if ((deleteTopics || cleanOffset) && !parseSwitch(force)) {
      const masters = await this.call.masters(target, limits);
      await this.guard?.assertNone(`group ${group}`, this.pendingIn(group, masters, { withBacklog: false, deleteTopics }, limits));
    }
    await this.call.change(target, limits, async (address) => {
      // Only the offsets name these topics. Without them, a new group of this name would get all old retries again.
      const retryTopics = cleanOffset ? await this.popRetryTopicsAt([address], group, limits).catch(unlessCallRefused) : [];
      await this.call.broker(address, DeleteSubscriptiongroup, { groupName: group, cleanOffset, removeOffset: cleanOffset }, limits);
      for (const topic of retryTopics ?? []) await this.deleteTopicAt(address, topic, limits).catch(unlessCallRefused);
      for (const topic of deleteTopics ? topicsOf(group) : [])
        if ((await this.topics.config(topic, address, limits)) !== undefined) await this.deleteTopicAt(address, topic, limits);
    });
  }

  /**
   * The settings of a group on one broker. They come from the list of all groups, because a broker creates a group that is asked for by name. A user who
   * may not read that list asks by name.
   * @param options `mayCreate` asks by name at once, which is cheaper on a broker with many groups
   * @returns undefined when the broker does not have the group
   */
  async config(
    group: string,
    address: string,
    { mayCreate = false, ...limits }: AdminCallLimits & { readonly mayCreate?: boolean } = {},
  ): Promise<SubscriptionGroupConfig | undefined> {
    const listed = async () => {
      const config = (await this.configs(address, limits)).get(this.call.nameInCluster(group));
      return config && { ...config, groupName: this.ownName(group) };
    };
    const named = async () => {
      const asked = this.call.broker(address, GetSubscriptiongroupConfig, { group }, limits);
      const answer = await unlessRefusedWith(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, asked);
      return answer && decodeSubscriptionGroupConfig(answer.body);
    };
    // A 4.x broker has only the list.
    const [first, refusal, second] = parseSwitch(mayCreate)
      ? [named, ResponseCode.REQUEST_CODE_NOT_SUPPORTED, listed]
      : [listed, ResponseCode.NO_PERMISSION, named];
    return first().catch((error: unknown) => {
      if (isCallRefused(error) && error.responseCode === refusal) return second();
      throw error;
    });
  }

  /**
   * Whether a broker has the group that consumes this topic. A broker that creates groups by itself does so now.
   * Needs no more permissions than a consumer, and also works behind Apache's proxy.
   * @throws CallRefused, OperationFailed
   * @internal
   */
  async exists(group: string, { topic, brokerName }: Omit<MessageQueue, 'queueId'>, address: string): Promise<boolean> {
    const asked = this.call.broker(address, GetSubscriptiongroupConfig, { group });
    try {
      return (await unlessRefusedWith(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, asked)) !== undefined;
    } catch (error) {
      if (!isCallRefused(error)) throw error;
    }
    // A pull checks the group before the queue, and has no effect when the queue is invalid. As Java: PullMessageProcessor.
    const nowhere = { group, queue: { topic, brokerName, queueId: -1 }, queueOffset: 0, countMax: 1 };
    return this.call.read(address, nowhere, {}).then(
      () => true,
      (error: unknown) => {
        if (!isCallRefused(error)) throw error;
        return error.responseCode !== ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST;
      },
    );
  }

  /** The settings of all groups on one broker, by name. */
  configs(address: string, limits: AdminCallLimits = {}): Promise<ReadonlyMap<string, SubscriptionGroupConfig>> {
    return everyPage(async (page) => {
      const header = { groupSeq: page.sequence, maxGroupNum: page.sizeMax, dataVersion: page.version };
      const answer = await this.call.broker(address, GetAllSubscriptiongroupConfig, header, limits);
      const { subscriptionGroupTable, dataVersion } = decodeSubscriptionGroupWrapper(answer.body);
      return { rows: subscriptionGroupTable, version: encodeDataVersion(dataVersion).toString(), total: answer.header.totalGroupNum };
    });
  }

  /** The consumers that are connected to one broker. @returns undefined when there are none */
  async connections(group: string, address: string, limits: AdminCallLimits = {}): Promise<ConsumerConnection | undefined> {
    try {
      return decodeConsumerConnection((await this.call.broker(address, GetConsumerConnectionList, { consumerGroup: group }, limits)).body);
    } catch (error) {
      if (isCallRefused(error) && error.responseCode === ResponseCode.CONSUMER_NOT_ONLINE) return undefined;
      throw error;
    }
  }

  /**
   * Whether a group may read a topic on one broker. As Java: DefaultMQAdminExt.updateAndGetGroupReadForbidden.
   * @throws CallRefused, OperationFailed
   */
  async mayRead(group: string, topic: string, address: string, limits: AdminCallLimits = {}): Promise<boolean> {
    const { body } = await this.call.broker(address, UpdateAndGetGroupForbidden, { group, topic }, limits);
    return decodeGroupForbidden(body).readable ?? true;
  }

  /**
   * Allows or forbids a group to read a topic. As in Apache RocketMQ, this refuses only the pulls that rely on the subscription of a heartbeat. Lite pull
   * and POP consumers keep reading, and so does a push consumer while it sends its subscription with each pull. To stop a group, set its
   * `consumeEnable` to false.
   * @throws CallRefused, OperationFailed
   */
  async setMayRead(
    group: string,
    topic: string,
    readable: boolean,
    { target = 'all', ...limits }: AdminCallLimits & { readonly target?: AdminTarget } = {},
  ): Promise<void> {
    const apply = (address: string) => this.call.broker(address, UpdateAndGetGroupForbidden, { group, topic, readable }, limits);
    await this.call.changeTopic(topic, target, limits, (scope) => scope.changeMasters(apply, REPEAT));
  }

  /**
   * The mode that `setConsumeMode` has given a group for a topic on one broker.
   * @returns undefined when the broker's `defaultMessageRequestMode` applies
   * @throws CallRefused, OperationFailed
   */
  async consumeMode(group: string, topic: string, address: string, limits: AdminCallLimits = {}): Promise<MessageRequestMode | undefined> {
    return (await this.modeEntry(group, topic, address, limits))?.mode;
  }

  private async modeEntry(group: string, topic: string, address: string, limits: AdminCallLimits) {
    const { body } = await this.call.broker(address, GetAllMessageRequestMode, {}, limits);
    const { messageRequestModeMap: modes } = decodeMessageRequestModeSerializeWrapper(body);
    return modes.get(this.call.nameInCluster(topic))?.get(this.call.nameInCluster(group));
  }

  /**
   * Tells the Java consumers of a group that have `clientRebalance=false` to pull or to pop a topic. As Java: mqadmin setConsumeMode.
   * @param options `target` defaults to the brokers of the topic, which must agree: a consumer asks any one of them. With a `popShareQueueNum`
   * above 0, Apache's broker gives each member its own queues and those of so many other members; ours lets every member pop all queues.
   * If that number is omitted, it stays as it is.
   * @throws InvalidInput, CallRefused, OperationFailed
   */
  async setConsumeMode(
    group: string,
    topic: string,
    mode: MessageRequestMode,
    {
      target,
      popShareQueueNum,
      ...limits
    }: AdminCallLimits & { readonly target?: AdminTarget; readonly popShareQueueNum?: number | undefined } = {},
  ): Promise<void> {
    if (!messageRequestModes.includes(mode)) throw new InvalidInput('mode', `mode is ${JSON.stringify(mode)}, but must be PULL or POP`);
    const names = { consumerGroup: this.call.nameInCluster(group), topic: this.call.nameInCluster(topic) };
    const given = popShareQueueNum === undefined ? undefined : ranged('popShareQueueNum', popShareQueueNum, 0, [0, 65_535]);
    const apply = async (address: string) => {
      const shared = given ?? (await this.modeEntry(group, topic, address, limits))?.popShareQueueNum ?? 0;
      const body = encodeSetMessageRequestModeRequestBody({ ...names, mode, popShareQueueNum: shared });
      await this.call.broker(address, SetMessageRequestMode, {}, { ...limits, body });
    };
    const ofTopic = target === undefined ? await this.call.scope({ topic }, limits) : undefined;
    // For a topic without a route, the first broker names the cause.
    await (ofTopic?.isEmpty === false ? ofTopic.change(apply, REPEAT) : this.call.change(target ?? 'all', limits, apply));
  }

  /** The progress of a group in every queue of its topics, or of one topic. @throws CallRefused, OperationFailed */
  async progress(group: string, topic?: string, limits: AdminCallLimits = {}): Promise<readonly GroupProgress[]> {
    if (topic === undefined) return this.rowsOf(group, limits);
    const known = await this.topics.brokersOf(retryTopic(group), limits);
    const others = (await this.topics.brokersOf(topic, limits)).filter((address) => !known.includes(address));
    // Asked for the topic, a broker that does not know the group would report offset 0.
    const committed = (await this.rowsIn(others, { consumerGroup: group }, limits)).filter(
      ({ queue }) => queue.topic === this.ownName(topic),
    );
    return [...(await this.rowsIn(known, { consumerGroup: group, topic }, limits)), ...committed];
  }

  /** The progress of a group in the queues of a topic on one broker. */
  progressAt(address: string, group: string, topic: string, limits: AdminCallLimits = {}): Promise<readonly GroupProgress[]> {
    return this.rowsAt(address, { consumerGroup: group, topic }, limits);
  }

  /** As `progressAt`, but also for a topic that the running members of the group do not subscribe to. @internal */
  async backlogAt(
    address: string,
    group: string,
    topic: string,
    { withAllLeases = false, ...limits }: AdminCallLimits & { readonly withAllLeases?: boolean },
  ): Promise<readonly (GroupProgress & { readonly isUnsubscribed?: boolean })[]> {
    const reported = await this.rowsAt(address, { consumerGroup: group, topic, ...(withAllLeases && { withAllLeases }) }, limits);
    if (reported.length > 0) return reported;
    const { readQueueNums } = (await this.topics.config(topic, address, limits)) ?? {};
    const rows = await committedProgress(this.call, group, { address, topic, firstQueueId: 0, readQueueNums }, limits);
    // Apache also leaves out the POP retry topics that the group does read.
    return rows.map((row) => ({ ...row, isUnsubscribed: !isRetryTopic(topic) }));
  }

  /**
   * The number of messages that the group has not consumed, in one topic or in all of its topics. Behind Apache's proxy it needs the topic.
   * @throws CallRefused or OperationFailed when the lag is not known
   */
  async lag(group: string, topic?: string, limits: AdminCallLimits = {}): Promise<number> {
    const unknown = new UnknownNames(this.call, this);
    // Programs ask for the lag before the first message has created the topic, so an unknown name is not an error.
    const warn = (lookUp: () => Promise<CallRefused | undefined>) => this.call.absences?.unknownName(lookUp);
    if (topic !== undefined) return this.lagInTopic(group, topic, limits, () => warn(() => unknown.checkTopic(group, topic, limits)));
    const rows = await this.rowsOf(group, limits);
    if (rows.length === 0) await warn(() => unknown.checkGroup(group, limits));
    return sum(lagsOf(rows));
  }

  /** As `lag`, but without the check for a mistyped name, which a framework does not need for its own listeners. @internal */
  async lagInTopic(group: string, topic: string, limits: AdminCallLimits = {}, onMissing?: () => unknown): Promise<number> {
    const addresses = await this.topics.brokersOf(topic, limits);
    if (addresses.length === 0 && !isRetryTopic(topic)) (await this.call.topicScope({ topic }, limits)).assertPresent();
    if (addresses.length === 0) await onMissing?.();
    const lags = await this.rowsIn(addresses, { consumerGroup: group, topic }, limits).then(lagsOf, (error: unknown) => {
      if (isNoPermission(error) || (isCallRefused(error) && error.responseCode === ResponseCode.REQUEST_CODE_NOT_SUPPORTED)) return [];
      throw error;
    });
    // Brokers also leave out a topic that is missing in the last heartbeat of the group.
    const route = lags.length === 0 && addresses.length > 0 ? await this.topics.route(topic, limits) : undefined;
    return sum(route === undefined ? lags : await queueLags(this.call, { group, topic, route }, limits));
  }

  /**
   * The number of messages of a topic that have failed in a group with `loadBalancing: 'message'`, and wait in its retry topics for this topic.
   * @throws CallRefused or OperationFailed when the lag is not known
   */
  async retryLag(group: string, topic: string, limits: AdminCallLimits = {}): Promise<number> {
    const { call } = this;
    const names = popRetryTopics(call.nameInCluster(group), call.nameInCluster(topic));
    try {
      return sum(await Promise.all(names.map((name) => this.lag(group, name, limits))));
    } catch (error) {
      // Access control takes a name of version 1 for that of another group. A question without a topic needs only the permission on this one.
      if (!isNoPermission(error)) throw error;
      return sum(lagsOf((await this.rowsOf(group, limits)).filter(({ queue }) => names.includes(call.nameInCluster(queue.topic)))));
    }
  }

  /**
   * How many members of a group with `loadBalancing: 'message'` wait at one broker, because it has no message of the topic for them.
   * @throws CallRefused, OperationFailed
   */
  async idleCount(group: string, topic: string, address: string, limits: AdminCallLimits = {}): Promise<number> {
    const { header } = await this.call.broker(address, PollingInfo, { consumerGroup: group, topic, queueId: -1 }, limits);
    return header.pollingNum ?? 0;
  }

  /**
   * Starts at the brokers with the group's retry topic, as Java's DefaultMQAdminExtImpl.examineConsumeStats does. That topic comes with a heartbeat,
   * and groups behind Apache's proxy send none, so the other brokers of the group's topics are asked too.
   */
  private async rowsOf(group: string, limits: AdminCallLimits): Promise<GroupProgress[]> {
    const header = { consumerGroup: group };
    const known = await this.topics.brokersOf(retryTopic(group), limits);
    const rows = await this.rowsIn(known, header, limits);
    const topics = [...new Set(rows.map(({ queue }) => queue.topic))].filter((topic) => !isRetryTopic(topic));
    const candidates =
      known.length === 0
        ? await this.call.masters('all', limits)
        : (await Promise.all(topics.map((topic) => this.topics.brokersOf(topic, limits)))).flat();
    const others = [...new Set(candidates)].filter((address) => !known.includes(address));
    return [...rows, ...(await this.rowsIn(others, header, limits))];
  }

  /** Leaves out a name that another group uses too: `%RETRY%a_b` may also be the retry topic of a group `a_b`. */
  private async popRetryTopicsAt(addresses: readonly string[], group: string, limits: AdminCallLimits): Promise<string[]> {
    const { call, topics } = this;
    const name = call.nameInCluster(group);
    const rows = await this.rowsIn(addresses, { consumerGroup: group }, limits);
    const own: string[] = [];
    for (const topic of new Set(rows.map(({ queue }) => call.nameInCluster(queue.topic)))) {
      if (topicOfPopRetry(name, topic) === undefined) continue;
      const users = await Promise.all(addresses.map((address) => topics.groupsAt(topic, address, limits)));
      if (users.flat().every((user) => call.nameInCluster(user) === name)) own.push(topic);
    }
    return own;
  }

  /** The route goes with the last broker that has the topic. */
  private async deleteTopicAt(address: string, topic: string, limits: AdminCallLimits): Promise<void> {
    const others = (await this.topics.brokersOf(topic, limits)).filter((other) => other !== address);
    const configs = await Promise.all(others.map((other) => this.topics.config(topic, other, limits)));
    if (configs.every((config) => config === undefined)) await this.topics.delete(topic, { address }, { ...limits, force: true });
    else await this.call.broker(address, DeleteTopicInBroker, { topic }, limits);
  }

  private ownName(name: string): string {
    return this.call.namespace?.remove(name) ?? name;
  }

  private async rowsIn(addresses: readonly string[], header: StatsHeader, limits: AdminCallLimits): Promise<GroupProgress[]> {
    return (await Promise.all(addresses.map((address) => this.rowsAt(address, header, limits)))).flat();
  }

  private async rowsAt(address: string, header: StatsHeader, limits: AdminCallLimits): Promise<GroupProgress[]> {
    const { offsetTable } = decodeConsumeStats((await this.call.broker(address, GetConsumeStats, header, limits)).body);
    return offsetTable.map(([queue, offsets]) => ({ queue, offsets }));
  }
}
