import { MASTER_ID, type MessageQueue } from '../../../../protocol/index.js';
import type { Clock, Logger } from '../../../../runtime/index.js';
import type { PushConsumerSettings } from '../../../config/consumer-options.js';
import { DoublingBarrier } from '../../../doubling/doubling-barrier.js';
import { type DoublingPlan, tolerantPlans } from '../../../doubling/doubling-plan.js';
import { unknownBroker } from '../../../errors.js';
import type { BrokerCalls } from '../../../instance/calls.js';
import type { ConsumerMembership } from '../../../instance/membership.js';
import type { RouteFinder } from '../../../instance/route-finder.js';
import type { RouteTable } from '../../../instance/route-table.js';
import { type CacheAccount, CacheBudget } from '../../cache-budget.js';
import type { ConsumerLifecycle } from '../../consumer-lifecycle.js';
import { PullFilter } from '../../members/pull-filter.js';
import { queueLimits } from '../../pull-limits.js';
import { QueueContinuity } from '../../queue-continuity.js';
import { DEFAULT_START_AGE_MS, startPosition } from '../../start-position.js';
import type { SubscriptionTable } from '../../subscription-table.js';
import type { ForwardedMessages } from '../forwarding/forwarded-messages.js';
import { Forwarder } from '../forwarding/forwarder.js';
import { Takers } from '../forwarding/takers.js';
import { Assignment } from './assignment.js';
import { HeldKey } from './held-key.js';
import type { ConsumeFigures } from '../delivery/consume-figures.js';
import type { Consumption } from '../consumption.js';
import type { CachedMessage, ProcessQueue } from '../delivery/process-queue.js';
import { PullLoop, type PullLoopParts } from './pull-loop.js';
import type { Redelivery } from '../delivery/redelivery.js';

interface PullingParts {
  readonly settings: PushConsumerSettings;
  readonly lifecycle: Pick<ConsumerLifecycle, 'firstQueues' | 'state' | 'peers' | 'problems'>;
  readonly consumption: Consumption;
  readonly subscriptions: SubscriptionTable;
  readonly forwarded: Pick<ForwardedMessages, 'drop'>;
  readonly figures: ConsumeFigures;
  readonly cacheAccounts: Set<CacheAccount>;
  readonly isPaused: () => boolean;
  readonly requestRebalance: () => void;
  readonly doublingPlan: (topic: string, isQuiet?: boolean) => Promise<DoublingPlan | undefined>;
  readonly calls: BrokerCalls;
  readonly table: RouteTable;
  readonly routes: RouteFinder;
  readonly membership: ConsumerMembership;
  readonly redelivery: Redelivery;
  readonly callTimeoutMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

const pullOffsetsOf = ({ committable, offsets }: Consumption): PullLoopParts['offsets'] => ({
  read: committable,
  advance: offsets.advance.bind(offsets),
  acceptsPull: offsets.acceptsPull?.bind(offsets),
  markOf: offsets.markOf.bind(offsets),
  noteMark: offsets.noteMark.bind(offsets),
});

/** The part of a push consumer that pulls its queues. */
export class Pulling {
  readonly assignment: Assignment;
  private readonly doublingBarrier: DoublingBarrier | undefined;
  private readonly budget: CacheBudget;
  private readonly takers: Takers;
  private readonly queues = new WeakSet<MessageQueue>();
  private announcing = false;

  constructor(private readonly parts: PullingParts) {
    const { settings, clock } = parts;
    this.doublingBarrier = settings.followQueueDoubling || settings.followsDoublingByDefault ? this.createDoublingBarrier() : undefined;
    const sizeMib = settings.pullThresholdSizeForTopic;
    this.budget = new CacheBudget(clock, sizeMib, sizeMib === undefined ? parts.cacheAccounts : undefined);
    this.takers = new Takers({ ...parts, group: settings.group, peers: parts.lifecycle.peers });
    this.assignment = this.createAssignment();
  }

  /** Whether this very object stands for a pulled queue. A consumer that changes between pulling and popping has both kinds for a moment. */
  has(queue: MessageQueue): boolean {
    return this.queues.has(queue);
  }

  start(): void {
    this.doublingBarrier?.start();
  }

  /** Ends the pulls. Cached messages stay and may still be consumed. */
  async stop(): Promise<void> {
    await Promise.all([this.assignment.stopPulling(), this.doublingBarrier?.stop()]);
  }

  /** Registers the group again at a broker that has forgotten it. All queues of the broker notice this at once; one heartbeat is enough. */
  private announceAgain(): void {
    if (this.announcing) return;
    this.announcing = true;
    void this.parts.membership.announce().finally(() => (this.announcing = false));
  }

