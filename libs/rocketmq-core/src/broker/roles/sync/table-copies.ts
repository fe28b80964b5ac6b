import type { Call } from '../replica-calls.js';
import type { RoleParts } from '../role-parts.js';
import type { TableName } from '../role.js';
import type { ConfigCopy } from './config-copy.js';
import type { ProgressCopy } from './progress-copy.js';
import { copyUsers } from './user-copy.js';

export interface TableCopy {
  /** @param cause `marker` demands the newest content, however large the table is */
  fetch(cause: 'round' | 'marker'): Promise<void>;
  /** Resolves when the fetched content is durable. */
  save(): Promise<void>;
  /** False for a table that the master may withhold, for example if it is an Apache broker. The slave then joins and follows without it. */
  readonly isNeededToJoin: boolean;
}

export type TableCopies = Readonly<Record<TableName, TableCopy>>;

/** How a slave copies each table from one master. */
export function tableCopies(
  { tables, users, config: settings }: Pick<RoleParts, 'tables' | 'users' | 'config'>,
  { call, config, progress }: { readonly call: Call; readonly config: ConfigCopy; readonly progress: ProgressCopy },
): TableCopies {
  return {
    topics: { fetch: () => config.copyTopics(), save: () => tables.topicSaver.saved(), isNeededToJoin: true },
    groups: { fetch: () => config.copyGroups(), save: () => tables.groupSaver.saved(), isNeededToJoin: true },
    modes: { fetch: () => config.copyModes(), save: () => tables.modeSaver.saved(), isNeededToJoin: true },
    offsets: {
      fetch: (cause) => (cause === 'marker' ? progress.copyOffsetsNow() : progress.copy()),
      save: () => tables.offsetSaver.save(),
      isNeededToJoin: true,
    },
    delays: {
      // A round copies them with the offsets.
      fetch: (cause) => (cause === 'marker' ? progress.copyDelaysNow() : Promise.resolve()),
      // They apply only when the log has the marker. Losing them repeats deliveries, but loses no message.
      save: () => Promise.resolve(),
      isNeededToJoin: false,
    },
    users: {
      fetch: () => (settings.authenticationEnabled ? copyUsers(call, users, settings) : Promise.resolve()),
      // Users are saved before they take effect.
      save: () => Promise.resolve(),
      isNeededToJoin: false,
    },
  };
}
