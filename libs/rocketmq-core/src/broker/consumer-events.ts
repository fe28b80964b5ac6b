import type { Logger } from '../runtime/index.js';
import type { ConsumerEvents } from './clients/consumer-table.js';
import { logContradiction } from './clients/log-contradiction.js';
import type { RestartGrace } from './clients/restart-grace.js';
import type { SavedParties } from './clients/saved-parties.js';
import type { Filtering } from './filtering/filtering.js';
import type { SavedTables } from './tables/saved-tables.js';

interface ReactingParts {
  readonly filtering: Filtering;
  readonly tables: SavedTables;
  readonly restartGrace: RestartGrace;
  readonly savedParties: SavedParties;
}

/** What a broker does when the members of a group change. The parts are read at each event, because they are created after the table of consumers. */
export const consumerEventsOf = (parts: ReactingParts, logger: Logger): Required<ConsumerEvents> => ({
  onGroupGone: (group) => parts.filtering.filters.unregister(group),
  onContradiction: (group, members) => logContradiction(logger, group, members),
  onMemberLost: ({ name, subscriptions }) => parts.tables.offsets.noteInterruption(name, subscriptions.keys()),
  onPartyLost: (group, release) => parts.restartGrace.begin(group, release),
  onFurtherParty: () => parts.savedParties.saveSoon(),
});
