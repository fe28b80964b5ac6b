import { MIB } from '../../../../base/index.js';
import { type MessageQueue, retryTopic } from '../../../../protocol/index.js';
import { waitAtMost } from '../../../../runtime/index.js';
import type { PushConsumerSettings } from '../../../config/consumer-options.js';
import { POP_COUNT_MAX } from '../../../config/pop-options.js';
import type { ConsumerMembership } from '../../../instance/membership.js';
import type { ProblemTable } from '../../../problems/problem-table.js';
import type { AppliedShare } from '../../../rebalance/rebalance-loop.js';
import { CACHE_MIB } from '../../cache-budget.js';
import type { GroupPeers } from '../../members/group-peers.js';
import { LeaseCalls } from '../../pop/lease-calls.js';
import { APACHE_HOLD_MAX_MS, brokersWith, checkPopSupport, PopSource, type PopSourceParts } from '../../pop/pop-source.js';
import type { Subscription } from '../../subscription-table.js';
import type { ConsumeFigures } from '../delivery/consume-figures.js';
import type { Delivery } from '../delivery/delivery.js';
import type { DeliveryShare } from '../delivery/delivery-shares.js';
import { LeaseRenewer } from './lease-renewer.js';
import type { LeasedQueue } from './leased-queue.js';
import { RECONSUME_TIMES } from '../../retry-limit.js';
import { sharedLag } from '../own-lag.js';
import { PopLoop } from './pop-loop.js';
import { RecentSums } from '../delivery/recent-sums.js';
import type { FailedMessage, Redelivery } from '../delivery/redelivery.js';
import type { Failure } from '../delivery/verdicts.js';

export interface PoppingParts extends Omit<PopSourceParts, 'leaseCalls'> {
  readonly settings: PushConsumerSettings;
  readonly peers: Pick<GroupPeers, 'at' | 'isPulled'>;
  readonly membership: Pick<ConsumerMembership, 'sessionAt'>;
  readonly subscribed: readonly Subscription[];
  readonly delivery: Delivery;
  readonly redelivery: Redelivery;
  /** Whether listener calls may begin. */
  readonly isOpen: () => boolean;
  readonly figures: Pick<ConsumeFigures, 'pulled' | 'timesOf'>;
  readonly problems: Pick<ProblemTable, 'track'>;
}

/** A consumer fetches ahead as many messages as its listeners have handled in about this time. More would be missing at the other members. */
const AHEAD = { bucketMs: 50, bucketCount: 2 };
/** A broker that has not ended a held POP this long after its time is not waited for. */
const LATE_ANSWER_MS = 500;

/**
 * The part of a push consumer with `loadBalancing: 'message'` that fetches the messages of its topics. The retry topic of the group is still pulled:
 * it has resent dead letters, and what failed before the group changed its mode.
 */
export class Popping {
  private readonly leaseCalls: LeaseCalls;
  private readonly renewer: LeaseRenewer;
  private readonly sourceParts: PopSourceParts;
  /** Those of `prepare`, until their loops begin. */
  private prepared: readonly PopSource[] = [];
  private readonly loops = new Set<PopLoop>();
  /** These include the loops that have been stopped while their POP was held. */
  private readonly runs = new Set<Promise<void>>();
  private readonly handled: ReadonlyMap<DeliveryShare, RecentSums>;
  private readonly pulledTopics = new Set<string>();
  /** For each listener in an outage: the number of its probes when messages last arrived. */
  private readonly fedProbes = new Map<DeliveryShare, number | undefined>();
  private isStopped = false;

