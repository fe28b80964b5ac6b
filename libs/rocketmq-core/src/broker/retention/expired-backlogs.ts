import { messageOf } from '../../base/index.js';
import { isRetryTopic } from '../../protocol/index.js';
import { type Clock, type FileSystem, forEachInSlices, JsonFile, type Logger } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import type { OffsetTable } from '../offsets/offset-table.js';
import { keyOf } from '../offsets/queue-position.js';
import { TableSaver } from '../tables/table-saver.js';
import type { Backlog, BacklogParts } from './backlog-scan.js';

/** Messages that retention deletes although nobody has consumed them. */
export interface Loss extends Backlog {
  /** Missing for the backlog of a group. `pending`: dead letters or abandoned transactions. `unsubscribed`: no group subscribes to the topic. */
  readonly kind?: 'pending' | 'unsubscribed' | undefined;
}

export interface ExpiredBacklog extends Loss {
  /** When the last of its messages was deleted, ms since the epoch. For a topic without a subscription, it is the time of the first. */
  readonly atMs: number;
  /** Whether they were kept until they had to give way to senders. */
  readonly gaveWay?: boolean;
}

interface Content {
  /** The losses before this physical offset are counted. A crash can come between the count and the deletion. */
  readonly physicalEnd: number;
  readonly backlogs: readonly ExpiredBacklog[];
}

export interface ExpiredBacklogsOptions extends Pick<BacklogParts, 'topics' | 'groups'> {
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

/** The remedy for a backlog that nobody wants. */
export const orGiveUp = ({ group, topic }: Backlog): string =>
  isRetryTopic(topic)
    ? 'or delete the group if it is no longer used'
    : `or run "rocketmq group unsubscribe ${group} ${topic}" if the group no longer needs the topic`;

const keyOfLoss = ({ kind, topic, group }: Loss) => `${kind ?? ''} ${keyOf(topic, group)}`;

/** Reports what retention deletes before it was consumed. The lag of a group falls as if its messages had been consumed. */
export class ExpiredBacklogs {
  private readonly backlogs = new Map<string, ExpiredBacklog>();
  private physicalEnd = 0;
  private readonly file: JsonFile<Content>;
  private readonly saver: TableSaver;

  constructor(private readonly options: ExpiredBacklogsOptions) {
    const { files, root, logger } = options;
    this.file = new JsonFile({ files, path: `${root}/config/${NAME}`, parse: (text) => JSON.parse(text) as Content });
    const text = () => JSON.stringify({ physicalEnd: this.physicalEnd, backlogs: [...this.backlogs.values()] } satisfies Content);
    this.saver = new TableSaver({ name: NAME, file: this.file, logger, text });
  }

  /** An unreadable report does not prevent the start. */
  load(): void {
    try {
      const { physicalEnd = 0, backlogs = [] } = this.file.load() ?? {};
      this.physicalEnd = physicalEnd;
      for (const backlog of backlogs) this.backlogs.set(keyOfLoss(backlog), backlog);
    } catch (error) {
      this.options.logger.log('warn', `failed to read ${NAME}, so earlier deletions of backlogs are not listed`, {
        error: messageOf(error),
      });
    }
  }

  /** Call it before the segment that ends at `physicalEnd` is deleted. Never rejects, because a full disk needs the deletion most. */
  async add(losses: readonly Loss[], physicalEnd: number): Promise<void> {
    const { clock } = this.options;
    const isNew = losses.length > 0 && physicalEnd !== this.physicalEnd;
    if (isNew) {
      await forEachInSlices(clock, losses, (loss) => this.report(loss));
      this.physicalEnd = physicalEnd;
    }
    await this.saver.saveIf(isNew).catch(() => undefined);
  }

  /** The recent losses of groups and operators, and those of groups that have not resumed since. */
  list(): readonly ExpiredBacklog[] {
    return largest(this.current().filter(({ kind }) => kind !== 'unsubscribed'));
  }

  /** The topics without a subscription. Sending to one may be intended, so it counts as news only after its first loss. */
  unsubscribed(newsOnly: boolean): readonly ExpiredBacklog[] {
    return largest(this.current().filter((loss) => loss.kind === 'unsubscribed' && (!newsOnly || this.isRecent(loss))));
  }

  private current(): ExpiredBacklog[] {
    const { topics, groups } = this.options;
    for (const [key, loss] of this.backlogs) {
      const exists = topics.find(loss.topic) !== undefined && (loss.kind !== undefined || groups.find(loss.group) !== undefined);
      if (!exists || !this.isListed(loss)) this.backlogs.delete(key);
    }
    return [...this.backlogs.values()];
  }

  private report(loss: Loss): void {
    const { clock, config, logger, isMaster } = this.options;
    const { kind, group, topic, count } = loss;
    const last = this.backlogs.get(keyOfLoss(loss));
    const earlier = last && this.isListed(last) ? last : undefined;
    const isRepeat = kind === 'unsubscribed' && earlier !== undefined;
    const atMs = isRepeat ? earlier.atMs : clock.now();
    const gaveWay = kind !== 'unsubscribed' && config.keepUnconsumedMessages;
    this.backlogs.set(keyOfLoss(loss), { ...loss, count: count + (earlier?.count ?? 0), atMs, ...(gaveWay && { gaveWay }) });
    logger.log(isMaster && !isRepeat ? 'warn' : 'info', `retention has deleted ${messagesOf(loss)}${this.causeOf(loss)}`, {
      group,
      topic,
      count,
    });
  }

  private causeOf(loss: Loss): string {
    if (loss.kind === 'unsubscribed') return ', to which no group subscribes';
    const remedy = this.options.config.keepUnconsumedMessages
      ? 'the disk is nearly full, so enlarge it'
      : 'raise fileReservedTime to keep messages for longer';
    if (loss.kind === undefined) return ` that the group ${loss.group} had not consumed: ${remedy}, ${orGiveUp(loss)}`;
    return loss.group === ''
      ? ` that were abandoned transactions: ${remedy}, or resume their checks sooner`
      : ` that were pending dead letters: ${remedy}, or resend or dismiss letters sooner`;
  }

  private isRecent({ atMs }: ExpiredBacklog): boolean {
    return this.options.clock.now() - atMs < LISTED_MS;
  }

  private isListed(loss: ExpiredBacklog): boolean {
    const { offsets, store } = this.options;
    const { kind, group, topic } = loss;
    if (kind === 'unsubscribed' || this.isRecent(loss)) return true;
    const committed = kind === undefined ? [...(offsets.ofTopic(group, topic) ?? [])] : [];
    return committed.some(([queueId, offset]) => offset < store.minQueueOffset(topic, queueId));
  }
}
