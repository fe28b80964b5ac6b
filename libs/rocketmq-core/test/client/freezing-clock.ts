import { SystemClock, type Timer } from '../../src/runtime/index.js';

/** The clock of a process that can freeze: no timer fires until it thaws. */
export class FreezingClock extends SystemClock {
  private due: Set<() => void> | undefined;

  freeze(): void {
    this.due = new Set();
  }

  thaw(): void {
    const { due = [] } = this;
    this.due = undefined;
    for (const callback of due) callback();
  }

  override after(delayMs: number, callback: () => void): Timer {
    const timer = super.after(delayMs, () => (this.due === undefined ? callback() : this.due.add(callback)));
    return {
      cancel: () => {
        timer.cancel();
        this.due?.delete(callback);
      },
    };
  }
}
