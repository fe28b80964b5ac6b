import { asError } from '../common/errors.js';
import { isPromise } from 'rocketmq-core/internal/base';
import { shownError } from '../common/query-errors.js';
import type { LimitedLog } from './limited-log.js';

/** Runs telemetry code of the application, whose failure must not change what happens to a message. It returns undefined if that code throws. */
export type Guard = <T>(work: () => T) => T | undefined;

const FAILED = 'an observer or a tracer threw an error; the message is not affected';

export function loggingGuard(log: Pick<LimitedLog, 'write'>): Guard {
  const report = (thrown: unknown): undefined => {
    const { message: error, stack } = shownError(asError(thrown));
    log.write({ context: 'RocketMQConnection', level: 'error', kind: FAILED, text: FAILED, fields: { error, stack } });
  };
  return (work) => {
    try {
      const result = work();
      if (isPromise(result)) void result.then(undefined, report);
      return result;
    } catch (error) {
      return report(error);
    }
  };
}
