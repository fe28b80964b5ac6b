// From REPEATABLE READ on, MySQL 8 keeps a gap lock where a rollback to a savepoint has removed a new row. At the end of the outbox, that lock blocks
// every other sender until the commit, and causes deadlocks. A row that a savepoint may undo therefore waits in memory until the commit.
import type { Query } from '../base/database-adapter.js';
import { MODULE_STATEMENT } from '../base/interception.js';
import type { InnerTransactions } from './transaction-control.js';
import type { TransactionScope } from './transaction-scope.js';

/** Has no effect on the server. The gate treats it as a write, and so decides which savepoints it belongs to. */
export const OUTBOX_PLACEHOLDER = 'DO 0 /* add to the outbox */';

interface PostponedWrite {
  readonly run: (query: Query) => Promise<void>;
  hasRun: boolean;
}

/** The inserts that one MySQL transaction runs directly before its commit, unless a rollback to a savepoint has cancelled them. */
export class PostponedWrites {
  private readonly writes = new Set<PostponedWrite>();
  private hasPostponed = false;

  constructor(
    private readonly scope: TransactionScope,
    private readonly inners: InnerTransactions,
  ) {}

  get hasWaiting(): boolean {
    return this.writes.size > 0;
  }

  /** Whether a write could be undone by a savepoint, or could overtake a postponed write. */
  get isNeeded(): boolean {
    return this.hasPostponed || this.inners.openCount > 0 || !this.inners.savepoints.isEmpty;
  }

  /** @returns false when the query belongs to another transaction, in which the caller has to write at once */
  async add(query: Query, run: PostponedWrite['run']): Promise<boolean> {
    const { scope, inners, writes } = this;
    const parent = scope.getStore();
    const write = { run, hasRun: false };
    let isAdded = false;
    const onWrite = (text: string, recorder: object) => {
      // The statements of a library's subscribers inherit the frame.
      if (recorder !== inners || !text.startsWith(OUTBOX_PLACEHOLDER)) return;
      isAdded = true;
      writes.add(write);
      inners.savepoints.onRollback(() => writes.delete(write));
    };
    this.hasPostponed = true;
    // Prisma and drizzle start a query only when it is awaited, which has to happen inside the frame.
    await scope.run({ ...parent, parent, onWrite }, async () => await query(OUTBOX_PLACEHOLDER + MODULE_STATEMENT));
    return isAdded;
  }

  /** Call it only when no savepoint can be rolled back any longer. A write that arrives afterwards waits for the next call, because its savepoint may still be open. */
  async flush(query: Query): Promise<void> {
    for (const write of [...this.writes]) if (this.writes.delete(write) && !write.hasRun) await write.run(query);
  }

  /** Runs the writes within the turn of another statement. If an open savepoint then undoes a write that is older than itself, that write waits again. */
  async flushEarly(query: Query): Promise<void> {
    const { savepoints } = this.inners;
    if (savepoints.isEmpty) return this.flush(query);
    for (const write of this.writes) {
      if (write.hasRun) continue;
      write.hasRun = true;
      savepoints.onRollback(() => (write.hasRun = false));
      await write.run(query);
    }
  }
}
