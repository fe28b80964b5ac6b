import { isCorruption, isOperationFailed } from '../../base/index.js';
import type { FileSystem, Logger } from '../../runtime/index.js';
import { folderProblem } from '../paths.js';
import { affordableHandles, HandleCache } from '../segments/handle-cache.js';
import { SegmentList } from '../segments/segment-list.js';
import { ConsumeQueue } from './consume-queue.js';
import { ENTRY_SIZE, EXPIRED_ENTRY } from './entry-layout.js';
import { TopicFolders } from './topic-folders.js';

export interface QueueTableOptions {
  readonly files: FileSystem;
  readonly logger: Logger;
  readonly folder: string;
  /** Size of a queue file in bytes. */
  readonly fileSize: number;
}

/** Limit of open queue files. */
const HANDLES_MAX = 1024;
/** Creating or removing the folder and the file of a queue can take a few tenths of a millisecond. */
export const FILES_PER_SLICE = 50;

/** All queues of the store by topic and queue id. Files are opened when they are used. */
export class QueueTable {
  readonly folder: string;
  readonly handles: HandleCache;
  private readonly fileSize: number;
  private readonly byTopic = new Map<string, Map<number, ConsumeQueue>>();
  private readonly topicFolders = new TopicFolders(() => this.ignoresCase());
  /** Queues with missing or unreadable files. */
  private broken: ConsumeQueue[] = [];

  constructor(private readonly options: QueueTableOptions) {
    this.folder = options.folder;
    this.handles = new HandleCache(options.files, affordableHandles(options.files, HANDLES_MAX));
    this.fileSize = Math.ceil(options.fileSize / ENTRY_SIZE) * ENTRY_SIZE;
  }

  /** False if a queue has missing or unreadable files. Such queues have to be dropped and rebuilt from the log. */
  get areWhole(): boolean {
    return this.broken.length === 0;
  }

  listTopicFolders(): readonly string[] {
    return this.options.files.listSync(this.folder);
  }

  /** Assigns an existing folder to its topic. @returns the queues in it, which are not yet loaded */
  adoptFolder(topicFolder: string): { topic: string; queueId: number }[] {
    const folder = `${this.folder}/${topicFolder}`;
    if (!this.isFolder(folder)) return [];
    const topic = this.topicFolders.adopt(topicFolder);
    const names = this.options.files.listSync(folder).filter((name) => /^\d{1,10}$/.test(name) && this.isFolder(`${folder}/${name}`));
    return names.map((name) => ({ topic, queueId: Number(name) }));
  }

  /** Asks the disk and not the operating system, because a Linux container may have a folder of a Mac as its volume. */
  private ignoresCase(): boolean {
    return this.options.files.existsSync(this.folder.replace(/[^/]+$/, (name) => name.toUpperCase()));
  }

  /** @returns why the topic cannot have a folder on this disk */
  folderProblem(topic: string): string | undefined {
    return folderProblem(topic) ?? folderProblem(this.topicFolders.nameOf(topic));
  }

  private isFolder(path: string): boolean {
    return this.options.files.statSync(path)?.isDirectory === true;
  }

  loadQueue(topic: string, queueId: number, afterCrash: boolean): void {
    const queue = this.getOrCreate(topic, queueId);
    try {
      queue.segments.load(afterCrash);
    } catch (error) {
      if (!isCorruption(error)) throw error;
      this.options.logger.log('error', 'a consume queue is incomplete and will be rebuilt', { topic, queueId, error: error.message });
      this.broken.push(queue);
    }
  }

  /** Finds the end of a queue in its files, see `ConsumeQueue.recover`. */
  recoverQueue(queue: ConsumeQueue, trustedPhysicalOffset: number): void {
    try {
      if (!this.broken.includes(queue)) queue.recover(trustedPhysicalOffset);
    } catch (error) {
      if (!isOperationFailed(error) || error.retriable) throw error;
      const { topic, queueId } = queue;
      this.options.logger.log('error', 'a consume queue is unreadable and will be rebuilt', { topic, queueId, error: error.message });
      this.broken.push(queue);
    }
  }

  /** Removes the files of incomplete queues. These queues start empty. */
  dropBroken(): void {
    for (const { topic, queueId, segments } of this.broken) {
      segments.removeAll();
      this.byTopic.get(topic)?.set(queueId, this.make(topic, queueId));
    }
    this.broken = [];
  }

