export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** The port to logs. `fields` never contain message bodies, keys or credentials. */
export interface Logger {
  log(level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>): void;
  /** The lines that could not be written. The logs of the server programs count them for a metric. */
  readonly lostLines?: { readonly count: number; add(count: number): void } | undefined;
}

export const silentLogger: Logger = { log: () => undefined };
