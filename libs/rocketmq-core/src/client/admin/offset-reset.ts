import { OperationFailed } from '../../base/index.js';
import {
  CloneGroupOffset,
  decodeConsumerConnection,
  decodeQueryCorrectionOffsetBody,
  decodeResetOffsetBody,
  GetBrokerConfig,
  GetConsumerConnectionList,
  type HeaderOf,
  InvokeBrokerToResetOffset,
  type MessageQueue,
  QueryCorrectionOffset,
  RESETS_ALL_MEMBERS,
  ResponseCode,
} from '../../protocol/index.js';
import { readPropertiesText } from '../../runtime/index.js';
import { InvalidInput, isCallRefused, isNoPermission } from '../errors.js';
import { staticTopicRefusal } from '../instance/fetch-route.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import { type BrokerScope, REPEAT_THERE } from './broker-scope.js';
import { acrossBrokers, mapConcurrently, unlessCallRefused, unlessRefusedWith } from './cluster-result.js';
import { GroupAdmin } from './groups.js';
import {
  assertPlace,
  assertStarted,
  countsOf,
  directionRefusal,
  hasNotStarted,
  mayGoBothWays,
  planAt,
  type QueuePlan,
  type ResetOptions,
  type ResetRequest,
} from './reset-plan.js';
import type { StoreReader } from './store-reader.js';
import type { TopicAdmin } from './topics.js';
import { UnknownNames } from './unknown-names.js';

export interface CloneOptions extends AdminCallLimits, Pick<ResetOptions, 'brokerNames'> {
  readonly topic?: string;
}

const LAST = -1;

type Offsets = readonly (readonly [MessageQueue, number])[];

/** A reset that has passed its checks. */
export interface CheckedReset {
  readonly request: ResetRequest;
  readonly scope: BrokerScope;
  /** By address. It is empty if the reset is safe without knowing the positions. */
  readonly plans: ReadonlyMap<string, readonly QueuePlan[] | Error>;
}

/** The methods of `OffsetAdmin` that a reset needs. */
interface Positions {
  consumerOffset(group: string, queue: MessageQueue, limits: AdminCallLimits): Promise<number | undefined>;
  max(queue: MessageQueue, limits: AdminCallLimits): Promise<number>;
  commit(group: string, queue: MessageQueue, offset: number, limits: AdminCallLimits): Promise<void>;
}

/** Sets the offsets of groups. Every method throws CallRefused and OperationFailed. */
export class OffsetReset {
  private readonly groups: GroupAdmin;
  private readonly unknown: UnknownNames;

  constructor(
    private readonly call: AdminCall,
    private readonly topics: TopicAdmin,
    private readonly store: StoreReader,
    private readonly offsets: Positions,
  ) {
    this.groups = new GroupAdmin(call, topics);
    this.unknown = new UnknownNames(call, this.groups);
  }

  /** Checks a reset and reads the positions that it needs. It changes nothing. @throws InvalidInput */
  async check(request: ResetRequest): Promise<CheckedReset> {
    const { group, topic, direction, timestamp = 0, limits } = request;
    const scope = await this.brokersFor(request);
    await this.assertTopic(scope, group, topic, limits);
    // A broker that refuses these questions may still take the reset.
    await Promise.all(scope.masters.map(({ address }) => this.assertReachesAll(request, address).catch(unlessCallRefused)));
    const needsPlan = timestamp > 0 || (direction ?? 'both') !== 'both';
    const { items, failures } = await acrossBrokers(needsPlan ? scope.masters : [], async ({ address }) => [
      [address, await planAt(this.store, address, request)] as const,
    ]);
    // A user may have the permission to reset without that to inspect.
    const unread = failures.filter(({ error }) => direction !== 'both' || !isNoPermission(error));
    const plans = new Map<string, readonly QueuePlan[] | Error>([
      ...items,
      ...unread.map(({ address, error }) => [address, error] as const),
    ]);
    const checked = { request, scope, plans };
    if (direction === 'backward' && items.length > 0 && failures.length === 0) await this.assertRewindable(request, queuePlansOf(checked));
    return checked;
  }

