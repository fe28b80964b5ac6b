import { stderrLogger, type Logger } from '../../src/runtime/index.js';

/** The logger of a client that is expected to lose its broker. Any other error reaches the console, where it fails the test. */
export class OutageLog implements Logger {
  /** How often the client has reported that a broker is not responding. */
  outages = 0;

  log(...[level, message, fields]: Parameters<Logger['log']>): void {
    if (message.startsWith('the broker is not responding to this client')) this.outages++;
    else stderrLogger.log(level, message, fields);
  }
}
