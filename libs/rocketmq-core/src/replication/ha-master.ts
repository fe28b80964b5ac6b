import { OperationFailed } from '../base/index.js';
import { formatIp, type HARuntimeInfo } from '../protocol/index.js';
import { systemNetwork, type ByteStream, type Endpoint, type Listener, type TlsServer } from '../remoting/index.js';
import { Cooldown } from '../runtime/index.js';
import { haPortProblem, haTlsServer, isAllowed } from './ha-guard.js';
import { SlaveLink, type SlaveLinkOptions, type SlaveState } from './slave-link.js';

export interface HaMasterOptions extends SlaveLinkOptions {
  /** Called for each report, beginning with the request. */
  readonly onReport?: (slave: SlaveState) => void;
  /** Called for a slave that has reported. When a broker connects again, this precedes its first new report. */
  readonly onDisconnect?: (slave: SlaveState) => void;
}

const CONNECTIONS_MAX = 64;
/** Refused peers keep trying, so at most one refusal is logged in this time. */
const REFUSAL_LOG_PAUSE_MS = 10_000;
const STOPPED = 'the broker is no longer the master';

/** The HA port of a master. It confirms the records of a classic SYNC_MASTER; in controller mode its owner does. */
export class HaMaster {
  private readonly links = new Set<SlaveLink>();
  /** The open links that have made their request. */
  private fed: readonly SlaveLink[] = [];
  private readonly tls: TlsServer | undefined;
  private readonly refusalWarnings: Cooldown;
  private listener: Listener | undefined;
  private isStopped = false;
  private wakeDrain: (() => void) | undefined;

  /** @throws OperationFailed `refused` or `io` when a certificate cannot be used */
  constructor(private readonly options: HaMasterOptions) {
    this.tls = haTlsServer(options);
    this.refusalWarnings = new Cooldown(options.clock, REFUSAL_LOG_PAUSE_MS);
  }

  get slaves(): readonly SlaveState[] {
    return this.fed;
  }

  /** Unlike `slaves`, it counts those that have not made their request yet. */
  get hasConnections(): boolean {
    return this.links.size > 0;
  }

  /** The store must be open. @throws OperationFailed `refused` for a public port without a guard, `io` when it cannot be bound */
  async start(port: number): Promise<Endpoint> {
    const { config, clock, logger, network = systemNetwork } = this.options;
    const problem = haPortProblem(config);
    if (problem !== undefined) throw new OperationFailed('refused', problem);
    const host = config.bindAddress;
    const onError = (error: Error) => logger.log('error', "the HA port's listening socket failed", { host, port, error: error.message });
    this.confirmClassic();
    const options = { onError, clock, tls: this.tls, portSetting: 'haListenPort' };
    this.listener = await network.listen({ host, port }, { ...options, onStream: (stream) => this.accept(stream) });
    this.tls?.start();
    return { host, port: this.listener.port };
  }

  /** Resolves when each slave has the whole log or has lost its connection, at the latest with `stop`. For one caller. */
  async drain(): Promise<void> {
    const { fed: slaves } = this;
    const isBehind = ({ missingSize }: SlaveLink) => missingSize > 0;
    while (this.fed.some(isBehind)) await new Promise<void>((resolve) => (this.wakeDrain = resolve));
    for (const { address: peer, missingSize: bytes } of slaves.filter(isBehind))
      this.options.logger.log('warn', 'the master is stopping before any slave has replicated its entire commit log', { peer, bytes });
  }

  /** Applies to the current connections for as long as they last. */
  sendEagerly(): void {
    for (const link of this.links) link.isEager = true;
  }

  /** Tells the slaves the confirm offset now, instead of with the next records. */
  sendConfirmOffset(): void {
    for (const link of this.fed) link.heartbeat();
  }

  /** Closes the port and its connections. Appends that wait for slaves are refused. Idempotent. */
  async stop(): Promise<void> {
    const { listener } = this;
    this.listener = undefined;
    this.isStopped = true;
    this.options.store.resign(STOPPED);
    for (const link of this.links) link.close(STOPPED);
    await Promise.all([listener?.close(), this.tls?.stop(), ...[...this.links].map((link) => link.ended)]);
  }