  /** A backward reset sends no request for a queue that stays, so no broker would report a mistake. */
  private async assertRewindable(request: ResetRequest, plans: readonly QueuePlan[]): Promise<void> {
    assertPlace(request, plans);
    if (hasNotStarted(plans)) refuse(await this.unknown.checkGroup(request.group, request.limits));
    assertStarted(request, plans);
  }

  /**
   * @param hasOthers whether the same call has further topics, which could not be checked
   * @throws InvalidInput if these resets of a group have no direction, would skip messages, and may also repeat some
   */
  assertOneWay(resets: readonly CheckedReset[], hasOthers: boolean): void {
    const open = resets.filter(({ request }) => mayGoBothWays(request));
    const isPartial = hasOthers || open.some(({ scope, plans }) => scope.absent.length > 0 || ![...plans.values()].every(isPlan));
    refuse(open[0] && directionRefusal(open[0].request.group, countsOf(open.flatMap(queuePlansOf)), isPartial));
  }

  /**
   * Lets a group continue from another time or offset. Brokers of 5.x store the reset, whether the group is online or not. Older brokers pass it to
   * the consumers; when none is online, this client commits the offsets itself. As Java: resetOffsetByTimestamp and its old form.
   * @returns the offsets at which the group continues
   */
  async apply(checked: CheckedReset): Promise<Offsets> {
    const { request, scope, plans } = checked;
    const rows: Offsets[number][] = [];
    // The queues of a broker that was missed may all be lagging, and the same call for them alone would skip messages.
    const isReplay = mayGoBothWays(request) && countsOf(queuePlansOf(checked)).skipped === 0;
    const finish = isReplay ? `${REPEAT_THERE}, with the direction backward unless it is meant to skip messages` : REPEAT_THERE;
    await scope.change(async (address) => {
      const plan = plans.get(address) ?? [];
      if (!isPlan(plan)) throw plan;
      rows.push(...(await this.applyAt(address, request, plan)));
    }, finish);
    return rows;
  }

  private async applyAt(address: string, request: ResetRequest, plan: readonly QueuePlan[]): Promise<Offsets> {
    const { group, queue, direction = 'both', limits } = request;
    const isPartial = direction === 'forward' && plan.some(({ target, wanted }) => target !== wanted);
    // A user may have the permission to reset without that to inspect.
    if (queue !== undefined || isPartial)
      await unlessRefusedWith(ResponseCode.NO_PERMISSION, this.assertResetsOneQueue(group, address, limits));
    if (direction === 'backward' && (await this.storesResets(address, limits))) return this.rewindAt(address, request, plan);
    if (isPartial) return mapConcurrently(plan, (one) => this.moveQueue(address, request, one, one.skipped > 0));
    return this.send(address, request, direction !== 'backward', plan);
  }

  /** Names the offset of each queue, because Apache's brokers of 5.x and our earlier ones ignore `isForce`. */
  private async rewindAt(address: string, request: ResetRequest, plan: readonly QueuePlan[]): Promise<Offsets> {
    const { group, topic, limits } = request;
    const isLagging = ({ current, wanted, maxOffset }: QueuePlan) => current <= wanted && wanted < maxOffset;
    const progress = plan.some(isLagging) ? await this.groups.progressAt(address, group, topic, limits) : [];
    const pulled = new Map(progress.map(({ queue, offsets }) => [queue.queueId, offsets.pullOffset]));
    // A consumer may have finished messages behind the position, although an earlier one keeps its committed offset back.
    const hasRead = ({ queue, current, wanted }: QueuePlan) => wanted < Math.max(current, pulled.get(queue.queueId) ?? 0);
    return mapConcurrently(plan, (one) => this.moveQueue(address, request, one, hasRead(one)));
  }

