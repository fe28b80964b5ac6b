import { hash } from 'node:crypto';
import { sep } from 'node:path';
import { OperationFailed } from '../src/base/index.js';
import { refused } from '../src/runtime/files/refused.js';
import type { FileHandle, FileStatus, FileSystem, Random } from '../src/runtime/index.js';
import { diskRules, type DiskRules } from './disk-rules.js';
import { FileContent } from './file-content.js';
import { isData, survivorsOf } from './unsynced-operations.js';
import type { CrashPolicy, DataOperation, Inode, NameOperation, Node, Pending } from './unsynced-operations.js';

export { crashPolicies, type CrashPolicy } from './unsynced-operations.js';

/** An operation of a file system. Reads are not counted. */
export interface DiskOperation {
  /** Counts from 0. */
  readonly index: number;
  readonly kind: 'create' | 'write' | 'truncate' | 'sync' | 'rename' | 'remove' | 'make-folder' | 'remove-folder' | 'sync-folder';
  readonly path: string;
}

const SHORT = 'SHORT';
const parentOf = (path: string) => path.slice(0, path.lastIndexOf('/')) || '/';

/**
 * A disk in memory that records which operations were synced, so that a test can cut the power after any operation. Syncs and background writes take
 * effect in a later turn of the event loop.
 */
export class MemoryFileSystem implements FileSystem {
  /** Called before each operation. An error code such as `EIO` or `ENOSPC` makes it fail; `SHORT` makes a write fail with ENOSPC in the middle. */
  fault: ((operation: DiskOperation) => string | undefined) | undefined;
  /** Called before an existing file or folder is opened. An error code such as `EMFILE` makes this fail. */
  openFault: ((path: string) => string | undefined) | undefined;
  /** Called before each read of an open file. An error code such as `EIO` makes it fail. */
  readFault: ((path: string) => string | undefined) | undefined;
  /** Each background operation waits for this first. Default: a turn of the event loop. */
  latency = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
  space = { total: 1024 ** 4, free: 1024 ** 4 };
  private names = new Map<string, Node>([['/', 'folder']]);
  private durableNames = new Map<string, Node>([['/', 'folder']]);
  private pending: Pending[] = [];
  private count = 0;
  private halted = false;
  private syncGate: Promise<void> = Promise.resolve();
  private readonly rules: DiskRules;
  private readonly guardedHandles = new Set<MemoryFileHandle>();

  /** @param system whose rules for names and open files apply: `linux`, `macos` or `windows`. Default: ROCKETMQ_TEST_DISK, else `linux` */
  constructor(private readonly system = process.env.ROCKETMQ_TEST_DISK ?? 'linux') {
    this.rules = diskRules(system);
  }

  folderOf(path: string): string {
    return parentOf(path.replaceAll(sep, '/'));
  }

  /** Number of operations so far. */
  get operationCount(): number {
    return this.count;
  }

  /** Makes every further call fail, as after a power cut. */
  halt(): void {
    this.halted = true;
  }

  get isHalted(): boolean {
    return this.halted;
  }

  /** Further syncs do not end before the test calls the returned function. */
  holdSyncs(): () => void {
    let release!: () => void;
    this.syncGate = new Promise((resolve) => (release = resolve));
    return release;
  }

  /** Cuts the power. @returns the disk that the next start finds */
  crash(policy: CrashPolicy, random: Random): MemoryFileSystem {
    this.halt();
    return this.picture(policy, random);
  }

  /** Returns the disk as it would be after a power cut now. This disk continues to work. */
  picture(policy: CrashPolicy, random: Random): MemoryFileSystem {
    const after = new MemoryFileSystem(this.system);
    const copies = new Map<Inode, Inode>();
    const copyOf = (node: Node): Node => {
      if (node === 'folder') return node;
      let copy = copies.get(node);
      if (copy === undefined) copies.set(node, (copy = newInode((policy === 'everything' ? node.current : node.durable).clone())));
      return copy;
    };
    const names = new Map([...(policy === 'everything' ? this.names : this.durableNames)].map(([path, node]) => [path, copyOf(node)]));
    for (const operation of survivorsOf(this.pending, policy, random)) {
      if (isData(operation)) applyData((copyOf(operation.inode) as Inode).current, operation);
      else applyName(names, operation.kind === 'link' ? { ...operation, node: copyOf(operation.node) } : operation);
    }
    // A name may have survived without its folder, or without a parent of it.
    const shortestFirst = [...names].sort(([a], [b]) => a.length - b.length);
    for (const [path, node] of shortestFirst) {
      if (after.names.get(parentOf(path)) !== 'folder') continue;
      after.names.set(path, node);
      after.durableNames.set(path, node);
      if (node !== 'folder') node.durable = node.current.clone();
    }
    return after;
  }

