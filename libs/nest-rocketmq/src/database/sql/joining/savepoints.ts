import { isInside, type InnerTransaction } from './inner-transaction.js';
import type { Frame } from './transaction-scope.js';

/** Identifies the code that issues a statement. */
export interface Issuer {
  readonly frame: Frame | undefined;
  /** Set while the statement's participant is in a joined transaction. */
  readonly joined: InnerTransaction | undefined;
  /** Whether the statement is on the transaction object, as sends and hooks are. Those belong to the callback in which they run. */
  readonly isRoot: boolean;
}

interface Savepoint extends Issuer {
  /** The value of `count` after it was set. */
  readonly number: number;
  readonly name: string;
  /** Whether a nested transaction began with it, as opposed to a savepoint that the application has set by hand. */
  readonly beginsFrame: boolean;
  /** Whether it stands for the BEGIN of an inner transaction. */
  readonly isInner: boolean;
  /** How many rollback listeners were registered before it. */
  readonly listenersBefore: number;
  /** Whether other code has run a statement since the savepoint was set. */
  isShared: boolean;
}

const isWithin = (frame: Frame | undefined, outer: Frame | undefined) => outer !== undefined && isInside(frame, outer);

function isOwner(savepoint: Savepoint, { frame, joined, isRoot }: Issuer): boolean {
  if (savepoint.joined === undefined || (isRoot && savepoint.beginsFrame)) return isWithin(frame, savepoint.frame);
  return savepoint.joined === joined && (savepoint.isInner || isWithin(frame, savepoint.frame));
}

const isManual = ({ isInner, joined }: Savepoint) => isInner && joined?.kind === 'manual';

/**
 * The open savepoints of a transaction. Code that runs in parallel shares one connection, so a rollback to a savepoint would also undo the statements
 * that other code has sent since, and a release would destroy the savepoints of that code.
 */
export class Savepoints {
  /** Whether the application has savepoints of its own in PostgreSQL, to which a list of statements could roll back. */
  mayRollBackUnseen = false;
  /** How many savepoints have been set so far. */
  count = 0;
  private readonly open: Savepoint[] = [];
  private readonly nested = new Map<Frame | undefined, 'begun' | 'rolled back'>();
  private readonly listeners: ((savepoint: Savepoint) => void)[] = [];

  get isEmpty(): boolean {
    return this.open.length === 0;
  }

  /** Whether an open savepoint is newer than the moment at which `count` had this value. */
  hasNewerThan(count: number): boolean {
    return (this.open.at(-1)?.number ?? 0) > count;
  }

  /** @param replaces true in MySQL, which deletes an earlier savepoint of the same name, where PostgreSQL only hides it */
  set(name: string, issuer: Issuer, replaces: boolean): void {
    const earlier = replaces ? this.indexOf(name) : -1;
    if (earlier !== -1) this.open.splice(earlier, 1);
    const beginsFrame = issuer.frame?.isSavepoint === true && !this.nested.has(issuer.frame);
    if (beginsFrame) this.nested.set(issuer.frame, 'begun');
    this.push({ ...issuer, name, beginsFrame, isInner: false });
  }

  setInner(name: string, issuer: Issuer): void {
    this.push({ ...issuer, name, beginsFrame: false, isInner: true });
  }

  /** @returns false when the savepoint must stay on the server, because its release would destroy one that other code needs */
  commitInner(name: string, issuer: Issuer): boolean {
    const [at, mayRelease] = [this.indexOf(name), this.mayRelease(name, issuer)];
    if (at !== -1) this.open.splice(at, mayRelease ? Infinity : 1);
    return mayRelease;
  }

  /** @returns false when the rollback would undo the work of other code */
  rollBackInner(name: string): boolean {
    const at = this.indexOf(name);
    const savepoint = this.open[at];
    if (savepoint === undefined || savepoint.isShared || !this.open.slice(at).every((later) => isOwner(savepoint, later))) return false;
    this.undo(savepoint, at);
    return true;
  }

  /** Calls the listener if what has happened up to now is rolled back to a savepoint. */
  onRollback(listener: (savepoint: Pick<Savepoint, 'isInner'>) => void): void {
    if (!this.isEmpty) this.listeners.push(listener);
  }

  /** Whether the code belongs to a nested transaction that has been rolled back, as the other branches of a failed `Promise.all` do. */
  isRolledBack(frame: Frame | undefined): boolean {
    for (let at = frame; at !== undefined; at = at.parent) if (this.nested.get(at) === 'rolled back') return true;
    return false;
  }

  /** A SELECT may take a lock or call a function that writes. Only its frame counts, because code often reads through the pool between its writes. */
  recordRead(frame: Frame | undefined): void {
    for (const savepoint of this.open) savepoint.isShared ||= !savepoint.isInner && !isWithin(frame, savepoint.frame);
  }

  recordWrite(issuer: Issuer): void {
    const redo = issuer.frame?.redo;
    for (const savepoint of this.open) savepoint.isShared ||= !isOwner(savepoint, issuer) && !(redo !== undefined && isManual(savepoint));
    if (redo !== undefined && !this.isEmpty) this.listeners.push((savepoint) => void (isManual(savepoint) && redo()));
  }

  /** @returns false when the rollback would undo the work of other code */
  rollBackTo(name: string, issuer: Issuer): boolean {
    const at = this.indexOf(name);
    const savepoint = this.open[at];
    // A savepoint is unknown when it was set in a list of statements, or when parallel code has confused the library's count.
    if (savepoint === undefined) return this.open.length === 0;
    if (savepoint.isShared || !this.ownsFrom(at, issuer)) return false;
    if (savepoint.beginsFrame) {
      // TypeORM names savepoints by their depth, so a nested transaction that outlives its parent asks for the parent's savepoint.
      if (savepoint.frame !== issuer.frame) return false;
      this.nested.set(savepoint.frame, 'rolled back');
    }
    this.undo(savepoint, at + 1);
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

  private push(savepoint: Omit<Savepoint, 'number' | 'isShared' | 'listenersBefore'>): void {
    // No rollback can call these listeners any longer, and they may keep messages in memory.
    if (this.isEmpty) this.listeners.length = 0;
    this.open.push({ ...savepoint, number: (this.count += 1), isShared: false, listenersBefore: this.listeners.length });
  }

  private undo(savepoint: Savepoint, remaining: number): void {
    this.open.length = remaining;
    for (const listener of this.listeners.splice(savepoint.listenersBefore)) listener(savepoint);
  }

  private indexOf(name: string): number {
    return this.open.findLastIndex((savepoint) => savepoint.name === name);
  }

  /** TypeORM and drizzle leave the savepoint of a failed nested transaction behind, and no code needs it any longer. */
  private ownsFrom(at: number, issuer: Issuer): boolean {
    return this.open.slice(at).every((savepoint, above) => isOwner(savepoint, issuer) || (above > 0 && this.isRolledBack(savepoint.frame)));
  }
}