  constructor(private readonly parts: PoppingParts) {
    const { settings, delivery, clock } = parts;
    this.leaseCalls = new LeaseCalls({ ...parts, group: settings.group });
    const maxReconsumeTimes = settings.maxReconsumeTimes ?? (settings.orderly ? RECONSUME_TIMES : undefined);
    this.sourceParts = { ...parts, holder: 'push', leaseCalls: this.leaseCalls, settings: { ...settings, maxReconsumeTimes } };
    this.handled = new Map(delivery.shares.all.map((share) => [share, new RecentSums(AHEAD, clock.monotonic())]));
    const left = (share?: DeliveryShare) => {
      if (share !== undefined) this.handled.get(share)?.add(clock.monotonic(), 1);
      this.wake();
    };
    const sessionOf = ({ brokerName }: MessageQueue) => parts.membership.sessionAt(parts.table.masterAddress(brokerName) ?? '');
    this.renewer = new LeaseRenewer({ ...parts, leaseCalls: this.leaseCalls, left, sessionOf });
  }

  get queues(): readonly LeasedQueue[] {
    return this.renewer.queues;
  }

  /** Whether messages that are stored in this topic are popped. */
  has(topic: string): boolean {
    return topic !== retryTopic(this.parts.settings.group);
  }

  /**
   * Decides how a topic is read until the next call. Pulls and POPs move the same offsets without regard for each other, so a consumer pulls its
   * share of the queues for as long as any member pulls.
   */
  choose(topic: string): 'pop' | 'pull' {
    if (!this.parts.peers.isPulled(topic)) {
      if (this.pulledTopics.delete(topic)) this.renewer.takeOverFromPulls();
    } else if (!this.pulledTopics.has(topic)) {
      this.pulledTopics.add(topic);
      this.apply(topic, []);
      if (this.parts.settings.orderly) this.renewer.releaseWaiting();
    }
    return this.isPulled(topic) ? 'pull' : 'pop';
  }

  /** The last result of `choose`. */
  isPulled(topic: string): boolean {
    return this.pulledTopics.has(topic);
  }

  /** @throws CallRefused with code 3 when a server cannot serve POP */
  async prepare(): Promise<void> {
    const { subscribed, table } = this.parts;
    this.prepared = subscribed
      .filter(({ topic }) => this.has(topic))
      .flatMap((one) => [...brokersWith(table.subscribeQueues(one.topic))].map((name) => new PopSource(one, name, this.sourceParts)));
    await checkPopSupport(this.prepared);
  }

  start(): void {
    this.renewer.start();
    for (const source of this.prepared) if (this.choose(source.subscription.topic) === 'pop') this.begin(source);
    this.prepared = [];
  }

  /** Pops the topic at the brokers of these queues, and at no others. */
  apply(topic: string, queues: readonly MessageQueue[]): AppliedShare {
    const missing = new Set(brokersWith(queues));
    for (const loop of this.loops) {
      if (loop.source.subscription.topic !== topic || missing.delete(loop.source.brokerName)) continue;
      loop.stop();
      this.loops.delete(loop);
    }
    const subscription = this.parts.subscribed.find((one) => one.topic === topic);
    if (subscription !== undefined) for (const name of missing) this.begin(new PopSource(subscription, name, this.sourceParts));
    return { changed: false, complete: true };
  }

  /** The messages of a topic that the group has not consumed. @throws CallRefused, OperationFailed */
  lag(topic: string): Promise<number> {
    const { settings, table } = this.parts;
    return sharedLag(table.subscribeQueues(topic), settings.group, this.parts);
  }

  /** Whether the next message of an ordered queue is certainly still hidden from the other members. */
  isLeased(queue: MessageQueue): boolean {
    return this.renewer.isLeased(queue);
  }

  /** The listeners may have room. */
  wake(): void {
    for (const loop of this.loops) loop.wake();
  }

  /** No call may begin any more, so the other members get the messages that wait here. */
  pause(): void {
    this.renewer.releaseWaiting();
  }

  /** Sends no further POP. Running calls keep their messages. */
  stop(): void {
    this.isStopped = true;
    for (const loop of this.loops) loop.stop();
    this.pause();
  }

  /** After the delivery has stopped: sends the last acknowledgements and hands the rest back. */
  close(): Promise<void> {
    return this.renewer.close();
  }