  /** Kills the process. @returns the disk for the next one, which sees all operations; only synced ones survive a later power cut */
  restart(): MemoryFileSystem {
    this.halt();
    const after = new MemoryFileSystem(this.system);
    after.names = this.names;
    after.durableNames = this.durableNames;
    after.pending = this.pending;
    for (const node of this.names.values()) if (node !== 'folder') node.lockedBy = undefined;
    return after;
  }

  /** A digest of the names, bytes and allocated sizes of the wanted files. */
  digest(isWanted: (path: string) => boolean = () => true): string {
    const named = [...this.names].filter(([path]) => isWanted(path)).sort(([a], [b]) => (a < b ? -1 : 1));
    const names = named
      .map(([path, node]) => (node === 'folder' ? path : `${path} ${node.current.size} ${node.current.allocated}`))
      .join('\n');
    const pages = named.flatMap(([, node]) => (node === 'folder' ? [] : node.current.wholePages()));
    return hash('sha1', Buffer.concat([Buffer.from(`${names}\n\n`), ...pages]), 'base64url');
  }

  openSync(given: string, mode: 'read' | 'write' | 'create'): FileHandle {
    const path = this.resolve(given);
    let node = this.names.get(path);
    if (node === 'folder') throw failed('open', path, 'EISDIR');
    if (node === undefined) {
      if (mode !== 'create' || this.names.get(parentOf(path)) !== 'folder') throw failed('open', path, 'ENOENT');
      this.checkNewName('open', path);
      this.note('create', path);
      node = newInode(new FileContent());
      this.changeName({ kind: 'link', path, node });
    } else this.noteOpen(path);
    const { guardsOpenFiles } = this.rules;
    const handle = new MemoryFileHandle(this, path, node, !(guardsOpenFiles && mode === 'read'));
    if (guardsOpenFiles) this.guardedHandles.add(handle);
    return handle;
  }

  existsSync(given: string): boolean {
    const path = this.resolve(given);
    return this.names.has(path);
  }

  statSync(given: string): FileStatus | undefined {
    const path = this.resolve(given);
    const node = this.names.get(path);
    if (node === undefined) return undefined;
    if (node === 'folder') return { size: 0, allocated: 0, modifiedMs: 0, isDirectory: true };
    return { size: node.current.size, allocated: node.current.allocated, modifiedMs: node.modifiedMs, isDirectory: false };
  }

  listSync(given: string): string[] {
    const folder = this.resolve(given);
    const names = [...this.names.keys()].filter((path) => path !== '/' && parentOf(path) === folder);
    return names.map((path) => path.slice(path.lastIndexOf('/') + 1)).sort();
  }

  makeFolderSync(given: string): void {
    const folder = this.resolve(given);
    if (this.names.get(folder) === 'folder') return;
    if (this.names.has(folder)) throw failed('make', folder, 'EEXIST');
    this.makeFolderSync(parentOf(folder));
    this.checkNewName('make', folder);
    this.note('make-folder', folder);
    this.changeName({ kind: 'link', path: folder, node: 'folder' });
  }

  readFileSync(given: string): Buffer | undefined {
    const path = this.resolve(given);
    const node = this.names.get(path);
    if (node === 'folder') throw failed('read', path, 'EISDIR');
    if (this.rules.guardsOpenFiles && node?.lockedBy !== undefined) throw failed('read', path, 'EBUSY');
    return node?.current.read(0, node.current.size);
  }

  renameSync(source: string, target: string): void {
    const [from, to] = [this.resolve(source), this.resolve(target)];
    if (!this.names.has(from)) throw failed('rename', from, 'ENOENT');
    this.checkNewName('rename', to);
    this.note('rename', from);
    this.changeName({ kind: 'rename', path: from, to });
  }

