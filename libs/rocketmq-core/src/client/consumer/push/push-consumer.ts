import type { ConsumeMessageDirectlyResult, ConsumerRunningInfo, ForwardStep, MessageExt, MessageQueue } from '../../../protocol/index.js';
import { detached, detaching, Loop } from '../../../runtime/index.js';
import type { ApplicationProblem, UnblockResult } from '../../application-problems.js';
import { checkedRateLimit, type RateLimit } from '../../config/listener-shares.js';
import { InvalidInput } from '../../errors.js';
import { ranged } from '../../config/ranges.js';
import { type AppliedShare, RebalanceLoop } from '../../rebalance/rebalance-loop.js';
import type { RetryChoice } from '../../message-types.js';
import { ConsumerLifecycle, SHUTDOWN_MS, type StartTurn } from '../consumer-lifecycle.js';
import type { ConsumerState, GroupConsumer, StoredCopy } from '../group-consumer.js';
import { groupMembers } from '../group-members.js';
import { unknownGroup } from '../../problems/obstacles.js';
import type { ReceiveProblem } from '../../problems/problem-table.js';
import { routeObstacle } from '../route-check.js';
import type { ShutdownTime } from '../shutdown-time.js';
import { type Subscription, SubscriptionTable } from '../subscription-table.js';
import { ForwardedMessages } from './forwarding/forwarded-messages.js';
import type { Assignment, QueueFigures } from './pulling/assignment.js';
import { BlockingMessages } from './blocking-messages.js';
import { BrokerClocks } from './delivery/broker-clocks.js';
import { Callers } from './delivery/callers.js';
import { ConsumeFigures } from './delivery/consume-figures.js';
import { type Consumption, consumptionOf } from './consumption.js';
import type { DeliveryShare } from './delivery/delivery-shares.js';
import { deliverDirectly } from './delivery/direct-delivery.js';
import { hasGroupLimit, nextDelivery, type NextDelivery } from './delivery/next-delivery.js';
import { OtherGroups } from './delivery/other-groups.js';
import type { Outage } from './delivery/outage-pause.js';
import { RepeatedFailures } from './delivery/repeated-failures.js';
import { failureOf } from './delivery/verdicts.js';
import { GroupPortions } from './group-portions.js';
import { ownLag } from './own-lag.js';
import { Popping } from './popping/popping.js';
import { ProcessQueue } from './delivery/process-queue.js';
import { Pulling } from './pulling/pulling.js';
import type { PushConsumerParts } from './push-consumer-parts.js';
import { runningInfo } from './running-info.js';

/** The listener calls of one share of a consumer. */
export interface ShareFigures {
  /** Calls that may run at once. */
  readonly concurrency: number;
  /** Calls that run now. */
  readonly running: number;
}

/**
 * Calls a listener with the messages of its subscriptions. The members of a group share the queues of the topics, or with
 * `loadBalancing: 'message'` their single messages. Made by `ClientInstance.pushConsumer`.
 */
export class PushConsumer implements GroupConsumer {
  /** When the consumer was created, milliseconds since the epoch. */
  readonly startedAt: number;
  /** The problems that administrators see. A framework replaces this function to report those of the whole application. @internal */
  reportedProblems = (): Promise<readonly ApplicationProblem[]> => Promise.resolve(this.failingMessages);
  /** A framework sets this to the destinations of its listeners that never reply to a request. @internal */
  noReplies: readonly string[] = [];
  /** What a framework adds to the report that other members and administrators can ask for. @internal */
  readonly reportedProperties = new Map<string, string>();
  private readonly repeats: RepeatedFailures;
  private readonly blocking: BlockingMessages;
  private readonly lifecycle: ConsumerLifecycle;
  private readonly subscriptions: SubscriptionTable;
  private readonly consumeFigures: ConsumeFigures;
  private readonly callers: Callers;
  private readonly consumption: Consumption;
  private readonly forwarded: ForwardedMessages;
  private readonly pulling: Pulling;
  private readonly assignment: Assignment;
  private readonly popping: Popping | undefined;
  private readonly rebalancing: RebalanceLoop;
  private readonly committing: Loop;
  private isPaused = false;
  private readonly rebalanceListeners = new Set<(moving: boolean) => void>();