  find(topic: string, queueId: number): ConsumeQueue | undefined {
    return this.byTopic.get(topic)?.get(queueId);
  }

  getOrCreate(topic: string, queueId: number): ConsumeQueue {
    let queues = this.byTopic.get(topic);
    if (queues === undefined) this.byTopic.set(topic, (queues = new Map<number, ConsumeQueue>()));
    let queue = queues.get(queueId);
    if (queue === undefined) queues.set(queueId, (queue = this.make(topic, queueId)));
    return queue;
  }

  private make(topic: string, queueId: number): ConsumeQueue {
    const folder = `${this.folder}/${this.topicFolders.assign(topic)}/${queueId}`;
    return new ConsumeQueue(
      topic,
      queueId,
      new SegmentList({
        files: this.options.files,
        handles: this.handles,
        folder,
        segmentSize: this.fileSize,
        sizeSetting: 'mappedFileSizeConsumeQueue',
      }),
    );
  }

  topics(): Iterable<string> {
    return this.byTopic.keys();
  }

  queueIdsOf(topic: string): number[] {
    return [...(this.byTopic.get(topic)?.keys() ?? [])];
  }

  *queues(): Iterable<ConsumeQueue> {
    for (const queues of this.byTopic.values()) yield* queues.values();
  }

  /** Much faster than filtering `queues()`, which matters to the callers that run every second. */
  where(isWanted: (queue: ConsumeQueue) => boolean): ConsumeQueue[] {
    const wanted: ConsumeQueue[] = [];
    for (const queues of this.byTopic.values()) for (const queue of queues.values()) if (isWanted(queue)) wanted.push(queue);
    return wanted;
  }

  has(topic: string): boolean {
    return this.byTopic.has(topic);
  }

  /**
   * Removes the messages of a queue before a physical offset. A queue that has had no later message is removed and starts again at 0.
   * @returns the folder to sync because names were removed from it; undefined when there is none
   */
  remove(topic: string, queueId: number, physicalOffset: number): string | undefined {
    const queue = this.find(topic, queueId);
    if (queue === undefined) return undefined;
    queue.correctMin(physicalOffset);
    // Messages that are not dispatched yet have queue offsets too.
    const isGone = queue.physicalEnd < 0 ? queue.minOffset === queue.nextOffset : queue.endsAt(physicalOffset);
    if (!isGone) return undefined;
    this.forget(queue);
    const folder = `${this.folder}/${this.topicFolders.nameOf(topic)}`;
    if (this.byTopic.get(topic)?.size !== 0) return folder;
    this.byTopic.delete(topic);
    this.options.files.removeFolderSync(folder);
    this.topicFolders.release(topic);
    return this.folder;
  }

  /**
   * Replaces a queue that has no message in the log by one whose messages before `queueOffset` have expired. Durable with the next flush.
   * @throws OperationFailed `io`
   */
  startAfterExpired({ topic, queueId, queueOffset }: { topic: string; queueId: number; queueOffset: number }): void {
    const old = this.find(topic, queueId);
    if (old !== undefined) this.forget(old);
    const queue = this.getOrCreate(topic, queueId);
    queue.add({ ...EXPIRED_ENTRY, queueOffset: queueOffset - 1 });
    queue.makeVisible();
    queue.correctMin(EXPIRED_ENTRY.size);
  }

  /** Removes a queue with its files. */
  forget(queue: ConsumeQueue): void {
    this.byTopic.get(queue.topic)?.delete(queue.queueId);
    queue.drop();
    this.options.files.removeFolderSync(queue.segments.folder);
  }

  /** @returns physical offset after the last record with an entry; -1 without entries */
  physicalEnd(): number {
    let end = -1;
    for (const queue of this.queues()) end = Math.max(end, queue.physicalEnd);
    return end;
  }

  /** The entries that all queues have had for the records before a physical offset, including the expired ones. */
  entriesBefore(physicalOffset: number): number {
    let count = 0;
    for (const queue of this.queues()) count += queue.physicalEnd <= physicalOffset ? queue.maxOffset : queue.firstFrom(physicalOffset);
    return count;
  }

  /** Afterwards `find` returns no queue, and queues that a caller still holds have no files, so no read can open files of a closed store. */
  close(): void {
    for (const queue of this.queues()) queue.segments.close();
    this.byTopic.clear();
    this.handles.closeAll();
  }
}
