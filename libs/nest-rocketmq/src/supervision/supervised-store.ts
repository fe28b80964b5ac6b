import type { ApplicationProblem } from 'rocketmq-core/client';

/** The size and age of an outbox. */
export interface OutboxBacklog {
  /** Messages that wait to be sent, including those of timers that are due. */
  readonly waiting: number;
  /** Messages that were refused for good. They stay in the table until the application retries or discards them. */
  readonly failed: number;
  /** Messages that are held back because their transaction is in doubt, if there are any. They do not count as failed. */
  readonly doubtful?: number;
  /** Messages whose delay is still too long for the broker, if there are any. They do not count as waiting. */
  readonly held?: number;
  /** Messages for another cluster or namespace that no relay has sent for a minute, if there are any. */
  readonly stranded?: number;
  /** Timers that have been due for more than a minute, if there are any. */
  readonly overdueTimers?: number;
  /** The age of the oldest waiting message in milliseconds, or 0. */
  readonly oldestAgeMs: number;
}

export interface OutboxState extends OutboxBacklog {
  /** Messages that will not be sent unless somebody acts, each kind with its remedy. */
  readonly problems: readonly ApplicationProblem[];
}

/** The messages that one connection may send. */
export interface OutboxScope {
  /** The names of its cluster and namespace. Undefined: all messages. */
  readonly destinations: readonly string[] | undefined;
  /** A message waits for earlier ones with its key in this namespace, because their address may be a former one of the same cluster. */
  readonly orderedNamespace?: string | undefined;
  /** The time on the clock of the connection. */
  readonly nowMs: number;
}

/** Among the groups that store idempotency keys, this name stands for those whose backlog needs no keys, such as broadcasting ones. */
export const WITHOUT_BACKLOG = '';

export interface StoreDatabase {
  readonly pool: object | undefined;
  readonly tables: readonly (string | undefined)[];
}

/** A store in a database or in Redis, as its connection checks, purges and measures it. */
export interface SupervisedStore {
  /** For logs and errors, such as "the outbox". */
  readonly name: string;
  readonly missingTableRemedy?: string;
  /** Whether the check needs tables that the checks of other stores find or create. */
  readonly isCheckedLast?: boolean;
  /** Rejects unless the store works. */
  check(): Promise<unknown>;
  purge?(signal: AbortSignal): Promise<unknown>;
  /** Whether the application's ordinary statements join the transactions of this store. */
  joins?(): boolean;
  /** The client of the store, and the table names that the application has given to it. */
  database?(): StoreDatabase;
  problem?(): string | undefined;
  /** Problems of the kinds in `advisory-problems.ts`. */
  advisories?(): readonly ApplicationProblem[];
  backlog?(): Promise<OutboxState>;
}

/** The member under which the stores of this package keep their SupervisedStore. From the registry, because several copies may be loaded. */
const SUPERVISED = Symbol.for('nest-rocketmq.supervised-store');

export function markSupervised(store: object, supervised: SupervisedStore): void {
  Reflect.defineProperty(store, SUPERVISED, { value: supervised });
}

export const supervisedOf = (store: object) => Reflect.get(store, SUPERVISED) as SupervisedStore | undefined;
