import type { Clock } from '../../runtime/index.js';

/** How many held sends of a key may be in flight at a broker that keeps their order. More at once could make it throttle them. */
const ORDERED_LIMIT = 256;
/** A line that has not become shorter in this time will never end at its present pace. */
const PERIOD_MS = 1000;
const LIMIT_GROWTH = 16;

/**
 * How many held sends of a key may be in flight together. The first one goes alone, and each success admits one more, up to a limit. That limit
 * is one wherever concurrent sends could overtake each other: at Apache's brokers, and after throttling. It grows even there if new sends arrive
 * faster than the line moves, because the caller's sends then overlap without an outage too.
 */
class Pace {
  window = 1;
  private limit = 1;
  private periodEndMs: number | undefined;
  /** Arrivals minus successes in this period. */
  private growth = 0;

  constructor(private readonly wasThrottled: boolean) {}

  noteArrival(): void {
    this.growth += 1;
  }

  noteSuccess(keepsOrder: boolean, nowMs: number): void {
    this.growth -= 1;
    if (keepsOrder && !this.wasThrottled) this.limit = Math.max(this.limit, ORDERED_LIMIT);
    if (nowMs >= (this.periodEndMs ?? nowMs)) {
      if (this.periodEndMs !== undefined && this.growth >= 0) this.limit *= LIMIT_GROWTH;
      this.periodEndMs = nowMs + PERIOD_MS;
      this.growth = 0;
    }
    this.window = Math.min(this.window + 1, this.limit);
  }
}

/** A send is `direct` until it joins the line of its key. There it is `queued`, then `due` when its turn has come, and then `written`. */
type Phase = 'direct' | 'queued' | 'due' | 'written';

interface Broker {
  readonly brokerName: string;
  readonly address: string;
}

/** The unfinished sends of one sharding key, as a doubly linked list. */
interface KeyState {
  oldest: KeyedSend | undefined;
  newest: KeyedSend | undefined;
  /** The send that got its turn last. All older ones are `written`. */
  frontier: KeyedSend | undefined;
  readonly counts: Record<Phase, number>;
  /** Undefined until a send has to be repeated. */
  pace: Pace | undefined;
  /** The number of the newest send that a broker has or may have. */
  lastStored: number;
  lastBroker: Broker | undefined;
}

/** Keeps the concurrent sends of a sharding key in order while one of them backs off, and until the others have caught up. */
export class KeyOrder {
  private readonly keys = new Map<string, KeyState>();
  private count = 0;

  begin(key: string): KeyedSend {
    let state = this.keys.get(key);
    if (state === undefined) {
      const counts = { direct: 0, queued: 0, due: 0, written: 0 };
      state = { oldest: undefined, newest: undefined, frontier: undefined, counts, pace: undefined, lastStored: 0, lastBroker: undefined };
      this.keys.set(key, state);
    }
    return new KeyedSend((this.count += 1), state, () => this.keys.delete(key));
  }
}

export class KeyedSend {
  private older: KeyedSend | undefined;
  private newer: KeyedSend | undefined;
  private phase: Phase = 'direct';
  private onTurn: (() => void) | undefined;

  constructor(
    private readonly number: number,
    private readonly state: KeyState,
    private readonly forgetKey: () => void,
  ) {
    this.older = state.newest;
    if (this.older === undefined) state.oldest = this;
    else this.older.newer = this;
    state.newest = this;
    state.counts.direct += 1;
    state.pace?.noteArrival();
  }

  /** Whether a new send has to join the line. */
  get isHeldBack(): boolean {
    const { counts } = this.state;
    return counts.queued + counts.due > 0 || this.isWindowFull;
  }

  /** For a send whose turn it is: whether a later one is stored or on its way, so that a further attempt would break the order. */
  get isOvertaken(): boolean {
    return this.state.lastStored > this.number || this.isContested;
  }

  /** Whether it is blocked only by the in-flight attempts of later sends. They may still fail, and then wait behind this send. */
  get isContested(): boolean {
    const { counts, lastStored } = this.state;
    return lastStored <= this.number && this.isOldest && counts.direct + counts.due + counts.written > 1;
  }

  get isOldest(): boolean {
    return this.older === undefined;
  }

  /** Where the latest request of the key has gone. */
  get lastBroker(): Broker | undefined {
    return this.state.lastBroker;
  }

  get isInLine(): boolean {
    return this.phase !== 'direct';
  }

  /** An attempt has failed, so the line begins again with its oldest send alone. `awaitTurn` or `end` must follow. */
  setBack(wasThrottled: boolean): void {
    this.state.pace = new Pace(wasThrottled);
    this.state.frontier = undefined;
  }

  /** Joins the line, which holds later sends back. */
  awaitTurn(onTurn: () => void): void {
    this.onTurn = onTurn;
    this.enter('queued');
    this.advance();
  }

  /** The request has been handed to the connection, so the next one cannot overtake it there. */
  noteWritten(brokerName: string, address: string): void {
    if (this.state.lastBroker?.address !== address) this.state.lastBroker = { brokerName, address };
    if (this.phase !== 'due') return;
    this.enter('written');
    this.advance();
  }

  /** @param keepsOrder whether the broker stores the requests of a connection in their order */
  noteSuccess(keepsOrder: boolean, clock: Pick<Clock, 'monotonic'>): void {
    this.state.pace?.noteSuccess(keepsOrder, clock.monotonic());
  }

  end(mayBeStored: boolean): void {
    const { state, older, newer } = this;
    if (mayBeStored) state.lastStored = Math.max(state.lastStored, this.number);
    state.counts[this.phase] -= 1;
    if (older === undefined) state.oldest = newer;
    else older.newer = newer;
    if (newer === undefined) state.newest = older;
    else newer.older = older;
    if (state.frontier === this) state.frontier = older;
    if (state.newest === undefined) this.forgetKey();
    else this.advance();
  }

  private get isWindowFull(): boolean {
    const { counts, pace } = this.state;
    return counts.written >= (pace?.window ?? 1);
  }

  private enter(phase: Phase): void {
    const { counts } = this.state;
    counts[this.phase] -= 1;
    counts[phase] += 1;
    this.phase = phase;
  }

  private advance(): void {
    const { state } = this;
    const { frontier } = state;
    const next = frontier === undefined ? state.oldest : frontier.newer;
    if (next?.phase !== 'queued') return;
    if (frontier !== undefined && (frontier.phase !== 'written' || this.isWindowFull)) return;
    state.frontier = next;
    next.enter('due');
    next.onTurn?.();
  }
}
