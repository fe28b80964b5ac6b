import { uptime } from 'node:os';
import type { Clock, FileSystem } from '../../runtime/index.js';
import { replaceFile } from './replace-file.js';

const MINUTE_MS = 60_000;

/** Without Linux the minute of the boot stands in. A changed clock then looks like a reboot, which is the safe mistake. */
export function systemBootId(files: FileSystem, clock: Clock): string {
  const ofLinux = files.readFileSync('/proc/sys/kernel/random/boot_id')?.toString().trim();
  return ofLinux ?? String(Math.round((clock.now() - uptime() * 1000) / MINUTE_MS));
}

/**
 * Tells a power cut from the death of a process. With ASYNC_FLUSH a replica reports bytes that only the page cache has. As long as it
 * may have such bytes, the file `replicaBootId` names the boot of the machine. Under another boot they are lost.
 */
export class BootFile {
  private readonly path: string;
  private saved: string | undefined;

  constructor(
    private readonly files: FileSystem,
    private readonly root: string,
    private readonly bootId: string,
  ) {
    this.path = `${root}/replicaBootId`;
  }

  load(): void {
    this.saved = this.files.readFileSync(this.path)?.toString();
  }

  /** Whether the log may be shorter than this replica has reported. */
  get mayHaveLostBytes(): boolean {
    return this.saved !== undefined && this.saved !== this.bootId;
  }

  /** Whether the reason for `mayHaveLostBytes` is damage. */
  get isMarkedIncomplete(): boolean {
    return this.saved === '';
  }

  /** Damaged files are about to be given up. An empty file matches no boot, and needs no room on the disk. */
  markIncomplete(): void {
    this.saved = '';
    const handle = this.files.openSync(this.path, 'create');
    try {
      handle.truncateSync(0);
      handle.datasyncSync();
    } finally {
      handle.closeSync();
    }
    this.files.syncFolderSync(this.root);
  }

  /** The log is complete, as long as the machine runs. */
  async markVolatile(): Promise<void> {
    if (this.saved === this.bootId) return;
    await replaceFile(this.files, this.path, this.bootId);
    this.saved = this.bootId;
  }

  /** The log is complete on the disk. */
  async markDurable(): Promise<void> {
    if (this.saved === undefined) return;
    this.files.removeSync(this.path);
    await this.files.syncFolder(this.root);
    this.saved = undefined;
  }
}
