import type { Clock } from '../../runtime/index.js';

/**
 * `connected`: all brokers answer that the client uses. `reconnecting`: some of them do not answer, others do. `disconnected`: none of them answers.
 */
export type Reachability = 'connected' | 'reconnecting' | 'disconnected';

/** Whether a broker answers this client. */
export interface BrokerStatus {
  /** `host:port`, as the name servers report it. */
  readonly address: string;
  readonly answers: boolean;
  /** Why the broker does not answer: it refuses the client, closes the connection or cannot be reached. Undefined while it answers. */
  readonly reason: string | undefined;
}

interface LostBroker {
  readonly reason: string;
  readonly lostAtMs: number;
  readonly reportedAtMs: number;
}

/** Time between two reports of a broker that still does not answer, ms. */
const REPORT_AGAIN_MS = 5 * 60_000;
/** After this time without an answer a broker counts as removed, when the name servers do not list it either, ms. They wait as long for a broker. */
const REMOVED_AFTER_MS = 120_000;

/** The brokers to which this client sends heartbeats: those that answer, and those that do not. */
export class ReachabilityTable {
  private readonly answering = new Set<string>();
  private readonly lostBrokers = new Map<string, LostBroker>();
  private readonly listeners = new Set<(reachability: Reachability) => void>();
  private readonly brokerListeners = new Set<(status: BrokerStatus) => void>();
  private current: Reachability = 'connected';

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  get state(): Reachability {
    return this.current;
  }

  /** The brokers that do not answer. */
  get unreachable(): readonly BrokerStatus[] {
    return [...this.lostBrokers].map(([address, { reason }]) => ({ address, answers: false, reason }));
  }

  /** Calls `listener` after each change of the state. @returns a function that removes the listener */
  onChange(listener: (reachability: Reachability) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /**
   * Calls `listener` when a broker stops to answer, every five minutes while it does not, and when it answers again.
   * @returns a function that removes the listener
   */
  onBroker(listener: (status: BrokerStatus) => void): () => void {
    this.brokerListeners.add(listener);
    return () => void this.brokerListeners.delete(listener);
  }

  isDown(address: string): boolean {
    return this.lostBrokers.has(address);
  }

  answered(address: string): void {
    this.answering.add(address);
    const isBack = this.lostBrokers.delete(address);
    this.update();
    if (isBack) this.report({ address, answers: true, reason: undefined });
  }

  /** The connection is lost. Ignored for an address that has never answered: it may be a name server. */
  lost(address: string, reason: string): void {
    if (this.answering.has(address)) this.failed(address, reason);
  }

  /** The broker did not answer a heartbeat, or refused it. */
  failed(address: string, reason: string): void {
    const nowMs = this.clock.monotonic();
    const { lostAtMs, reportedAtMs } = this.lostBrokers.get(address) ?? { lostAtMs: nowMs, reportedAtMs: -Infinity };
    const isDue = nowMs - reportedAtMs >= REPORT_AGAIN_MS;
    this.answering.delete(address);
    this.lostBrokers.set(address, { reason, lostAtMs, reportedAtMs: isDue ? nowMs : reportedAtMs });
    this.update();
    if (isDue) this.report({ address, answers: false, reason });
  }

  /** Whether none of these brokers has answered for two minutes although others do. Without others, the whole cluster may be down. */
  areGone(addresses: readonly string[]): boolean {
    const nowMs = this.clock.monotonic();
    const isGone = (address: string) => nowMs - (this.lostBrokers.get(address)?.lostAtMs ?? nowMs) >= REMOVED_AFTER_MS;
    return this.answering.size > 0 && addresses.every(isGone);
  }

  /** The name servers no longer know this broker. */
  forgotten(address: string): void {
    this.answering.delete(address);
    this.lostBrokers.delete(address);
    this.update();
  }

  /** Removes all listeners. */
  close(): void {
    this.listeners.clear();
    this.brokerListeners.clear();
  }

  private report(status: BrokerStatus): void {
    for (const listener of [...this.brokerListeners]) listener(status);
  }

  private update(): void {
    const now = this.lostBrokers.size === 0 ? 'connected' : this.answering.size === 0 ? 'disconnected' : 'reconnecting';
    if (now === this.current) return;
    this.current = now;
    for (const listener of [...this.listeners]) listener(now);
  }
}
