import { isOperationFailed, messageOf } from '../../base/index.js';
import { decodeHARuntimeInfo, ExchangeBrokerHaInfo, GetAllConsumerOffset, MASTER_ID, type HARuntimeInfo } from '../../protocol/index.js';
import { HaMaster } from '../../replication/index.js';
import type { Timer } from '../../runtime/index.js';
import { closedHaPortReason, haPortOf } from '../config/ha-port.js';
import { reconcileAll } from '../readers/owed-scan.js';
import { parseOffsets } from '../tables/table-files.js';
import type { LockCopies, MasterLink } from './assignment.js';
import { fitTablesToLog, mergeOffsets } from './promotion.js';
import { callsTo, membersOf, type Call } from './replica-calls.js';
import { RoleFile } from './role-file.js';
import type { RoleParts } from './role-parts.js';
import type { Role, Stage, TableChange } from './role.js';
import { refuseStoreOfSet } from './store-of-set.js';

/** At a stop, slaves have this long for the rest of the log, with the last messages that the broker writes itself. */
const LAST_WRITES_MS = 1000;

/** A master: sends its log to slaves, delivers delayed messages and checks transactions. */
export class MasterRole implements Role {
  haPort: number | undefined;
  isPromoted = false;
  private link: MasterLink | undefined;
  private linkStopped: Promise<void> | undefined;
  private lastWrites: Timer | undefined;
  private announcing: Promise<void> | undefined;
  private savingRole: Promise<void> | undefined;
  private lastSlaveEnd = 0;
  private readonly roleFile: RoleFile;
  private readonly stopping = new AbortController();

  constructor(private readonly parts: RoleParts) {
    this.roleFile = new RoleFile(parts);
  }

  get isCutOff(): boolean {
    return this.link?.isCutOff === true;
  }

  get changeRefusal(): string | undefined {
    if (!this.awaitsSlaves) return undefined;
    return this.isCutOff ? 'this master cannot reach any of its in-sync slaves' : this.parts.store.replicaProblem;
  }

  async confirmChange({ tables, deletedTopic }: TableChange): Promise<string | undefined> {
    if (!this.awaitsSlaves) return undefined;
    const { store, config } = this.parts;
    const outcome = await store.appendMarker(tables, deletedTopic);
    if (outcome.kind === 'ok') return undefined;
    if ('reason' in outcome) return outcome.reason;
    return outcome.kind === 'flush-disk-timeout'
      ? 'the flush to disk timed out'
      : `the slaves did not respond within slaveTimeout=${config.slaveTimeout} ms`;
  }

  /** Until its first slave connects, a master takes changes like a single broker, so that a new set can be prepared. */
  private get awaitsSlaves(): boolean {
    const { role } = this.parts.store;
    return role === 'elected-master' ? this.link?.awaitsFirstSlave !== true : role === 'sync-master' && this.roleFile.role !== undefined;
  }

  get lockCopies(): LockCopies | undefined {
    return this.link?.lockCopies;
  }

  stages(): readonly Stage[] {
    const { delays, transactions, pop, revive, logger } = this.parts;
    // A broker with a full disk must still start, so that its messages can be consumed.
    const logUnsaved = (error: unknown) =>
      logger.log('error', 'failed to save the corrected read offsets for delayed messages, transactions and POP checkpoints', {
        error: messageOf(error),
      });
    return [
      { name: 'replica set metadata', start: () => this.takeOverTables(), stop: () => this.endCalls() },
      { name: 'replication', start: () => this.startLink(), stop: () => this.drainAndStopLink() },
      { name: 'delayed messages', start: () => delays.open(), stop: () => delays.stop() },
      { name: 'disabled timer', start: () => delays.refuseStrandedTimers(), stop: () => undefined },
      { name: 'positions', start: () => reconcileAll(this.parts.readers).catch(logUnsaved), stop: () => undefined },
      { name: 'delayed delivery', start: () => delays.start(), stop: () => undefined },
      { name: 'transactions', start: () => transactions.start(), stop: () => transactions.stop() },
      { name: 'leases', start: () => pop.start(), stop: () => pop.stop() },
      { name: 'Apache POP checkpoints', start: () => revive.start(), stop: () => revive.stop() },
      { name: 'final writes', start: () => undefined, stop: (leftMs) => this.stopLinkWithin(Math.min(leftMs, LAST_WRITES_MS)) },
    ];
  }

  /** Without the announcement, an Apache slave would find this master only with its next registration. */
  registered(): void {
    if (this.isPromoted) this.savingRole ??= this.roleFile.save('master');
    if (!this.isInSet || this.haPort === undefined) return;
    const { address: masterAddress, haAddress: masterHaAddress } = this.parts.identity();
    const header = { masterAddress, masterHaAddress, masterFlushOffset: 0 };
    this.announcing = this.withSlaves('failed to announce this master to its slaves', (call) => call(ExchangeBrokerHaInfo, header));
  }

