export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** The port to logs. `fields` never contain message bodies, keys or credentials. */
export interface Logger {
  log(level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>): void;
  /** The lines that could not be written. The logs of the server programs count them for a metric. */
  readonly lostLines?: { readonly count: number; add(count: number): void } | undefined;
}

/** Writes only errors. Unlike `process.stderr.write`, the console ignores a stream that has been closed. */
export const stderrLogger: Logger = {
  log: (level, message, fields) => {
    if (level === 'error') console.error('RocketMQ: %s %j', message, fields ?? {});
  },
};

export const silentLogger: Logger = { log: () => undefined };
