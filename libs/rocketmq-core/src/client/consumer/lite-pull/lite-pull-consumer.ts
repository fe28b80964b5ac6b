import { OperationFailed, RequestRejected } from '../../../base/index.js';
import { type ConsumerRunningInfo, type MessageQueue, ResponseCode } from '../../../protocol/index.js';
import type { Clock, Logger, Random } from '../../../runtime/index.js';
import type { LitePullSettings } from '../../config/lite-pull-options.js';
import { duration } from '../../config/ranges.js';
import { InvalidInput } from '../../errors.js';
import type { BrokerCalls, CallLimits } from '../../instance/calls.js';
import type { TraceSource } from '../../tracer.js';
import type { ConsumerMembership } from '../../instance/membership.js';
import type { RouteFinder } from '../../instance/route-finder.js';
import type { RouteTable } from '../../instance/route-table.js';
import { compareQueues, queueText } from '../../message-queues.js';
import type { MessageSelector } from '../../message-selector.js';
import type { ReceivedMessage } from '../../message-types.js';
import type { GroupOffsets } from '../../offsets/group-offsets.js';
import { RebalanceLoop } from '../../rebalance/rebalance-loop.js';
import { CacheBudget } from '../cache-budget.js';
import { ConsumerLifecycle, SHUTDOWN_MS } from '../consumer-lifecycle.js';
import type { ConsumerState, GroupConsumer } from '../group-consumer.js';
import { groupMembers } from '../group-members.js';
import { unknownPullGroup } from '../../problems/obstacles.js';
import type { ReceiveProblem } from '../../problems/problem-table.js';
import { PullFilter } from '../members/pull-filter.js';
import { QueueContinuity } from '../queue-continuity.js';
import { routeObstacle } from '../route-check.js';
import type { ShutdownTime } from '../shutdown-time.js';
import { DEFAULT_START_AGE_MS, startPosition } from '../start-position.js';
import type { Subscription } from '../subscription-table.js';
import type { AssignedQueue } from './assigned-queue.js';
import { LitePullAssignment } from './assignment.js';
import { LitePullCommits } from './commits.js';
import { LitePullPositions } from './positions.js';
import { LitePullLoop } from './pull-loop.js';
import { LitePullReader } from './reader.js';
import type { WaitLimits } from './ready-queues.js';
import { litePullRunningInfo } from './running-info.js';
import { LitePullSubscriptions } from './subscriptions.js';

export interface LitePullConsumerParts {
  readonly settings: LitePullSettings;
  readonly clientId: string;
  readonly calls: BrokerCalls;
  readonly table: RouteTable;
  readonly routes: RouteFinder;
  readonly offsets: GroupOffsets;
  readonly membership: ConsumerMembership;
  readonly callTimeoutMs: number;
  readonly nameServers: () => readonly string[];
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly trace?: TraceSource;
}

/** Limits of one call. */
export interface PullCallLimits {
  /** Milliseconds; default `mqClientApiTimeoutMs` of the client. */
  readonly timeoutMs?: number;
  /** Aborts the call. */
  readonly signal?: AbortSignal;
}

/** Receives all readable queues of a topic after they have changed. */
export type QueuesListener = (topic: string, queues: readonly MessageQueue[]) => void;

/**
 * Returns messages when the application asks for them. Either subscribes to topics, whose queues the members of its group share, or reads the queues
 * that the application assigns. Made by `ClientInstance.litePullConsumer`.
 */
export class LitePullConsumer implements AsyncIterable<ReceivedMessage>, GroupConsumer {
  /** When the consumer was created, milliseconds since the epoch. */
  readonly startedAt: number;
  private readonly lifecycle: ConsumerLifecycle;
  private readonly subscriptions = new LitePullSubscriptions();
  private readonly budget: CacheBudget;
  private readonly queues: LitePullAssignment;
  private readonly reader: LitePullReader;
  private readonly commits: LitePullCommits;
  private readonly positions: LitePullPositions;
  private readonly rebalancing: RebalanceLoop;
  /** Ends each listener for changed routes. */
  private readonly routeListeners = new Set<() => void>();