  removeSync(given: string): void {
    const path = this.resolve(given);
    if (!this.names.has(path)) return;
    this.note('remove', path);
    this.changeName({ kind: 'unlink', path });
  }

  async remove(path: string): Promise<void> {
    await this.latency();
    this.removeSync(path);
  }

  removeFolderSync(given: string): void {
    const folder = this.resolve(given);
    const inside = [...this.names.keys()].filter((path) => path === folder || path.startsWith(`${folder}/`));
    for (const path of inside.sort().reverse()) {
      if (this.isGuarded((open) => parentOf(open) === path)) throw failed('remove', path, 'ENOTEMPTY');
      this.note('remove-folder', path);
      this.changeName({ kind: 'unlink', path });
    }
  }

  syncFolderSync(given: string): void {
    const folder = this.resolve(given);
    if (this.names.get(folder) !== 'folder') throw failed('open', folder, 'ENOENT');
    this.noteOpen(folder);
    this.note('sync-folder', folder);
    const isHere = (operation: Pending) =>
      !isData(operation) && (parentOf(operation.path) === folder || targetFolderOf(operation) === folder);
    for (const operation of this.pending) if (!isData(operation) && isHere(operation)) applyName(this.durableNames, operation);
    this.pending = this.pending.filter((operation) => !isHere(operation));
  }

  async syncFolder(folder: string): Promise<void> {
    await this.syncGate;
    await this.latency();
    this.syncFolderSync(folder);
  }

  spaceSync(): { total: number; free: number } {
    this.alive();
    return this.space;
  }

  /** For handles. @throws OperationFailed when a fault is due */
  note(kind: DiskOperation['kind'], path: string): void {
    const code = this.ask(kind, path);
    if (code !== undefined && code !== SHORT) throw failed(kind, path, code);
  }

  /** The path as the disk spells it. @throws OperationFailed after `halt` */
  private resolve(given: string): string {
    this.alive();
    const path = sep === '/' ? given : given.replaceAll(sep, '/');
    if (!this.rules.ignoresCase || this.names.has(path)) return path;
    const wanted = path.toLowerCase();
    for (const name of this.names.keys()) if (name.length === path.length && name.toLowerCase() === wanted) return name;
    const slash = path.lastIndexOf('/');
    return slash <= 0 ? path : this.resolve(path.slice(0, slash)) + path.slice(slash);
  }

  private checkNewName(action: string, path: string): void {
    if (this.rules.forbiddenName?.test(path.slice(path.lastIndexOf('/') + 1)) === true) throw failed(action, path, 'EINVAL');
    if (this.isGuarded((open) => open === path)) throw failed(action, path, 'EPERM');
  }

  private isGuarded(matches: (openPath: string) => boolean): boolean {
    for (const handle of this.guardedHandles) {
      if (handle.closed) this.guardedHandles.delete(handle);
      else if (matches(handle.path)) return true;
    }
    return false;
  }

  private noteOpen(path: string): void {
    const code = this.openFault?.(path);
    if (code !== undefined) throw failed('open', path, code);
  }

  private ask(kind: DiskOperation['kind'], path: string): string | undefined {
    const index = this.count;
    this.count += 1;
    const code = this.fault?.({ index, kind, path });
    this.alive();
    return code;
  }

  /** For handles. */
  alive(): void {
    if (this.halted) throw new OperationFailed('io', 'the machine has stopped');
  }

  /** For handles. */
  change(operation: DataOperation): void {
    applyData(operation.inode.current, operation);
    this.pending.push(operation);
  }

  /** For handles. @throws OperationFailed when a fault is due */
  write(path: string, inode: Inode, bytes: Uint8Array, position: number): void {
    const code = this.ask('write', path);
    const taken = code === undefined ? bytes : code === SHORT ? bytes.subarray(0, bytes.length >> 1) : undefined;
    if (taken !== undefined) this.change({ kind: 'write', inode, position, bytes: Buffer.from(taken) });
    if (code !== undefined) throw failed('write', path, code === SHORT ? 'ENOSPC' : code);
  }

  /** For handles: makes the current content of the file durable, or fails for good. */
  async sync(path: string, inode: Inode): Promise<void> {
    const covered = new Set(this.pending.filter((operation) => isData(operation) && operation.inode === inode));
    await this.syncGate;
    await this.latency();
    this.finishSync(path, inode, covered);
  }

