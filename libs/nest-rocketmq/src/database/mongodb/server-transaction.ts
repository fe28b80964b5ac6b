import { setMaxListeners } from 'node:events';
import type { Timer } from 'rocketmq-core/client';
import { sleep, within } from 'rocketmq-core/internal/runtime';
import { joinRefusal, TransactionFailedError } from '../../common/errors.js';
import { causeText, DatabaseUnavailableError } from '../../supervision/driver-errors.js';
import type { TransactionProgress } from '../unit-of-work/transaction-progress.js';
import { DIRECT, type Document, type Session } from './driver.js';
import { CODES, hasCode, hasLabel, isMongoOutage, mayBeSlowQuery, TransactionConflictError } from './mongo-errors.js';
import { ANSWER_MS, type MongoServer } from './mongo-server.js';

/** The read concern `local` reads one snapshot on each shard. `snapshot` can miss writes with `w: 1`, and those that another router has confirmed. */
const START = { [DIRECT]: true, readConcern: { level: 'local' }, writeConcern: { w: 'majority' }, readPreference: 'primary' };
const END = { [DIRECT]: true };
const CHECK_MS = 4000;
const PAUSE_MAX_MS = 500;
const COMMIT_PAUSE_MS = 100;

const ignore = () => undefined;

/** Whether a commit has failed without a verdict of the server. A failed write to the driver's socket ends in a TypeError. */
function isUnanswered(error: unknown): boolean {
  const isAnswer = (error as Error).name === 'MongoServerError' && !hasCode(error, CODES.authenticationFailed);
  return !isAnswer || isMongoOutage(error) || hasLabel(error, 'UnknownTransactionCommitResult');
}

export interface Beginning {
  /** Makes the module's own writes, each time the transaction begins on the server. */
  readonly claim: (options: Document) => Promise<unknown>;
  /** Called while the transaction holds nothing on the server, and has been waiting for a lock for some time. */
  readonly onLongWait: () => void;
  readonly watchdog: boolean;
}

/**
 * The server's side of a transaction. It begins with the first operation, so that its snapshot is newer than a lock that the work has taken first.
 * The caller must await each method before it calls the next, except for `close`.
 */
export class ServerTransaction {
  readonly session: Session;
  /** Makes an operation part of the transaction. */
  readonly options: Document;
  /** Whether the application has yet to see a result, so that the transaction can begin again unnoticed. */
  isBlank = true;
  waitsFor: string | undefined;
  private readonly interruption = new AbortController();
  private beganMs: number | undefined;
  private running: { readonly reject: (error: Error) => void; readonly sinceMs: number; misses: number } | undefined;
  private lastOperation: Promise<unknown> = Promise.resolve();
  private mayBeOrphaned = false;
  private watch: Timer | undefined;

  constructor(
    private readonly server: MongoServer,
    private readonly state: TransactionProgress,
    private readonly beginning: Beginning,
  ) {
    const { signal } = this.interruption;
    setMaxListeners(0, signal);
    this.session = server.client.startSession();
    this.session.startTransaction(START);
    this.options = { [DIRECT]: true, session: this.session, readPreference: 'primary', signal };
  }

