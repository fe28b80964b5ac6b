import { messageOf } from '../../base/index.js';
import { TimerMetricsSerializeWrapper, TransactionMetricsSerializeWrapper } from '../../protocol/index.js';
import { Loop, JsonFile, type Clock, type FileSystem, type Logger } from '../../runtime/index.js';
import { TableSaver } from './table-saver.js';
import type { TopicCounts, TopicCountTable } from './topic-count-table.js';

/** A file of counts by topic: its name in the config folder, and how its text is read and written. */
export interface CountForm {
  readonly name: string;
  readonly decode: (source: string | Buffer | undefined) => TopicCounts;
  /** The pieces may show counts that change while they are taken. */
  readonly pieces: (counts: TopicCounts) => Iterable<Buffer>;
}

/** Messages that wait in the timer. */
export const timerCounts: CountForm = {
  name: 'timermetrics',
  decode(text) {
    const { dataVersion, timingCount: counts } = TimerMetricsSerializeWrapper.decode(text);
    return { dataVersion, counts };
  },
  pieces: ({ dataVersion, counts: timingCount }) => TimerMetricsSerializeWrapper.pieces({ dataVersion, timingCount }),
};

/** Open transactions. */
export const transactionCounts: CountForm = {
  name: 'transactionMetrics.json',
  decode(text) {
    const { dataVersion, transactionCount: counts } = TransactionMetricsSerializeWrapper.decode(text);
    return { dataVersion, counts };
  },
  pieces: ({ dataVersion, counts: transactionCount }) => TransactionMetricsSerializeWrapper.pieces({ dataVersion, transactionCount }),
};

const topicCountFile = (files: FileSystem, storeRoot: string, { name, decode }: CountForm): JsonFile<TopicCounts> =>
  new JsonFile({ files, path: `${storeRoot}/config/${name}`, parse: decode });

export interface CountLoopOptions {
  readonly counts: TopicCountTable;
  readonly form: CountForm;
  readonly files: FileSystem;
  /** Folder of the store. */
  readonly root: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly periodMs: number;
}

/** Saves counts by topic when they have changed. As Java: TransactionMetricsFlushService, and TimerMessageStore for its metrics. */
export class CountLoop {
  private savedChanges = 0;
  private readonly file: JsonFile<TopicCounts>;
  private readonly saver: TableSaver;
  private readonly loop: Loop;

  constructor(private readonly options: CountLoopOptions) {
    const { counts, form, files, root, clock, logger, periodMs } = options;
    this.file = topicCountFile(files, root, form);
    this.saver = new TableSaver({ name: form.name, file: this.file, logger, text: () => form.pieces(counts.snapshot()) });
    this.loop = new Loop({ name: `saving ${form.name}`, clock, logger, periodMs, run: () => this.save() });
  }

  start(): void {
    try {
      const saved = this.file.load();
      if (saved !== undefined) this.options.counts.restore(saved);
    } catch (error) {
      // The file holds only statistics, so the broker starts without it.
      this.options.logger.log('warn', `failed to read ${this.options.form.name}`, { error: messageOf(error) });
    }
    this.savedChanges = this.options.counts.changes;
    this.loop.start();
  }

  async stop(): Promise<void> {
    await this.loop.stop();
    await this.save();
  }

  private async save(): Promise<void> {
    const { changes } = this.options.counts;
    if (changes === this.savedChanges) return;
    await this.saver.save();
    this.savedChanges = changes;
  }
}