  expectSuccessor(): void {
    this.link?.sendEagerly?.();
  }

  status(): ReturnType<Role['status']> {
    if (!this.isInSet) return undefined;
    const { haConnectionInfo } = this.runtimeInfo();
    const slaves = haConnectionInfo.map(({ addr = '', diff, inSync }) => ({ address: addr, lagBytes: diff, isInSync: inSync }));
    return { role: 'master', lagBytes: Math.max(0, ...slaves.map(({ lagBytes }) => lagBytes)), slaves };
  }

  slaveLogEnd(): number | undefined {
    if (!this.isInSet || this.awaitsSlaves || this.parts.assignment !== undefined) return undefined;
    const ends = this.runtimeInfo().haConnectionInfo.map(({ slaveAckOffset }) => slaveAckOffset);
    // A slave goes on copying the tables while its connection for the log is down.
    if (ends.length > 0) this.lastSlaveEnd = Math.min(...ends);
    return this.lastSlaveEnd;
  }

  runtimeInfo(): HARuntimeInfo {
    const masterCommitLogMaxOffset = this.parts.store.maxPhysicalOffset;
    return this.link?.runtimeInfo() ?? { ...decodeHARuntimeInfo('{}'), master: true, masterCommitLogMaxOffset };
  }

  get isInSet(): boolean {
    return this.roleFile.role !== undefined || this.parts.config.brokerRole === 'SYNC_MASTER';
  }

  private async takeOverTables(): Promise<void> {
    const { parts, roleFile } = this;
    if (parts.assignment === undefined) refuseStoreOfSet(parts.root, parts);
    roleFile.load();
    if (roleFile.role === undefined) return;
    if (roleFile.role === 'slave') await fitTablesToLog(parts);
    this.isPromoted = roleFile.role === 'slave' && parts.assignment === undefined;
    // A promotion is complete once the broker has the name, so that one that waits for it may be restarted.
    if (!this.isPromoted) await roleFile.save('master');
    // After an election a frozen broker is still registered, and waiting for it would prolong the fail-over.
    if (parts.assignment !== undefined) return;
    // Before the server opens: from then on slaves replace their offsets by those of this broker.
    await this.withSlaves('failed to read the consumer offsets from the slaves, so some messages may be redelivered', async (call) =>
      mergeOffsets(parts, parseOffsets((await call(GetAllConsumerOffset, {})).body)),
    );
  }

  /** Never rejects. @param failure logged for a name server or a slave that does not answer */
  private async withSlaves(failure: string, work: (call: Call) => Promise<unknown>): Promise<void> {
    const { signal } = this.stopping;
    const warn = (error: unknown) => {
      if (!signal.aborted) this.parts.logger.log('warn', failure, { error: messageOf(error) });
    };
    const members = await membersOf(this.parts, signal).catch(warn);
    const slaves = [...(members ?? [])].filter(([brokerId]) => brokerId !== MASTER_ID);
    await Promise.all(slaves.map(([, address]) => work(callsTo(address, this.parts, signal)).catch(warn)));
  }

  private async endCalls(): Promise<void> {
    this.stopping.abort();
    await Promise.all([this.announcing, this.savingRole]);
  }

  /** An ASYNC_MASTER is also the role of a single broker, so it starts without the port when it cannot have it. */
  private async startLink(): Promise<void> {
    const { config, assignment, logger } = this.parts;
    const reason = closedHaPortReason(config);
    if (reason !== undefined) return logger.log(this.isInSet ? 'warn' : 'info', 'slaves cannot connect to this broker', { reason });
    const onReport = () => void (this.savingRole ??= this.roleFile.save('master'));
    this.link = assignment?.masterLink(this.parts) ?? new HaMaster({ ...this.parts, onReport });
    try {
      this.haPort = (await this.link.start(haPortOf(config))).port;
    } catch (error) {
      await this.stopLink();
      if (config.brokerRole !== 'ASYNC_MASTER' || !isOperationFailed(error) || error.reason !== 'io') throw error;
      logger.log('warn', 'slaves cannot connect to this broker: set haListenPort to a free port', { reason: error.message });
    }
  }

  private stopLinkWithin(waitMs: number): void {
    // The stage of the link reports a failure of this stop.
    this.lastWrites = this.parts.clock.after(waitMs, () => void this.stopLink().catch(() => undefined));
  }

  private async drainAndStopLink(): Promise<void> {
    // After a failed start no timer would end the wait.
    if (this.lastWrites !== undefined) await this.link?.drain?.();
    await this.stopLink();
  }

  private async stopLink(): Promise<void> {
    this.lastWrites?.cancel();
    await (this.linkStopped ??= this.link?.stop());
  }
}
