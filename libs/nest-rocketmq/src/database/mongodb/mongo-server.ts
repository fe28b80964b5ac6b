import type { Clock } from 'rocketmq-core/client';
import { SystemClock, within } from 'rocketmq-core/internal/runtime';
import { StoreConfigurationError } from '../../common/errors.js';
import { causeText, DatabaseUnavailableError, markNoSession } from '../../supervision/driver-errors.js';
import { untraced } from '../../telemetry/untraced.js';
import { coalesced } from '../outbox/coalesced.js';
import { DIRECT, type Client, type Collection, type Document, type Session } from './driver.js';
import { CODES, hasCode, isMongoOutage } from './mongo-errors.js';

export const ANSWER_MS = 10_000;
const PING_MS = 3000;
const LONG_LOCK_WAIT_MS = 30_000;
/** The default of the driver, which also stands in for an unlimited pool. */
const POOL_SIZE = 100;

/** The module reads and confirms only what a failover cannot undo. */
const DURABLE = {
  [DIRECT]: true,
  readPreference: 'primary',
  readConcern: { level: 'majority' },
  writeConcern: { w: 'majority' },
};
export const LOCAL = { readConcern: { level: 'local' }, writeConcern: { w: 1 } };

const STANDALONE =
  'MongoDB is running as a standalone server, which has no transactions, so only @Idempotent({ transaction: false }) is available. ' +
  'To turn it into a replica set of one, restart mongod with --replSet rs0 (and with --keyFile if it requires a login), run rs.initiate() once in mongosh, ' +
  'and add directConnection=true to the connection string';
const UNINITIATED = 'the server does not belong to a replica set yet. If the set is new, run rs.initiate() once in mongosh';

/** Runs the module's own commands, and knows whether the deployment can run a transaction. */
export class MongoServer {
  /** Tests move the clock of the connection ahead, while the database keeps real time. */
  readonly clock: Clock = new SystemClock();
  readonly poolSize: number;
  isStandalone = false;
  /** The server's `transactionLifetimeLimitSeconds`, or its default if the user may not read it. */
  lifetimeMs = 60_000;
  /** The transactions that are waiting for a locked document, each with the time at which it began to wait. */
  readonly lockWaits = new Map<object, number>();
  private isSharded = false;
  private isProven = false;
  private probing: Promise<void> | undefined;
  private pinging: Promise<unknown> | undefined;
  /** Each session stays out of the driver's pool until its function is called, so no other work can be using it. */
  private readonly orphans = new Map<Session, () => void>();
  private readonly killOrphans = coalesced<undefined, undefined>(async () => {
    const orphans = [...this.orphans];
    try {
      // An empty list would kill every session of the user.
      if (orphans.length > 0) await this.command({ killSessions: orphans.map(([{ id }]) => id) });
    } catch (error) {
      if (isMongoOutage(error) || hasCode(error, CODES.authenticationFailed)) return;
    }
    for (const [session, release] of orphans) if (this.orphans.delete(session)) release();
  });

  constructor(
    readonly client: Client,
    readonly locks: Collection,
    private readonly joinObstacle: () => string | undefined,
  ) {
    this.poolSize = client.options.maxPoolSize || POOL_SIZE;
  }

  /** The reason why no transaction can run, if there is one. */
  get obstacle(): string | undefined {
    return this.isStandalone ? STANDALONE : this.joinObstacle();
  }

  get problem(): string | undefined {
    if (![...this.lockWaits.values()].some((sinceMs) => this.clock.monotonic() - sinceMs >= LONG_LOCK_WAIT_MS)) return undefined;
    return `transactions have been waiting more than ${LONG_LOCK_WAIT_MS} ms for a locked document. If its holder is lost, MongoDB releases it after transactionLifetimeLimitSeconds`;
  }

  /** Runs commands outside any transaction. Their failure is never the fault of a message. @throws DatabaseUnavailableError for an outage */
  async run<T>(commands: (options: Document) => Promise<T>, timeoutMs = ANSWER_MS): Promise<T> {
    if (this.orphans.size > 0) void this.killOrphans(undefined);
    try {
      return await this.bounded(commands, timeoutMs);
    } catch (error) {
      markNoSession(error);
      if (!isMongoOutage(error)) throw error;
      void this.noteOutage();
      throw new DatabaseUnavailableError(`MongoDB is unavailable: ${causeText(error)}`);
    }
  }