  constructor(private readonly parts: PushConsumerParts) {
    const { settings, clock, logger, table, clientId } = parts;
    const { group } = settings;
    this.startedAt = clock.now();
    this.lifecycle = new ConsumerLifecycle(this, parts, () => {
      this.assignment.refilter();
      this.rebalancing.kick();
    });
    this.consumeFigures = new ConsumeFigures(clock);
    this.subscriptions = new SubscriptionTable(this.isBroadcasting ? undefined : group, settings.subscriptions, clock.now());
    this.callers = new Callers(parts, new BrokerClocks(parts), new OtherGroups(parts), this.lifecycle.peers);
    this.repeats = this.createRepeats();
    this.consumption = this.createConsumption();
    this.blocking = new BlockingMessages(this.consumption.delivery, parts);
    settings.shares.forEach(({ rateLimit }, number) => this.limitRate(this.shareOf(number), rateLimit));
    this.forwarded = new ForwardedMessages(this.consumption.delivery, {
      peers: this.lifecycle.peers,
      isOpen: () => this.state === 'running',
      clock,
    });
    this.pulling = this.createPulling();
    this.assignment = this.pulling.assignment;
    this.popping = settings.loadBalancing === 'message' ? this.createPopping() : undefined;
    const portions = this.createPortions();
    this.rebalancing = new RebalanceLoop({
      group,
      clientId,
      strategy: settings.allocateMessageQueueStrategy,
      isOrderly: settings.orderly,
      topics: () => this.subscriptions.topics,
      queues: (topic) => table.subscribeQueues(topic),
      refreshRoute: (topic) => parts.routes.refresh(topic),
      checkRoute: (topic) => routeObstacle(topic, parts),
      members: (topic) => (this.isBroadcasting || this.poppingOf(topic)?.choose(topic) === 'pop' ? undefined : this.membersOf(topic)),
      readers: (topic, clientIds) => this.lifecycle.peers.subscribersOf(topic, clientIds),
      apply: (topic, queues) => this.applyShare(topic, queues),
      allocated: (topic, queues) => portions.update(topic, queues),
      changed: (topic) => this.queuesChanged(topic),
      moving: (moving) => this.notifyRebalance(moving),
      periodMs: settings.rebalanceIntervalMs,
      problems: this.lifecycle.problems,
      clock,
      logger,
    });
    const run = () => {
      // Apache's brokers do not announce a new limit, and a failure cannot wait for it to be read.
      if (parts.redelivery.recentGroupLimit([]) !== undefined) this.refreshGroupLimit();
      return this.consumption.offsets.commitAll();
    };
    this.committing = new Loop({ name: 'offset commit', clock, logger, periodMs: settings.persistConsumerOffsetIntervalMs, run });
  }

  get group(): string {
    return this.parts.settings.group;
  }

  get state(): ConsumerState {
    const { state } = this.lifecycle;
    return state === 'running' && this.isPaused ? 'paused' : state;
  }

  /** Listener calls that run now, of all shares together. */
  get runningListeners(): number {
    return this.consumption.delivery.running;
  }

  /** Listener calls that may run at once, of all shares together. */
  get concurrency(): number {
    return this.consumption.delivery.shares.concurrency;
  }

  /** @param number index of the share; a consumer without `shares` has share 0 @throws InvalidInput when there is no such share */
  share(number: number): ShareFigures {
    const { concurrency, running } = this.shareOf(number);
    return { concurrency, running };
  }

