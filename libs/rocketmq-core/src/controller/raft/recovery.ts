import { compareVersions, type DurableState } from './durable-state.js';

/**
 * The start of a node without a state. Its disk may replace one that held a vote or the deciding copy of a value, so the node first takes the
 * highest term and the newest value of the others. All must answer: only the candidate or leader that counted on the lost disk may know of it.
 */
export class Recovery<T> {
  private readonly answers = new Map<string, DurableState<T>>();

  /** @param nonce distinguishes the answers to this start from those to an earlier one */
  constructor(
    private readonly others: readonly string[],
    readonly nonce: number,
  ) {}

  get missing(): string[] {
    return this.others.filter((id) => !this.answers.has(id));
  }

  /** Whether a majority has answered and has never had a value. A new group need not wait for its last node. */
  get isNewGroup(): boolean {
    const { answers, others } = this;
    return 2 * (answers.size + 1) > others.length + 1 && [...answers.values()].every(({ version }) => version.index === 0);
  }

  answered(id: string, state: DurableState<T>): void {
    this.answers.set(id, state);
  }

  /** The node counts as having voted in the highest term. */
  result(id: string, empty: DurableState<T>): DurableState<T> {
    const states = [empty, ...this.answers.values()];
    const { version, value } = states.reduce((newest, one) => (compareVersions(one.version, newest.version) > 0 ? one : newest));
    return { term: Math.max(...states.map(({ term }) => term)), vote: id, version, value };
  }
}
