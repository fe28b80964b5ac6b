import type { Clock } from '../../../../runtime/index.js';

/** nodemon restarts a process with SIGUSR2. */
const SIGNALS = ['SIGTERM', 'SIGINT', 'SIGUSR2'] as const;

/**
 * Observes the signals that stop a process, without handling them. Its listener runs first and removes itself, so libraries that count the listeners,
 * such as signal-exit, do not see it. If the application has no listener, the signal is raised again and takes its default action.
 *
 * Any listener delays a signal while the event loop is blocked, so they are installed only as long as there are observers.
 */
export class StopSignals {
  private readonly observers = new Set<() => void>();
  private isListening = false;

  /** @param flush writes the requests of the observers to the sockets */
  constructor(
    private readonly flush: () => void,
    private readonly clock: Pick<Clock, 'nextTurn'>,
  ) {}

  /** @param observer must be synchronous, because the process may end right after it @returns a function that removes the observer */
  observe(observer: () => void): () => void {
    if (!this.isListening) for (const signal of SIGNALS) process.prependListener(signal, this.received);
    this.isListening = true;
    this.observers.add(observer);
    return () => {
      this.observers.delete(observer);
      // Node discards a pending signal with its last listener. The event loop polls for signals between two turns.
      this.clock.nextTurn(() => this.clock.nextTurn(() => this.stopIfUnused()));
    };
  }

  /** @param signal undefined when the application has emitted the event itself */
  private readonly received = (signal?: NodeJS.Signals): void => {
    for (const observer of this.observers) observer();
    this.observers.clear();
    this.flush();
    this.stopIfUnused();
    // eslint-disable-next-line no-restricted-properties -- without this listener the signal would already have ended the process
    if (signal !== undefined && process.listenerCount(signal) === 0) process.kill(process.pid, signal);
  };

  private stopIfUnused(): void {
    if (this.observers.size > 0) return;
    for (const signal of SIGNALS) process.off(signal, this.received);
    this.isListening = false;
  }
}
