import { isProxy } from 'node:util/types';
import { isInvalidInput, isSendFailed } from 'rocketmq-core/client';
import type { RocketMQConnection } from '../connection/rocketmq.connection.js';
import { withExcusedRejection } from '../common/excused-rejection.js';
import { WatchedPromise } from '../common/watched-promise.js';

const isReportable = (error: unknown): boolean => isInvalidInput(error) || (isSendFailed(error) && error.results !== undefined);

/** Accepts a destination or a transactional message. It may be invalid, which can be the very reason for the refusal. */
function nameOf(given: unknown): string {
  if (typeof given !== 'object' || given === null) return String(given);
  return 'destination' in given ? nameOf(given.destination) : String((given as { readonly topic?: unknown }).topic);
}

/** Logs a refused message or a failed batch that nobody awaits, instead of ending the process with an unhandled rejection. */
export function reportedIfUnawaited<T>(sent: Promise<T>, connection: RocketMQConnection, destination: unknown): Promise<T> {
  const report = (error: unknown) => {
    if (!isReportable(error)) return false;
    connection.unwrap().failedSends.report('a send has failed; await it to handle the error', nameOf(destination), error);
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