  /**
   * What becomes of a message when its listener answers with this request for a retry.
   * @param attempt number of the failed delivery; 1 is the first
   * @param groupLimit `retryMaxTimes` of the group on its broker, which decides when the consumer has no `maxReconsumeTimes`; default: the
   * value that the consumer read last. If it has read none, it assumes 16, and a retry has `isAssumed`
   */
  nextDelivery(attempt: number, request: RetryChoice, groupLimit?: number): NextDelivery {
    const limit = groupLimit ?? this.refreshGroupLimit();
    const next = nextDelivery(this.parts.settings, attempt, failureOf(request), limit);
    return next.kind === 'retry' && limit === undefined && hasGroupLimit(this.parts.settings) ? { ...next, isAssumed: true } : next;
  }

  /**
   * Reads the group's retry limit in the background, if the limit applies and the known value is out of date.
   * @returns the known value
   * @internal
   */
  refreshGroupLimit(): number | undefined {
    const { settings, table, redelivery } = this.parts;
    if (!hasGroupLimit(settings)) return undefined;
    return redelivery.recentGroupLimit(this.subscriptions.topics.flatMap((topic) => table.subscribeQueues(topic)));
  }

  /** The subscriptions that heartbeats report, with that of the retry topic. */
  get subscribed(): readonly Subscription[] {
    return this.subscriptions.all;
  }

  /**
   * The client id of a member of the group whose subscriptions differ from those of this consumer, as during a deployment. Undefined
   * when none is known.
   */
  get conflictingMember(): string | undefined {
    return this.lifecycle.peers.conflict?.[0];
  }

  /** What keeps this consumer from messages now. Each problem is logged once, when it begins. */
  get problems(): readonly ReceiveProblem[] {
    return this.lifecycle.problems.all;
  }

  /** The messages that keep failing. @internal */
  get failingMessages(): readonly ApplicationProblem[] {
    return [...this.blocking.problems, ...this.repeats.problems];
  }

  /** Moves a message that blocks an ordered key to the dead letters. @internal */
  unblock(copy: StoredCopy): Promise<UnblockResult> {
    return detached(() => this.blocking.unblock(copy));
  }

  /** The queues that this consumer has now. With `loadBalancing: 'message'` that is at most the retry topic, unless another member pulls. */
  figures(): readonly QueueFigures[] {
    return this.assignment.figures();
  }

  /**
   * How many messages of a topic wait for this consumer in its own queues. This is the only lag that a broadcasting consumer has.
   * With `loadBalancing: 'message'` it is the lag of the group.
   * @throws CallRefused, OperationFailed
   */
  lag(topic: string): Promise<number> {
    const popping = this.poppingOf(topic);
    if (popping !== undefined) return popping.lag(topic);
    const queues = this.isBroadcasting ? this.parts.table.subscribeQueues(topic) : this.offsetsOf(topic).map(([queue]) => queue);
    return ownLag(queues, (queue) => this.consumption.offsets.read(queue), this.parts);
  }

  /**
   * Joins the group. Topics that do not exist yet are consumed as soon as they exist.
   * @throws OperationFailed when no name server answers; the start may then be tried again
   * @throws CallRefused when a broker cannot apply an SQL92 filter: code 23 when it cannot parse the expression, code 1 when it does not support
   * SQL92
   * @throws CallRefused with code 16 when the user may not use the group or a topic
   * @throws CallRefused with code 3 when a server cannot serve `loadBalancing: 'message'`
   */
  start(): Promise<void> {
    return this.startInTurn();
  }

  /** As `start`, for a framework that starts several consumers together. @internal */
  startInTurn(turn?: StartTurn): Promise<void> {
    return this.lifecycle.start({
      turn,
      pops: this.popping !== undefined,
      offsets: this.consumption.offsets,
      prepare: async () => {
        await this.popping?.prepare();
        await this.consumption.offsets.load();
      },
      run: () => {
        this.consumption.delivery.start();
        this.consumption.locked?.locks.start();
        this.popping?.start();
        this.committing.start();
        this.rebalancing.start();
        this.pulling.start();
      },
    });
  }