  /** @param isInSync default: whether the slave lags by less than `haMaxGapNotInSync` */
  runtimeInfo(isInSync = (slave: SlaveState) => this.isNear(slave)): HARuntimeInfo {
    const end = this.options.store.maxPhysicalOffset;
    const haConnectionInfo = this.fed.map((link) => ({
      addr: link.address,
      diff: end - link.ackOffset,
      inSync: isInSync(link),
      slaveAckOffset: link.ackOffset,
      transferFromWhere: link.sentOffset,
      transferredByteInSecond: link.rate.inLastSecond,
    }));
    return {
      master: true,
      masterCommitLogMaxOffset: end,
      inSyncSlaveNums: haConnectionInfo.filter(({ inSync }) => inSync).length,
      haConnectionInfo,
      haClientRuntimeInfo: { lastReadTimestamp: 0, lastWriteTimestamp: 0, masterFlushOffset: 0, maxOffset: 0, transferredByteInSecond: 0 },
    };
  }

  private accept(stream: ByteStream): void {
    const refusal = this.refusalOf(stream);
    if (refusal !== undefined) {
      this.logRefusal(formatIp(stream.remote.ip), refusal);
      return stream.destroy();
    }
    const link = new SlaveLink(stream, this.options, {
      reported: (one) => this.reported(one),
      closed: (one, why) => this.closed(one, why),
    });
    this.links.add(link);
    void link.ended.then(() => this.links.delete(link));
  }

  private refusalOf({ remote }: ByteStream): string | undefined {
    if (this.isStopped) return STOPPED;
    if (!isAllowed(remote.ip, this.options.config)) return 'the address is not in haAllowedAddresses';
    return this.links.size < CONNECTIONS_MAX ? undefined : `the limit of ${CONNECTIONS_MAX} connections has been reached`;
  }

  private logRefusal(peer: string, reason: string): void {
    if (this.isStopped || !this.refusalWarnings.tryStart()) return;
    this.options.logger.log('warn', 'a connection to the HA port closed without transferring data', { peer, reason });
  }

  private reported(link: SlaveLink): void {
    if (link.reportCount === 1) this.admit(link);
    this.confirmClassic();
    this.options.onReport?.(link);
    this.wakeDrain?.();
  }

  private admit(link: SlaveLink): void {
    const { brokerId, address, sentOffset } = link;
    if (this.options.epochs !== undefined) this.fed.find((other) => other.brokerId === brokerId)?.close('the slave has reconnected');
    this.setFed([...this.fed, link]);
    this.options.logger.log('info', 'a slave has connected', { peer: address, brokerId, from: sentOffset });
  }

  private closed(link: SlaveLink, reason: string): void {
    if (!this.fed.includes(link)) return this.logRefusal(link.address, reason);
    this.setFed(this.fed.filter((other) => other !== link));
    this.wakeDrain?.();
    if (this.isStopped) return;
    this.options.logger.log('warn', 'a slave has disconnected', { peer: link.address, brokerId: link.brokerId, reason });
    this.confirmClassic();
    this.options.onDisconnect?.(link);
  }

  // Without slaves the store has no listener, so appends cost what they cost without replication.
  private setFed(links: readonly SlaveLink[]): void {
    this.fed = links;
    this.options.store.watchLog(links.length === 0 ? undefined : () => links.forEach((link) => link.logMoved()));
  }

  private isNear({ ackOffset }: SlaveState): boolean {
    const { store, config } = this.options;
    return store.maxPhysicalOffset - ackOffset < config.haMaxGapNotInSync;
  }

  private confirmClassic(): void {
    const { store, config } = this.options;
    if (store.role !== 'sync-master') return;
    const needed = config.inSyncReplicas - 1;
    // A request confirms nothing: without epochs it does not show that the bytes of the slave are those of this master.
    const ends = this.fed.filter((link) => this.isNear(link)).map((link) => (link.reportCount > 1 ? link.ackOffset : 0));
    const end = needed > 0 ? ends.sort((a, b) => b - a)[needed - 1] : Infinity;
    if (end !== undefined) return store.confirm(end);
    const demand = `the higher of inSyncReplicas and minInSyncReplicas requires ${needed} in addition to the master`;
    store.confirm(0, `too few slaves are in sync (${ends.length}): ${demand}`);
  }
}