  /** Resolves when the held POPs have ended, or should have. */
  answered(timeoutMs: number): Promise<void> {
    return waitAtMost(this.parts.clock, Math.min(timeoutMs, APACHE_HOLD_MAX_MS + LATE_ANSWER_MS), Promise.all(this.runs));
  }

  /** Resolves when the messages of late answers have gone back. */
  settled(): Promise<void> {
    return this.leaseCalls.settled();
  }

  /** Takes a failed message of an unordered consumer. @returns false when its broker has not accepted it, and its lease still holds */
  handBack(failed: FailedMessage & Failure): Promise<boolean> {
    return this.renewer.retry(failed);
  }

  private begin(source: PopSource): void {
    if (this.isStopped) return;
    const { settings, figures, problems, delivery, clock } = this.parts;
    const { topic, tags } = source.subscription;
    const shares = delivery.shares.ofTopic(source.queues, tags);
    const loop = new PopLoop(source, {
      ...this.parts,
      group: settings.group,
      countMax: Math.min(settings.pullBatchSize, POP_COUNT_MAX),
      isOrdered: settings.orderly,
      room: () => this.room(topic, shares),
      accept: (leases) => {
        figures.pulled(topic, leases.length);
        for (const { queue } of leases) figures.timesOf(queue).lastPull = clock.now();
        if (leases.length > 0) for (const share of shares) this.fedProbes.set(share, share.pause?.probeCount);
        // A POP that was still held when the pulls began would deliver an ordered queue beside its owner.
        if (settings.orderly && this.isPulled(topic)) for (const lease of leases) this.leaseCalls.release(lease);
        else this.renewer.accept(leases);
      },
      attempts: problems.track(topic),
      limits: problems.track(topic),
    });
    this.loops.add(loop);
    const run = loop.start().finally(() => this.runs.delete(run));
    this.runs.add(run);
  }

  /** A POP cannot choose among listeners, so one with free places brings messages for the others too. The pull thresholds limit those. */
  private room(topic: string, shares: readonly DeliveryShare[]): number {
    const { settings, delivery, clock, isOpen } = this.parts;
    const heldCount = sum(this.queues, (queue) => (queue.topic === topic ? queue.count : 0));
    const allWaitingCount = sum(delivery.shares.all, (share) => delivery.waitingFor(share));
    // The backlog of another topic must not stop this one.
    const waitingCount = Math.min(heldCount, allWaitingCount);
    const bytes = sum(this.queues, (queue) => (queue.topic === topic ? queue.bytes : 0));
    if (!isOpen() || this.renewer.isCatchingUp) return 0;
    if (waitingCount >= settings.pullThresholdForQueue || bytes >= settings.pullThresholdSizeForQueue * MIB) return 0;
    if (bytes > 0 && sum(this.queues, (queue) => queue.bytes) >= (settings.pullThresholdSizeForTopic ?? CACHE_MIB) * MIB) return 0;
    const room = sum(shares, (share) => {
      // One new message for each probe, in case those that wait here are the cause. The rest stays available to the other members.
      if (share.hasOutage) return Number(this.fedProbes.get(share) !== share.pause?.probeCount || delivery.waitingFor(share) === 0);
      const free = share.hasPlace ? (share.concurrency - share.taken) * share.batchSizeMax : 0;
      const ahead = this.handled.get(share)?.read(clock.monotonic()).sum ?? 0;
      const allowed = share.limiter?.expectedWithin(AHEAD.bucketMs * AHEAD.bucketCount, share.batchSizeMax) ?? Infinity;
      const waiting = delivery.waitingFor(share);
      const wanted = Math.min(free + ahead, allowed) - waiting;
      // While the listener has enough to do, one larger POP later is cheaper than several small ones.
      return wanted >= Math.min(waiting, POP_COUNT_MAX) ? wanted : 0;
    });
    return Math.min(room, settings.pullThresholdForQueue);
  }
}

const sum = <T>(items: readonly T[], numberOf: (item: T) => number): number => items.reduce((total, item) => total + numberOf(item), 0);
