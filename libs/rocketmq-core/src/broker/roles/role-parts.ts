import type { SavedUsers } from '../../auth/index.js';
import type { BrokerIdentity } from '../config/listen-address.js';
import type { DelayedDelivery } from '../delay/delayed-delivery.js';
import type { PopService } from '../pop/pop-service.js';
import type { ReviveLoop } from '../pop/revive-loop.js';
import type { SystemReader } from '../readers/owed-scan.js';
import type { SavedTables } from '../tables/saved-tables.js';
import type { Transactions } from '../transactions/transactions.js';
import type { MasterLinkParts, RoleAssignment } from './assignment.js';

/** The parts of a broker that its role may use. */
export interface RoleParts extends MasterLinkParts {
  /** Undefined in a classic set. */
  readonly assignment: RoleAssignment | undefined;
  /** Folder of the store. */
  readonly root: string;
  readonly tables: SavedTables;
  readonly users: SavedUsers;
  readonly delays: DelayedDelivery;
  readonly transactions: Transactions;
  readonly pop: PopService;
  readonly revive: ReviveLoop;
  readonly readers: readonly SystemReader[];
  readonly identity: () => BrokerIdentity;
  readonly isSystem: (topic: string) => boolean;
}
