import { decodeHARuntimeInfo, GetMinOffset, type HARuntimeInfo } from '../../protocol/index.js';
import { HaFollower } from '../../replication/index.js';
import type { SlaveLink } from './assignment.js';
import { MasterLookupLoop } from './master-lookup-loop.js';
import { callsTo } from './replica-calls.js';
import { RoleFile } from './role-file.js';
import type { RoleParts } from './role-parts.js';
import type { Role, Stage } from './role.js';
import { TableCopyLoop } from './sync/table-copy-loop.js';

/** A slave: finds its master and copies its log and tables. It writes no message itself. */
export class SlaveRole implements Role {
  readonly haPort = undefined;
  private link: SlaveLink | undefined;
  private readonly lookup: MasterLookupLoop;
  private readonly copies: TableCopyLoop;

  constructor(private readonly parts: RoleParts) {
    const isConnected = () => this.link?.status.isConnected === true;
    this.copies = new TableCopyLoop(parts, isConnected);
    this.lookup = new MasterLookupLoop(parts, {
      isConnected,
      onMaster: (address) => this.copies.follow(address),
      onHaAddress: (address) => this.link?.follow(address),
    });
  }

  stages(): readonly Stage[] {
    const { delays } = this.parts;
    return [
      { name: 'delayed messages', start: () => delays.open(), stop: () => delays.stop() },
      { name: 'metadata replication', start: () => this.copies.start(), stop: () => this.copies.stop() },
      { name: 'replication', start: () => this.startLink(), stop: () => this.link?.stop() },
      { name: 'master lookup', start: () => this.lookup.start(), stop: () => this.lookup.stop() },
    ];
  }

  async masterStartOf({ topic, queueId }: { readonly topic: string; readonly queueId: number }, signal: AbortSignal): Promise<number> {
    const { masterAddress } = this.lookup;
    if (masterAddress === undefined) return 0;
    const answer = await callsTo(masterAddress, this.parts, signal)(GetMinOffset, { topic, queueId }).catch(() => undefined);
    return answer?.header.offset ?? 0;
  }

  findMaster(): void {
    this.lookup.refresh();
  }

  follow(masterAddress: string | undefined): void {
    this.lookup.assign(masterAddress);
  }

  status(): ReturnType<Role['status']> {
    const { isConnected = false, masterOffset = 0, problem } = this.link?.status ?? {};
    const lagBytes = Math.max(0, Math.max(masterOffset, this.copies.masterEnd) - this.parts.store.maxPhysicalOffset);
    const firstProblem = isConnected ? this.copies.problem : (this.lookup.problem ?? problem);
    return { role: 'slave', lagBytes, master: { address: this.lookup.masterAddress, isConnected, problem: firstProblem } };
  }

  runtimeInfo(): HARuntimeInfo {
    return this.link?.runtimeInfo() ?? decodeHARuntimeInfo('{}');
  }

  private async startLink(): Promise<void> {
    const { parts } = this;
    const roleFile = new RoleFile(parts);
    roleFile.load();
    await roleFile.save('slave');
    this.link = parts.assignment?.slaveLink(parts, this.copies) ?? new HaFollower({ ...parts, tableGate: this.copies });
  }
}
