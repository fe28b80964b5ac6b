import { inspect } from 'node:util';
import { ConsoleLogger, Logger } from '@nestjs/common';
import { logStack, logText } from '../common/log-text.js';

type LogLevel = 'debug' | 'log' | 'warn' | 'error';

export type LogFormat = 'nest' | 'pino' | 'winston';

type Fields = Readonly<Record<string, unknown>>;

export interface LogEntry {
  /** The part of the application that Nest names with the entry: a class, or `Class.method` of a listener. */
  readonly context: string;
  readonly level: LogLevel;
  readonly text: string;
  /** `stack` is printed on lines of its own by loggers that write text. */
  readonly fields: Fields;
}

/** The fields as Nest's ConsoleLogger prints them when it does not write JSON. */
function fieldsText({ stack, ...others }: Fields): string {
  const line = inspect(others, { compact: true, breakLength: Infinity });
  return typeof stack === 'string' ? `${line}\n${stack}` : line;
}

/** An entry for the ConsoleLogger of Nest 10 and 11, which takes a single value. As JSON it is an object with the text and all fields. */
class EntryObject {
  constructor(
    readonly message: string,
    fields: Fields,
  ) {
    Object.assign(this, fields);
  }

  toString(): string {
    const { message, ...fields } = this;
    return `${message} ${fieldsText(fields)}`;
  }

  [inspect.custom](): string {
    return this.toString();
  }
}

/** Only subclasses of Logger can read which logger the application has given to Nest. */
class NestLogger extends Logger {
  /** False for a subclass of ConsoleLogger that overrides the method, for example to call winston, unless it writes Nest's JSON. */
  static isConsole(level: LogLevel): boolean {
    const { staticInstanceRef: logger } = NestLogger;
    if (!(logger instanceof ConsoleLogger)) return logger instanceof Logger;
    const { options } = logger as unknown as { readonly options?: { readonly json?: boolean } };
    return logger[level] === ConsoleLogger.prototype[level] || options?.json === true;
  }
}

/** Since Nest 12 fields may follow the text. */
const takesFields = (): boolean => 'stringifyParams' in ConsoleLogger.prototype;

/** Many loggers expect a string. Only `error` has a parameter for the stack: the other methods drop it, or take it for the context. */
function textArguments({ level, text, fields: { stack, ...others } }: LogEntry): readonly unknown[] {
  const line = `${text} ${JSON.stringify(others)}`;
  if (typeof stack !== 'string') return [line];
  return level === 'error' ? [line, stack] : [`${line}\n${stack}`];
}

function loggerArguments(entry: LogEntry, format: LogFormat): readonly unknown[] {
  const { level, text, fields } = entry;
  if (format === 'pino') return [{ ...fields, msg: text }];
  if (format === 'winston') return [{ ...fields, message: text }];
  if (!NestLogger.isConsole(level)) return textArguments(entry);
  return takesFields() ? [text, { ...fields, [inspect.custom]: () => fieldsText(fields) }] : [new EntryObject(text, fields)];
}

/** Writes one entry with its fields to the logger of the application. */
export function writeEntry(entry: LogEntry, format: LogFormat = 'nest'): void {
  const fields = Object.fromEntries(Object.entries(entry.fields).filter(([, value]) => value !== undefined));
  if (typeof fields.stack === 'string') fields.stack = logStack(fields.stack);
  const [message, ...more] = loggerArguments({ ...entry, text: logText(entry.text), fields }, format);
  new Logger(entry.context)[entry.level](message, ...more);
}

/**
 * Lets entries pass the buffer of `bufferLogs`, which Nest holds until a start has ended. `Logger.flush` would end the buffering, and a worker can
 * install its own logger only after its start.
 */
export function pastLogBuffer(write: () => void): void {
  const isBuffering = Reflect.get(Logger, 'isBufferAttached') === true;
  Logger.detachBuffer();
  try {
    write();
  } finally {
    if (isBuffering) Logger.attachBuffer();
  }
}
