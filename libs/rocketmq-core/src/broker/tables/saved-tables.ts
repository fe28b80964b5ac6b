import { Loop, type Clock, type FileSystem, type Logger } from '../../runtime/index.js';
import type { BrokerConfig } from '../config/broker-config.js';
import { groupAttributes, ignoredAttributes, topicAttributes, type AttributeTable } from '../../protocol/index.js';
import { GroupTable } from './group-table.js';
import { OffsetTable, type OffsetSnapshot } from '../offsets/offset-table.js';
import { RequestModeTable } from './request-mode-table.js';
import { systemTopicsOf } from './system-topics.js';
import { groupFile, groupText, modeFile, modeText, offsetFile, offsetText, topicFile, topicText } from './table-files.js';
import { TableSaver } from './table-saver.js';
import { TopicTable, type TopicsChanged } from './topic-table.js';

export interface SavedTablesOptions {
  readonly config: BrokerConfig;
  /** Folder of the store. */
  readonly root: string;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Resolves when all messages so far are durable. */
  readonly flushMessages: () => Promise<void>;
  /** An offset of the log before which all copies lie that have ended a lease. */
  readonly copiesEnd: () => number;
  /** Called with the changed topics after their save has begun. */
  readonly onTopicsChanged: TopicsChanged;
  readonly onNewTopic: (topic: string) => void;
}

/** How long a journal of a large table grows before the table is saved as a whole. Other programs read only the whole table. */
const FOLD_PERIOD_MS = 5000;

/** Most saves only append to the journal, and must not pay for a copy of the table. */
function* lazily(text: () => Iterable<Buffer>): Iterable<Buffer> {
  yield* text();
}

/** The tables that are kept across restarts, each with its file and its saver. */
export class SavedTables {
  readonly topics: TopicTable;
  readonly groups: GroupTable;
  readonly offsets: OffsetTable;
  readonly modes = new RequestModeTable(() => this.modeSaver.saveSoon());
  readonly topicSaver: TableSaver;
  readonly groupSaver: TableSaver;
  readonly offsetSaver: TableSaver;
  readonly modeSaver: TableSaver;
  private readonly files: {
    readonly topics: ReturnType<typeof topicFile>;
    readonly groups: ReturnType<typeof groupFile>;
    readonly offsets: ReturnType<typeof offsetFile>;
    readonly modes: ReturnType<typeof modeFile>;
  };

  private readonly folding: Loop;

  constructor(private readonly options: SavedTablesOptions) {
    const { config, root, files, clock, logger, flushMessages, onTopicsChanged, onNewTopic } = options;
    const now = () => clock.now();
    const topicsChanged: TopicsChanged = (changed) => {
      this.topicSaver.saveSoon();
      onTopicsChanged(changed);
    };
    this.topics = new TopicTable(now, topicsChanged, onNewTopic);
    this.groups = new GroupTable(config, now, () => this.groupSaver.saveSoon());
    this.offsets = new OffsetTable(now, config.brokerRole);
    this.files = {
      topics: topicFile(files, root, this.topics),
      groups: groupFile(files, root, this.groups),
      offsets: offsetFile(files, root),
      modes: modeFile(files, root),
    };
    this.topicSaver = new TableSaver({
      name: 'topics.json',
      file: this.files.topics,
      logger,
      text: () => lazily(() => topicText(this.topics)),
    });
    this.groupSaver = new TableSaver({
      name: 'subscriptionGroup.json',
      file: this.files.groups,
      logger,
      text: () => lazily(() => groupText(this.groups)),
    });
    this.offsetSaver = new TableSaver({
      name: 'consumerOffset.json',
      file: this.files.offsets,
      logger,
      text: () => offsetText(this.offsetSnapshot()),
      beforeSave: flushMessages,
    });
    this.modeSaver = new TableSaver({ name: 'messageRequestMode.json', file: this.files.modes, logger, text: () => modeText(this.modes) });
    this.folding = new Loop({ name: 'journal compaction', clock, logger, periodMs: FOLD_PERIOD_MS, run: () => this.fold() });
  }

  /** @throws Corruption when a file and its backup cannot be read: a start with an empty table would overwrite data that can still be recovered */
  start(): void {
    const { config, logger } = this.options;
    this.topics.addSystemTopics(systemTopicsOf(config));
    const topics = this.files.topics.load();
    const groups = this.files.groups.load();
    const offsets = this.files.offsets.load();
    const modes = this.files.modes.load();
    const refused = [...(topics ? this.topics.restore(topics) : []), ...(groups ? this.groups.restore(groups) : [])];
    if (refused.length > 0) logger.log('warn', 'topics and groups with invalid names were ignored', { names: refused.slice(0, 20) });
    if (offsets) this.offsets.restore(offsets);
    if (modes) this.modes.restore(modes);
    this.warnOfIgnored('topics', topicAttributes, topics?.topics);
    this.warnOfIgnored('groups', groupAttributes, groups?.groups);
    this.folding.start();
  }

  /** The content of consumerOffset.json. */
  offsetSnapshot(): OffsetSnapshot {
    return this.offsets.snapshotWithRows(this.options.copiesEnd());
  }

  /** A store, such as one of Apache's, may contain attributes that this broker would refuse in a request. */
  private warnOfIgnored(
    what: 'topics' | 'groups',
    known: AttributeTable,
    table: ReadonlyMap<string, { readonly attributes: ReadonlyMap<string, string> }> = new Map(),
  ): void {
    const ignored = [...table].flatMap(([name, { attributes }]) => ignoredAttributes(known, attributes).map((text) => `${name}: ${text}`));
    if (ignored.length === 0) return;
    this.options.logger.log('warn', `${what} have attributes that this broker ignores`, {
      count: ignored.length,
      first: ignored.slice(0, 20),
    });
  }

  /** Resolves when every change is saved, or its save has failed. */
  async stop(): Promise<void> {
    const savers = [this.topicSaver, this.groupSaver, this.offsetSaver, this.modeSaver];
    await Promise.allSettled(savers.map((saver) => saver.settled()));
    await this.folding.stop();
    await this.fold();
    for (const saver of savers) await saver.repair();
  }

  private async fold(): Promise<void> {
    await this.files.topics.fold(lazily(() => topicText(this.topics)));
    await this.files.groups.fold(lazily(() => groupText(this.groups)));
  }
}
