import { ResponseCode } from '../../protocol/index.js';
import type { Random } from '../../runtime/index.js';
import type { Refusal } from '../errors.js';

const FIRST_PAUSE_MS = 50;
const LONGEST_PAUSE_MS = 1000;

/**
 * Whether a broker has refused a send because of its load or a quota. A slave answers SYSTEM_BUSY too, but only the remarks of flow control begin
 * with their cause in brackets, such as [TIMEOUT_CLEAN_QUEUE]. As Java: BrokerFastFailure, NettyRemotingAbstract.
 */
export const isThrottling = ({ code, remark = '' }: Refusal): boolean =>
  code === ResponseCode.FLOW_CONTROL || (code === ResponseCode.SYSTEM_BUSY && /^\[[A-Z_]+\]/.test(remark));

/** Exponential backoff with jitter, so that the sends that were throttled together do not return together. */
export function throttlePauseMs(pauses: number, random: Random): number {
  const half = Math.min(FIRST_PAUSE_MS * 2 ** pauses, LONGEST_PAUSE_MS) / 2;
  return half + random.below(half);
}

/** The unfinished sends of one sharding key, as a list from the newest to the oldest. */
interface KeyState {
  newest: KeyedSend | undefined;
  open: number;
  /** How many of them have been throttled or held back. The others are in their first attempts. */
  waiting: number;
  /** The number of the newest send that a broker has or may have. */
  lastWritten: number;
}

/** Keeps the concurrent sends of a sharding key in order while one of them backs off. */
export class KeyOrder {
  private readonly keys = new Map<string, KeyState>();
  private count = 0;

  begin(key: string): KeyedSend {
    let state = this.keys.get(key);
    if (state === undefined) this.keys.set(key, (state = { newest: undefined, open: 0, waiting: 0, lastWritten: 0 }));
    return new KeyedSend((this.count += 1), state, () => this.keys.delete(key));
  }
}

export class KeyedSend {
  private older: KeyedSend | undefined;
  private newer: KeyedSend | undefined;
  private isWaiting = false;
  private onOldest: (() => void) | undefined;

  constructor(
    private readonly number: number,
    private readonly state: KeyState,
    private readonly forgetKey: () => void,
  ) {
    this.older = state.newest;
    if (this.older !== undefined) this.older.newer = this;
    state.newest = this;
    state.open += 1;
  }

  /** Whether an earlier send has been throttled and has not ended, so that this one must not begin yet. */
  get isHeldBack(): boolean {
    return this.state.waiting > 0;
  }

  /** For a send whose turn it is: whether a later one is stored or on its way, so that a further attempt would break the order. */
  get isOvertaken(): boolean {
    return this.state.lastWritten > this.number || this.state.open > this.state.waiting;
  }

  /** Whether only the first attempts of later sends stand in its way. They may still fail, and then wait behind this send. */
  get isContested(): boolean {
    return this.state.lastWritten <= this.number && this.isOvertaken;
  }

  get isOldest(): boolean {
    return this.older === undefined;
  }

  /** Holds later sends back until this one has ended. Resolves when the earlier ones have ended. */
  awaitTurn(): Promise<void> {
    if (!this.isWaiting) this.state.waiting += 1;
    this.isWaiting = true;
    return this.older === undefined ? Promise.resolve() : new Promise((resolve) => (this.onOldest = resolve));
  }

  end(mayBeStored: boolean): void {
    const { state, older, newer } = this;
    if (mayBeStored) state.lastWritten = Math.max(state.lastWritten, this.number);
    state.open -= 1;
    if (this.isWaiting) state.waiting -= 1;
    if (older !== undefined) older.newer = newer;
    if (newer === undefined) state.newest = older;
    else newer.older = older;
    if (older === undefined) newer?.onOldest?.();
    if (state.newest === undefined) this.forgetKey();
  }
}
