import { messageOf, OperationFailed } from '../../../../base/index.js';
import type { MessageQueue } from '../../../../protocol/index.js';
import { Loop, type Clock, type Logger, type Timer } from '../../../../runtime/index.js';
import { missingMaster } from '../../../errors.js';
import type { BrokerCalls } from '../../../instance/calls.js';
import type { ReachabilityTable } from '../../../instance/reachability-table.js';
import type { RouteTable } from '../../../instance/route-table.js';
import { byBroker, queueKey, queueText } from '../../../message-queues.js';
import { QueueMap } from '../../../queue-map.js';

export interface LockLoopParts {
  readonly group: string;
  readonly clientId: string;
  readonly calls: Pick<BrokerCalls, 'lockQueues' | 'unlockQueues'>;
  readonly table: Pick<RouteTable, 'masterAddress' | 'onMasterChange'>;
  readonly reachability: Pick<ReachabilityTable, 'isDown' | 'onBroker'>;
  /** Time between two renewals, ms. */
  readonly periodMs: number;
  /** Time without a confirmation after which a lock counts as lost, ms. Must be shorter than the life of a lock at the broker. */
  readonly lifeMs: number;
  /** Another consumer may have the queue now. Called once for each lost lock. */
  readonly lost: (queue: MessageQueue) => void;
  /** Whether another consumer has committed more of the queue than this one. */
  readonly isOvertaken: (queue: MessageQueue) => Promise<boolean>;
  /** A lock that was in doubt holds again. */
  readonly regained: (queue: MessageQueue) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Gets the client that has a refused queue, when the broker names it. */
type HeldBy = (clientId: string) => void;

interface Lock {
  readonly queue: MessageQueue;
  /** When the last granted request was sent, monotonic. The life of the lock at the broker began later, when the request arrived. */
  confirmedMs: number;
  expiry: Timer;
  /** Whether the broker has left a renewal unanswered since then. */
  isUnanswered?: boolean;
}

/** A request for new locks that has not been sent yet. */
interface LockBatch {
  readonly queues: MessageQueue[];
  readonly answer: Promise<{ readonly granted: ReadonlySet<string> | undefined; readonly holder: string | undefined }>;
}

/** As Java: RebalanceImpl.lock and unlock, ConsumeMessageOrderlyService.start. */
const CALL_TIMEOUT_MS = 1000;
const FIRST_RENEWAL_MS = 1000;
/** Time until the next renewal after a broker did not answer. */
const RETRY_MS = 3000;
/**
 * A master of Apache knows no locks after a failover or a restart. For this long a consumer takes no further queue there, so that the holders find it
 * and renew first.
 */
const HANDOVER_MS = 3000;

/**
 * The queue locks that an orderly consumer has at the brokers. As Java: the locking part of RebalanceImpl.
 *
 * Invariant: while `isLocked` is true, no broker has given the queue to another consumer, provided that `lifeMs` is shorter than the life of a lock
 * at the broker. A lost lock stays lost: the consumer has to take the queue again, from the offset that is committed then.
 *
 * A lock that expires although no renewal has failed is only in doubt: the event loop was blocked. It holds again if the broker grants it and
 * no other consumer has moved the offset meanwhile.
 */
export class LockLoop {
  private readonly locks = new QueueMap<Lock>();
  private readonly loop: Loop;
  private retry: Timer | undefined;
  /** The last renewal at each broker, by broker name. */
  private readonly renewing = new Map<string, Promise<boolean>>();
  /** When each address became a master or responded again, monotonic. */
  private readonly handovers = new Map<string, number>();
  /** When each address stopped responding, monotonic. */
  private readonly outages = new Map<string, number>();
  /** Why the last request to each broker failed, by broker name. */
  private readonly failures = new Map<string, unknown>();
  /** Queues whose unlock has reached no master. The next master may have inherited their locks. */
  private readonly unreleased = new QueueMap<MessageQueue>();
  /** By broker name. */
  private readonly batches = new Map<string, LockBatch>();
  private readonly verifying = new Set<Promise<void>>();
  private unwatch: (() => void)[] | undefined;
  private stopped = false;

  constructor(private readonly parts: LockLoopParts) {
    const { clock, logger, periodMs } = parts;
    const initialDelayMs = Math.min(FIRST_RENEWAL_MS, periodMs);
    this.loop = new Loop({ name: 'queue lock renewal', clock, logger, periodMs, initialDelayMs, run: () => this.renewAll() });
  }

