import { MIB } from '../base/index.js';
import type { Logger } from '../runtime/index.js';
import { boundedEntry } from './log-entry.js';

/** Characters that wait for a slow reader. Later lines are lost. */
const BACKLOG_LENGTH_MAX = 4 * MIB;

/** The counter of `Logger.lostLines`. */
export const LOST_LINES_METRIC = { name: 'rocketmq_log_lost_lines_total', help: 'Log lines that could not be written.' } as const;

/** A terminal, a pipe or a file. Its owner must listen to its errors. */
export interface LogStream {
  write(text: string, done?: (error?: Error | null) => void): unknown;
  readonly writableLength?: number;
}

/** Writes lines to a stream that may fail or stall, such as a file on a full disk. It never waits, and counts the lines that it loses. */
class LogOutput {
  count = 0;
  private unreported = 0;
  /** The count in the notice that is being written, or 0 for any other line. */
  private reporting = 0;
  private mayBeTorn = false;

  /** @param report writes the notice to this output at once, when the stream accepts lines again */
  constructor(
    private readonly stream: LogStream,
    private readonly report: (lostLines: number) => void,
  ) {}

  add(count: number): void {
    this.count += count;
    this.unreported += count;
  }

  write(line: string): void {
    const { stream, reporting } = this;
    if ((stream.writableLength ?? 0) >= BACKLOG_LENGTH_MAX) return this.add(1);
    // A disk usually fills in the middle of a line, and the next line must not continue that fragment.
    const text = this.mayBeTorn ? `\n${line}` : line;
    this.mayBeTorn = false;
    stream.write(text, (error) => {
      if (!error) return this.reportLosses();
      this.mayBeTorn = true;
      if (reporting > 0) this.unreported += reporting;
      else this.add(1);
    });
  }

  private reportLosses(): void {
    // Waits for half of the backlog, so that a reader that is always too slow does not get a notice after each line.
    if (this.unreported === 0 || (this.stream.writableLength ?? 0) > BACKLOG_LENGTH_MAX / 2) return;
    [this.reporting, this.unreported] = [this.unreported, 0];
    this.report(this.reporting);
    this.reporting = 0;
  }
}

/** The log of a server program. @param open creates the logger that formats the lines */
export function programLogger(stream: LogStream, open: (output: { write(line: string): void }) => Logger): Logger {
  const output = new LogOutput(stream, (lostLines) =>
    logger.log('error', 'log lines were lost because the log could not be written', { lostLines }),
  );
  const logger = open(output);
  return { log: (level, message, fields) => logger.log(level, ...boundedEntry(message, fields)), lostLines: output };
}
