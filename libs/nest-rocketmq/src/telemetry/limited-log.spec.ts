import { Logger } from '@nestjs/common';
import { FakeClock } from 'rocketmq-core/internal/testing';
import { LimitedLog } from './limited-log.js';

describe('LimitedLog', () => {
  let lines: string[];
  let clock: FakeClock;
  let log: LimitedLog;
  const write = (text: string, kind = 'threw') => log.write({ context: 'Orders.bill', level: 'warn', text, fields: {}, kind });

  beforeEach(() => {
    lines = [];
    clock = new FakeClock();
    log = new LimitedLog(clock, 10_000, 20);
    Logger.overrideLogger({ log: () => undefined, error: () => undefined, warn: (line: string) => void lines.push(line) });
  });
  afterAll(() => void Logger.overrideLogger(false));

  it('writes the first 20 entries of ten thousand, and the number of the others once', async () => {
    for (let at = 0; at < 10_000; at += 1) write(`message ${at}`);
    write('another kind', 'timed out');
    expect(lines).toHaveLength(21);
    await clock.advance(10_000);
    expect(lines.slice(21)).toEqual(['9980 similar log entries were suppressed in the last 10 s: threw {"count":9980}']);
  });

  it('writes only numbers while a kind goes on, and entries again after a quiet interval', async () => {
    for (let at = 0; at < 30; at += 1) write(`message ${at}`);
    await clock.advance(10_000);
    write('goes on');
    await clock.advance(20_000);
    write('later');
    expect(lines.slice(20)).toEqual([
      '10 similar log entries were suppressed in the last 10 s: threw {"count":10}',
      '1 similar log entry was suppressed in the last 10 s: threw {"count":1}',
      'later {}',
    ]);
    expect(clock.timerCount).toBe(0);
  });

  it('writes numbers that are due later when it closes', () => {
    for (let at = 0; at < 30; at += 1) write('x');
    log.close();
    expect(lines.at(-1)).toBe('10 similar log entries were suppressed in the last 10 s: threw {"count":10}');
    expect(clock.timerCount).toBe(0);
  });
});
