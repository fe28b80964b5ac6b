import type { Mark, RecordState, Span } from './state-record.js';

/** The states of the dead letters in one queue. A letter without a mark is resent if it is below the redrive offset, and pending otherwise. */
export class LetterStates {
  /** Sorted and disjoint. */
  private readonly sorted: Mark[] = [];

  constructor(public redriveOffset: number) {}

  get marks(): readonly Mark[] {
    return this.sorted;
  }

  /** Replaces earlier marks of the same letters. */
  add(mark: Mark): void {
    const { sorted } = this;
    // The marks that overlap or touch the new one.
    const start = this.firstEndingAfter(mark.from - 1);
    let end = start;
    while ((sorted[end]?.from ?? Infinity) <= mark.to) end += 1;
    const [first, last] = end > start ? [sorted[start], sorted[end - 1]] : [];
    const pieces = [
      ...(first && first.from < mark.from ? [{ ...first, to: mark.from }] : []),
      mark,
      ...(last && last.to > mark.to ? [{ ...last, from: mark.to }] : []),
    ];
    sorted.splice(start, end - start, ...joined(pieces));
  }

  statusAt(queueOffset: number): { readonly state: RecordState | undefined; readonly stateAt: number | undefined } {
    const [mark] = this.within({ from: queueOffset, to: queueOffset + 1 });
    return { state: mark?.state, stateAt: mark?.state === 'pending' ? undefined : mark?.stateAt };
  }

  /** The pending letters that no redrive has passed. They include restored ones, because a dismissal moves the redrive offset too. */
  unreadIn(span: Span): Span[] {
    return [...this.within(span)]
      .filter(({ state, isPassed }) => state === 'pending' && isPassed !== true)
      .map(({ from, to, stateAt }) => ({ from: stateAt === undefined ? Math.max(from, this.redriveOffset) : from, to }))
      .filter(({ from, to }) => from < to);
  }

  /** The parts of the span whose letters have one of the states, in order. */
  spansIn(span: Span, ...states: readonly RecordState[]): Span[] {
    return [...this.within(span)].filter(({ state }) => states.includes(state)).map(({ from, to }) => ({ from, to }));
  }

  /** The first offset from this one on that is not superseded. */
  firstLetterFrom(queueOffset: number): number {
    for (const { from, state } of this.within({ from: queueOffset, to: Infinity })) if (state !== 'superseded') return from;
    return queueOffset;
  }

  /** The mark that gives a copy of a pending letter the same state. */
  markOfCopy(originalOffset: number, copyOffset: number): Mark {
    const original = { from: originalOffset, to: originalOffset + 1 };
    const [mark] = this.within(original);
    const isPassed = this.unreadIn(original).length === 0 || undefined;
    return { from: copyOffset, to: copyOffset + 1, state: 'pending', stateAt: mark?.stateAt, isPassed };
  }

  private *within({ from, to }: Span): Iterable<Mark> {
    for (let offset = from; offset < to;) {
      const mark = this.sorted[this.firstEndingAfter(offset)];
      const found = mark !== undefined && mark.from <= offset ? mark : this.unmarked(offset, mark?.from ?? to);
      yield { ...found, from: offset, to: Math.min(found.to, to) };
      offset = found.to;
    }
  }

  private unmarked(from: number, to: number): Mark {
    return from < this.redriveOffset ? { from, to: Math.min(to, this.redriveOffset), state: 'resent' } : { from, to, state: 'pending' };
  }

  private firstEndingAfter(queueOffset: number): number {
    let [low, high] = [0, this.sorted.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.sorted[middle]?.to ?? Infinity) > queueOffset) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}

/** @param neighbours each begins where the previous one ends */
function joined(neighbours: readonly Mark[]): Mark[] {
  const marks: Mark[] = [];
  for (const mark of neighbours) {
    const last = marks.at(-1);
    if (last?.state === mark.state && last.stateAt === mark.stateAt && last.isPassed === mark.isPassed)
      marks[marks.length - 1] = { ...last, to: mark.to };
    else marks.push(mark);
  }
  return marks;
}
