import type { Clock } from 'rocketmq-core/client';

/** Settles like `answer`, or rejects after `timeoutMs`. The work behind the answer continues. */
export async function within<T>(
  clock: Clock,
  timeoutMs: number,
  answer: Promise<T>,
  Late: new (text: string) => Error = Error,
): Promise<T> {
  let tooLate = (): void => undefined;
  const deadline = new Promise<never>((_, reject) => (tooLate = () => reject(new Late(`no response within ${timeoutMs} ms`))));
  const timer = clock.after(timeoutMs, tooLate, 'timeout');
  try {
    return await Promise.race([answer, deadline]);
  } finally {
    timer.cancel();
  }
}
