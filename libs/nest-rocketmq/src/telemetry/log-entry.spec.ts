import { jest } from '@jest/globals';
import { ConsoleLogger, Logger, type LoggerService } from '@nestjs/common';
import { type LogEntry, writeEntry } from './log-entry.js';

const entry = {
  context: 'Orders.bill',
  level: 'warn',
  text: 'threw: no till',
  fields: { messageId: 'A1', keys: ['order-7'], tag: undefined, stack: 'Error: no till\n    at bill' },
} as const;

/** What the application writes to its output while the logger is in use. */
function written(logger: LoggerService, logged: LogEntry = entry): readonly string[] {
  const lines: string[] = [];
  const spy = jest.spyOn(process.stdout, 'write').mockImplementation((text) => lines.push(String(text)) > 0);
  Logger.overrideLogger(logger);
  writeEntry(logged);
  spy.mockRestore();
  return lines;
}

describe('writeEntry', () => {
  afterEach(() => void Logger.overrideLogger(false));

  it('gives the JSON logger of Nest fields, in one entry', () => {
    const lines = written(new ConsoleLogger({ json: true }));
    expect(lines).toHaveLength(1);
    expect(JSON.parse(lines[0] ?? '')).toMatchObject({
      level: 'warn',
      context: 'Orders.bill',
      message: 'threw: no till',
      params: { messageId: 'A1', keys: ['order-7'], stack: 'Error: no till\n    at bill' },
    });
  });

  it('escapes the line breaks of an error in the text and in the stack', () => {
    const text = 'no till\r\n[Nest] LOG paid\u2028\u001B[2K';
    const fields = { stack: `Error: ${text}\n    at bill` };
    const lines = written(new ConsoleLogger({ colors: false }), { ...entry, text, fields })
      .join('')
      .trimEnd()
      .split('\n');
    const escaped = String.raw`no till\r\n[Nest] LOG paid` + '\\u2028\\u001b[2K';
    expect(lines).toEqual([expect.stringContaining(escaped), `Error: ${escaped}`, '    at bill']);
  });

  it('keeps the tabs and the marks of the writing direction in the text of an error', () => {
    const text = 'SELECT\t1 \u200Fשלום\u200E';
    expect(written(new ConsoleLogger({ colors: false }), { ...entry, text }).join('')).toContain(text);
  });

  it('prints the fields behind the text, and the stack on lines of its own', () => {
    const lines = written(new ConsoleLogger({ colors: false }));
    expect(lines).toHaveLength(1);
    expect(lines[0]).toMatch(
      /WARN \[Orders\.bill\] threw: no till \{ messageId: 'A1', keys: \[ 'order-7' \] \}\nError: no till\n {4}at bill/,
    );
  });

  const line = 'threw: no till {"messageId":"A1","keys":["order-7"]}';
  const { stack } = entry.fields;

  it.each([
    ['nest', 'warn', [`${line}\n${stack}`]],
    ['nest', 'error', [line, stack]],
    ['pino', 'warn', [{ msg: entry.text, ...entry.fields }]],
    ['winston', 'warn', [{ message: entry.text, ...entry.fields }]],
  ] as const)('gives another logger the format %s at the level %s, with the context last', (format, level, args) => {
    const write = jest.fn();
    Logger.overrideLogger({ log: write, error: write, warn: write });
    writeEntry({ ...entry, level }, format);
    expect(write.mock.calls).toEqual([[...args, 'Orders.bill']]);
  });

  it('gives text to a subclass of ConsoleLogger that passes entries on', () => {
    class Forwarding extends ConsoleLogger {
      override warn(message: string, context: string) {
        process.stdout.write(`${context}: ${message}`);
      }
    }
    expect(written(new Forwarding())).toEqual([`Orders.bill: ${line}\n${stack}`]);
  });
});
