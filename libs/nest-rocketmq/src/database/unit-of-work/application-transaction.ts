import { TransactionEndedError } from '../../common/errors.js';
import type { FollowedTransaction, SendScope } from '../../connection/send-scope.js';
import type { EndHook, HookParts } from './end-hooks.js';
import { OpenTransaction } from './open-transaction.js';

/** A module that lets its sends and hooks follow the application's transactions. */
export interface Follower {
  readonly hookParts: HookParts;
  /** Whether a transaction that opens now is one of the module's own, or lies inside one. */
  isManaged(): boolean;
  /** Is called once for each transaction that has a send or a hook. */
  follow(transaction: ApplicationTransaction): SendScope;
}

/** Sends a statement on the connection of a transaction, ahead of those that wait for its sends. */
export interface ApplicationConnection {
  (text: string, values?: unknown[]): Promise<unknown>;
  readonly resets: Set<string>;
}

/**
 * A transaction that the application has opened with its library alone. The adapter that watches the library creates this object, which stays idle until a
 * send or a hook asks for `sends`. Sends write their rows into that very transaction, so the database decides what a rollback undoes. Hooks wait here, and
 * so this class follows the savepoints. The adapter calls `commit` just before the library commits, to wait for running sends and to put their rows in
 * order, and reports the result to `end`.
 */
export class ApplicationTransaction extends OpenTransaction implements FollowedTransaction {
  /** The library's transaction object. */
  client: unknown;
  /** Set if the statements of the transaction are watched. Whoever has set it calls `commit` and `end`. */
  connection: ApplicationConnection | undefined;
  /** False for a transaction that only reads, or whose code can no longer be recognized. Its earlier sends and hooks still follow it. */
  isFollowed = true;
  /** False if the transaction outlasts the code that is watched. */
  hasKnownEnd = true;
  /** The error with which MySQL has rolled the transaction back. The application may have caught it. */
  conflict: Error | undefined;
  /** Whether its code has opened a cursor or a stream. Later statements wait until that has been read to its end. */
  hasStream = false;
  beforeCommit: (() => Promise<unknown>) | undefined;
  private scope: SendScope | undefined;
  /** The fate of each hook. */
  private readonly fates: { isUndone: boolean }[] = [];
  /** Each with the number of hooks that precede it. */
  private readonly savepoints: { readonly name: string; readonly hooks: number }[] = [];
  private settling: Promise<void> | undefined;

  constructor(readonly follower: Follower) {
    super(follower.hookParts);
  }

  /** Until then, the library's statements pass unchanged. */
  get isUsed(): boolean {
    return this.scope !== undefined;
  }

  sends(): SendScope {
    return (this.scope ??= this.follower.follow(this));
  }

  /** The library may still be kept from committing. */
  override fail(cause: unknown): void {
    this.state.fail(cause);
  }

  override addHook(run: EndHook): Promise<void> {
    const fate = { isUndone: false };
    this.sends();
    this.fates.push(fate);
    return super.addHook((isCommitted) => run(isCommitted && !fate.isUndone));
  }

  /** A send that nobody awaits belongs to the savepoint in which it was called. @returns undefined if no send is running */
  sendsWritten(): Promise<void> | undefined {
    const wait = async () => {
      while (this.state.isHeld) await this.state.changed();
      this.settling = undefined;
    };
    return this.state.isHeld ? (this.settling ??= wait()) : undefined;
  }

  /** A name may be used again, and then refers to the latest savepoint. */
  noteSavepoint(kind: 'savepoint' | 'release' | 'rollback to', name: string): void {
    const { savepoints, fates } = this;
    if (kind === 'savepoint') return void savepoints.push({ name, hooks: fates.length });
    const at = savepoints.findLastIndex((one) => one.name === name);
    if (at === -1) return;
    if (kind === 'rollback to') for (const fate of fates.slice(savepoints[at]?.hooks)) fate.isUndone = true;
    savepoints.length = kind === 'release' ? at : at + 1;
  }

  /** Waits for the sends that the application has not awaited. @throws TransactionEndedError if the writes must not commit */
  async endWork(): Promise<void> {
    this.state.hasReturned = true;
    await this.sendsWritten();
    if (this.conflict !== undefined) this.fail(this.conflict);
    if (!this.state.isClosed) this.assertOpen();
  }

  /** Runs directly before the library commits. If it rejects, the transaction has to be rolled back. */
  async commit(): Promise<void> {
    await this.endWork();
    this.state.beginCommit();
    await this.state.orFail(Promise.resolve(this.beforeCommit?.()));
  }

  /**
   * Runs a call of the application or its library that ends the transaction.
   * @param rollBack is called instead if the transaction must not commit
   */
  async runEnd<T>(isCommit: boolean, end: () => Promise<T>, rollBack?: () => Promise<unknown>): Promise<T> {
    try {
      // Code that does not await the rollback may send a report of its failure at once.
      this.isFollowed &&= isCommit;
      if (!isCommit) this.state.fail(this.conflict ?? new Error('its code has asked for that'), false);
      else await this.commit().catch((error: Error) => Promise.allSettled([rollBack?.()]).then(() => Promise.reject(error)));
      const result = await end();
      // PostgreSQL answers the COMMIT of an aborted transaction with ROLLBACK, and without an error.
      this.end((Object(result) as { command?: unknown }).command !== 'ROLLBACK');
      return result;
    } finally {
      this.end(false);
    }
  }

  /** Only the first call counts. */
  end(isCommitted: boolean): void {
    const { state } = this;
    if (state.isClosed) return;
    state.isClosed = true;
    if (isCommitted && !state.hasFailed) state.phase = 'committed';
    else if (!state.hasFailed) state.fail(this.conflict ?? new TransactionEndedError('the database library has ended it'), false);
    this.notifyClosed();
    this.runHooks();
  }
}
