import { sleep } from 'rocketmq-core/internal/runtime';
import { BufferedUnitOfWork } from '../backend/buffered-transaction.js';
import { TransactionEndedError } from '../../common/errors.js';
import { distinctWarnings } from '../../listener/listener-warnings.js';
import { causeText, DatabaseUnavailableError } from '../../supervision/driver-errors.js';
import type { ListenerShare } from '../../receiving/idempotency/conflict-limiter.js';
import { ConnectionWaits } from '../unit-of-work/connection-waits.js';
import type { IsolationLevel } from '../../receiving/idempotency/isolation-level.js';
import { slotsOf, TransactionSlots } from '../unit-of-work/transaction-slots.js';
import type { DatabaseTransactionOptions, UnitOfWork } from '../unit-of-work/unit-of-work.js';
import type { Document, Session } from './driver.js';
import { setOwner } from './joined-driver.js';
import { TransactionConflictError } from './mongo-errors.js';
import type { MongoOutbox } from './mongo-outbox.js';
import type { MongoServer } from './mongo-server.js';
import { MongoTransaction, type Level, type MongoScope } from './mongo-transaction.js';

/** The driver's `withTransaction` repeats for the same time. */
const REPEAT_FOR_MS = 120_000;
const REPEAT_PAUSE_MAX_MS = 1000;
const SHUT_DOWN = 'the application shut down before the listener finished';

export interface RunnerOptions {
  readonly isolationLevel: IsolationLevel | undefined;
  readonly transactionsMax: number | undefined;
  readonly transactionTimeoutMs: number;
  readonly connectionTimeoutMs: number;
  readonly watchdog: boolean;
}

interface RunnerParts extends RunnerOptions {
  readonly scope: MongoScope;
  readonly outbox: MongoOutbox;
  readonly shutdown: AbortSignal;
  /** Wraps the application's work, so that its sends can find the transaction. */
  readonly aroundWork: <T>(work: () => T) => T;
}

interface RunOptions extends DatabaseTransactionOptions {
  readonly signal?: AbortSignal | undefined;
  readonly isListener?: boolean;
  readonly share?: ListenerShare | undefined;
  readonly claim?: ((options: Document) => Promise<unknown>) | undefined;
  /** Runs in the transaction when the work has succeeded. */
  readonly conclude?: ((options: Document) => Promise<unknown>) | undefined;
}

type Work<T> = (transaction: MongoTransaction) => PromiseLike<T>;

export const pauseAfter = (conflicts: number, maxMs: number): number =>
  Math.round(Math.min(maxMs, 5 * 2 ** conflicts) * (1 + Math.random() / 2));

/** Opens transactions, limits their number and their time, and runs their hooks. */
export class MongoRunner extends BufferedUnitOfWork<Level> implements UnitOfWork<Session> {
  readonly waits: ConnectionWaits;
  private readonly slots: TransactionSlots;
  private readonly warnOnce = distinctWarnings('RocketMQDatabaseModule');
  private readonly ofListeners = new Map<MongoTransaction, Promise<unknown>>();

  constructor(
    readonly server: MongoServer,
    readonly parts: RunnerParts,
  ) {
    super(parts.scope);
    this.waits = new ConnectionWaits(server.clock, parts.connectionTimeoutMs);
    this.slots = slotsOf(server.client as object, server.poolSize, parts.transactionsMax, true);
  }

  /** All modules on one client share the scope. */
  protected override get open(): Level | undefined {
    const level = super.open;
    return level?.transaction.server === this.server ? level : undefined;
  }

  get current(): Session | undefined {
    return this.managed?.client;
  }

  async runOrJoin<T>(work: (session: Session) => PromiseLike<T>, options: RunOptions): Promise<T> {
    const { managed } = this;
    const alone = () => this.repeat(({ client }) => work(client), options);
    if (managed === undefined) return alone();
    return managed.route(() => {
      if (options.isolationLevel === 'SERIALIZABLE' && !managed.isSerializable)
        managed.refuse('an inner transaction asked for SERIALIZABLE. Set that isolationLevel on the outer transaction or in @Idempotent');
      return managed.nest(() => work(managed.client));
    }, alone);
  }

  /** Runs the work again after each conflict. Listeners do not use this, because their repeats need a fresh payload. */
  async repeat<T>(work: Work<T>, options: RunOptions): Promise<T> {
    const { clock } = this.server;
    const endMs = clock.monotonic() + Math.min(REPEAT_FOR_MS, options.timeoutMs ?? this.parts.transactionTimeoutMs);
    for (let conflicts = 1; ; conflicts += 1) {
      try {
        return await this.run(work, options);
      } catch (error) {
        if (!(error instanceof TransactionConflictError) || clock.monotonic() > endMs) throw error;
      }
      await sleep(clock, pauseAfter(conflicts, REPEAT_PAUSE_MAX_MS));
    }
  }