  /**
   * Begins no listener call until `resume`; running calls continue. The consumer stays in its group and keeps its queues. With
   * `loadBalancing: 'message'` the other members get all further messages.
   */
  pause(): void {
    if (this.state !== 'running') return;
    this.isPaused = true;
    this.consumption.delivery.pause();
    this.popping?.pause();
  }

  resume(): void {
    if (this.state !== 'paused') return;
    this.isPaused = false;
    detached(() => this.consumption.delivery.resume());
    this.assignment.resumed();
    this.popping?.wake();
  }

  /**
   * Changes how many listener calls may run at once.
   * @param concurrency 1 to 1000
   * @param shareNumber index of the share; default: every share
   * @throws InvalidInput
   */
  setConcurrency(concurrency: number, shareNumber?: number): void {
    const places = ranged('concurrency', concurrency, concurrency, [1, 1000]);
    this.changeShares(shareNumber, (share) => (share.concurrency = places));
  }

  /**
   * Changes the rate limit. A different limit counts from now.
   * @param rateLimit undefined removes the limit
   * @param shareNumber index of the share; default: every share
   * @throws InvalidInput
   */
  setRateLimit(rateLimit: RateLimit | undefined, shareNumber?: number): void {
    const limit = checkedRateLimit(rateLimit);
    this.changeShares(shareNumber, (share) => this.limitRate(share, limit));
    if (limit?.scope === 'group') this.rebalancing.kick();
  }

  /** The outage that has paused a listener, if any. @internal */
  outageOf(shareNumber: number): Outage | undefined {
    return this.shareOf(shareNumber).pause?.reported;
  }

  /** Shares the queues among the members now. The client calls it when members or queues have changed. */
  rebalance(): void {
    this.callers.groupChanged();
    this.lifecycle.peers.refresh();
    if (this.parts.redelivery.expireGroupLimit()) this.refreshGroupLimit();
    this.rebalancing.kick();
  }

  /**
   * Calls `listener` with true when queues begin to move to or from this consumer, and with false when it has all queues that belong to it.
   * @returns a function that removes the listener
   */
  onRebalance(listener: (moving: boolean) => void): () => void {
    this.rebalanceListeners.add(listener);
    return () => void this.rebalanceListeners.delete(listener);
  }

  /**
   * Stops pulling, waits for running listener calls for up to `deadlineMs` (then their signals fire), commits the offsets and leaves the group.
   * Brokers that do not answer cannot prolong the shutdown by more than a second. Further calls return the same promise.
   */
  shutdown(deadlineMs = SHUTDOWN_MS): Promise<void> {
    return this.lifecycle.shutdown(deadlineMs, (time) => this.leave(time));
  }

  /** Continues from other offsets, in those of the queues that this consumer has. The client calls it when an administrator resets the group. */
  resetOffsets(offsets: readonly (readonly [MessageQueue, number])[]): void {
    for (const [queue, nextOffset] of offsets) this.assignment.reset(queue, nextOffset);
    // A call from before the reset must not count as the new delivery. The owner of an ordered queue waits for such calls instead.
    if (!this.parts.settings.orderly) for (const [queue] of offsets) this.forwarded.drop(queue);
  }

  /** The offsets to commit of this consumer's queues of a topic. */
  offsetsOf(topic: string): [MessageQueue, number][] {
    return this.figures().flatMap(({ queue, commitOffset }) =>
      queue.topic === topic && commitOffset !== undefined ? [[queue, commitOffset]] : [],
    );
  }

