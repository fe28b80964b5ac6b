import type { EpochEntryCache, HARuntimeInfo, MessageQueue, NotifyBrokerRoleChanged, Received } from '../../protocol/index.js';
import type { NameServers, Network, RemotingClient } from '../../remoting/index.js';
import type { TableGate } from '../../replication/index.js';
import type { Clock, FileSystem, Logger } from '../../runtime/index.js';
import type { MessageStore, StoreSuspicion } from '../../store/index.js';
import type { InheritedLocks } from '../clients/inherited-locks.js';
import type { LockOwner, QueueLockTable } from '../clients/queue-lock-table.js';
import type { BrokerConfig } from '../config/broker-config.js';

/** What both ends of a replication link are built from. The store is open. */
export interface LinkParts {
  readonly config: BrokerConfig;
  readonly store: MessageStore;
  readonly clock: Clock;
  readonly files: FileSystem;
  readonly logger: Logger;
  readonly network: Network;
}

/** A master also calls its slaves. */
export interface MasterLinkParts extends LinkParts {
  /** Signs requests and uses TLS as the settings say. */
  readonly client: RemotingClient;
  readonly nameServers: NameServers | undefined;
  readonly locks: QueueLockTable;
  /** As `RegisterLoop.retry`. */
  readonly retryRegistration: () => void;
}

/** Tells the slaves about changes of the queue locks. */
export interface LockCopies {
  /** For how long consumers may still trust locks that this master does not know. */
  readonly waitMs: number;
  /** Whether another master may have been elected without this one knowing. @internal */
  readonly mayBeReplaced?: boolean;
  /** @returns those of the locked queues whose locks would survive a change of master */
  locked(owner: LockOwner, queues: readonly MessageQueue[]): Promise<MessageQueue[]>;
  unlocked(owner: LockOwner, queues: readonly MessageQueue[]): void;
}

/** Sends the log to slaves. */
export interface MasterLink {
  /** Only in controller mode: with fixed roles a slave becomes master by a restart, and so without locks. */
  readonly lockCopies?: LockCopies;
  /** Controller mode: whether slaves that do not follow this master may replace it. */
  readonly isCutOff?: boolean;
  /** Controller mode: whether the set waits for its first slave, which will copy the tables before it joins. */
  readonly awaitsFirstSlave?: boolean;
  /** Runs before the first append. @returns the bound port */
  start(port: number): Promise<{ readonly port: number }>;
  /** For a master that acknowledges before its slaves have a record: resolves when they have all, at the latest with `stop`. */
  drain?(): Promise<void>;
  /** Makes records leave for the connected slaves before their senders get a response. */
  sendEagerly?(): void;
  /** Ends the appends that wait for slaves. */
  stop(): Promise<void>;
  runtimeInfo(): HARuntimeInfo;
}

/** Copies the log from the master. */
export interface SlaveLink {
  readonly status: { readonly isConnected: boolean; readonly masterOffset: number; readonly problem: string | undefined };
  /** Idempotent. @param haAddress undefined: there is no master */
  follow(haAddress: string | undefined): void;
  stop(): Promise<void>;
  runtimeInfo(): HARuntimeInfo;
}

/** The role that a controller has given to a broker. `brokerRole` of the settings decides which of the two links is built. */
export interface RoleAssignment {
  /** Name servers keep the registration with the highest epoch. */
  readonly masterEpoch: number;
  /** Slave: the address of the master for clients. `Broker.follow` changes it. */
  readonly masterAddress?: string | undefined;
  /** A slave that has not joined its set yet, and does not register with name servers. */
  readonly isStandby?: boolean;
  /** The process has neither led nor followed before, so the whole set may have been down and have lost the end of its log. */
  readonly isColdStart?: boolean;
  /** When the replica started. Its uptime goes on across changes of its role. */
  readonly bootTimestamp?: number;
  /** The port of the previous role, which the system has chosen if listenPort is 0. */
  readonly boundPort?: number | undefined;
  /** The queue locks that the previous role knew. */
  readonly inherited?: InheritedLocks;
  /** Outlives the role. @internal */
  readonly suspicion?: StoreSuspicion;
  /** How far the clock of the machine is ahead of the one that the broker was given. @internal */
  readonly clockSkewMs?: () => number;
  masterLink(parts: MasterLinkParts): MasterLink;
  slaveLink(parts: LinkParts, tableGate: TableGate): SlaveLink;
  /** The answer to GET_BROKER_EPOCH_CACHE. */
  epochs(): EpochEntryCache;
  roleChanged(header: Received<(typeof NotifyBrokerRoleChanged)['request']>, body: Buffer | undefined): void;
}