  syncSync(path: string, inode: Inode): void {
    this.finishSync(path, inode, new Set(this.pending.filter((operation) => isData(operation) && operation.inode === inode)));
  }

  private finishSync(path: string, inode: Inode, covered: ReadonlySet<Pending>): void {
    this.alive();
    try {
      this.note('sync', path);
    } catch (error) {
      // As in Linux: the pages count as clean after the error, so the next sync succeeds without writing them.
      if (!this.halted) for (const operation of covered) operation.lost = true;
      throw error;
    }
    for (const operation of covered) {
      if (isData(operation) && operation.lost !== true && this.pending.includes(operation)) applyData(inode.durable, operation);
    }
    this.pending = this.pending.filter((operation) => !covered.has(operation) || operation.lost === true);
  }

  private changeName(operation: NameOperation): void {
    applyName(this.names, operation);
    this.pending.push(operation);
  }
}

class MemoryFileHandle implements FileHandle {
  closed = false;

  constructor(
    private readonly files: MemoryFileSystem,
    readonly path: string,
    private readonly inode: Inode,
    private readonly maySync: boolean,
  ) {}

  writeSync(bytes: Uint8Array, position: number): void {
    this.usable();
    this.files.write(this.path, this.inode, bytes, position);
  }

  async write(bytes: Uint8Array, position: number): Promise<void> {
    await this.files.latency();
    this.files.alive();
    this.files.write(this.path, this.inode, bytes, position);
  }

  readSync(target: Uint8Array, targetOffset: number, length: number, position: number): number {
    this.usable();
    return this.readInto(target.subarray(targetOffset, targetOffset + length), position);
  }

  async read(target: Uint8Array, targetOffset: number, length: number, position: number): Promise<number> {
    await this.files.latency();
    this.files.alive();
    return this.readInto(target.subarray(targetOffset, targetOffset + length), position);
  }

  datasync(): Promise<void> {
    this.usable();
    if (!this.maySync) return Promise.reject(failed('sync', this.path, 'EPERM'));
    return this.files.sync(this.path, this.inode);
  }

  datasyncSync(): void {
    this.usable();
    if (!this.maySync) throw failed('sync', this.path, 'EPERM');
    this.files.syncSync(this.path, this.inode);
  }

  sizeSync(): number {
    this.usable();
    return this.inode.current.size;
  }

  truncateSync(length: number): void {
    this.usable();
    this.files.note('truncate', this.path);
    this.files.change({ kind: 'truncate', inode: this.inode, length });
  }

  tryLock(): Promise<boolean> {
    this.usable();
    const free = this.inode.lockedBy === undefined || this.inode.lockedBy === this;
    if (free) this.inode.lockedBy = this;
    return Promise.resolve(free);
  }

  closeSync(): void {
    this.closed = true;
    if (this.inode.lockedBy === this) this.inode.lockedBy = undefined;
  }

  private readInto(target: Uint8Array, position: number): number {
    const code = this.files.readFault?.(this.path);
    if (code !== undefined) throw failed('read', this.path, code);
    return this.inode.current.readInto(target, position);
  }

  private usable(): void {
    this.files.alive();
    if (this.closed) throw failed('use', this.path, 'EBADF');
  }
}

function applyData(content: FileContent, operation: DataOperation): void {
  if (operation.kind === 'write') content.write(operation.bytes, operation.position);
  else content.truncate(operation.length);
}

function applyName(names: Map<string, Node>, operation: NameOperation): void {
  if (operation.kind === 'link') names.set(operation.path, operation.node);
  else if (operation.kind === 'unlink') names.delete(operation.path);
  else {
    const node = names.get(operation.path);
    if (node === undefined) return;
    names.delete(operation.path);
    names.set(operation.to, node);
  }
}

const targetFolderOf = (operation: NameOperation) => (operation.kind === 'rename' ? parentOf(operation.to) : undefined);

function newInode(content: FileContent): Inode {
  return { current: content, durable: content.clone(), lockedBy: undefined, modifiedMs: 0 };
}

function failed(action: string, path: string, code: string): OperationFailed {
  return refused(action, path, Object.assign(new Error(code), { code }));
}
