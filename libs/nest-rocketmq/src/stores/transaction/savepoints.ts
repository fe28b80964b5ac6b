import { isWithin, type Frame } from './transaction-scope.js';

/** Identifies the code that issues a statement. */
export interface Issuer {
  readonly frame: Frame | undefined;
  /** Set while the statement's participant is in a joined transaction. */
  readonly joined: object | undefined;
}

interface Savepoint extends Issuer {
  readonly name: string;
  /** Whether other code has written since the savepoint was set. */
  isShared: boolean;
}

const isOwner = (savepoint: Savepoint, { frame, joined }: Issuer) =>
  isWithin(frame, savepoint.frame) && (savepoint.joined === undefined || savepoint.joined === joined);

/**
 * The open savepoints of a transaction. Code that runs in parallel shares one connection, so a rollback to a savepoint would also undo the statements
 * that other code has sent since, and a release would destroy the savepoints of that code.
 */
export class Savepoints {
  private readonly open: Savepoint[] = [];

  /** @param replaces true in MySQL, which deletes an earlier savepoint of the same name, where PostgreSQL only hides it */
  set(name: string, issuer: Issuer, replaces: boolean): void {
    const earlier = replaces ? this.indexOf(name) : -1;
    if (earlier !== -1) this.open.splice(earlier, 1);
    this.open.push({ ...issuer, name, isShared: false });
  }

  recordWrite(issuer: Issuer): void {
    for (const savepoint of this.open) savepoint.isShared ||= !isOwner(savepoint, issuer);
  }

  /** @returns false when the rollback would undo the work of other code */
  rollBackTo(name: string, issuer: Issuer): boolean {
    const at = this.indexOf(name);
    // A savepoint is unknown when it was set in a list of statements, or when parallel code has confused the library's count.
    if (at === -1) return this.open.length === 0;
    if (this.open[at]?.isShared === true || !this.ownsFrom(at, issuer)) return false;
    this.open.length = at + 1;
    return true;
  }

  /** @returns false when the statement must be left out, because it would destroy a savepoint of other code */
  mayRelease(name: string, issuer: Issuer): boolean {
    const at = this.indexOf(name);
    return at !== -1 && this.ownsFrom(at, issuer);
  }

  /** Must wait for the server's confirmation: PostgreSQL refuses a release after a failed statement, and a rollback to the savepoint then follows. */
  release(name: string): void {
    this.open.length = this.indexOf(name);
  }

  private indexOf(name: string): number {
    return this.open.findLastIndex((savepoint) => savepoint.name === name);
  }

  private ownsFrom(at: number, issuer: Issuer): boolean {
    return this.open.slice(at).every((savepoint) => isOwner(savepoint, issuer));
  }
}
