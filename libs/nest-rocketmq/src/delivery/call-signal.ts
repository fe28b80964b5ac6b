import type { Clock } from 'rocketmq-core/client';
import { HandlerTimeoutError } from '../errors.js';
import type { EndpointCall } from '../listener/listener-endpoint.js';

interface CallSignalParts {
  readonly call: EndpointCall;
  readonly name: string;
  readonly timeoutMs: number;
  readonly clock: Clock;
}

/** The AbortSignal of a call with `handlerTimeoutMs`: it fires at the timeout, and with the signal of the consumer. */
export class CallSignal {
  private readonly timeout = new AbortController();
  private joined: AbortSignal | undefined;

  constructor(private readonly parts: CallSignalParts) {}

  get signal(): AbortSignal {
    this.joined ??= AbortSignal.any([this.parts.call.signal, this.timeout.signal]);
    return this.joined;
  }

  /**
   * Runs the handler, and fires the signal at the timeout.
   * @param waits whether the call lasts until the handler has ended, because a later message must not overtake it
   * @throws HandlerTimeoutError at the timeout, or with `waits` when the late handler has ended
   */
  async run<T>(task: () => Promise<T>, waits: boolean): Promise<T> {
    const { timeoutMs, name, clock } = this.parts;
    const { timeout: ownTime } = this;
    const error = new HandlerTimeoutError(name, timeoutMs);
    let expire = (): void => undefined;
    const expired = new Promise<never>((_, reject) => (expire = () => reject(error)));
    // Prevents an unhandled rejection when the handler ends in time.
    expired.catch(() => undefined);
    const timeOut = () => {
      ownTime.abort(error);
      expire();
    };
    const timer = clock.after(timeoutMs, timeOut, 'timeout');
    try {
      const running = task();
      if (waits) {
        const value = await running;
        // A handler that obeys the signal returns without finishing its work. Counting that as consumed would lose the message.
        return ownTime.signal.aborted ? await expired : value;
      }
      // The handler continues, and its result is ignored.
      running.catch(() => undefined);
      return await Promise.race([running, expired]);
    } finally {
      timer.cancel();
    }
  }
}
