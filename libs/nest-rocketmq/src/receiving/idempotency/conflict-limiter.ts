const COMMITS_PER_STEP = 10;
const PAUSE_MIN_MS = 10;
const PAUSE_MAX_MS = 1000;

/**
 * The transactions of one listener. Calls that compete for a row would defeat each other again and again, so each conflict halves the number that
 * may be open, and commits raise it gradually.
 */
export class ListenerShare {
  open = 0;
  /** The victims of conflicts that are pausing. They count towards the limit, so that the listener as a whole yields to other processes. */
  pausing = 0;
  /** Orders the listeners by the time at which they last got a slot. */
  lastAdmission = 0;
  private limit = Infinity;
  private commits = 0;
  private conflictsInRow = 0;

  get isFull(): boolean {
    return this.open + this.pausing >= this.limit;
  }

  recordCommit(): void {
    this.conflictsInRow = 0;
    this.commits += 1;
    if (this.commits % COMMITS_PER_STEP === 0) this.limit += 1;
  }

  /** @returns how long the victim pauses, in milliseconds */
  recordConflict(slotCount: number): number {
    this.limit = Math.max(1, Math.floor(Math.min(this.limit, slotCount) / 2));
    this.commits = 0;
    this.conflictsInRow += 1;
    return Math.round((Math.min(PAUSE_MAX_MS, PAUSE_MIN_MS * 2 ** this.conflictsInRow) * (1 + Math.random())) / 2);
  }
}
