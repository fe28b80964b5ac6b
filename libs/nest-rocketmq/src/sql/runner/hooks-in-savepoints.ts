import { runEndHooks, type EndHook, type HookParts } from '../../unit-of-work/end-hooks.js';
import { EFFECT_STATEMENT, type Participant } from '../base/interception.js';
import { ownerAt } from '../joining/inner-transaction.js';
import type { Savepoints } from '../joining/savepoints.js';
import type { Frame, TransactionScope } from '../joining/transaction-scope.js';
import type { TransactionState } from '../../unit-of-work/transaction-state.js';
import { bindToCaller } from '../../common/async-storages.js';
import { outsideOwn } from '../../connection/send-scope.js';
import type { DatabaseAdapter } from '../base/database-adapter.js';

export type HookOwner<Tx> = HookParts & { readonly scope: TransactionScope; readonly adapter: DatabaseAdapter<Tx> };

interface EffectsParts<Tx> {
  readonly owner: HookOwner<Tx>;
  readonly state: TransactionState;
  readonly savepoints: Savepoints;
  readonly root: Participant;
  readonly isSuspended: boolean;
}

/** The work that waits for the end of one transaction, and shares the fate of the inner transaction that has asked for it. */
export class DeferredEffects<Tx> {
  /** Resolves when the application's hooks have run. Undefined until the transaction has ended, and if there are no hooks. */
  hooksDone: Promise<void> | undefined;
  private hooks: EndHook[] | undefined = [];
  private readonly listeners = new Set<(isCommitted: boolean) => void>();

  constructor(private readonly parts: EffectsParts<Tx>) {}

  get hasHooks(): boolean {
    return Boolean(this.hooks?.length);
  }

  get isInHook(): boolean {
    return this.parts.state.isClosed && this.parts.owner.scope.getStore()?.isHook === true;
  }

  /** Unlike hooks, these listeners start together, and nothing waits for them. */
  onEnd(listener: EndHook, isIndependent: boolean): void {
    const bound = this.forCaller(listener, {}, isIndependent);
    const report = (error: unknown) => this.parts.owner.onError('an after-commit or after-rollback hook failed', error);
    this.onClose((isCommitted) => void Promise.resolve(bound(isCommitted)).catch(report));
  }

  /** For the module's own bookkeeping, which needs no asynchronous context and must not throw. A listener is called only once. */
  onClose(listener: (isCommitted: boolean) => void): void {
    this.listeners.add(listener);
  }

  /** The hook passes through the gate like a write, so that a rollback to a savepoint treats both alike. */
  async afterCommit(work: () => unknown): Promise<void> {
    const { state, savepoints, root } = this.parts;
    let isUndone = false;
    const undo = () => void (isUndone = true);
    const added = this.afterCompletion((isCommitted) => (isCommitted && !isUndone ? work() : undefined));
    const record = () => {
      isUndone = false;
      return Promise.resolve(savepoints.onRollback(undo));
    };
    if (state.isOpen) await this.repeatable(() => root.run(EFFECT_STATEMENT, record)).catch(undo);
    await added;
  }

  async afterCompletion(hook: EndHook): Promise<void> {
    const { owner, state, isSuspended } = this.parts;
    const bound = this.forCaller(hook, { isHook: true, isSuspended });
    if (this.hooks === undefined) await runEndHooks([bound], state.phase === 'committed', owner);
    else this.hooks.push(bound);
  }

  /**
   * Nothing shows whether a send or hook belongs to a manual transaction or to parallel code. Without joining, it would outlast that
   * transaction's rollback in either case, so it is written again.
   * @param write submits one statement
   */
  repeatable(write: () => Promise<unknown>): Promise<unknown> {
    const { owner, state } = this.parts;
    const parent = owner.scope.getStore();
    const isUndone = this.watchCaller();
    const failed = (error: unknown) => (isUndone() ? undefined : state.fail(error));
    const redo = () => void run().catch(failed).finally(state.hold());
    const run = (): Promise<unknown> => owner.scope.run({ ...parent, parent, redo }, write);
    return run();
  }

  /** Called when the database has ended the transaction. */
  run(): void {
    const { owner, state } = this.parts;
    const isCommitted = state.phase === 'committed';
    for (const listener of [...this.listeners]) if (this.listeners.delete(listener)) listener(isCommitted);
    const { hooks = [] } = this;
    this.hooks = undefined;
    if (hooks.length > 0) this.hooksDone = runEndHooks(hooks, isCommitted, owner);
  }

  /** Code whose inner transaction has been rolled back has not committed, whatever becomes of the real transaction. */
  private forCaller(hook: EndHook, frame: Frame, isIndependent = false): EndHook {
    const { scope, adapter } = this.parts.owner;
    const isUndone = this.watchCaller(isIndependent);
    const outside: EndHook = (isCommitted) => {
      const run = () => outsideOwn(() => scope.run(frame, async () => await hook(isCommitted && !isUndone())));
      return adapter.guard?.suspend !== undefined && adapter.current?.() !== undefined ? adapter.guard.suspend(run) : run();
    };
    // In the caller's context, a library whose ambient transaction cannot be suspended would use the one that has ended.
    return adapter.current !== undefined && adapter.guard?.suspend === undefined ? outside : bindToCaller(outside);
  }

  /**
   * The caller's inner transaction must be found now. After its commit, the search would find the callback around it, which may still fail.
   * @returns a function that tells whether the caller's work has been rolled back
   */
  private watchCaller(isIndependent = false): () => boolean {
    const frame = this.parts.owner.scope.getStore();
    const inner = ownerAt(frame?.inner, !isIndependent);
    return () => inner?.isUndone === true || this.parts.savepoints.isRolledBack(frame);
  }
}
