import { messageOf } from '../base/index.js';
import { sleep, type Clock, type Logger } from '../runtime/index.js';

type StopSignal = 'SIGTERM' | 'SIGINT';
const STOP_SIGNALS: readonly StopSignal[] = ['SIGTERM', 'SIGINT'];

/** Delivers the signals of a process. `process` of Node is one. */
export interface SignalSource {
  on(signal: StopSignal, listener: () => void): unknown;
  off(signal: StopSignal, listener: () => void): unknown;
}

/** A server that runs as long as its process. */
export interface Service {
  /** @param stopping fires at the first signal. The start may then end early, and `stop` follows */
  start(stopping?: AbortSignal): Promise<void>;
  /** Closes all open resources, also after a failed start. */
  stop(deadlineMs: number): Promise<void>;
  /** Calls `listener` when the service can never work again. */
  onFailure(listener: (reason: string) => void): void;
}

export interface ServiceRunOptions {
  readonly signals: SignalSource;
  readonly clock: Clock;
  readonly logger: Logger;
  /** How long `stop` may wait for running requests. */
  readonly stopTimeoutMs: number;
}

/**
 * How a run ended: `stopped` gracefully after a signal, `failed` while it ran or stopped, `not started`, or `cut off` by a later signal or because `stop` took
 * too long.
 */
export type ServiceEnd = { readonly kind: 'stopped' | 'cut off' } | { readonly kind: 'failed' | 'not started'; readonly reason: string };

/** Time that `stop` may take after its deadline, to close files. */
const STOP_GRACE_MS = 5000;

/** Ctrl-C in a terminal signals every process in the foreground, and npm passes the signal on to its child as well: one key press, two signals. */
const SAME_SIGNAL_MS = 1000;

/**
 * Runs the service until a signal or a failure ends it. The first signal stops it gracefully, also during its start. Signals within the next second
 * count as the same one; a later one ends the wait at once. Never throws: an error of `start` is returned as an end.
 */
export async function runService(service: Service, options: ServiceRunOptions): Promise<ServiceEnd> {
  const run = new ServiceRun(service, options);
  const listeners = STOP_SIGNALS.map((signal) => [signal, () => run.signalled(signal)] as const);
  for (const [signal, listener] of listeners) options.signals.on(signal, listener);
  try {
    return await Promise.race([run.toTheEnd(), run.cutOff.promise]);
  } finally {
    for (const [signal, listener] of listeners) options.signals.off(signal, listener);
  }
}

class ServiceRun {
  readonly cutOff = Promise.withResolvers<ServiceEnd>();
  private readonly over = Promise.withResolvers<ServiceEnd>();
  private readonly stopping = new AbortController();
  private firstSignalAtMs: number | undefined;
  private failure: ServiceEnd | undefined;

  constructor(
    private readonly service: Service,
    private readonly options: ServiceRunOptions,
  ) {}

  signalled(signal: StopSignal): void {
    const { clock, logger } = this.options;
    if (this.firstSignalAtMs !== undefined) {
      if (clock.monotonic() - this.firstSignalAtMs >= SAME_SIGNAL_MS) this.cutOff.resolve({ kind: 'cut off' });
      return;
    }
    this.firstSignalAtMs = clock.monotonic();
    logger.log('info', 'stopping', { signal });
    this.over.resolve({ kind: 'stopped' });
    this.stopping.abort();
  }

  async toTheEnd(): Promise<ServiceEnd> {
    this.service.onFailure((reason) => this.over.resolve((this.failure ??= { kind: 'failed', reason })));
    const end = await this.service.start(this.stopping.signal).then(
      () => this.over.promise,
      (error: unknown): ServiceEnd => ({ kind: 'not started', reason: messageOf(error) }),
    );
    if (!(await this.stopped())) return { kind: 'cut off' };
    // The last flush of a store happens during the stop, and can fail too.
    return end.kind === 'stopped' ? (this.failure ?? end) : end;
  }

  /** @returns whether it stopped in time */
  private async stopped(): Promise<boolean> {
    const { clock, logger, stopTimeoutMs } = this.options;
    const done = new AbortController();
    const late = sleep(clock, stopTimeoutMs + STOP_GRACE_MS, done.signal).then(
      () => false,
      () => true,
    );
    const stopped = this.service.stop(stopTimeoutMs).then(
      () => true,
      (error: unknown) => {
        logger.log('error', 'failed to shut down cleanly', { error: messageOf(error) });
        return true;
      },
    );
    const inTime = await Promise.race([stopped, late]);
    done.abort();
    if (!inTime) logger.log('error', 'the shutdown timed out and was abandoned', { afterMs: stopTimeoutMs + STOP_GRACE_MS });
    return inTime;
  }
}