  private async moveQueue(address: string, request: ResetRequest, plan: QueuePlan, isNeeded: boolean): Promise<Offsets[number]> {
    const { queue, target, minOffset, keepsLeases } = plan;
    if (!isNeeded) return [queue, plan.current];
    const offset = keepsLeases ? undefined : Math.max(target, minOffset);
    const rows = await this.send(address, { ...request, queue, offset }, request.direction !== 'backward', [plan]);
    return rows.find(([{ queueId }]) => queueId === queue.queueId) ?? [queue, target];
  }

  private async send(address: string, request: ResetRequest, isForce: boolean, plan: readonly QueuePlan[]): Promise<Offsets> {
    const { group, topic, queue, offset, limits } = request;
    const timestamp = plan[0]?.timestamp ?? request.timestamp ?? LAST;
    const header = { group, topic, timestamp, isForce, queueId: queue?.queueId ?? -1, ...(offset !== undefined && { offset }) };
    return (await this.askFor(address, header, limits)) ?? this.commitFor(address, request, isForce, plan);
  }

  /** Copies the offsets of one group to another, in one topic, or in all topics in which the source has ever committed. */
  async clone(source: string, destination: string, options: CloneOptions = {}): Promise<void> {
    const { topic, brokerNames, ...limits } = options;
    const header = { srcGroup: source, destGroup: destination, offline: true, ...(topic !== undefined && { topic }) };
    const scope = await this.call.topicScope({ topic, brokerNames }, limits);
    if (topic !== undefined) await this.assertTopic(scope, source, topic, limits);
    // A deleted group can still have offsets. If they cannot be read, the copy itself shows whether that matters.
    const progress = await this.groups.progress(source, undefined, limits).catch(() => undefined);
    if (progress?.length === 0) refuse(await this.unknown.checkGroup(source, limits));
    await scope.change((address) => this.call.broker(address, CloneGroupOffset, header, limits), REPEAT_THERE);
  }

  /**
   * The smallest offset of all groups other than those in `leaveOut`, on one broker by queue id. Where `group` is behind it, the result is the
   * greatest number.
   */
  async correction(
    group: string,
    topic: string,
    options: { readonly address: string; readonly leaveOut?: readonly string[] } & AdminCallLimits,
  ): Promise<ReadonlyMap<number, number>> {
    const { address, leaveOut = [], ...limits } = options;
    const header = { topic, compareGroup: group, ...(leaveOut.length > 0 && { filterGroups: leaveOut.join(',') }) };
    return decodeQueryCorrectionOffsetBody((await this.call.broker(address, QueryCorrectionOffset, header, limits)).body).correctionOffsets;
  }

  /** Whether the broker stores a reset itself. Other brokers pass it to the consumers. */
  private async storesResets(address: string, limits: AdminCallLimits): Promise<boolean> {
    const config = await unlessRefusedWith(ResponseCode.NO_PERMISSION, this.call.broker(address, GetBrokerConfig, {}, limits));
    // Brokers of 4.x show their settings to every user. Later ones require a permission on the cluster, and store resets by default.
    if (config === undefined) return true;
    return readPropertiesText(config.body?.toString() ?? '').get('useServerSideResetOffset') === 'true';
  }

  /** The scope is also empty if the caller has chosen brokers that lack the topic. */
  private async assertTopic(scope: BrokerScope, group: string, topic: string, limits: AdminCallLimits): Promise<void> {
    if (scope.isEmpty && (await this.topics.route(topic, limits)) === undefined)
      refuse(await this.unknown.checkTopic(group, topic, limits));
  }

