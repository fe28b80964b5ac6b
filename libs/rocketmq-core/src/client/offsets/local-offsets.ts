import { join } from 'node:path';
import { messageOf } from '../../base/index.js';
import { type MessageQueue, OffsetSerializeWrapper } from '../../protocol/index.js';
import { escapeName, type FileSystem, isPortableName, JsonFile, type Logger } from '../../runtime/index.js';
import { queueKey } from '../message-queues.js';
import type { Namespace } from '../namespace/namespace.js';
import type { GroupOffsets, PulledLog } from './group-offsets.js';
import { OffsetTable } from './offset-table.js';
import type { OffsetsLock } from './offsets-lock.js';

type Row = readonly [MessageQueue, number];
type Rows = readonly Row[];

const renamed = (rows: Rows, rename: (topic: string) => string): Rows =>
  rows.map(([queue, offset]) => [{ ...queue, topic: rename(queue.topic) }, offset]);

/**
 * The file of a group's offsets. A name is escaped if Windows forbids it, as with `|` in a group and `:` in an IPv6 address, or if a disk that
 * ignores case already has its folder in another spelling.
 */
export function localOffsetsPath(files: FileSystem, root: string, names: readonly string[], platform = process.platform): string {
  const folder = names.reduce((parent, name) => {
    const [plain, escaped] = [join(parent, name), join(parent, escapeName(name))];
    if (files.existsSync(escaped)) return escaped;
    const isUsable = files.existsSync(plain) ? files.listSync(parent).includes(name) : platform !== 'win32' || isPortableName(name);
    return isUsable ? plain : escaped;
  }, root);
  return join(folder, 'offsets.json');
}

/**
 * The offsets of a broadcasting consumer, stored in a file of this host. As Java: LocalFileOffsetStore.
 *
 * The file also keeps the offsets of queues that are not consumed now: they may belong to a broker that is only away for a while.
 */
export class LocalOffsets extends OffsetTable implements GroupOffsets {
  /** Set for a consumer that must be the only one with these offsets. */
  lock: OffsetsLock | undefined;
  private readonly stored = new Map<string, Row>();
  private physicalOffsets = new Map<string, number>();
  private loadedTopics = new Set<string>();
  /** The write that contains all of `stored`. It is undefined after a change, and after that write has failed. */
  private saved: Promise<void> | undefined = Promise.resolve();
  private readonly file: JsonFile<OffsetSerializeWrapper>;

  constructor(
    files: FileSystem,
    private readonly path: string,
    private readonly logger: Logger,
    /** The file has the names of the cluster, so that a Java consumer can continue with it. */
    private readonly namespace?: Namespace,
  ) {
    super();
    this.file = new JsonFile({ files, path, parse: (text) => OffsetSerializeWrapper.decode(text) });
  }

  load(): Promise<void> {
    return new Promise((resolve) => {
      const { offsetTable = [], physicalOffsetTable } = this.file.load() ?? {};
      this.stored.clear();
      for (const row of renamed(offsetTable, (topic) => this.namespace?.remove(topic) ?? topic)) this.stored.set(queueKey(row[0]), row);
      this.loadedTopics = new Set([...this.stored.values()].map(([{ topic }]) => topic));
      this.physicalOffsets = new Map(physicalOffsetTable);
      resolve();
    });
  }

  wasConsumedBefore(topic: string): boolean {
    return this.loadedTopics.has(topic);
  }

  acceptsPull(queue: MessageQueue, { deletedBefore, physicalOffset, isFromStart }: PulledLog): boolean {
    const key = `${queue.topic}@${queue.brokerName}@${queue.queueId}`;
    const known = this.physicalOffsets.get(key) ?? deletedBefore;
    // The old value stays until the consumer has returned to the start, or a crash could leave the old offset with the new value.
    if (known < deletedBefore && !isFromStart) return false;
    this.physicalOffsets.set(key, physicalOffset || Math.max(known, deletedBefore));
    return true;
  }

  fetch(queue: MessageQueue): Promise<number | undefined> {
    return Promise.resolve(this.stored.get(queueKey(queue))?.[1]);
  }

  async commit(queue: MessageQueue): Promise<void> {
    await this.store(queue).catch((error: unknown) => this.warn(error));
  }

  async store(queue: MessageQueue): Promise<void> {
    const offset = this.read(queue);
    if (offset === undefined) return;
    this.update(queue, offset);
    await this.save();
  }

  storeFirst(queue: MessageQueue, offset: number): Promise<void> {
    this.set(queue, offset);
    this.update(queue, offset);
    return Promise.resolve();
  }

  async commitAll(): Promise<void> {
    for (const { queue, offset } of this.all) this.update(queue, offset);
    await this.save().catch((error: unknown) => this.warn(error));
  }

  private update(queue: MessageQueue, offset: number): void {
    if (this.stored.get(queueKey(queue))?.[1] === offset) return;
    this.stored.set(queueKey(queue), [queue, offset]);
    this.saved = undefined;
  }

  private save(): Promise<void> {
    return (this.saved ??= this.write().catch((error: unknown) => {
      this.saved = undefined;
      throw error;
    }));
  }

  private async write(): Promise<void> {
    const offsetTable = renamed([...this.stored.values()], (topic) => this.namespace?.add(topic) ?? topic);
    const physicalOffsetTable = this.physicalOffsets.size === 0 ? undefined : this.physicalOffsets;
    const bytes = OffsetSerializeWrapper.encode({ offsetTable, physicalOffsetTable }, { pretty: true });
    await this.file.save(bytes.toString());
  }

  private warn(error: unknown): void {
    this.logger.log('warn', 'failed to save offsets', { path: this.path, error: messageOf(error) });
  }
}
