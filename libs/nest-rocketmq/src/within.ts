import type { Clock } from 'rocketmq-core/client';

/** Settles like `answer`, or rejects after `timeoutMs`. The work behind the answer continues. */
export function within<T>(clock: Clock, timeoutMs: number, answer: Promise<T>, Late: new (text: string) => Error = Error): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = clock.after(timeoutMs, () => reject(new Late(`no response within ${timeoutMs} ms`)), 'timeout');
    const [cancel, answered] = [() => timer.cancel(), Promise.resolve(answer)];
    answered.then(cancel, cancel);
    answered.then(resolve, reject);
  });
}
