import { ignore, type FaultInjector } from '../src/instrumentation.js';
import type { TracedStatement } from './traced-statement.js';

/** `start` and `end` surround the listener method, and `enqueue` writes a row of the outbox or of the transaction log. */
type StepKind = 'start' | 'read' | 'write' | 'commit' | 'send' | 'enqueue' | 'end';

/** Names the corresponding step of a call in every run, such as its second write. */
export interface Point {
  readonly kind: StepKind;
  readonly nth: number;
  /** Whether the call did not take this step in the run without a fault. */
  readonly isHypothetical?: boolean;
  /** For a race: whether the statements of the two calls name no table on which they could conflict. */
  readonly isUnlikely?: boolean;
}

export interface Action extends Omit<TracedStatement, 'kind'> {
  readonly kind: StepKind;
  /** For a send: whether its message leaves regardless of any transaction, and without a reply. */
  readonly isDirect?: boolean;
  /** The name of the database client, unless it is that of an adapter. */
  readonly otherClient?: string | undefined;
}

/** Something that a call does, at which a rehearsal can hold it or make it fail. */
export interface Step extends Action, Point {
  /** The position among the steps of all calls. It is undefined while the step is held. */
  order?: number;
  remark?: string;
}

/** What happens at one step of a call. After a `crash`, all further steps fail too. */
export type Script =
  | { readonly at: Point; readonly effect: 'fail' | 'fail after' | 'crash' }
  | { readonly at: Point; readonly effect: 'hold' | 'hold after'; readonly until: () => Promise<void> };

export interface CallWatcher {
  /** Records that something has happened in a call. @returns the number of that event */
  notice(call: Call): number;
}

/** Code that repeats a statement until it succeeds must not spin forever after a crash. */
const FAILURES_MAX = 100;

const rollBack = ({ lease }: Step) => Promise.resolve(lease?.rollBack()).catch(ignore);

/** One call of a listener, or the `act` of a scenario. It records its steps, and follows its script. */
export class Call {
  readonly steps: Step[] = [];
  /** The step that the script has affected. */
  hit: Step | undefined;
  /** The number of operations that are waiting for the database or the broker. */
  pending = 0;
  hasEnded = false;
  /** Whether the last run of the method has thrown, even if a filter has handled the error. */
  hasThrown = false;
  /** Whether the call has kept a connection after the injected failure. */
  hasLeaked = false;
  /** The stand-in database cannot undo what the listener has changed. */
  transaction: 'none' | 'real' | 'stand-in' = 'none';
  /** Whether the call has brought a request to an idempotent listener. */
  isRepeatableRequest = false;
  /** Whether the caller of the request gets nothing from this call. */
  losesReply = false;
  /** The replies that the call has stored or repeated. Undefined stands for one that was missing. */
  readonly replies: (string | undefined)[] = [];
  private readonly counts = new Map<StepKind, number>();
  private failures = 0;
  private held: Promise<void> | undefined;

  constructor(
    private readonly watcher: CallWatcher,
    /** The name of the listener, or `act`. */
    readonly owner: string,
    private readonly script?: Script,
  ) {}

  get isHeld(): boolean {
    return this.held !== undefined;
  }

  get hasCrashed(): boolean {
    return this.script?.effect === 'crash' && this.hit !== undefined;
  }

  /** Called when an idempotent listener receives a request. */
  beginRequest(): ReturnType<FaultInjector['beginRequest']> {
    this.isRepeatableRequest = true;
    return { losesReply: this.losesReply, noteReply: (content) => void this.replies.push(content) };
  }

  has(kind: StepKind): boolean {
    return this.counts.has(kind);
  }

  /** Whether both calls have upserted with the same filter. */
  sharesUpsertWith(other: Call): boolean {
    const own = new Set(this.steps.flatMap(({ upserts = [] }) => upserts));
    return other.steps.some(({ upserts = [] }) => upserts.some((upsert) => own.has(upsert)));
  }

  /** Unless the call is held, `send` is called at once, so that code which does not await its statements keeps their order. */
  async perform<T>(action: Action, send: () => PromiseLike<T>): Promise<T> {
    const step = this.record(action);
    const script = this.scriptAt(step);
    if (script?.effect === 'hold') void this.hold(script.until());
    if (this.held !== undefined) await this.held;
    step.order = this.watcher.notice(this);
    if (script?.effect === 'fail' || (this.hasCrashed && this.failures < FAILURES_MAX)) return this.fail(step);
    const result = await this.waitFor(send);
    if (script?.effect === 'hold after') await this.hold(script.until());
    if (script?.effect === 'fail after') return this.fail(step);
    return result;
  }

  /** Runs an operation that is not a step, such as a BEGIN. It must not overtake a step that is held. */
  async follow<T>(send: () => PromiseLike<T>): Promise<T> {
    if (this.held !== undefined) await this.held;
    return this.waitFor(send);
  }

  /** Keeps the call from taking further steps for now. */
  hold(until: Promise<void>): Promise<void> {
    return (this.held = until.then(() => void (this.held = undefined)));
  }

  /** A connection that the failed call has left behind would block the retry, the shutdown and all later runs with its locks. */
  async reclaimConnections(): Promise<void> {
    if (this.failures === 0 || this.pending > 0 || this.transaction === 'real') return;
    for (const [lease, step] of new Map(this.steps.map((one) => [one.lease, one]))) {
      if (lease?.isReleased() !== false) continue;
      this.hasLeaked = true;
      await this.waitFor(() => rollBack(step));
      await lease.release();
    }
  }

  record(action: Action): Step {
    const step = { ...action, nth: (this.counts.get(action.kind) ?? 0) + 1 };
    this.counts.set(step.kind, step.nth);
    this.steps.push(step);
    return step;
  }

  /** @returns a function that ends the wait */
  beginWait(): () => void {
    const change = (by: number) => {
      this.pending += by;
      this.watcher.notice(this);
    };
    change(1);
    return () => change(-1);
  }

  private async waitFor<T>(send: () => PromiseLike<T>): Promise<T> {
    const endWait = this.beginWait();
    try {
      return await send();
    } finally {
      endWait();
    }
  }

  private scriptAt(step: Step): Script | undefined {
    const { script } = this;
    if (script?.at.kind !== step.kind || script.at.nth !== step.nth) return undefined;
    this.hit = step;
    return script;
  }

  private async fail(step: Step): Promise<never> {
    step.remark = 'fails';
    this.failures += 1;
    // A real COMMIT ends its transaction even if it fails.
    if (step.kind === 'commit') await rollBack(step);
    throw new Error(`this failure was injected by the rehearsal into ${this.owner}`);
  }
}