  /** The report that `mqadmin consumerStatus` shows. */
  runningInfo(): ConsumerRunningInfo {
    const { consumeFigures } = this;
    const { settings, nameServers } = this.parts;
    return runningInfo({
      settings,
      nameServers: nameServers(),
      startedAt: this.startedAt,
      concurrency: this.concurrency,
      subscribed: this.subscribed,
      queues: this.figures(),
      leasedQueues: this.popping?.queues ?? [],
      timesOf: (queue) => consumeFigures.timesOf(queue),
      statusOf: (topic) => consumeFigures.statusOf(topic),
      lastFailure: consumeFigures.lastFailure,
      noReplies: this.noReplies,
    });
  }

  /** Calls the listener with one message that an administrator chose. Moves no offset. */
  consumeDirectly(message: MessageExt, brokerName: string): Promise<ConsumeMessageDirectlyResult> {
    const { settings, clock, logger } = this.parts;
    const { group, listener, orderly, consumeTimeoutMs } = settings;
    return detached(() => deliverDirectly(message, brokerName, { group, listener, ordered: orderly, consumeTimeoutMs, clock, logger }));
  }

  /** Serves a request of another member for a message that it forwards. @internal */
  consumeForwarded(message: MessageExt, brokerName: string, step: ForwardStep, pollingId: string): Promise<ConsumeMessageDirectlyResult> {
    return detached(() => this.forwarded.serve(message, brokerName, step, pollingId));
  }

  private changeShares(number: number | undefined, change: (share: DeliveryShare) => void): void {
    for (const share of number === undefined ? this.consumption.delivery.shares.all : [this.shareOf(number)]) change(share);
    this.placesChanged();
  }

  private limitRate(share: DeliveryShare, limit: RateLimit | undefined): void {
    if (limit?.scope === 'group' && this.isBroadcasting)
      throw new InvalidInput(
        'rateLimit.scope',
        "each member of a broadcasting group receives all messages, so use rateLimit.scope 'process'",
      );
    share.limitRate(limit, this.parts.clock, () => this.placesChanged());
  }

  private placesChanged(): void {
    detached(() => this.consumption.delivery.placesChanged());
    this.popping?.wake();
  }

  private shareOf(number: number): DeliveryShare {
    const { all } = this.consumption.delivery.shares;
    return all[ranged('share', number, number, [0, all.length - 1])] as DeliveryShare;
  }

  private async leave(time: ShutdownTime): Promise<void> {
    const { membership } = this.parts;
    // Cached messages whose delivery has not begun are left to the next owner of their queue.
    this.consumption.delivery.windDown(time.leftMs);
    this.popping?.stop();
    const changes = [this.rebalancing.stop(), this.pulling.stop()];
    await time.waitFor('waiting for the current rebalance', Promise.all(changes));
    const stopped = this.consumption.delivery.stop(time.leftMs);
    // New requests would wait in the queues of this consumer for as long as a slow request keeps it in the group.
    await Promise.race([stopped, this.consumption.delivery.detachRequests?.() ?? stopped]);
    await this.forwarded.close(time.leftMs);
    time.beginLeaving();
    await time.waitFor('the final offset commit', this.leaveQueues());
    await time.waitFor('leaving the group', membership.leave());
    // Leaving ends the held POPs at our brokers, and their time ends them at Apache's. They may have taken messages meanwhile.
    await this.popping?.answered(time.leftMs / 2);
    if (this.popping !== undefined) await time.waitFor('returning unprocessed messages to the broker', this.popping.settled());
    await stopped;
    this.callers.close();
  }

  private async leaveQueues(): Promise<void> {
    // Stopped before the queues are unlocked: a later renewal would lock them again.
    const renewals = this.consumption.locked?.locks.stop();
    // Not one after the other: a running commit may wait for a broker that does not answer, and must not delay the others.
    await Promise.all([renewals, this.committing.stop(), this.assignment.close(), this.popping?.close()]);
  }

  private membersOf(topic: string): Promise<readonly string[]> {
    const { parts, group } = this;
    return groupMembers(topic, { ...parts, group, ignoredAt: unknownGroup, timeoutMs: parts.callTimeoutMs });
  }

