import { runEndHooks, type EndHook, type HookParts } from './end-hooks.js';
import { leavesAlone } from './send-rules.js';
import { TransactionProgress, type Phase } from './transaction-progress.js';

/**
 * The life cycle of a transaction in any database, whoever has opened it. While it is open, sends and hooks join it, and `keepOpen` makes the commit wait
 * for writes that nobody awaits. A subclass talks to the database, and moves `state` through `committing` to `committed`, or to `failed`. It then calls
 * `notifyClosed`, which releases the work that `route` has delayed during the commit, and `runHooks`. Later work runs alone after a commit, but is
 * refused after a rollback, so that it cannot commit without the rest.
 */
export abstract class OpenTransaction {
  readonly state = new TransactionProgress();
  /** Resolves when the application's hooks have run. Undefined until the transaction has ended, and if there are no hooks. */
  hooksDone: Promise<void> | undefined;
  private hooks: EndHook[] | undefined = [];
  private readonly listeners = new Set<(isCommitted: boolean) => void>();

  constructor(private readonly hookParts: HookParts) {}

  get status(): Phase {
    return this.state.phase;
  }

  get hasHooks(): boolean {
    return Boolean(this.hooks?.length);
  }

  /** Calls `alone` if the transaction has committed, and `joined` otherwise. During the commit it waits for the result. */
  route<T>(joined: () => T, alone: () => T): T | Promise<Awaited<T>> {
    if (leavesAlone(this.status)) return alone();
    if (this.status !== 'committing') return joined();
    return new Promise((resolve) => this.onClose(resolve)).then(() => this.route(joined, alone)) as Promise<Awaited<T>>;
  }

  /** Delays the commit until the write has settled. */
  keepOpen<T>(write: Promise<T>): Promise<T> {
    return this.state.keepOpen(write);
  }

  /** @throws TransactionEndedError */
  assertOpen(): void {
    this.state.assertOpen();
  }

  /** Makes the transaction roll back when its work ends. */
  fail(cause: unknown): void {
    if (this.state.isOpen) this.state.fail(cause);
  }

  /** For the module's own bookkeeping, which needs no asynchronous context and must not throw. A listener is called only once. */
  onClose(listener: (isCommitted: boolean) => void): void {
    this.listeners.add(listener);
  }

  /** The hook runs at once if the others have already begun. */
  async addHook(hook: EndHook): Promise<void> {
    if (this.hooks === undefined) await runEndHooks([hook], this.status === 'committed', this.hookParts);
    else this.hooks.push(hook);
  }

  /** Call it when the database has ended the transaction, after `notifyClosed`. */
  runHooks(): void {
    const { hooks = [] } = this;
    this.hooks = undefined;
    if (hooks.length > 0) this.hooksDone = runEndHooks(hooks, this.status === 'committed', this.hookParts);
  }

  protected notifyClosed(): void {
    for (const listener of [...this.listeners]) {
      const isWaiting = this.listeners.delete(listener);
      if (isWaiting) listener(this.status === 'committed');
    }
  }
}
