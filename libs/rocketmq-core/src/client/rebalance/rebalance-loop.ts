import { messageOf } from '../../base/index.js';
import { isRetryTopic, type MessageQueue } from '../../protocol/index.js';
import { emptyShare, type Obstacle, occupiedQueue, unlistedMember } from '../problems/obstacles.js';
import type { Attempts, ProblemTable } from '../problems/problem-table.js';
import { queueText } from '../message-queues.js';
import { Loop, type Clock, type Logger, type Timer } from '../../runtime/index.js';
import { allocate, type AllocateStrategy } from './allocate.js';

export interface AppliedShare {
  readonly changed: boolean;
  /** Whether the consumer has all queues of its share. */
  readonly complete: boolean;
  /** Why it could not take a queue. Undefined when the queue is only occupied. */
  readonly failure?: unknown;
  /** Whether a queue of the share is still locked by its previous owner. */
  readonly awaitsLock?: boolean;
}

export interface RebalanceParts {
  readonly group: string;
  readonly clientId: string;
  readonly strategy: AllocateStrategy;
  /** An orderly consumer retries in place, so it need not have the queues of its retry topic. */
  readonly isOrderly?: boolean;
  readonly topics: () => readonly string[];
  /** All readable queues of a topic. */
  readonly queues: (topic: string) => readonly MessageQueue[];
  /** Asks the name servers for the route of a topic that has no queues yet. */
  readonly refreshRoute: (topic: string) => Promise<unknown>;
  /** What is wrong with the route of a topic, if anything. */
  readonly checkRoute: (topic: string) => Promise<Obstacle | undefined>;
  /**
   * The client ids of the group. Undefined where every member reads all queues: for broadcasting consumers, and for topics whose messages are shared.
   * @throws OperationFailed when no broker of the topic answers
   */
  readonly members: ((topic: string) => Promise<readonly string[]> | undefined) | undefined;
  /** Those of the members that share the queues of a topic; default: all. */
  readonly readers?: (topic: string, clientIds: readonly string[]) => readonly string[];
  /** Called in each round with the share of this consumer, before `apply`. */
  readonly allocated?: (topic: string, queues: readonly MessageQueue[]) => Promise<void>;
  readonly apply: (topic: string, queues: readonly MessageQueue[]) => Promise<AppliedShare>;
  /** This consumer has other queues of the topic now. */
  readonly changed: (topic: string) => Promise<void>;
  /** Called with true when the share of this consumer changes, and with false when every topic is balanced. */
  readonly moving?: (moving: boolean) => void;
  /** Time between two rounds, ms; default 20000. */
  readonly periodMs?: number;
  readonly problems: Pick<ProblemTable, 'track'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** As Java: RebalanceService, rocketmq.client.rebalance.waitInterval and minInterval. */
const PERIOD_MS = 20_000;
const RETRY_MS = 1000;
/**
 * No broker tells when a lock becomes free, so the consumer asks for it again between the rounds. Most handovers only wait for one short call, so
 * each pause is a fraction of the wait so far.
 */
const LOCK_PAUSE = { fraction: 0.1, minMs: 25, maxMs: 200 };
/** The first rounds look for missing topics every second: the first heartbeat makes the broker create the retry topic. */
const QUICK_ROUNDS = 5;

/** Shares the queues of each topic among the members of the group, periodically and after changes. As Java: RebalanceImpl. */
export class RebalanceLoop {
  private readonly loop: Loop;
  private retry: Timer | undefined;
  private stopped = false;
  private quickRounds = QUICK_ROUNDS;
  /** The last share of this consumer in each topic, as text. */
  private readonly shares = new Map<string, string>();
  /** The rounds of each topic. */
  private readonly attempts = new Map<string, Attempts>();
  private isMoving = false;
  /** The shares of the last round that wait for a lock, by topic. */
  private readonly lockedShares = new Map<string, readonly MessageQueue[]>();
  /** When a share last changed, monotonic. */
  private sharedAtMs = 0;
  private lockRetry: Timer | undefined;
  private isLockRetry = false;

  constructor(private readonly parts: RebalanceParts) {
    const { clock, logger, periodMs = PERIOD_MS } = parts;
    this.loop = new Loop({ name: 'rebalance', clock, logger, periodMs, run: () => this.run() });
  }

  start(): void {
    this.loop.start();
    this.loop.kick();
  }

  /** Members or queues have changed: starts a round now, or after the running one. */
  kick(): void {
    this.loop.kick();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.retry?.cancel();
    this.lockRetry?.cancel();
    await this.loop.stop();
  }

  /** The retries of locks run in the loop of the rounds, so that they never apply a share that a round has replaced. */
  private async run(): Promise<void> {
    const { clock } = this.parts;
    const { isLockRetry } = this;
    this.isLockRetry = false;
    this.lockRetry?.cancel();
    await (isLockRetry ? this.retryLocks() : this.round());
    if (this.lockedShares.size === 0 || this.stopped) return;
    const { fraction, minMs, maxMs } = LOCK_PAUSE;
    const pauseMs = Math.min(maxMs, Math.max(minMs, Math.round(fraction * (clock.monotonic() - this.sharedAtMs))));
    // The loop is idle whenever this timer is set, so the kick begins the very run that reads the flag.
    this.lockRetry = clock.after(pauseMs, () => {
      this.isLockRetry = true;
      this.loop.kick();
    });
  }