  constructor(private readonly parts: LitePullConsumerParts) {
    const { settings, calls, table, routes, offsets, clock, logger, trace } = parts;
    const { group } = settings;
    this.startedAt = clock.now();
    this.lifecycle = new ConsumerLifecycle(this, parts, () => this.rebalancing.kick());
    this.budget = new CacheBudget(clock);
    this.positions = new LitePullPositions(calls, table, routes);
    this.queues = new LitePullAssignment({
      group,
      pulling: (assigned) => this.createLoop(assigned),
      commitLast: (assigned) => this.commits.commitLast(assigned),
      logger,
    });
    this.commits = new LitePullCommits({ settings, offsets, queues: () => this.queues.all, clock });
    this.reader = new LitePullReader({ group, commits: this.commits, progress: () => this.queues.progress(), clock, trace });
    this.rebalancing = this.createRebalancing();
  }

  get group(): string {
    return this.parts.settings.group;
  }

  get state(): ConsumerState {
    return this.lifecycle.state;
  }

  /** The subscriptions that heartbeats report; none for a consumer with assigned queues. */
  get subscribed(): readonly Subscription[] {
    return this.subscriptions.all;
  }

  /** What keeps this consumer from messages now. Each problem is logged once, when it begins. */
  get problems(): readonly ReceiveProblem[] {
    return this.lifecycle.problems.all;
  }

  /** The queues that this consumer reads now. */
  get assignment(): readonly MessageQueue[] {
    return this.queues.all.map(({ queue }) => queue);
  }

  /**
   * Joins the group.
   * @throws OperationFailed when no name server answers; the start may then be tried again
   * @throws CallRefused when a broker cannot apply an SQL92 filter: code 23 when it cannot parse the expression, code 1 when it does not support
   * SQL92
   * @throws CallRefused with code 16 when the user may not use the group or a topic
   */
  start(): Promise<void> {
    return this.lifecycle.start({
      offsets: this.parts.offsets,
      prepare: () => this.parts.offsets.load(),
      run: () => {
        this.queues.start();
        this.rebalancing.start();
      },
    });
  }

  /**
   * Ends waiting calls, makes the last automatic commit and leaves the group. Messages that were received and not committed are delivered again.
   * Further calls return the same promise.
   * @param deadlineMs how long to wait for the brokers, ms; default 25000
   */
  shutdown(deadlineMs = SHUTDOWN_MS): Promise<void> {
    this.reader.close();
    for (const end of [...this.routeListeners]) end();
    return this.lifecycle.shutdown(deadlineMs, (time) => this.leave(time));
  }

  /**
   * Subscribes to a topic, or changes the selector of a subscription. Allowed before and after the start.
   * @param selector `*` for all messages, tags joined by `||`, or the result of `byTag` or `bySql`
   * @throws InvalidInput; OperationFailed `refused` when queues are assigned to this consumer
   * @throws OperationFailed when a running consumer cannot store where it starts in the topic. The subscription is in effect nevertheless
   */
  async subscribe(topic: string, selector: string | MessageSelector = '*'): Promise<void> {
    this.lifecycle.assertNotStopped();
    this.subscriptions.add(topic, selector, this.parts.clock.now());
    if (this.state !== 'running') return;
    this.lifecycle.peers.refresh();
    await this.lifecycle.watch(topic);
    await this.parts.membership.announce();
    await this.lifecycle.storeStarts([topic], this.parts.offsets, this.parts.clock.now()).finally(() => this.rebalance());
  }

  /** Ends the subscription and gives up the queues of the topic. */
  async unsubscribe(topic: string): Promise<void> {
    this.lifecycle.assertNotStopped();
    if (!this.subscriptions.remove(topic)) return;
    this.lifecycle.unwatch(topic);
    await this.queues.apply([], topic);
    this.rebalance();
    if (this.state === 'running') await this.parts.membership.announce();
  }

