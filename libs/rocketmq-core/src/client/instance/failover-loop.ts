import { messageOf } from '../../base/index.js';
import { AUTO_CREATE_TOPIC, type TopicRouteData } from '../../protocol/index.js';
import { type Clock, type Logger, Loop, type Timer } from '../../runtime/index.js';
import type { RouteTable } from './route-table.js';

export interface FailoverLoopParts {
  readonly table: RouteTable;
  readonly fetchRoute: (topic: string) => Promise<TopicRouteData | undefined>;
  /** Lets the next lookups go to another name server. */
  readonly switchNameServer: () => void;
  /** Ends the calls that wait for an address. */
  readonly disconnect: (address: string) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Time between two lookups of a replica set, ms. A frozen master fails no held pull, so consumers learn of its successor only this way. */
const PERIOD_MS = 2000;
/** The same while its master is in doubt. */
const QUICK_MS = 200;
/** The same for `HANDOVER_MS` after a master has announced its successor, which needs no timeout to be elected. */
const HANDOVER_PERIOD_MS = 40;
const HANDOVER_MS = 1000;
/** A replaced master has this long to refuse the open calls, so that they can be repeated. A frozen one never answers. */
const LAST_ANSWERS_MS = 250;
/** How long a set counts as failing over after its master was lost or replaced. Apache's controllers need 10 s to give a master up. */
const FAILOVER_MS = 15_000;
/** A name server that names no working master for this long may be cut off from the brokers. */
const SWITCH_MS = 1400;
/** A new master may wait this long for its second replica. The name server that named it stays, because the next may name the old one. */
const SETTLE_MS = 4000;
/** Topics to try for the addresses of one broker: some may have been deleted. */
const TOPICS_MAX = 3;

/** Follows the masters of replica sets between two refreshes of the routes. It changes addresses only, never the queues of a topic. */
export class FailoverLoop {
  private readonly loop: Loop;
  /** Broker names whose master has failed a call since the last round began. */
  private readonly suspects = new Set<string>();
  /** By broker name: when the master was lost or replaced, monotonic. */
  private readonly failovers = new Map<string, number>();
  private nextRound: PromiseWithResolvers<void> | undefined;
  private soon: Timer | undefined;
  private doubt: { switchMs: number; lastMs: number } = { switchMs: 0, lastMs: -Infinity };
  private handoverMs = -Infinity;
  private readonly disconnections = new Set<Timer>();
  private singlesAskedMs = -Infinity;
  private state: 'created' | 'running' | 'stopped' = 'created';

  constructor(private readonly parts: FailoverLoopParts) {
    const { table, clock, logger } = parts;
    this.loop = new Loop({ name: 'master lookup', clock, logger, periodMs: PERIOD_MS, run: () => this.round() });
    table.onMasterChange(({ brokerName, before, after }) => {
      if (before !== undefined && after !== undefined) this.disconnectSoon(brokerName, before);
      this.failovers.set(brokerName, clock.monotonic());
      this.doubt.switchMs = clock.monotonic() + (after === undefined ? SWITCH_MS : SETTLE_MS);
    });
  }

  start(): void {
    this.state = 'running';
    this.loop.start();
  }

  async stop(): Promise<void> {
    this.state = 'stopped';
    this.soon?.cancel();
    for (const timer of this.disconnections) timer.cancel();
    this.nextRound?.resolve();
    await this.loop.stop();
  }

  /** Whether the set has just lost or replaced its master, so that it will probably take sends again soon. */
  isFailingOver(brokerName: string): boolean {
    const { table, clock } = this.parts;
    const ageMs = clock.monotonic() - (this.failovers.get(brokerName) ?? -Infinity);
    return this.state === 'running' && ageMs < FAILOVER_MS && table.isReplicated(brokerName);
  }

  /** The connection to this address is lost. */
  lost(address: string): void {
    const { table, clock } = this.parts;
    for (const brokerName of table.brokerNames.filter((name) => table.masterAddress(name) === address)) {
      this.failovers.set(brokerName, clock.monotonic());
      this.suspect(brokerName);
    }
  }

