import { messageOf } from '../../base/index.js';
import { SavedPartyTable } from '../../protocol/index.js';
import { type Clock, type FileSystem, JsonFile, type Logger } from '../../runtime/index.js';
import { PersistLoop } from '../tables/persist-loop.js';
import { TableSaver } from '../tables/table-saver.js';
import type { ConsumerTable } from './consumer-table.js';

interface SavedPartiesOptions {
  readonly consumers: Pick<ConsumerTable, 'changes' | 'partySnapshot' | 'expect'>;
  /** Folder of the store. */
  readonly root: string;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
}

const NAME = 'consumerParties.json';
/** A further party of a group is saved at once, because the other parties would skip its messages if a crash made the broker forget it. */
const SAVE_PERIOD_MS = 5000;

/**
 * Keeps the subscriptions of the connected members across a restart or a change of role. The members reconnect one after the other, and the first
 * one must not skip the messages of the others. Consumers also send heartbeats to slaves, so each replica keeps its own file.
 */
export class SavedParties {
  private readonly file: JsonFile<ReturnType<typeof SavedPartyTable.decode>>;
  private readonly saving: PersistLoop;
  private stopped: Promise<void> | undefined;

  constructor(private readonly options: SavedPartiesOptions) {
    const { consumers, root, files, clock, logger } = options;
    const file = (this.file = new JsonFile({ files, path: `${root}/config/${NAME}`, parse: (text) => SavedPartyTable.decode(text) }));
    const text = () => SavedPartyTable.pieces({ parties: consumers.partySnapshot() });
    const saver = new TableSaver({ name: NAME, file, logger, text });
    this.saving = new PersistLoop({ name: NAME, table: consumers, saver, clock, logger, periodMs: SAVE_PERIOD_MS });
  }

  /** Saves the parties without waiting for the end of the period. */
  saveSoon(): void {
    this.saving.kick();
  }

  /** An unreadable file does not prevent the start: the next heartbeats replace all of its content. */
  start(): void {
    const { consumers, logger } = this.options;
    try {
      for (const { group, subscriptionDataSet, clientIds } of this.file.load()?.parties ?? [])
        consumers.expect(group, subscriptionDataSet, clientIds);
    } catch (error) {
      logger.log('warn', `failed to read ${NAME}; the subscriptions of each member are unknown until it reconnects`, {
        error: messageOf(error),
      });
    }
    this.saving.start();
  }

  /** Only the first call saves, and must come before the connections are closed. The saver logs a failure. */
  stop(): Promise<void> {
    return (this.stopped ??= this.saving.stop().catch(() => undefined));
  }
}