  /**
   * Reads exactly these queues, independently of other members of the group. Replaces the queues that were assigned before.
   * @throws OperationFailed `refused` when this consumer has subscribed to topics
   */
  async assign(queues: readonly MessageQueue[]): Promise<void> {
    this.lifecycle.assertNotStopped();
    this.subscriptions.choose('assign');
    await this.queues.apply(queues);
  }

  /** Selects messages of the assigned queues of a topic, from the next pull on. Without a filter all messages are read. @throws as `subscribe` */
  filterAssigned(topic: string, selector: string | MessageSelector): void {
    this.subscriptions.filter(topic, selector, this.parts.clock.now());
  }

  /**
   * Returns up to `pullBatchSize` messages of one queue. Returns none when none arrive in time, or when the consumer is shut down. Messages of
   * earlier polls then count as consumed. Only one poll may wait at a time.
   * @param timeoutMs 0 does not wait; default `pollTimeoutMs`
   * @throws OperationFailed `aborted`; `closed` when the consumer does not run; `refused` while another poll or loop waits
   */
  async poll(timeoutMs?: number, { signal }: { readonly signal?: AbortSignal } = {}): Promise<readonly ReceivedMessage[]> {
    this.lifecycle.assertRunning();
    const { pollTimeoutMs, pullBatchSize } = this.parts.settings;
    return this.reader.next(pullBatchSize, { timeoutMs: duration('timeoutMs', timeoutMs, pollTimeoutMs, 0), signal });
  }

  /**
   * Iterates over the messages until `signal` fires or the consumer is shut down. The request for the next message marks the last one as consumed.
   * When a loop ends by `break` or by an error, its last message is delivered again, unless it was committed.
   * @throws OperationFailed `closed` when the consumer does not run; `refused` while another poll or loop waits
   */
  messages({ signal }: { readonly signal?: AbortSignal } = {}): AsyncIterableIterator<ReceivedMessage> {
    this.lifecycle.assertRunning();
    return this.reader.iterate(signal);
  }

  [Symbol.asyncIterator](): AsyncIterableIterator<ReceivedMessage> {
    return this.messages();
  }

  /**
   * Commits offsets and waits for the brokers.
   * @param what queues, whose received messages are all committed; or offsets by queue. Default: all queues
   * @throws InvalidInput for a queue that this consumer does not read; CallRefused, OperationFailed
   */
  async commit(what?: readonly MessageQueue[] | ReadonlyMap<MessageQueue, number>): Promise<void> {
    this.lifecycle.assertRunning();
    await this.commits.commit(this.chosen(what));
  }

  /**
   * The committed offset of the group: the one that this consumer has committed last, else the one that the broker has. @returns undefined when there
   * is none
   */
  async committed(queue: MessageQueue): Promise<number | undefined> {
    this.lifecycle.assertRunning();
    const { offsets } = this.parts;
    return offsets.read(queue) ?? (await offsets.fetch(queue));
  }

  /** The offset behind the last received message. @returns undefined until the start offset of the queue is known */
  position(queue: MessageQueue): number | undefined {
    return this.assignedQueue(queue).deliveredOffset;
  }

  /**
   * Continues from another offset. Discards the messages that were pulled and not received. The next commit stores the new position.
   * @throws InvalidInput when the queue does not have the offset, or is not read by this consumer; CallRefused, OperationFailed
   */
  async seek(queue: MessageQueue, offset: number, limits: PullCallLimits = {}): Promise<void> {
    this.lifecycle.assertRunning();
    this.assignedQueue(queue);
    await this.positions.check(queue, offset, this.limitsOf(limits));
    this.seekTo(queue, offset);
  }

  /** Continues from the first stored message. @throws as `seek` */
  async seekToBegin(queue: MessageQueue, limits: PullCallLimits = {}): Promise<void> {
    this.lifecycle.assertRunning();
    this.assignedQueue(queue);
    this.seekTo(queue, await this.positions.begin(queue, this.limitsOf(limits)));
  }

  /** Continues behind the last stored message. @throws as `seek` */
  async seekToEnd(queue: MessageQueue, limits: PullCallLimits = {}): Promise<void> {
    this.lifecycle.assertRunning();
    this.assignedQueue(queue);
    this.seekTo(queue, await this.positions.end(queue, this.limitsOf(limits)));
  }

