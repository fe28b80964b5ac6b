import { isOperationFailed, messageOf, MIB, RequestRejected } from '../../base/index.js';
import { ResponseCode, type BackupManifest } from '../../protocol/index.js';
import { countdown, sleep, type Timer } from '../../runtime/index.js';
import { isMaster } from '../config/broker-config.js';
import { masterLogEnd } from '../roles/sync/progress-copy.js';
import { callsTo } from '../roles/replica-calls.js';
import type { RoleParts } from '../roles/role-parts.js';
import type { Role } from '../roles/role.js';
import { takeSnapshot, type Snapshot, type SnapshotParts } from './snapshot.js';

interface RunningBackupsParts extends SnapshotParts, Pick<RoleParts, 'client'> {
  readonly role: Role;
}

/** Each one keeps the text of all tables in memory. */
const BACKUPS_MAX = 8;
/** A reader that was killed holds up retention for this long. */
const IDLE_MS = 300_000;
const CATCH_UP_MS = 10_000;
const CATCH_UP_PAUSE_MS = 20;
const READ_SIZE = MIB;

const unavailable = (remark: string) => new RequestRejected(ResponseCode.SERVICE_NOT_AVAILABLE, remark);

/** The snapshots that administrators are reading. They belong to no connection, so a reader can connect again and go on. */
export class RunningBackups {
  private readonly running = new Map<string, { readonly snapshot: Snapshot; readonly expiry: Timer }>();
  private readonly stopping = new AbortController();

  constructor(private readonly parts: RunningBackupsParts) {}

  /** @param secret see `takeSnapshot` @throws RequestRejected, OperationFailed */
  async begin(secret: string | undefined, allowStale: boolean): Promise<BackupManifest> {
    const { transactions } = this.parts;
    const problem = allowStale ? undefined : await this.catchUp().catch(messageOf);
    if (problem !== undefined)
      throw unavailable(
        `this replica may be missing acknowledged messages (${problem}): back up another replica, or set allowStale to proceed anyway`,
      );
    // Spares the restored broker the checks of ended transactions. A broker that cannot write must still give a backup.
    await transactions.ops.flush().catch(() => undefined);
    this.checkRoom();
    const snapshot = await takeSnapshot(this.parts, secret);
    try {
      this.checkRoom();
    } catch (error) {
      snapshot.log.release();
      throw error;
    }
    this.keep(snapshot);
    return snapshot.manifest;
  }

  /** @param table undefined for the log, in which `position` is a physical offset @throws RequestRejected */
  async read(backupId: string, table: string | undefined, position: number): Promise<Buffer> {
    const snapshot = this.running.get(backupId)?.snapshot;
    if (snapshot === undefined)
      throw unavailable('the backup has expired, or the broker has restarted or changed its role: start a new backup');
    this.keep(snapshot);
    const { log, tables } = snapshot;
    const bytes = table === undefined ? undefined : (tables.get(table) ?? Buffer.alloc(0));
    const { start, end } = bytes === undefined ? log : { start: 0, end: bytes.length };
    if (position < start || position >= end)
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `position ${position} is outside the range of the backup`);
    try {
      return bytes?.subarray(position, position + READ_SIZE) ?? (await log.read(position, READ_SIZE));
    } catch (error) {
      throw isOperationFailed(error) ? unavailable(error.message) : error;
    }
  }

  end(backupId: string): void {
    const backup = this.running.get(backupId);
    backup?.expiry.cancel();
    backup?.snapshot.log.release();
    this.running.delete(backupId);
  }

  stop(): void {
    this.stopping.abort();
    for (const backupId of this.running.keys()) this.end(backupId);
  }

  private checkRoom(): void {
    if (this.stopping.signal.aborted) throw unavailable('the broker is shutting down');
    if (this.running.size >= BACKUPS_MAX) throw unavailable(`${BACKUPS_MAX} backups of this broker are already running`);
  }

  private keep(snapshot: Snapshot): void {
    const { backupId } = snapshot.manifest;
    this.running.get(backupId)?.expiry.cancel();
    this.running.set(backupId, { snapshot, expiry: this.parts.clock.after(IDLE_MS, () => this.end(backupId)) });
  }

  /** Waits until the log has all that the master has now. @returns why it has not */
  private async catchUp(): Promise<string | undefined> {
    const { config, role, store, clock } = this.parts;
    const { signal } = this.stopping;
    if (isMaster(config)) return role.isCutOff === true ? 'another master may have been elected' : undefined;
    const master = role.status()?.master;
    if (master?.address === undefined || !master.isConnected) return 'this slave is not connected to a master';
    const end = await masterLogEnd(callsTo(master.address, this.parts, signal));
    const leftMs = countdown(clock, CATCH_UP_MS);
    while (store.maxPhysicalOffset < end) {
      if (leftMs() <= 0) return `this slave is ${end - store.maxPhysicalOffset} bytes behind its master`;
      await sleep(clock, CATCH_UP_PAUSE_MS, signal);
    }
    return undefined;
  }
}
