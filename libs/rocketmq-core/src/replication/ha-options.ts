import type { Network, TlsSettings } from '../remoting/index.js';
import type { Clock, FileSystem, Logger } from '../runtime/index.js';
import type { MessageStore } from '../store/index.js';

/** The settings of a broker that concern its HA port and its connection to a master. */
export interface HaConfig extends TlsSettings {
  readonly bindAddress: string;
  readonly haAllowedAddresses: string;
  readonly haTlsEnable: boolean;
  readonly haSendHeartbeatInterval: number;
  readonly haHousekeepingInterval: number;
  readonly haTransferBatchSize: number;
  readonly haFlowControlEnable: boolean;
  readonly maxHaTransferByteInSecond: number;
  readonly haMaxGapNotInSync: number;
  /** Includes the master. */
  readonly inSyncReplicas: number;
  readonly syncFromLastFile: boolean;
  readonly asyncLearner: boolean;
}

/** What master and follower both take. */
export interface HaOptions {
  readonly store: MessageStore;
  readonly config: HaConfig;
  readonly clock: Clock;
  readonly files: FileSystem;
  readonly logger: Logger;
  /** Default: TCP sockets. */
  readonly network?: Network | undefined;
}