  /** @returns undefined when the broker would reset the offsets in the consumers and there are none */
  private async askFor(
    address: string,
    header: HeaderOf<(typeof InvokeBrokerToResetOffset)['request']>,
    limits: AdminCallLimits,
  ): Promise<Offsets | undefined> {
    try {
      return decodeResetOffsetBody((await this.call.broker(address, InvokeBrokerToResetOffset, header, limits)).body).offsetTable;
    } catch (error) {
      if (isCallRefused(error) && error.responseCode === ResponseCode.CONSUMER_NOT_ONLINE) return undefined;
      throw error;
    }
  }

  /** A broker that resets the offsets in the consumers ignores the queue and the offset. As Java: Broker2Client.resetOffset. */
  private async assertResetsOneQueue(group: string, address: string, limits: AdminCallLimits): Promise<void> {
    if (await this.storesResets(address, limits)) return;
    const members = this.call.broker(address, GetConsumerConnectionList, { consumerGroup: group }, limits);
    if ((await unlessRefusedWith(ResponseCode.CONSUMER_NOT_ONLINE, members)) === undefined) return;
    throw new OperationFailed(
      'refused',
      `the broker at ${address} cannot reset a single queue while consumers are connected: stop the consumers of ${group} first`,
    );
  }

  /** Apache's brokers of 5.x give a reset to the first member that pulls, also in a broadcasting group. As Java: PullMessageProcessor. */
  private async assertReachesAll({ group, direction = 'both', limits }: ResetRequest, address: string): Promise<void> {
    const { body, ext } = await this.call.broker(address, GetConsumerConnectionList, { consumerGroup: group }, limits);
    const { messageModel, connectionSet } = decodeConsumerConnection(body);
    if (messageModel !== 'BROADCASTING') return;
    if (direction !== 'both')
      throw new InvalidInput('direction', `the brokers do not know the offsets of the broadcasting group ${group}: omit the direction`);
    if (connectionSet.length < 2 || ext.has(RESETS_ALL_MEMBERS)) return;
    if (!(await this.storesResets(address, limits))) return;
    const remedy = 'stop the members, delete their offset files, and restart them from the desired position';
    throw new OperationFailed(
      'refused',
      `the broker at ${address} would reset only one member of the broadcasting group ${group}: ${remedy}`,
    );
  }

  /** @throws InvalidInput for a static topic */
  private async brokersFor({ topic, queue, brokerNames, limits }: ResetRequest): Promise<BrokerScope> {
    const refusal = staticTopicRefusal(topic, await this.topics.route(topic, limits));
    if (refusal !== undefined) throw refusal;
    return queue === undefined
      ? this.call.topicScope({ topic, brokerNames }, limits)
      : this.call.targetScope({ brokerName: queue.brokerName }, limits);
  }

  private async commitFor(address: string, request: ResetRequest, force: boolean, plan: readonly QueuePlan[]): Promise<Offsets> {
    const { group, topic, timestamp = LAST, queue, offset, limits } = request;
    const queues = queue === undefined ? await this.topics.queuesAt(topic, address, limits) : [queue];
    const rows: (readonly [MessageQueue, number])[] = [];
    for (const one of queues) {
      const byTime = () => (timestamp === LAST ? this.offsets.max(one, limits) : this.store.offsetAt(address, one, timestamp, limits));
      const newOffset = offset ?? plan.find((planned) => planned.queue.queueId === one.queueId)?.wanted ?? (await byTime());
      const offsetMax = force ? Infinity : ((await this.offsets.consumerOffset(group, one, limits)) ?? 0);
      if (newOffset <= offsetMax) await this.offsets.commit(group, one, newOffset, limits);
      rows.push([one, Math.min(newOffset, offsetMax)]);
    }
    return rows;
  }
}

const isPlan = (plan: readonly QueuePlan[] | Error): plan is readonly QueuePlan[] => Array.isArray(plan);

const queuePlansOf = ({ plans }: CheckedReset): readonly QueuePlan[] => [...plans.values()].filter(isPlan).flat();

function refuse(reason: Error | undefined): void {
  if (reason !== undefined) throw reason;
}
