import { setMaxListeners } from 'node:events';
import type { Clock } from 'rocketmq-core/client';
import { HandlerTimeoutError } from '../../common/errors.js';
import type { EndpointCall } from '../../listener/listener-endpoint.js';

type Task = () => Promise<unknown>;

/** This package reads the signal for its own purposes too, so `ResultDecider`, and not the consumer, decides whether a call was aborted. */
export const signalOf = (call: EndpointCall): AbortSignal => call.peekSignal?.() ?? call.signal;

/**
 * Node keeps a signal of `AbortSignal.any` alive while it has a listener, and handlers often leave theirs behind. This signal is freed with its
 * sources, which must therefore belong to one delivery.
 */
function joinSignals(sources: readonly AbortSignal[]): AbortSignal {
  const joined = new AbortController();
  // A batch that is split adds a listener for each of its calls.
  setMaxListeners(0, ...sources);
  for (const source of sources) {
    if (source.aborted) joined.abort(source.reason);
    else source.addEventListener('abort', () => joined.abort(source.reason));
  }
  return joined.signal;
}

/**
 * The AbortSignal of a call with `handlerTimeoutMs`: it fires at the timeout, and with the signal of the consumer. Signals and errors are costly,
 * so they are created only when someone asks for a signal or the time is up.
 */
export class CallSignal {
  private timeout: AbortController | undefined;
  private joined: AbortSignal | undefined;

  constructor(
    private readonly call: EndpointCall,
    private readonly name: string,
    private readonly timeoutMs: number,
    private readonly clock: Clock,
  ) {}

  /** Fires only at the timeout. */
  get timedOut(): AbortSignal {
    this.timeout ??= new AbortController();
    return this.timeout.signal;
  }

  get signal(): AbortSignal {
    this.joined ??= joinSignals([signalOf(this.call), this.timedOut]);
    return this.joined;
  }

  /**
   * Runs the handler, and fires the signal at the timeout.
   * @param waits whether the call lasts until the handler has ended, because a later message must not overtake it
   * @param around calls the handler, for example in a transaction. Its own waits do not count towards the timeout
   * @throws HandlerTimeoutError at the timeout, or with `waits` when the late handler has ended
   */
  run(task: Task, waits: boolean, around: (timed: Task) => Promise<unknown>): Promise<unknown> {
    // Without `waits`, a late handler continues, and its result is ignored.
    if (!waits) return new Promise((resolve, reject) => void around(() => this.timed(task, reject)).then(resolve, reject));
    return around(async () => {
      const value = await this.timed(task);
      // A handler that obeys the signal returns without finishing its work. Counting that as consumed would lose the message.
      this.timeout?.signal.throwIfAborted();
      return value;
    });
  }

  private async timed(task: Task, onTimeout?: (error: unknown) => void): Promise<unknown> {
    const { timeoutMs, name, clock } = this;
    const expire = () => {
      this.timeout ??= new AbortController();
      this.timeout.abort(new HandlerTimeoutError(name, timeoutMs));
      onTimeout?.(this.timeout.signal.reason);
    };
    const timer = clock.after(timeoutMs, expire, 'timeout');
    try {
      return await task();
    } finally {
      timer.cancel();
    }
  }
}
