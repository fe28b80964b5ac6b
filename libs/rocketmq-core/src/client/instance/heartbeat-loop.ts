import { messageOf } from '../../base/index.js';
import { MASTER_ID } from '../../protocol/index.js';
import { Loop, SerialQueue, type Clock, type Logger, type Timer } from '../../runtime/index.js';
import { type CallRefused, isCallRefused, isNoPermission } from '../errors.js';
import { OutageTable } from './outage-table.js';
import type { ReachabilityTable } from './reachability-table.js';
import type { BrokerAddress } from './route-table.js';

export interface HeartbeatOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly periodMs: number;
  /** All brokers that are known now. */
  readonly brokers: () => readonly BrokerAddress[];
  /** Whether the client has consumers. Without them only masters get heartbeats. */
  readonly hasConsumers: () => boolean;
  /** Whether the client has any group. Without one no heartbeats are sent. */
  readonly hasGroups: () => boolean;
  readonly send: (address: string) => Promise<void>;
  /** Why the broker refused a consumer group in the last heartbeat. */
  readonly refusalOf: (address: string, group: string) => CallRefused | undefined;
  readonly reachability: Pick<ReachabilityTable, 'answered' | 'lost' | 'failed' | 'forgotten'>;
}

/** Time between heartbeats to a broker that does not know the client, until it answers, ms: it sends no messages to the client before. */
export const RETRY_MS = 1000;
/** The same after this many failures, so that many clients do not burden a broker that refuses them. */
export const QUICK_RETRIES = 60;
export const SLOW_RETRY_MS = 10_000;

/**
 * Tells every broker which groups this client has. As Java: MQClientInstance.sendHeartbeatToAllBroker.
 *
 * Once a broker is silent, only its retry timer sends heartbeats to it, and no caller waits for them. Otherwise the timeouts of all groups would add up.
 */
export class HeartbeatLoop {
  readonly outages: OutageTable;
  private readonly loop: Loop;
  /** The calls to each address run one after the other, so that a broker that does not answer delays only its own. */
  private readonly queues = new Map<string, SerialQueue>();
  private readonly retries = new Map<string, Timer>();
  /** Failed heartbeats in a row, by address. */
  private readonly failures = new Map<string, number>();
  /** Addresses that have answered since their connection was made, each with a number for that connection. */
  private readonly registered = new Map<string, number>();
  /** Addresses that have timed out and not responded since, each with the reason. */
  private readonly silences = new Map<string, string>();
  /** Counts the calls of `beat`. */
  private requestCount = 0;
  /** By address: the value of `requestCount` when the last heartbeat began. That heartbeat has served all requests up to it. */
  private readonly servedCounts = new Map<string, number>();
  private sessionCount = 0;
  private stopped = false;

  constructor(private readonly options: HeartbeatOptions) {
    const { clock, logger, periodMs } = options;
    this.outages = new OutageTable(clock);
    this.loop = new Loop({ name: 'heartbeat', clock, logger, periodMs, run: () => this.beat() });
  }

  start(): void {
    this.loop.start();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    for (const timer of this.retries.values()) timer.cancel();
    this.retries.clear();
    await this.loop.stop();
    await Promise.all([...this.queues.values()].map((queue) => queue.drained()));
  }

  /**
   * Sends a heartbeat to every broker. Resolves when each has answered or failed. Heartbeats to one address never overlap, so the last one that
   * arrives has the newest groups. A heartbeat lists all groups, so the calls that wait for the same address share one.
   */
  beat(): Promise<void> {
    const request = (this.requestCount += 1);
    return this.beatTargets((address) => (this.servedCounts.get(address) ?? 0) < request);
  }

  /**
   * As `beat`, for a new consumer group.
   * @throws CallRefused when no broker accepts the group and one denies the permission
   */
  async introduce(group: string): Promise<void> {
    await this.beat();
    const addresses = this.addresses();
    const refusals = addresses.map((address) => this.options.refusalOf(address, group));
    if (addresses.some((address, at) => this.registered.has(address) && refusals[at] === undefined)) return;
    const refusal = refusals.find(isNoPermission);
    if (refusal !== undefined) throw refusal;
  }

  /**
   * Sends a heartbeat to a broker that does not know a consumer group.
   * @returns whether the broker answered
   * @throws CallRefused when it refuses the group
   */
  async repeatFor(address: string, group: string): Promise<boolean> {
    const isAnswered = await this.unlessSilent(address, async () => !this.stopped && (await this.beatOne(address)));
    const refusal = this.options.refusalOf(address, group);
    if (refusal !== undefined) throw refusal;
    return isAnswered === true;
  }

  /** Sends a heartbeat directly after `task`, even if that fails. */
  async beatAfter(address: string, task: () => Promise<void>): Promise<void> {
    await this.unlessSilent(address, async () => {
      await task().catch(() => undefined);
      if (!this.stopped && this.options.hasGroups()) await this.beatOne(address);
    });
  }

  /** Sends a heartbeat to the brokers that do not know this client yet. */
  beatNew(): Promise<void> {
    return this.beatTargets((address) => !this.registered.has(address) && !this.retries.has(address));
  }

  /** Resolves when the broker at this address has answered a heartbeat since its connection was made, or one has failed. */
  async register(address: string): Promise<void> {
    if (!this.addresses().includes(address)) return;
    await this.unlessSilent(address, async () => {
      if (!this.stopped && this.options.hasGroups() && !this.registered.has(address)) await this.beatOne(address);
    });
  }