  /** Neither pulls nor returns messages of these queues until `resume`. A queue that is given up and taken again is no longer paused. */
  pause(queues: readonly MessageQueue[]): void {
    this.setPaused(queues, true);
  }

  resume(queues: readonly MessageQueue[]): void {
    this.setPaused(queues, false);
  }

  /** All readable queues of the topic. @throws OperationFailed when no name server answers; `unavailable` when the topic has none */
  async fetchMessageQueues(topic: string): Promise<readonly MessageQueue[]> {
    this.lifecycle.assertRunning();
    const { routes, table } = this.parts;
    await routes.refresh(topic);
    const queues = table.subscribeQueues(topic);
    if (queues.length === 0) throw new OperationFailed('unavailable', `topic ${topic} has no readable queue`);
    return queues;
  }

  /**
   * The offset of the first message that was stored at or after `timestamp`.
   * @param timestamp milliseconds since the epoch
   * @throws CallRefused, OperationFailed
   */
  async offsetForTimestamp(queue: MessageQueue, timestamp: number, limits: PullCallLimits = {}): Promise<number> {
    this.lifecycle.assertRunning();
    return this.positions.at(queue, timestamp, this.limitsOf(limits));
  }

  /** Calls `listener` each time the readable queues of the topic have changed. @returns a function that removes the listener */
  onQueuesChanged(topic: string, listener: QueuesListener): () => void {
    const { routes, table } = this.parts;
    let known = table.subscribeQueues(topic);
    const changed = (which: string): void => {
      const queues = table.subscribeQueues(topic);
      if (
        which !== topic ||
        (queues.length === known.length && queues.every((queue, at) => compareQueues(queue, known[at] ?? queue) === 0))
      )
        return;
      known = queues;
      listener(topic, queues);
    };
    const ends = [routes.watch([topic]), routes.onChange(changed)];
    const end = () => {
      for (const one of ends.splice(0)) one();
      this.routeListeners.delete(end);
    };
    this.routeListeners.add(end);
    return end;
  }

  /** Shares the queues among the members now. The client calls it when members or queues have changed. */
  rebalance(): void {
    this.lifecycle.peers.refresh();
    this.rebalancing.kick();
  }

  /**
   * Continues from other offsets, in those of the queues that this consumer reads. The client calls it when an administrator resets the group. As
   * Java: MQClientInstance.resetOffset, which ignores lite pull consumers.
   */
  resetOffsets(offsets: readonly (readonly [MessageQueue, number])[]): void {
    for (const [queue, offset] of offsets) {
      if (this.queues.find(queue) === undefined) continue;
      this.seekTo(queue, offset);
      // The last commit of the queue would otherwise repeat an offset from before the reset.
      this.parts.offsets.set(queue, offset);
    }
  }

  /** The positions in this consumer's queues of a topic. */
  offsetsOf(topic: string): readonly (readonly [MessageQueue, number])[] {
    return this.queues.all
      .filter(({ queue }) => queue.topic === topic)
      .flatMap(({ queue, deliveredOffset }) => (deliveredOffset === undefined ? [] : [[queue, deliveredOffset] as const]));
  }

  /** The report that `mqadmin consumerStatus` shows. */
  runningInfo(): ConsumerRunningInfo {
    return litePullRunningInfo({
      settings: this.parts.settings,
      nameServers: this.parts.nameServers(),
      startedAt: this.startedAt,
      subscribed: this.subscribed,
      queues: this.queues.all,
      committed: ({ queue }) => this.parts.offsets.read(queue),
    });
  }