  start(): void {
    this.loop.start();
    const { table, reachability, clock } = this.parts;
    this.unwatch ??= [
      table.onMasterChange(({ after }) => this.renewAt(after)),
      reachability.onBroker(({ address, answers }) => {
        if (answers) this.renewAt(address);
        else if (!this.outages.has(address)) this.outages.set(address, clock.monotonic());
      }),
    ];
  }

  /** The broker at this address may have lost the locks of this consumer, or may have kept those that it has released. */
  private renewAt(address: string | undefined): void {
    const { table, clock, lifeMs } = this.parts;
    if (address === undefined) return;
    const nowMs = clock.monotonic();
    // No holder trusts its lock after a longer outage.
    if (nowMs - (this.outages.get(address) ?? nowMs) < lifeMs) this.handovers.set(address, nowMs);
    this.outages.delete(address);
    this.loop.kick();
    for (const [brokerName, queues] of byBroker(this.unreleased.values()))
      if (table.masterAddress(brokerName) === address) void this.unlockAt(brokerName, queues);
  }

  /** Ends the renewals. `unlock` still works. */
  async stop(): Promise<void> {
    this.stopped = true;
    for (const unwatch of this.unwatch ?? []) unwatch();
    this.retry?.cancel();
    await this.loop.stop();
  }

  isLocked(queue: MessageQueue): boolean {
    const lock = this.locks.get(queue);
    // The expiry timer alone is not enough: when a process continues after minutes of suspension, other callbacks run before it.
    return lock !== undefined && this.isLive(lock);
  }

  /** @returns false when another consumer has the queue, or when its broker does not answer */
  async lock(queue: MessageQueue, heldBy?: HeldBy): Promise<boolean> {
    const { clock } = this.parts;
    const startedMs = clock.monotonic();
    if (this.mustWaitAt(queue.brokerName)) return false;
    this.unreleased.delete(queue);
    const batch = this.batchFor(queue.brokerName);
    batch.queues.push(queue);
    const { granted, holder } = await batch.answer;
    if (granted?.has(queueKey(queue)) !== true) {
      if (holder !== undefined) heldBy?.(holder);
      return false;
    }
    this.locks.get(queue)?.expiry.cancel();
    this.locks.set(queue, { queue, confirmedMs: startedMs, expiry: this.expiryOf(queue, startedMs) });
    return true;
  }

  /** The locks that are asked for at the same moment share one request, which is repeated often during a handover. */
  private batchFor(brokerName: string): LockBatch {
    const open = this.batches.get(brokerName);
    if (open !== undefined) return open;
    const queues: MessageQueue[] = [];
    const answer = Promise.resolve().then(async () => {
      this.batches.delete(brokerName);
      let holder: string | undefined;
      const granted = await this.request(brokerName, queues, (clientId) => (holder = clientId));
      return { granted, holder };
    });
    this.batches.set(brokerName, { queues, answer });
    return { queues, answer };
  }

  /** A broker may accept a lock request before this client has noticed its return, so the pause includes the outage. */
  private mustWaitAt(brokerName: string): boolean {
    const { table, reachability, clock } = this.parts;
    const address = table.masterAddress(brokerName);
    if (address === undefined) return false;
    if (reachability.isDown(address)) {
      this.failures.set(brokerName, new OperationFailed('connection', `the broker at ${address} is not responding to this client`));
      return true;
    }
    // No return is reported for a broker that has left the routes meanwhile.
    if (this.outages.has(address)) this.renewAt(address);
    const isHandover = clock.monotonic() - (this.handovers.get(address) ?? -Infinity) < HANDOVER_MS;
    if (isHandover) this.failures.delete(brokerName);
    return isHandover;
  }

  /** Why the broker of the queue did not answer the last request. Undefined when it did. */
  failureAt({ brokerName }: MessageQueue): unknown {
    return this.failures.get(brokerName);
  }

  /** Releases locks. Does not fail: a broker that cannot be reached lets them expire. */
  async unlock(queues: readonly MessageQueue[]): Promise<void> {
    for (const queue of queues) {
      this.remove(queue);
      this.unreleased.set(queue, queue);
    }
    await Promise.all([...byBroker(queues)].map(([brokerName, mqSet]) => this.unlockAt(brokerName, mqSet)));
  }

