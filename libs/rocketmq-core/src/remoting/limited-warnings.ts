import type { Clock, Logger } from '../runtime/index.js';

const PERIOD_MS = 60_000;
const WARNINGS_MAX = 100;

/**
 * A logger for events that any peer can cause without a login, such as refused connections: unlimited, they could fill the disk. The first warning of
 * the next period says how many were omitted. Other levels pass unchanged.
 */
export function withLimitedWarnings(logger: Logger, clock: Pick<Clock, 'monotonic'>): Logger {
  let periodEndMs = -Infinity;
  let count = 0;
  return {
    log(level, message, fields) {
      if (level !== 'warn') return logger.log(level, message, fields);
      let omittedBefore = 0;
      if (clock.monotonic() >= periodEndMs) {
        omittedBefore = count - WARNINGS_MAX;
        periodEndMs = clock.monotonic() + PERIOD_MS;
        count = 0;
      }
      count += 1;
      if (count <= WARNINGS_MAX) logger.log(level, message, omittedBefore > 0 ? { ...fields, omittedBefore } : fields);
    },
  };
}
