import { isProxy } from 'node:util/types';
import { isInvalidInput, isSendFailed } from 'rocketmq-core/client';
import type { RocketMQConnection } from '../connection/rocketmq.connection.js';
import { withExcusedRejection } from '../common/excused-rejection.js';
import { WatchedPromise } from '../common/watched-promise.js';
import type { ParsedDestination } from './destination.js';

const isReportable = (error: unknown): boolean => isInvalidInput(error) || (isSendFailed(error) && error.results !== undefined);

/** Logs a refused message or a failed batch that nobody awaits, instead of ending the process with an unhandled rejection. */
export function reportedIfUnawaited<T>(
  sent: Promise<T>,
  connection: RocketMQConnection,
  destination: string | ParsedDestination,
): Promise<T> {
  const report = (error: unknown) => {
    if (!isReportable(error)) return false;
    const name = typeof destination === 'string' ? destination : String((destination as ParsedDestination | undefined)?.topic);
    connection.unwrap().failedSends.report('a send has failed; await it to handle the error', name, error);
    return true;
  };
  // An instrumenting proxy awaits every result, which hides whether the application does.
  if (isProxy(connection)) return withExcusedRejection(sent, report, true);
  const watched = new WatchedPromise<T>((resolve, reject) => {
    sent.then(resolve, (error: Error) => {
      // An `await` or a `return` attaches its callbacks one microtask after the call.
      queueMicrotask(() => {
        if (!watched.isObserved && report(error)) watched.unwatched.then(undefined, () => undefined);
        reject(error);
      });
    });
  });
  return watched;
}