  private notifyRebalance(moving: boolean): void {
    for (const listener of [...this.rebalanceListeners]) listener(moving);
  }

  private poppingOf(topic: string): Popping | undefined {
    return this.popping?.has(topic) === true ? this.popping : undefined;
  }

  private leaseHolderOf(queue: MessageQueue): Popping | undefined {
    const popping = this.poppingOf(queue.topic);
    return popping === undefined || this.forwarded.has(queue) || this.pulling.has(queue) ? undefined : popping;
  }

  private async applyShare(topic: string, queues: readonly MessageQueue[]): Promise<AppliedShare> {
    const popping = this.poppingOf(topic);
    if (popping === undefined || popping.isPulled(topic)) return this.assignment.apply(topic, queues);
    await this.assignment.apply(topic, []);
    return popping.apply(topic, queues);
  }

  private get isBroadcasting(): boolean {
    return this.parts.settings.messageModel === 'BROADCASTING';
  }

  private createRepeats(): RepeatedFailures {
    return new RepeatedFailures(this.group, this.parts.clock, (attempt, failure) => {
      const next = nextDelivery(this.parts.settings, attempt, failure, this.refreshGroupLimit());
      return next.kind === 'retry' ? next.afterMs : undefined;
    });
  }

  private createConsumption(): Consumption {
    const { redelivery } = this.parts;
    return consumptionOf({
      ...this.parts,
      listener: detaching(this.parts.settings.listener),
      problems: this.lifecycle.problems,
      peers: this.lifecycle.peers,
      figures: this.consumeFigures,
      callers: this.callers,
      repeats: this.parts.settings.orderly ? undefined : this.repeats,
      redelivery: {
        handBack: async (failed) => {
          const avoidsResend = await this.lifecycle.peers.hasLocksAt(failed.queue.brokerName);
          return (this.leaseHolderOf(failed.queue) ?? redelivery).handBack({ ...failed, avoidsResend });
        },
        giveUp: (failed) => redelivery.giveUp(failed),
        delayOf: (failed) => redelivery.delayOf(failed),
      },
      progress: (queue) => (queue instanceof ProcessQueue ? this.assignment.progress(queue) : undefined),
      placeFreed: () => this.popping?.wake(),
      tracking: { ...this.parts, commit: (queue) => this.consumption.offsets.commit(queue) },
      isLeased: (queue) => this.forwarded.has(queue) || this.leaseHolderOf(queue)?.isLeased(queue),
      lost: (queue) => this.assignment.lockLost(queue),
    });
  }

  private createPulling(): Pulling {
    const { lifecycle, consumption, subscriptions, forwarded, consumeFigures: figures } = this;
    return new Pulling({
      ...this.parts,
      lifecycle,
      consumption,
      subscriptions,
      forwarded,
      figures,
      isPaused: () => this.state === 'paused',
      requestRebalance: () => this.rebalancing.kick(),
    });
  }

  private createPopping(): Popping {
    const { subscribed, consumeFigures: figures } = this;
    const { problems, peers, firstQueues } = this.lifecycle;
    const isOpen = () => this.state === 'running';
    return new Popping({ ...this.parts, subscribed, delivery: this.consumption.delivery, isOpen, figures, problems, peers, firstQueues });
  }

  private createPortions(): GroupPortions {
    return new GroupPortions({
      shares: this.consumption.delivery.shares.all,
      topics: () => this.subscriptions.topics,
      queues: (topic) => this.parts.table.subscribeQueues(topic),
      sharers: (topic) =>
        this.poppingOf(topic)?.isPulled(topic) === false
          ? this.membersOf(topic).then((ids) => this.lifecycle.peers.subscribersOf(topic, ids))
          : undefined,
      changed: () => this.placesChanged(),
    });
  }

  private async queuesChanged(topic: string): Promise<void> {
    this.subscriptions.renew(topic, this.parts.clock.now());
    await this.parts.membership.announce();
  }
}