  /** Frees the locks of a transaction that has lost its connection. While the server cannot be reached, each later command tries again. */
  kill(session: Session, release: () => void): Promise<unknown> {
    this.orphans.set(session, release);
    return this.killOrphans(undefined);
  }

  /** A firewall drops all idle connections together. Concurrent pings occupy them all, so that the driver closes the silent ones at once. */
  noteOutage(): Promise<unknown> {
    this.isProven = false;
    const ping = () => this.command({ ping: 1 });
    return (this.pinging ??= Promise.allSettled(Array.from({ length: this.poolSize }, ping)).then(() => (this.pinging = undefined)));
  }

  async describe(): Promise<void> {
    const { setName, msg, isreplicaset } = await this.command({ hello: 1 }, ANSWER_MS);
    // Only a member without a configuration reports this field. A setup script may still be about to supply one.
    if (isreplicaset === true) throw new DatabaseUnavailableError(UNINITIATED);
    this.isSharded = msg === 'isdbgrid';
    this.isStandalone = setName === undefined && !this.isSharded;
    const limit = await this.command({ getParameter: 1, transactionLifetimeLimitSeconds: 1 }).catch(() => undefined);
    this.lifetimeMs = Number(limit?.transactionLifetimeLimitSeconds) * 1000 || this.lifetimeMs;
  }

  /**
   * A transaction begins only with its first operation. After an outage, a write therefore proves the server before any work is called.
   * @throws DatabaseUnavailableError; StoreConfigurationError for an `obstacle`
   */
  ready(): Promise<void> | undefined {
    if (this.isProven && this.obstacle === undefined) return undefined;
    return (this.probing ??= this.run(async (options) => {
      await this.describe();
      if (this.obstacle !== undefined) throw new StoreConfigurationError(this.obstacle);
      await this.locks.updateOne({ _id: 'probe' }, { $inc: { uses: 1 } }, { ...options, upsert: true });
      this.isProven = true;
    }).finally(() => (this.probing = undefined)));
  }

  /** Reads a document, because a router would answer a ping without its shards. */
  responds(): Promise<boolean> {
    const read = (options: Document) => this.locks.findOne({ _id: 'probe' }, { ...options, ...LOCAL });
    return this.bounded(read, PING_MS).then(
      () => true,
      () => false,
    );
  }

  /** Whether the server is working on an operation of the session. It is undefined if only the end of the transaction's lifetime can decide. */
  async isRunning({ id }: Session): Promise<boolean | undefined> {
    const ask = () => this.operations({}, { 'lsid.id': id.id, active: true });
    const found = await ask()
      .catch((error: unknown) => (isMongoOutage(error) ? this.noteOutage().then(ask) : undefined))
      .catch(() => undefined);
    if (!this.isSharded) return found && found.length > 0;
    // Any router can ask the shards, but none knows their lifetime, or the work of the router that has the operation.
    return found?.length === 0 ? undefined : true;
  }

  /** Names the open transactions. Without the privilege `inprog`, the server lists only those of the same user. */
  async openTransactions(): Promise<string[]> {
    const list = (allUsers: boolean) => this.operations({ allUsers, idleSessions: true }, { 'transaction.parameters.autocommit': false });
    const found = await list(true).catch((error: Error) => (hasCode(error, CODES.unauthorized) ? list(false) : Promise.reject(error)));
    return found.map(({ session, number }) => `${JSON.stringify(session)} ${String(number)}`);
  }

  command(command: Document, timeoutMs = PING_MS): Promise<Document> {
    return this.bounded((options) => this.client.db('admin').command(command, options), timeoutMs);
  }

  /** The signal makes the driver close the connection. Its option `timeoutMS` would do the same, but has no effect in version 7.10. */
  async bounded<T>(commands: (options: Document) => Promise<T>, timeoutMs: number): Promise<T> {
    const stop = new AbortController();
    const answer = untraced(() => commands({ ...DURABLE, signal: stop.signal }));
    return within(answer, { clock: this.clock, timeoutMs, TimeoutError: DatabaseUnavailableError }).catch((error: unknown) => {
      stop.abort(error);
      throw error;
    });
  }

  private operations($currentOp: Document, $match: Document): Promise<Document[]> {
    const pipeline = [{ $currentOp }, { $match }, { $project: { session: '$lsid.id', number: '$transaction.parameters.txnNumber' } }];
    const admin = this.client.db('admin');
    return this.bounded((options) => admin.aggregate(pipeline, { ...options, ...LOCAL }).toArray(), PING_MS);
  }
}
