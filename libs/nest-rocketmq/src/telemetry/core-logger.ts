import type { Logger } from 'rocketmq-core/client';
import type { LimitedLog } from './limited-log.js';
import { writeEntry } from './log-entry.js';

const levels = { debug: 'debug', info: 'log', warn: 'warn', error: 'error' } as const;

/** Sends the log entries of rocketmq-core to Nest's logger. */
export function coreLogger(context: string): Logger {
  return { log: (level, text, fields = {}) => writeEntry({ context, level: levels[level], text, fields }) };
}

/** The same for the client of a connection: at a limited rate, and without its debug entries, which Nest would print by default. */
export function clientLogger(context: string, log: LimitedLog): Logger {
  return {
    log: (level, text, fields = {}) => {
      if (level !== 'debug') log.write({ context, level: levels[level], text, fields, kind: text });
    },
  };
}