  sessionAt(address: string): number | undefined {
    return this.registered.get(address);
  }

  /** The client has another connection to this address, and the server behind it may not know the client. */
  replaced(address: string): void {
    this.registered.delete(address);
    this.silences.delete(address);
    void this.register(address);
  }

  /**
   * Runs an unregistration between two heartbeats, because one that arrived after it could undo it. A group may have joined again meanwhile, so the
   * waiting calls of `beat` cannot rely on an earlier heartbeat.
   * @param task must not reject
   */
  async unregisterAt(address: string, task: () => Promise<void>): Promise<void> {
    await this.unlessSilent(address, () => {
      this.servedCounts.delete(address);
      return task();
    });
  }

  /** Runs `task` between two heartbeats to this address. */
  between<T>(address: string, task: () => Promise<T>): Promise<T> {
    let queue = this.queues.get(address);
    if (queue === undefined) this.queues.set(address, (queue = new SerialQueue()));
    return queue.run(task);
  }

  /**
   * As `between`, but resolves at once for a silent broker. The task still runs if the heartbeat that is under way succeeds, because that heartbeat
   * may have outdated groups.
   * @param task must not reject
   */
  private unlessSilent<T>(address: string, task: () => Promise<T>): Promise<T | undefined> {
    const result = this.between(address, async () => (this.silences.has(address) ? undefined : task()));
    return this.silences.has(address) ? Promise.resolve(undefined) : result;
  }

  /** Why the broker counts as silent, if it does. */
  silenceAt(address: string): string | undefined {
    return this.silences.get(address);
  }

  /** A request or a connection attempt to this address has timed out without any response. */
  timedOut(address: string, reason: string): void {
    if (this.stopped) return;
    this.silences.set(address, reason);
    this.noteOutage(address);
    if (!this.isWanted(address)) return this.retryLater(address);
    this.options.reachability.failed(address, reason);
    // The timeout was the pause. With a heartbeat always under way, the silence ends as soon as the broker is back.
    this.retryAfter(address, 0);
  }

  /** The connection to this address is lost. */
  lost(address: string, reason: string): void {
    this.registered.delete(address);
    if (this.stopped) return;
    this.noteOutage(address);
    if (this.options.hasGroups()) this.options.reachability.lost(address, reason);
    this.retryLater(address);
  }

  private noteOutage(address: string): void {
    const master = this.options.brokers().find((broker) => broker.address === address && broker.brokerId === MASTER_ID);
    if (master !== undefined) this.outages.note(master.brokerName);
  }

  private retryLater(address: string): void {
    if (this.retries.has(address)) return;
    const pauseMs = this.silences.has(address) || (this.failures.get(address) ?? 0) < QUICK_RETRIES ? RETRY_MS : SLOW_RETRY_MS;
    this.retryAfter(address, pauseMs);
  }

  private retryAfter(address: string, pauseMs: number): void {
    if (this.stopped) return;
    this.retries.get(address)?.cancel();
    this.retries.set(
      address,
      this.options.clock.after(pauseMs, () => void this.between(address, () => this.beatAgain(address))),
    );
  }

  /** @param isTarget called directly before the heartbeat, because earlier calls to the address may change the result */
  private async beatTargets(isTarget: (address: string) => boolean): Promise<void> {
    const beats = this.addresses().map((address) =>
      this.unlessSilent(address, async () => {
        if (!this.stopped && this.options.hasGroups() && isTarget(address)) await this.beatOne(address);
      }),
    );
    await Promise.all(beats);
  }

  private async beatAgain(address: string): Promise<void> {
    // The entry has stayed until now, so that at most one retry waits behind a slow heartbeat.
    this.retries.delete(address);
    if (this.stopped) return;
    if (!this.isWanted(address)) {
      this.silences.delete(address);
      this.failures.delete(address);
      this.options.reachability.forgotten(address);
      return;
    }
    await this.beatOne(address);
  }

  private isWanted(address: string): boolean {
    return this.options.hasGroups() && this.addresses().includes(address);
  }

  private addresses(): string[] {
    const all = this.options.hasConsumers();
    return this.options
      .brokers()
      .filter((broker) => all || broker.brokerId === MASTER_ID)
      .map((broker) => broker.address);
  }

  /** @returns whether the broker answered */
  private async beatOne(address: string): Promise<boolean> {
    const { logger, reachability } = this.options;
    this.servedCounts.set(address, this.requestCount);
    try {
      await this.options.send(address);
      if (!this.registered.has(address)) this.registered.set(address, (this.sessionCount += 1));
      // After a slow retry, the broker may have returned long after the last failure.
      if ((this.failures.get(address) ?? 0) >= QUICK_RETRIES) this.noteOutage(address);
      this.failures.delete(address);
      this.silences.delete(address);
      reachability.answered(address);
      return true;
    } catch (error) {
      logger.log('debug', 'heartbeat failed', { address, error: messageOf(error) });
      if (isCallRefused(error)) this.silences.delete(address);
      else this.noteOutage(address);
      // A broker that only answers late still knows the client, as long as the connection is open.
      if (this.stopped || (this.registered.has(address) && !isCallRefused(error))) return false;
      this.registered.delete(address);
      this.failures.set(address, (this.failures.get(address) ?? 0) + 1);
      reachability.failed(address, messageOf(error));
      this.retryLater(address);
      return false;
    }
  }
}