  /** MongoDB reports a conflict where SQL would wait for the lock. A blank transaction waits by beginning again. */
  async send<T>(operation: () => Promise<T>, isOfApplication = false): Promise<T> {
    const { clock, lifetimeMs, lockWaits } = this.server;
    const sinceMs = clock.monotonic();
    // The server ends the transaction of a killed process after at most one and a half lifetimes.
    const endMs = sinceMs + 2 * lifetimeMs;
    // oxlint-disable-next-line no-useless-assignment -- the rule overlooks the path through `catch` and `finally`
    for (let pauseMs = 5; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MAX_MS)) {
      let isClaimed = false;
      try {
        if (this.beganMs === undefined) await this.begin();
        isClaimed = true;
        return await this.watched(operation);
      } catch (error) {
        if (isOfApplication && isClaimed) await this.failIfSlow(error);
        if (!this.mayWait(error) || clock.monotonic() > endMs) throw this.failure(error, !isClaimed);
      } finally {
        lockWaits.delete(this);
      }
      await this.restart();
      this.waitsFor = 'a database lock';
      lockWaits.set(this, sinceMs);
      if (pauseMs === PAUSE_MAX_MS) this.beginning.onLongWait();
      await sleep(clock, Math.round(pauseMs * (0.5 + Math.random())));
    }
  }

  async restart(): Promise<void> {
    await this.rollBack();
    this.assertNotFailed();
    this.session.startTransaction(START);
    this.beganMs = undefined;
    this.isBlank = true;
  }

  /**
   * A repeated commit reports the result of the first one, also on a new primary. Only NoSuchTransaction proves a rollback, because any other error
   * may come from the driver's own retry of a commit that has succeeded.
   * @throws TransactionFailedError if no server answers in time
   */
  async commit(waitMaxMs: number): Promise<void> {
    this.assertNotFailed();
    const { clock } = this.server;
    const endMs = clock.monotonic() + waitMaxMs;
    for (let rejection: unknown; ;) {
      try {
        return void (await this.answerTo(this.session.commitTransaction(END)));
      } catch (error) {
        const isRolledBack = hasLabel(error, 'TransientTransactionError') && hasCode(error, CODES.noSuchTransaction);
        if (isRolledBack) throw this.failure(rejection ?? error, true);
        const isOutage = isUnanswered(error);
        this.mayBeOrphaned = true;
        if (!isOutage) rejection ??= error;
        await Promise.all([isOutage ? this.server.noteOutage() : undefined, sleep(clock, COMMIT_PAUSE_MS)]);
        if (clock.monotonic() > endMs)
          throw new TransactionFailedError('unknown', `MongoDB did not confirm the commit, which may have succeeded: ${causeText(error)}`);
      }
    }
  }

  /** Rolls back unless the transaction has committed. Never rejects. */
  async close(): Promise<void> {
    if (this.running !== undefined) this.interrupt(this.state.refusal());
    if (!this.mayBeOrphaned) await this.rollBack();
    // An operation with the application's own signal may still be waiting for a connection, and would commit alone if it were sent after the rollback.
    const release = () =>
      void this.lastOperation
        .catch(ignore)
        .then(() => this.endSession())
        .catch(ignore);
    // A rollback may not reach the server, or would wait for the interrupted operation.
    if (this.mayBeOrphaned && this.state.hasFailed) await this.server.kill(this.session, release);
    else release();
  }

  /** Some drivers do not pass the options of `endSession` on to its rollback, which would then be refused as the application's. */
  private async endSession(): Promise<void> {
    if (this.session.inTransaction()) await this.session.abortTransaction(END).catch(ignore);
    await this.session.endSession(END);
  }

  /** A query that times out while the server responds is no outage. It fails only its own call, and may still be running. */
  private async failIfSlow(error: unknown): Promise<void> {
    if (!mayBeSlowQuery(error) || !(await this.server.responds())) return;
    this.mayBeOrphaned = true;
    this.state.fail(error);
    throw error;
  }

  /** A commit or a rollback takes no signal. If its connection is silent, that connection stays out of the pool until its socket fails. */
  private answerTo(command: Promise<unknown>): Promise<unknown> {
    return within(command, { clock: this.server.clock, timeoutMs: ANSWER_MS, TimeoutError: DatabaseUnavailableError });
  }

  private begin(): Promise<unknown> {
    this.beganMs = this.server.clock.monotonic();
    return this.watched(() => this.beginning.claim(this.options));
  }

  private async rollBack(): Promise<void> {
    if (this.session.inTransaction())
      await this.answerTo(this.session.abortTransaction(END)).catch((error: unknown) => this.failure(error, true));
  }

  /** After the rollback, the driver would run an operation of the session outside any transaction. */
  private assertNotFailed(): void {
    if (this.state.hasFailed) throw this.state.refusal();
  }

  private mayWait(error: unknown): boolean {
    return this.isBlank && hasLabel(error, 'TransientTransactionError') && !isMongoOutage(error) && !this.hasExpired(error);
  }

  /** The server reports the end of the lifetime like a conflict, but a repeat would be just as slow. */
  private hasExpired(error: unknown): boolean {
    const { clock, lifetimeMs } = this.server;
    const isOld = clock.monotonic() - (this.beganMs ?? Infinity) >= lifetimeMs;
    return hasCode(error, CODES.lifetimeExceeded) || (isOld && hasCode(error, CODES.noSuchTransaction));
  }

  /** Fails the transaction, unless the operation would have had the same error without one. @returns the error for the caller */
  private failure(error: unknown, isFinal: boolean): unknown {
    const { state, server } = this;
    if (this.hasExpired(error))
      return state.refuse(
        `MongoDB ended the transaction after ${server.lifetimeMs / 1000} s (transactionLifetimeLimitSeconds). Do slow work before the first query, or send a message for each step`,
      );
    const isOutage = isMongoOutage(error) || hasCode(error, CODES.authenticationFailed);
    this.mayBeOrphaned ||= isOutage;
    if (isOutage) void server.noteOutage();
    if (isOutage || hasLabel(error, 'TransientTransactionError')) state.fail(new TransactionConflictError(causeText(error)));
    else if (hasCode(error, CODES.notSupportedInTransaction))
      state.fail(joinRefusal(`MongoDB does not allow this operation in a transaction (${causeText(error)}). Run it in database.outside()`));
    else if (isFinal) state.fail(error);
    return state.hasFailed && state.cause !== error ? state.refusal() : error;
  }

  private async watched<T>(operation: () => Promise<T>): Promise<T> {
    this.assertNotFailed();
    if (this.beginning.watchdog) this.checkLater();
    try {
      return await new Promise<T>((resolve, reject) => {
        this.running = { reject, sinceMs: this.server.clock.monotonic(), misses: 0 };
        (this.lastOperation = operation()).then(resolve, reject);
      });
    } finally {
      this.watch?.cancel();
      this.running = this.waitsFor = undefined;
    }
  }

  private checkLater(): void {
    this.watch = this.server.clock.after(CHECK_MS, () => void this.check());
  }

  /** Tells a slow operation from a silent connection by asking the server. After one miss, the response may still be on its way. */
  private async check(): Promise<void> {
    const { running, server } = this;
    // If the server does not tell, for example under the strict Stable API, an operation may run for as long as a transaction can live.
    const isRunning = (await server.isRunning(this.session)) ?? server.clock.monotonic() - (running?.sinceMs ?? 0) < server.lifetimeMs;
    if (!isRunning) await server.noteOutage();
    if (running === undefined || running !== this.running) return;
    running.misses = isRunning ? 0 : running.misses + 1;
    if (isRunning) this.waitsFor = 'a database statement';
    if (running.misses < 2) this.checkLater();
    else this.interrupt(new DatabaseUnavailableError('the connection to MongoDB has stopped responding'));
  }

  /** The signal makes the driver close the connection of the operation, and keeps it from sending one that is still waiting for the pool. */
  private interrupt(error: Error): void {
    this.mayBeOrphaned = true;
    this.running?.reject(error);
    this.interruption.abort(error);
  }
}
