import type { HARuntimeInfo } from '../../protocol/index.js';
import type { ReplicationStatus } from '../stats/replication-status.js';
import type { LockCopies } from './assignment.js';

/** One stage of the start. Stages stop in reverse order. */
export interface Stage {
  readonly name: string;
  start(): void | Promise<void>;
  /** @param leftMs how long the stage may wait for other machines; all stages share one deadline */
  stop(leftMs: number): void | Promise<void>;
}

/** The tables that slaves copy. Users include their policies; modes say which groups pop; delays are the progress of levels and timer. */
export const tableNames = ['topics', 'groups', 'offsets', 'users', 'modes', 'delays'] as const;
export type TableName = (typeof tableNames)[number];

/** What a request of an administrator has changed. */
export interface TableChange {
  readonly tables: readonly TableName[];
  readonly deletedTopic?: string | undefined;
}

/** What a broker does only as a master, or only as a slave. The role of a `Broker` never changes. */
export interface Role {
  /** Whether this is an elected master that reaches none of its in-sync slaves. */
  readonly isCutOff?: boolean;
  /** The port at which slaves connect; undefined when none is open. */
  readonly haPort: number | undefined;
  /** Master: why its slaves could not confirm a change of tables now. */
  readonly changeRefusal?: string | undefined;
  /** Master: waits until a saved change is as safe as an acknowledged message. @returns why it is not */
  confirmChange?(change: TableChange): Promise<string | undefined>;
  /** Master: see `MasterLink.lockCopies`. */
  readonly lockCopies?: LockCopies | undefined;
  /** Master whose sends wait for no slave: how far the logs of its slaves are known to reach. */
  slaveLogEnd?(): number | undefined;
  /** The stages between the loading of the tables and the opening of the server. */
  stages(): readonly Stage[];
  /** Whether this master with a fixed role was a slave until its start. */
  readonly isPromoted?: boolean;
  /** Called once the broker has tried to register and has not been refused. */
  registered?(): void;
  /** Master: a promoted slave waits for the name, so a crash would strand whatever that slave has not received. */
  expectSuccessor?(): void;
  /** Slave: the first offset of a queue at its master; 0 if the master does not answer. */
  masterStartOf?(queue: { readonly topic: string; readonly queueId: number }, signal: AbortSignal): Promise<number>;
  /** Slave: there may be a new master. */
  findMaster?(): void;
  /** Slave in controller mode: the controller has named another master, or none. */
  follow?(masterAddress: string | undefined): void;
  /** Undefined for a broker that has never had a replica. */
  status(): Pick<ReplicationStatus, 'role' | 'lagBytes' | 'slaves' | 'master'> | undefined;
  /** The answer to GET_BROKER_HA_STATUS. */
  runtimeInfo(): HARuntimeInfo;
}