  /** Asks only for the missing locks. When the wait for a topic has ended in any way, a round finds and reports the result. */
  private async retryLocks(): Promise<void> {
    for (const [topic, mine] of this.lockedShares) {
      const result = await this.apply(topic, mine).catch(() => undefined);
      if (result?.awaitsLock !== true) this.loop.kick();
    }
  }

  private async round(): Promise<void> {
    this.retry?.cancel();
    this.lockedShares.clear();
    this.forgetUnsubscribed();
    let balanced = true;
    for (const topic of this.parts.topics()) {
      if (this.stopped) return;
      const done = await this.rebalance(topic);
      balanced &&= done;
    }
    if (balanced) this.setMoving(false);
    this.quickRounds = Math.max(0, this.quickRounds - 1);
    if (!balanced && !this.stopped) this.retry = this.parts.clock.after(RETRY_MS, () => this.loop.kick());
  }

  /** @returns whether this consumer has all queues of its share */
  private async rebalance(topic: string): Promise<boolean> {
    const { group, logger, problems } = this.parts;
    // The broker of a retry topic may not know the group yet. As Java: doRebalance.
    const { complete, failure } = await this.takeShare(topic).catch((error: unknown) => ({
      complete: isRetryTopic(topic),
      failure: error,
    }));
    const attempts = this.attempts.get(topic) ?? problems.track(topic);
    this.attempts.set(topic, attempts);
    if (failure === undefined) attempts.passed();
    else {
      logger.log('debug', 'rebalance failed', { group, topic, error: messageOf(failure) });
      attempts.failed(failure);
    }
    return complete;
  }

  private async takeShare(topic: string): Promise<Omit<AppliedShare, 'changed'>> {
    const { members, checkRoute } = this.parts;
    const queues = await this.queuesOf(topic);
    // When a topic disappears, this consumer keeps its queues. As Java: rebalanceByTopic.
    if (queues.length === 0) return { complete: this.quickRounds === 0, failure: await checkRoute(topic) };
    const clientIds = await members?.(topic);
    if (clientIds?.length === 0) return { complete: false, failure: unlistedMember() };
    const mine = clientIds === undefined ? queues : this.allocated(topic, queues, clientIds);
    this.noteShare(topic, mine);
    await this.parts.allocated?.(topic, mine);
    const result = await this.apply(topic, mine);
    if (result.awaitsLock === true) this.lockedShares.set(topic, mine);
    if (!result.complete) return { complete: false, failure: result.failure ?? occupiedQueue(topic) };
    return { complete: true, failure: this.shareObstacle(topic, mine, clientIds) ?? (await checkRoute(topic)) };
  }

  private async apply(topic: string, mine: readonly MessageQueue[]): Promise<AppliedShare> {
    const { group, logger, apply, changed, queues } = this.parts;
    const result = await apply(topic, mine);
    if (result.changed && !this.stopped) {
      logger.log('debug', 'queues changed', { group, topic, queues: mine.length, of: queues(topic).length });
      await changed(topic);
    }
    return result;
  }

  private allocated(topic: string, queues: readonly MessageQueue[], clientIds: readonly string[]): readonly MessageQueue[] {
    const { group, clientId, strategy } = this.parts;
    return allocate(strategy, { group, clientId, queues, clientIds: this.parts.readers?.(topic, clientIds) ?? clientIds });
  }

  /** Among several members an empty share is normal. */
  private shareObstacle(topic: string, mine: readonly MessageQueue[], clientIds: readonly string[] | undefined): Obstacle | undefined {
    const { clientId, isOrderly = false } = this.parts;
    if (clientIds?.includes(clientId) === false) return unlistedMember();
    return clientIds?.length === 1 && mine.length === 0 && !(isOrderly && isRetryTopic(topic)) ? emptyShare(topic) : undefined;
  }

  private forgetUnsubscribed(): void {
    const topics = new Set(this.parts.topics());
    for (const [topic, attempts] of this.attempts) {
      if (topics.has(topic)) continue;
      attempts.passed();
      this.attempts.delete(topic);
    }
  }

  /** The first share of a topic is not a move. */
  private noteShare(topic: string, mine: readonly MessageQueue[]): void {
    const share = mine.map(queueText).sort().join();
    const before = this.shares.get(topic);
    this.shares.set(topic, share);
    if (before === share) return;
    this.sharedAtMs = this.parts.clock.monotonic();
    if (before !== undefined) this.setMoving(true);
  }

  private setMoving(moving: boolean): void {
    if (this.isMoving === moving || this.stopped) return;
    this.isMoving = moving;
    this.parts.moving?.(moving);
  }

  private async queuesOf(topic: string): Promise<readonly MessageQueue[]> {
    const known = this.parts.queues(topic);
    if (known.length > 0) return known;
    await this.parts.refreshRoute(topic);
    return this.parts.queues(topic);
  }
}