  /** The master has refused a call because it stops. */
  handsOver(brokerName: string): void {
    this.handoverMs = this.parts.clock.monotonic();
    this.failovers.set(brokerName, this.handoverMs);
  }

  /** The master has failed a call. @param isUnreachable stands in for `lost` in a client that has started after the loss */
  suspect(brokerName: string, isUnreachable = false): void {
    if (isUnreachable && !this.failovers.has(brokerName)) this.failovers.set(brokerName, this.parts.clock.monotonic());
    this.suspects.add(brokerName);
    this.hurry();
  }

  /** Resolves after the next lookup with `isFailingOver`; at once for a broker without replicas. */
  async awaitsMaster(brokerName: string): Promise<boolean> {
    if (this.state !== 'running' || !this.parts.table.isReplicated(brokerName)) return false;
    this.suspect(brokerName);
    await (this.nextRound ??= Promise.withResolvers()).promise;
    return this.isFailingOver(brokerName);
  }

  private disconnectSoon(brokerName: string, address: string): void {
    const { table, disconnect, clock } = this.parts;
    if (this.state === 'stopped') return;
    const timer = clock.after(LAST_ANSWERS_MS, () => {
      this.disconnections.delete(timer);
      if (table.masterAddress(brokerName) !== address) disconnect(address);
    });
    this.disconnections.add(timer);
  }

  private hurry(): void {
    if (this.state !== 'running') return;
    const { clock } = this.parts;
    this.soon ??= clock.after(clock.monotonic() - this.handoverMs < HANDOVER_MS ? HANDOVER_PERIOD_MS : QUICK_MS, () => {
      this.soon = undefined;
      this.loop.kick();
    });
  }

  private async round(): Promise<void> {
    const { table, logger } = this.parts;
    const { nextRound } = this;
    this.nextRound = undefined;
    const names = this.dueNames();
    try {
      // A lookup takes all the names that it has found out of the set.
      for (const name of names) await this.lookUp(name, names);
    } catch (error) {
      logger.log('debug', 'failed to look up a master', { error: messageOf(error) });
    }
    nextRound?.resolve();
    if (table.brokerNames.some((name) => this.isFailingOver(name) && !table.hasLiveMaster(name))) this.hurry();
  }

  private dueNames(): Set<string> {
    const { table, clock } = this.parts;
    const nowMs = clock.monotonic();
    const sets = table.brokerNames.filter((name) => table.isReplicated(name));
    if (sets.some((name) => this.suspects.has(name) || !table.hasLiveMaster(name))) this.noteDoubt(nowMs);
    // A single broker may have got replicas since its route was read.
    const singles = nowMs - this.singlesAskedMs < PERIOD_MS ? [] : [...this.suspects].filter((name) => !table.isReplicated(name));
    if (singles.length > 0) this.singlesAskedMs = nowMs;
    this.suspects.clear();
    return new Set([...sets, ...singles]);
  }

  private noteDoubt(nowMs: number): void {
    const { doubt } = this;
    if (nowMs - doubt.lastMs > FAILOVER_MS) doubt.switchMs = Math.max(doubt.switchMs, nowMs + SWITCH_MS);
    doubt.lastMs = nowMs;
    if (nowMs < doubt.switchMs) return;
    doubt.switchMs = nowMs + SWITCH_MS;
    this.parts.switchNameServer();
  }

  private async lookUp(brokerName: string, wanted: Set<string>): Promise<void> {
    const { table, fetchRoute } = this.parts;
    for (const topic of table.topicsAt(brokerName).slice(-TOPICS_MAX)) {
      const route = await fetchRoute(table.isAssumed(topic) ? AUTO_CREATE_TOPIC : topic);
      for (const broker of route?.brokerDatas ?? []) if (wanted.delete(broker.brokerName)) table.setAddresses(broker);
      if (!wanted.has(brokerName)) return;
    }
  }
}
