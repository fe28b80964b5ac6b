import type { SavepointDriver } from '../base/interception.js';
import { aftermathOf } from './statement-errors.js';

const [FIRST, FURTHER] = ['rocketmq_statement', 'rocketmq_statement_further'];
/** Each open savepoint with a write takes an entry in the lock table, which all sessions share. */
const OPEN_MAX = 8;

interface Server {
  readonly savepoints: SavepointDriver;
}

/**
 * The savepoints that let PostgreSQL continue after a failed write. Those of consecutive writes are nested and then released together, and a commit
 * needs no release at all. They are always the newest savepoints of the transaction.
 */
export class StatementSavepoints {
  private open = 0;

  constructor(private readonly server: Server) {}

  set(): Promise<unknown> {
    if (this.open >= OPEN_MAX) return Promise.resolve(this.release()).then(() => this.set());
    this.open += 1;
    return this.server.savepoints.set(this.newest);
  }

  rollBack(): Promise<unknown> {
    const { newest } = this;
    this.open -= 1;
    return this.server.savepoints.rollBack(newest);
  }

  /** Must precede any statement that may set another savepoint. @returns undefined when there is nothing to send */
  release(): Promise<unknown> | undefined {
    if (this.open === 0) return undefined;
    this.forget();
    // An aborted transaction refuses the release. It can continue only through a rollback to an older savepoint, which removes these too.
    return this.server.savepoints.release(FIRST).catch((error: unknown) => {
      if (aftermathOf(error) === 'unknown') throw error;
    });
  }

  /** Call it before the release of an older savepoint, or the rollback to one. */
  forget(): void {
    this.open = 0;
  }

  private get newest(): string {
    return this.open === 1 ? FIRST : FURTHER;
  }
}
