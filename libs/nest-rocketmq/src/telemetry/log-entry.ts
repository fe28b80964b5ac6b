import { inspect } from 'node:util';
import { ConsoleLogger, Logger } from '@nestjs/common';

type LogLevel = 'debug' | 'log' | 'warn' | 'error';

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

  [inspect.custom](): string {
    return this.toString();
  }

  toString(): string {
    const { message, ...fields } = this;
    return `${message} ${fieldsText(fields)}`;
  }
}

/** Only subclasses of Logger can read which logger the application has given to Nest. */
class NestLogger extends Logger {
  static get isConsole(): boolean {
    const { staticInstanceRef: logger } = NestLogger;
    return logger instanceof ConsoleLogger || logger instanceof Logger;
  }
}

/** Since Nest 12 fields may follow the text. */
const takesFields = (): boolean => 'stringifyParams' in ConsoleLogger.prototype;

/**
 * Writes one entry with fields. Nest's JSON logger writes them as such. Loggers of the application and of other libraries get them as JSON in the text,
 * because many of them expect a string, and a stack as their second argument.
 */
export function writeEntry({ context, level, text, fields }: LogEntry): void {
  const logger = new Logger(context);
  const write = (...args: unknown[]) => (logger[level] as (...all: unknown[]) => void).apply(logger, args);
  const present: Fields = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
  if (!NestLogger.isConsole) {
    const { stack, ...others } = present;
    write(`${text} ${JSON.stringify(others)}`, ...(stack === undefined ? [] : [stack]));
  } else if (takesFields()) write(text, { ...present, [inspect.custom]: () => fieldsText(present) });
  else write(new EntryObject(text, present));
}