  private async unlockAt(brokerName: string, queues: readonly MessageQueue[]): Promise<void> {
    const { group, clientId, calls, table, logger } = this.parts;
    // A renewal that reached the broker after the unlock would lock the queues again.
    await Promise.all([this.renewing.get(brokerName), ...this.verifying]);
    const address = table.masterAddress(brokerName);
    if (address === undefined) return;
    try {
      await calls.unlockQueues(address, { group, clientId, queues }, { timeoutMs: CALL_TIMEOUT_MS });
      for (const queue of queues) this.unreleased.delete(queue);
    } catch (error) {
      const fields = { group, queues: queues.map(queueText).join(' '), error: messageOf(error) };
      logger.log('warn', 'failed to unlock queues; their locks will expire at the broker', fields);
    }
  }

  private async renewAll(): Promise<void> {
    this.retry?.cancel();
    const round = byBroker(this.locks.values().map(({ queue }) => queue));
    this.renewing.clear();
    for (const [name, queues] of round) this.renewing.set(name, this.renew(name, queues));
    const answered = (await Promise.all(this.renewing.values())).every(Boolean);
    if (!answered && !this.stopped) this.retry = this.parts.clock.after(RETRY_MS, () => this.loop.kick());
  }

  /** @returns whether the broker answered */
  private async renew(brokerName: string, queues: readonly MessageQueue[]): Promise<boolean> {
    const { clock } = this.parts;
    const startedMs = clock.monotonic();
    const before = queues.map((queue) => this.locks.get(queue));
    const granted = await this.request(brokerName, queues);
    for (const lock of before) {
      // The lock was released, or lost and taken again, during the request.
      if (lock === undefined || this.locks.get(lock.queue) !== lock) continue;
      if (granted?.has(queueKey(lock.queue)) === false) this.lose(lock.queue, 'the broker granted it to another consumer');
      else if (!this.isLive(lock)) continue;
      else if (granted === undefined) lock.isUnanswered = true;
      else this.extend(lock, startedMs);
    }
    return granted !== undefined;
  }

  private extend(lock: Lock, confirmedMs: number): void {
    lock.confirmedMs = confirmedMs;
    lock.isUnanswered = false;
    lock.expiry.cancel();
    lock.expiry = this.expiryOf(lock.queue, confirmedMs);
  }

  private expire(queue: MessageQueue): void {
    const lock = this.locks.get(queue);
    if (lock === undefined || lock.isUnanswered === true || this.stopped) return this.lose(queue, 'it was not renewed in time');
    const verified = this.verify(lock).finally(() => this.verifying.delete(verified));
    this.verifying.add(verified);
  }

  private async verify(lock: Lock): Promise<void> {
    const { clock, isOvertaken, regained } = this.parts;
    const { queue } = lock;
    const startedMs = clock.monotonic();
    const granted = await this.request(queue.brokerName, [queue]);
    const holds = granted?.has(queueKey(queue)) === true && !(await isOvertaken(queue).catch(() => true));
    if (this.locks.get(queue) !== lock) return;
    if (!holds) return this.lose(queue, 'it was not renewed in time');
    this.extend(lock, startedMs);
    regained(queue);
  }

  /** @returns the keys of the queues that the broker has locked for this consumer; undefined when it did not answer */
  private async request(brokerName: string, queues: readonly MessageQueue[], heldBy?: HeldBy): Promise<ReadonlySet<string> | undefined> {
    const { group, clientId, calls, table, logger } = this.parts;
    const address = table.masterAddress(brokerName);
    try {
      if (address === undefined) throw missingMaster(brokerName);
      const granted = await calls.lockQueues(address, { group, clientId, queues }, { timeoutMs: CALL_TIMEOUT_MS }, heldBy);
      this.failures.delete(brokerName);
      return new Set(granted.map(queueKey));
    } catch (error) {
      this.failures.set(brokerName, error);
      logger.log('debug', 'failed to lock queues', { group, broker: brokerName, error: messageOf(error) });
      return undefined;
    }
  }

  private isLive(lock: Lock): boolean {
    return this.parts.clock.monotonic() - lock.confirmedMs < this.parts.lifeMs;
  }

  private expiryOf(queue: MessageQueue, confirmedMs: number): Timer {
    const { clock, lifeMs } = this.parts;
    const leftMs = lifeMs - (clock.monotonic() - confirmedMs);
    return clock.after(leftMs, () => this.expire(queue));
  }

  private lose(queue: MessageQueue, reason: string): void {
    if (!this.remove(queue)) return;
    this.parts.logger.log('warn', 'lost the lock on a queue', { group: this.parts.group, queue: queueText(queue), reason });
    this.parts.lost(queue);
  }

  /** @returns whether there was a lock */
  private remove(queue: MessageQueue): boolean {
    this.locks.get(queue)?.expiry.cancel();
    return this.locks.delete(queue);
  }
}
