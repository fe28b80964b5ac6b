import stringWidth from 'string-width';
import { fc, runs } from '../../../../../libs/rocketmq-core/test/kit/fast-check.js';
import { printableJson } from './printable.js';
import { reportLines } from './report.js';

const rows = [
  { topic: '订单'.repeat(6), maxOffset: 7 },
  { topic: 'orders', maxOffset: 1200 },
];

describe('reports', () => {
  it('keep each row on one line in a pipe, aligned by display width', () => {
    expect(reportLines(rows, Infinity)).toEqual([
      'TOPIC                     MAX_OFFSET',
      '订单订单订单订单订单订单           7',
      'orders                          1200',
    ]);
  });

  it('wrap headings and wide cells in a narrow terminal', () => {
    expect(reportLines(rows, 25)).toEqual([
      'TOPIC                 MAX',
      '                   OFFSET',
      '订单订单订单订单        7',
      '订单订单',
      'orders               1200',
    ]);
  });

  it('wrap a time rather than an id', () => {
    const id = 'F'.repeat(32);
    const lines = reportLines([{ id, time: new Date(2026, 2, 1, 8) }], 50);
    expect(lines.slice(1).map((line) => line.trim())).toEqual([`${id}  2026-03-01T`, '08:00:00.000']);
  });

  it('become paragraphs when no table fits', () => {
    expect(reportLines(rows, 19).slice(2)).toEqual(['', 'topic:    orders', 'maxOffset: 1200']);
  });

  it('fit every width and lose no character', async () => {
    const cell = fc.string({ unit: fc.constantFrom('x', '单', '😀', 'e\u0301'), minLength: 1, maxLength: 90, size: 'max' });
    const characters = (texts: readonly string[]) => [...texts.join('').replaceAll(' ', '')].sort().join('');
    const property = fc.property(cell, cell, fc.integer({ min: 34, max: 120 }), (a, b, width) => {
      const lines = reportLines([{ a, b }], width);
      expect(lines.filter((line) => stringWidth(line) > width)).toEqual([]);
      expect(characters(lines.slice(1))).toBe(characters([a, b]));
    });
    await fc.assert(property, { numRuns: runs(40) });
  });

  it.each([0x00, 0x07, 0x0a, 0x0d, 0x1b, 0x7f, 0x9b, 0x2028, 0x202e, 0x2066])('escape character %d in names, values and JSON', (code) => {
    const control = String.fromCharCode(code);
    const report = { [control]: control, list: [control], table: [{ [control]: control }] };
    expect(reportLines(report, 80).join('') + printableJson(report)).not.toContain(control);
    expect(JSON.parse(printableJson(report))).toEqual(report);
  });

  it('show local times, and survive a timestamp that no date can hold', () => {
    expect(reportLines([new Date(2026, 2, 1, 8), new Date(2 ** 60)], 80)).toEqual(['2026-03-01T08:00:00.000', '-']);
  });
});