  private createDoublingBarrier(): DoublingBarrier {
    const { doublingPlan, calls, table, callTimeoutMs: timeoutMs, clock, logger } = this.parts;
    const { group, followQueueDoubling } = this.parts.settings;
    const widthOf = (topic: string) => table.subscribeQueues(topic).reduce((width, { queueId }) => Math.max(width, queueId + 1), 0);
    return new DoublingBarrier({
      group,
      plan: followQueueDoubling ? doublingPlan : tolerantPlans(doublingPlan, widthOf),
      consumed: async (queue) => {
        const broker = table.readAddress(queue.brokerName, MASTER_ID);
        if (broker === undefined) throw unknownBroker(queue.brokerName);
        return calls.consumerOffset(broker.address, { group, queue }, { timeoutMs });
      },
      released: () => this.assignment.resumed(),
      problems: this.parts.lifecycle.problems,
      clock,
      logger,
    });
  }

  private createAssignment(): Assignment {
    const { settings, calls, table, clock, logger, callTimeoutMs } = this.parts;
    const { consumeFromWhere, consumeTimestamp = clock.now() - DEFAULT_START_AGE_MS } = settings;
    const { offsets } = this.parts.consumption;
    const isWanted = () => this.parts.lifecycle.state !== 'stopped';
    const position = {
      group: settings.group,
      consumeFromWhere,
      consumeTimestamp,
      offsets,
      isWanted,
      firstQueues: this.parts.lifecycle.firstQueues,
      calls,
      table,
      timeoutMs: callTimeoutMs,
    };
    return new Assignment({
      group: settings.group,
      offsets,
      delivery: this.parts.consumption.delivery,
      ownership: this.parts.consumption.locked?.ownership,
      startPosition: (queue) => startPosition(queue, position),
      pulling: (processQueue, startOffset, offsetMoved) => this.createPullLoop(processQueue, startOffset, offsetMoved),
      requestRebalance: this.parts.requestRebalance,
      logger,
    });
  }

  private createForwarder(processQueue: ProcessQueue): Forwarder {
    const { settings, lifecycle, consumption } = this.parts;
    return new Forwarder(processQueue, {
      ...this.parts,
      group: settings.group,
      order: settings.orderly ? settings.orderBy : 'none',
      peers: lifecycle.peers.at(processQueue.queue.brokerName),
      takers: this.takers,
      submit: (messages) => consumption.delivery.submit(processQueue, messages),
      progress: () => this.assignment.progress(processQueue),
      attempts: lifecycle.problems.track(processQueue.queue.topic),
    });
  }

  private createPullLoop(processQueue: ProcessQueue, startOffset: number, offsetMoved: (nextOffset: number) => void): PullLoop {
    const { table, routes, clock, logger, settings } = this.parts;
    const { offsets } = this.parts.consumption;
    const { queue } = processQueue;
    this.doublingBarrier?.add(queue);
    // Only this process knows where a broadcasting consumer began.
    if (settings.messageModel === 'BROADCASTING') offsets.advance(queue, startOffset);
    this.queues.add(queue);
    this.parts.forwarded.drop(queue);
    const peers = this.parts.lifecycle.peers.at(queue.brokerName);
    const forwarder = this.createForwarder(processQueue);
    const isByKey = settings.orderly && settings.orderBy === 'key';
    const parts = {
      group: settings.group,
      processQueue,
      forwarder,
      heldKey: isByKey ? new HeldKey(processQueue, this.parts.lifecycle.problems.track(queue.topic)) : undefined,
      filter: new PullFilter(peers, clock),
      subscription: () => this.parts.subscriptions.of(processQueue.queue.topic),
      limits: settings,
      account: this.budget.open(processQueue, queue),
      continuity: new QueueContinuity(queue, this.parts),
      cacheLimits: () => queueLimits(settings, this.assignment.size),
      paused: () => this.parts.isPaused() || this.doublingBarrier?.isBlocked(queue) === true,
      calls: this.parts.figures.measuredPulls(this.parts.calls, queue),
      table,
      routes,
      offsets: pullOffsetsOf(this.parts.consumption),
      deliver: (messages: readonly CachedMessage[]) => {
        this.parts.figures.pulled(queue.topic, messages.length);
        forwarder.deliver(messages);
      },
      offsetMoved,
      unregistered: () => this.announceAgain(),
      attempts: this.parts.lifecycle.problems.track(queue.topic),
      clock,
      logger,
    };
    return new PullLoop(parts, startOffset);
  }
}