  /** A lite pull consumer has no listener to call. @throws RequestRejected always */
  consumeDirectly(): never {
    throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `The Consumer Group <${this.group}> not exist in this consumer`);
  }

  private async leave(time: ShutdownTime): Promise<void> {
    const { membership } = this.parts;
    await time.waitFor('waiting for the current rebalance', Promise.all([this.rebalancing.stop(), this.queues.stopPulling()]));
    time.beginLeaving();
    await this.commits.commitAllLast(time.leftMs);
    this.queues.close();
    await time.waitFor('leaving the group', membership.leave());
  }

  private seekTo(queue: MessageQueue, offset: number): void {
    this.assignedQueue(queue).seek(offset);
    this.queues.redirect(queue);
  }

  private setPaused(queues: readonly MessageQueue[], paused: boolean): void {
    for (const queue of queues) {
      const assigned = this.assignedQueue(queue);
      assigned.pause(paused);
      this.queues.redirect(queue);
      if (!paused) this.reader.queueReady(assigned);
    }
  }

  private chosen(what: Parameters<LitePullConsumer['commit']>[0]): ReadonlyMap<AssignedQueue, number | undefined> {
    if (what === undefined) return new Map(this.queues.all.map((assigned) => [assigned, undefined]));
    const wanted: Iterable<readonly [MessageQueue, number | undefined]> =
      what instanceof Map ? what : [...what].map((queue) => [queue as MessageQueue, undefined]);
    return new Map([...wanted].map(([queue, offset]) => [this.assignedQueue(queue), offset]));
  }

  /** @throws InvalidInput for a queue that this consumer does not read */
  private assignedQueue(queue: MessageQueue): AssignedQueue {
    const assigned = this.queues.find(queue);
    if (assigned !== undefined) return assigned;
    throw new InvalidInput('queue', `queue ${queueText(queue)} is not assigned to this consumer`);
  }

  private limitsOf({ timeoutMs, signal }: WaitLimits): CallLimits {
    return { timeoutMs: duration('timeoutMs', timeoutMs, this.parts.callTimeoutMs), signal };
  }

  private createLoop(assigned: AssignedQueue): LitePullLoop {
    const { settings, calls, table, routes, offsets, callTimeoutMs, clock, logger } = this.parts;
    const { group, consumeFromWhere, consumeTimestamp = clock.now() - DEFAULT_START_AGE_MS } = settings;
    const isWanted = () => !assigned.dropped && this.state !== 'stopped';
    const position = { group, consumeFromWhere, consumeTimestamp, offsets, isWanted, calls, table, timeoutMs: callTimeoutMs };
    return new LitePullLoop({
      group,
      assigned,
      settings,
      subscription: (topic) => this.subscriptions.of(topic),
      filter: new PullFilter(this.lifecycle.peers.at(assigned.queue.brokerName), clock),
      account: this.budget.open(assigned, assigned.queue),
      continuity: new QueueContinuity(assigned.queue, this.parts),
      waitingInAll: () => this.queues.waitingCount,
      startOffset: () => startPosition(assigned.queue, { ...position, firstQueues: this.lifecycle.firstQueues }),
      offsets,
      arrived: () => this.reader.queueReady(assigned),
      attempts: this.lifecycle.problems.track(assigned.queue.topic),
      calls,
      table,
      routes,
      clock,
      logger,
    });
  }

  private createRebalancing(): RebalanceLoop {
    const { settings, clientId, table, routes, callTimeoutMs: timeoutMs, clock, logger } = this.parts;
    const { group, allocateMessageQueueStrategy: strategy, messageModel } = settings;
    const members = (topic: string) => groupMembers(topic, { ...this.parts, group, ignoredAt: unknownPullGroup, timeoutMs });
    return new RebalanceLoop({
      group,
      clientId,
      strategy,
      topics: () => this.subscriptions.topics,
      queues: (topic) => table.subscribeQueues(topic),
      refreshRoute: (topic) => routes.refresh(topic),
      checkRoute: (topic) => routeObstacle(topic, this.parts),
      members: messageModel === 'BROADCASTING' ? () => Promise.resolve([clientId]) : members,
      readers: (topic, clientIds) => this.lifecycle.peers.widestOf(topic, clientIds),
      apply: (topic, queues) => this.queues.apply(queues, topic),
      changed: () => Promise.resolve(),
      periodMs: settings.rebalanceIntervalMs,
      problems: this.lifecycle.problems,
      clock,
      logger,
    });
  }
}
