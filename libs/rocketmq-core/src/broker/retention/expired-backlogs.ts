import { messageOf } from '../../base/index.js';
import { type Clock, type FileSystem, forEachInSlices, JsonFile, type Logger } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import type { OffsetTable } from '../offsets/offset-table.js';
import { keyOf } from '../offsets/queue-position.js';
import { TableSaver } from '../tables/table-saver.js';
import { type Backlog, type BacklogParts, isUnread } from './backlog-scan.js';

/** A backlog that retention has deleted. */
export interface ExpiredBacklog extends Backlog {
  /** When the last of its messages was deleted, ms since the epoch. */
  readonly atMs: number;
}

interface Content {
  /** The losses before this physical offset are counted. A crash can come between the count and the deletion. */
  readonly physicalEnd: number;
  readonly backlogs: readonly ExpiredBacklog[];
}

export interface ExpiredBacklogsOptions extends Pick<BacklogParts, 'topics' | 'groups' | 'consumers'> {
  readonly config: { readonly keepUnconsumedMessages: boolean };
  readonly store: Pick<MessageStore, 'minQueueOffset'>;
  readonly offsets: Pick<OffsetTable, 'ofTopic'>;
  /** The master of a slave may still have the messages, so a slave only notes its losses for the time after a promotion. */
  readonly isMaster: boolean;
  /** Folder of the store. */
  readonly root: string;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
}

const NAME = 'expiredBacklogs.json';
/** How long a loss stays listed, even if its group has resumed: long enough to outlast a weekend. */
const LISTED_MS = 3 * 86_400_000;
const LISTED_MAX = 100;

/** As many backlogs as the statistics of a broker name, largest first. */
export const largest = <T extends Backlog>(backlogs: readonly T[]): T[] =>
  backlogs.toSorted((a, b) => b.count - a.count).slice(0, LISTED_MAX);

export const messagesOf = ({ count, topic }: Backlog): string => `${count} ${count === 1 ? 'message' : 'messages'} of the topic ${topic}`;

/** Reports the backlogs that retention deletes. The lag of their groups falls as if the messages had been consumed. */
export class ExpiredBacklogs {
  private readonly backlogs = new Map<string, ExpiredBacklog>();
  private physicalEnd = 0;
  private readonly file: JsonFile<Content>;
  private readonly saver: TableSaver;

  constructor(private readonly options: ExpiredBacklogsOptions) {
    const { files, root, logger } = options;
    const file = (this.file = new JsonFile({ files, path: `${root}/config/${NAME}`, parse: (text) => JSON.parse(text) as Content }));
    const text = () => JSON.stringify({ physicalEnd: this.physicalEnd, backlogs: [...this.backlogs.values()] } satisfies Content);
    this.saver = new TableSaver({ name: NAME, file, logger, text });
  }

  /** An unreadable report does not prevent the start. */
  load(): void {
    try {
      const { physicalEnd = 0, backlogs = [] } = this.file.load() ?? {};
      this.physicalEnd = physicalEnd;
      for (const backlog of backlogs) this.backlogs.set(keyOf(backlog.topic, backlog.group), backlog);
    } catch (error) {
      this.options.logger.log('warn', `failed to read ${NAME}, so earlier deletions of backlogs are not listed`, {
        error: messageOf(error),
      });
    }
  }

  /** Call it before the segment that ends at `physicalEnd` is deleted. Never rejects, because a full disk needs the deletion most. */
  async add(losses: readonly Backlog[], physicalEnd: number): Promise<void> {
    const { clock } = this.options;
    const isNew = losses.length > 0 && physicalEnd !== this.physicalEnd;
    if (isNew) {
      await forEachInSlices(clock, losses, (loss) => this.report(loss));
      this.physicalEnd = physicalEnd;
    }
    await this.saver.saveIf(isNew).catch(() => undefined);
  }

  /** The recent losses, and those of groups that have not resumed since. */
  list(): readonly ExpiredBacklog[] {
    const { clock, topics, groups } = this.options;
    for (const [key, backlog] of this.backlogs) {
      const exists = topics.find(backlog.topic) !== undefined && groups.find(backlog.group) !== undefined;
      if (!exists || (clock.now() - backlog.atMs >= LISTED_MS && !this.isAbsent(backlog))) this.backlogs.delete(key);
    }
    return largest([...this.backlogs.values()]);
  }

  private report(loss: Backlog): void {
    const { config, clock, logger, isMaster } = this.options;
    const { group, topic, count } = loss;
    const key = keyOf(topic, group);
    const earlier = this.backlogs.get(key);
    const isListed = earlier !== undefined && (clock.now() - earlier.atMs < LISTED_MS || this.isAbsent(earlier));
    this.backlogs.set(key, { group, topic, count: count + (isListed ? earlier.count : 0), atMs: clock.now() });
    const remedy = config.keepUnconsumedMessages
      ? 'the disk is nearly full, so enlarge it'
      : 'raise fileReservedTime to keep messages for longer';
    const text = `retention has deleted ${messagesOf(loss)} that the group ${group} had not consumed`;
    logger.log(isMaster ? 'warn' : 'info', `${text}: ${remedy}, or delete the group if it is no longer used`, { group, topic, count });
  }

  private isAbsent({ group, topic }: Backlog): boolean {
    const { offsets, store } = this.options;
    const committed = [...(offsets.ofTopic(group, topic) ?? [])];
    return !isUnread(group, topic, this.options) && committed.some(([queueId, offset]) => offset < store.minQueueOffset(topic, queueId));
  }
}
