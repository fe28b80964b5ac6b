/** Half of the checks that the producers of Java and of this project hold before they drop one. */
const OPEN_MAX = 1000;

/** Limits the checks that a producer group has not answered yet. Each answer lets the next check go, so a slow group delays no other. */
export class CheckWindow {
  /** By group: the queue offsets that were asked about, and the physical offsets of the half messages that wait for their turn. */
  private groups = new Map<string, { readonly open: Set<number>; readonly waiting: Map<number, number> }>();

  /** @returns false if the check has to wait */
  admit(group: string, { queueOffset, physicalOffset }: { readonly queueOffset: number; readonly physicalOffset: number }): boolean {
    const checks = this.groups.get(group) ?? { open: new Set<number>(), waiting: new Map<number, number>() };
    this.groups.set(group, checks);
    if (checks.open.size < OPEN_MAX) checks.open.add(queueOffset);
    else checks.waiting.set(queueOffset, physicalOffset);
    return checks.open.has(queueOffset);
  }

  /** @returns the physical offset of the half message whose turn has come */
  answered(group: string, queueOffset: number): number | undefined {
    const checks = this.groups.get(group);
    const [next] = checks?.open.delete(queueOffset) === true ? checks.waiting : [];
    if (next === undefined) return undefined;
    checks?.waiting.delete(next[0]);
    checks?.open.add(next[0]);
    return next[1];
  }

  /** Begins a round. Some clients never answer while they do not know the outcome. @returns the checks that are still waiting, which go now */
  reset(): number[] {
    const waiting = [...this.groups.values()].flatMap((checks) => [...checks.waiting.values()]);
    this.groups = new Map();
    return waiting;
  }
}
