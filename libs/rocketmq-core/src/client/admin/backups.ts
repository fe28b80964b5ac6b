import { isOperationFailed, OperationFailed } from '../../base/index.js';
import { BackupManifest, BeginBackup, EndBackup, ReadBackup, ResponseCode } from '../../protocol/index.js';
import { sleep } from '../../runtime/index.js';
import { isCallRefused } from '../errors.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import { unlessRefusedWith } from './cluster-result.js';

/** A slave first catches up with its master, and old messages come from a disk that is busy with new ones. */
const TIMEOUT_MS = 30_000;
const ATTEMPTS_MAX = 5;
const RETRY_PAUSE_MS = 1000;

const mayPass = (error: unknown): boolean =>
  isCallRefused(error) ? error.responseCode === ResponseCode.SYSTEM_BUSY : isOperationFailed(error) && error.retriable;

/** Shortly after a failover, a client closes its connection to the former master, which may be serving a backup as a slave by then. */
const isInterrupted = (error: unknown): boolean => isOperationFailed(error) && error.reason === 'connection' && error.sent;

/** Reads a snapshot of one broker, for `takeBackup` of `rocketmq-core/broker`. Every method throws CallRefused and OperationFailed. */
export class BackupSource {
  constructor(
    private readonly call: AdminCall,
    private readonly address: string,
  ) {}

  async begin({ allowStale = false, ...limits }: AdminCallLimits & { readonly allowStale?: boolean } = {}): Promise<BackupManifest> {
    const ask = () => this.call.broker(this.address, BeginBackup, { allowStale }, { timeoutMs: TIMEOUT_MS, ...limits });
    const answer = await unlessRefusedWith(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, this.withRetries(ask, isInterrupted, limits));
    if (answer !== undefined) return BackupManifest.decode(answer.body);
    throw new OperationFailed('refused', `${this.address} does not support backups, because it is not a nest-rocketmq broker`);
  }

  /** The next bytes of a table, or without `table` of the log. */
  async read(
    place: { readonly backupId: string; readonly table?: string; readonly position: number },
    limits: AdminCallLimits = {},
  ): Promise<Buffer> {
    const ask = () => this.call.broker(this.address, ReadBackup, place, { timeoutMs: TIMEOUT_MS, ...limits });
    return (await this.withRetries(ask, mayPass, limits)).body ?? Buffer.alloc(0);
  }

  async end(backupId: string): Promise<void> {
    await this.call.broker(this.address, EndBackup, { backupId });
  }

  private async withRetries<T>(ask: () => Promise<T>, isRetriable: (error: unknown) => boolean, { signal }: AdminCallLimits): Promise<T> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await ask();
      } catch (error) {
        if (attempt === ATTEMPTS_MAX || !isRetriable(error)) throw error;
      }
      await sleep(this.call.clock, RETRY_PAUSE_MS, signal);
    }
  }
}

/** Gives access to the snapshots of brokers. With authentication, only a super user may read them. */
export class BackupAdmin {
  constructor(private readonly call: AdminCall) {}

  /** @param address of a master or a slave */
  source(address: string): BackupSource {
    return new BackupSource(this.call, address);
  }
}
