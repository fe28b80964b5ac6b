import { SerialQueue } from '../../../../runtime/index.js';

/** Keeps the tracked calls of all consumers of a client apart, so that a crash is not blamed on a message of another group. */
export class IsolatedCalls {
  /** Set during the last attempt of a suspect. No tracked call may begin until it resolves. */
  lastAttempt: Promise<unknown> | undefined;
  private readonly suspects = new SerialQueue();
  private readonly shared = new Set<Promise<unknown>>();

  /** Registers a call that runs beside others. */
  share<T>(call: Promise<T>): Promise<T> {
    this.shared.add(call);
    return call.finally(() => this.shared.delete(call));
  }

  /** Runs one suspect at a time. Only a last attempt also excludes the shared calls, because that stalls the other groups. */
  run<T>(call: () => Promise<T>, isLastAttempt: boolean): Promise<T> {
    return this.suspects.run(() => {
      if (!isLastAttempt) return call();
      const attempt = Promise.all(this.shared)
        .then(call)
        .finally(() => (this.lastAttempt = undefined));
      this.lastAttempt = attempt;
      return attempt;
    });
  }
}
