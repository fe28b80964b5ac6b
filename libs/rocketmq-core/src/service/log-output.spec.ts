import type { Logger } from '../runtime/index.js';
import { type LogStream, programLogger } from './log-output.js';
import { withoutFlagValue } from './unknown-flag.js';

const loggerOf = (stream: LogStream): Logger =>
  programLogger(stream, (output) => ({ log: (_, message, fields) => output.write(`${message} ${JSON.stringify(fields)}\n`) }));

class Disk implements LogStream {
  text = '';
  /** Writes that succeed before the disk is full. */
  room = Infinity;

  write(text: string, done?: (error?: Error) => void): void {
    const error = this.room-- > 0 ? undefined : new Error('ENOSPC');
    if (error === undefined) this.text += text;
    done?.(error);
  }
}

describe('programLogger', () => {
  it('counts the lines that a full disk refuses, and reports them once, even if the first notice is lost too', () => {
    const disk = new Disk();
    const logger = loggerOf(disk);
    disk.room = 0;
    for (const line of [1, 2]) logger.log('info', 'lost', { line });
    disk.room = 1;
    logger.log('info', 'first', {});
    disk.room = Infinity;
    for (const message of ['second', 'third']) logger.log('info', message, {});
    const notice = 'log lines were lost because the log could not be written {"lostLines":2}';
    expect(disk.text).toBe(`\nfirst {}\n\nsecond {}\n${notice}\nthird {}\n`);
    expect(logger.lostLines?.count).toBe(2);
  });

  it('keeps an entry short and on one line, whatever a client has sent', () => {
    const disk = new Disk();
    const huge = 'x'.repeat(1 << 20);
    loggerOf(disk).log('info', `a\nb${huge}`, { user: 'ann', reason: huge, topics: Array(100_000).fill({ name: huge }) });
    expect(disk.text).toMatch(/^a\\nbx+\[truncated\] \{"user":"ann","reason":"x+\[truncated\]",.*"\[truncated\]"\]\}\n$/);
    expect(disk.text.length).toBeLessThan(128 * 1024);
  });
});

it.each([
  ["--secretKey=it's\nsecret", '--secretKey'],
  ['--secretKey secret', '--secretKey'],
  ['-Dtls.keyPassword=secret', '-Dtls.keyPassword'],
  ['-Psecret', '-P'],
])('withoutFlagValue shortens %j to %s', (word, flag) => {
  const error = (text: string) => `error: unknown option '${text}'\n(Did you mean --secret?)\n`;
  expect(withoutFlagValue(error(word))).toBe(error(flag));
});
