export type Verdict = 'commit' | 'rollback';
/** `moved`: a newer copy replaces the half message, or it was given up. */
export type HalfEnd = Verdict | 'moved';

/** Limit for entries of each kind. For older ones a repeated answer takes effect twice, as in Java. */
const REMEMBERED_MAX = 1_000_000;

/**
 * The state of half messages since the start, by queue offset: those whose transaction is ending, those that ended, and which copy replaced which.
 * Memory only: after a restart the op messages contain this information.
 */
export class HalfTable {
  /** The open half messages whose last check has no answer. */
  readonly unanswered = new Set<number>();
  private readonly ending = new Set<number>();
  private readonly ended = new Map<number, HalfEnd>();
  private readonly newer = new Map<number, number>();
  private doneOffset = 0;
  private closing: PromiseWithResolvers<void> | undefined;

  get isClosed(): boolean {
    return this.closing !== undefined;
  }

  /** Every half message below this offset is done. */
  get doneBelow(): number {
    return this.doneOffset;
  }

  /** The newest copy of a half message; its own offset without a copy. */
  newestOf(queueOffset: number): number {
    let newest = queueOffset;
    for (let next = this.newer.get(newest); next !== undefined; next = this.newer.get(newest)) newest = next;
    return newest;
  }

  /** Undefined for an open half message, and for one that ended before the start or is forgotten. */
  howEnded(queueOffset: number): HalfEnd | undefined {
    return this.ended.get(queueOffset);
  }

  isEnding(queueOffset: number): boolean {
    return this.ending.has(queueOffset);
  }

  /** Lets no further transaction begin to end. Resolves when none is ending. */
  close(): Promise<void> {
    this.closing ??= Promise.withResolvers();
    if (this.ending.size === 0) this.closing.resolve();
    return this.closing.promise;
  }

  /** @returns false after `close`, and when the transaction is ending or has ended: the first decision counts */
  begin(queueOffset: number): boolean {
    if (this.isClosed || this.ending.has(queueOffset) || this.ended.has(queueOffset)) return false;
    this.ending.add(queueOffset);
    return true;
  }

  /** Returns to the state before `begin`. */
  abort(queueOffset: number): void {
    this.leaveEnding(queueOffset);
  }

  end(queueOffset: number, how: HalfEnd): void {
    this.leaveEnding(queueOffset);
    this.unanswered.delete(queueOffset);
    this.ended.set(queueOffset, how);
    forgetFirst(this.ended);
  }

  move(from: number, to: number): void {
    if (this.unanswered.has(from)) this.unanswered.add(to);
    this.end(from, 'moved');
    this.newer.set(from, to);
    forgetFirst(this.newer);
  }

  /** Every half message below `queueOffset` is done, and the saved offsets include that. */
  setDoneBelow(queueOffset: number): void {
    this.doneOffset = queueOffset;
    for (const offset of this.newer.keys()) if (this.newestOf(offset) < queueOffset) this.newer.delete(offset);
    for (const offset of this.ended.keys()) if (offset < queueOffset && !this.newer.has(offset)) this.ended.delete(offset);
  }

  private leaveEnding(queueOffset: number): void {
    this.ending.delete(queueOffset);
    if (this.ending.size === 0) this.closing?.resolve();
  }
}

/** Forgets many entries at once, because each new iterator has to pass the places of all deleted ones. */
function forgetFirst(table: Map<number, unknown>): void {
  if (table.size <= REMEMBERED_MAX) return;
  for (const first of table.keys()) {
    table.delete(first);
    if (table.size <= 0.99 * REMEMBERED_MAX) return;
  }
}