  /** Runs the work once in a new transaction. */
  async run<T>(work: Work<T>, given: RunOptions): Promise<T> {
    const { server, parts } = this;
    const isOutside = parts.scope.getStore() === 'outside';
    const options = isOutside ? { ...given, signal: undefined } : given;
    // Transactions that wait for a second slot while they hold one would wait for each other.
    const leave = await this.admit(isOutside ? new TransactionSlots(1) : this.slots, options);
    const isSerializable = (options.isolationLevel ?? parts.isolationLevel) === 'SERIALIZABLE';
    const claim = async (joined: Document) => {
      if (isSerializable) await server.locks.updateOne({ _id: 'serializable' }, { $inc: { uses: 1 } }, { ...joined, upsert: true });
      await options.claim?.(joined);
    };
    const beginning = { claim, onLongWait: leave, watchdog: parts.watchdog, waitMaxMs: parts.connectionTimeoutMs, isSerializable };
    const transaction = new MongoTransaction(server, parts.scope, beginning, this.warnOnce);
    setOwner(transaction.client, transaction);
    const ended = this.complete(transaction, work, options).finally(() => this.end(transaction, options, leave));
    if (options.isListener === true) this.ofListeners.set(transaction, ended);
    return ended;
  }

  /** The shutdown ends the pause. */
  pause(ms: number): Promise<void> {
    return sleep(this.server.clock, ms, this.parts.shutdown).catch(() => undefined);
  }

  /** Rolls back the calls that have outlasted the drain, because the server would keep their locks. Their messages are redelivered. */
  async abortListeners(): Promise<void> {
    this.waits.abortListeners();
    for (const transaction of this.ofListeners.keys()) transaction.abort(new TransactionEndedError(SHUT_DOWN));
    await Promise.allSettled(this.ofListeners.values());
  }

  /** @returns a function that gives the slot back */
  private async admit(slots: TransactionSlots, options: RunOptions): Promise<() => void> {
    let wait!: ReturnType<ConnectionWaits['begin']>;
    try {
      await new Promise((resolve, reject) => {
        wait = this.waits.begin(slots, options, reject);
        wait.admitted.then(() => this.server.ready()).then(resolve, reject);
      });
      wait.end();
      options.signal?.throwIfAborted();
      if (options.isListener === true && this.parts.shutdown.aborted) throw new DatabaseUnavailableError(SHUT_DOWN);
      return () => wait.leave();
    } catch (error) {
      wait.leave();
      throw error;
    }
  }

  private async complete<T>(transaction: MongoTransaction, work: Work<T>, options: RunOptions): Promise<T> {
    const { outbox, aroundWork, connectionTimeoutMs, transactionTimeoutMs } = this.parts;
    const { signal, claim, conclude, timeoutMs = transactionTimeoutMs } = options;
    const { state, remote } = transaction;
    const late = `the transaction did not finish within ${timeoutMs} ms. Raise transactionTimeoutMs if it needs more time`;
    const timer = this.server.clock.after(timeoutMs, () => transaction.abort(new TransactionEndedError(late)), 'timeout');
    const abort = () => transaction.abort(signal?.reason);
    signal?.addEventListener('abort', abort);
    try {
      const result = await transaction.run(() => aroundWork(async () => work(transaction)), connectionTimeoutMs);
      const { messages } = transaction;
      if (conclude !== undefined) await remote.send(() => conclude(remote.options));
      await remote.send(() => outbox.insert(messages, remote.options, claim !== undefined || !remote.isBlank));
      transaction.hasSentCommit = true;
      await remote.commit(connectionTimeoutMs);
      state.confirmCommit();
      if (messages.length > 0) outbox.events.emit('commit');
      return result;
    } catch (error) {
      // Whether or not the commit has succeeded, the key makes it safe to deliver the message again at once.
      const isInDoubt = transaction.hasSentCommit && options.isListener === true && claim !== undefined;
      state.fail(isInDoubt ? new TransactionConflictError(causeText(error)) : error);
      throw transaction.databaseError ?? error;
    } finally {
      timer.cancel();
      signal?.removeEventListener('abort', abort);
    }
  }

  private async end(transaction: MongoTransaction, { share }: RunOptions, leave: () => void): Promise<void> {
    await transaction.close();
    if (transaction.status === 'committed') share?.recordCommit();
    else if (share !== undefined && transaction.databaseError !== undefined)
      void this.slots.withhold(share, this.pause(share.recordConflict(this.slots.limit)));
    leave();
    await this.runHooks(transaction);
    this.ofListeners.delete(transaction);
  }
}
