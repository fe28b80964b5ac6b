import { hexDump, indentJson } from '../web/src/message/body-formats.js';
import { fc, runs } from '../../../libs/rocketmq-core/test/kit/fast-check.js';

const indented = (json: string) =>
  indentJson(json)
    .map(({ text }) => text)
    .join('');

describe('the views of a message body', () => {
  it('indents JSON as JSON.stringify does', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 6 }), (value) => indented(JSON.stringify(value)) === JSON.stringify(value, null, 2)),
      { numRuns: runs(500) },
    );
  });

  it('keeps 64-bit numbers and repeated keys', () => {
    expect(indented('{"id":9007199254740993,"id":1.10}')).toBe('{\n  "id": 9007199254740993,\n  "id": 1.10\n}');
  });

  it('keeps a string whose end is cut off', () => {
    expect(indented('["a, b: ]')).toBe('[\n  "a, b: ]');
  });

  it('limits the indentation of deep nesting', () => {
    expect(indented('['.repeat(10_000)).length).toBeLessThan(500_000);
  });

  it('dumps bytes that are not text', () => {
    const bytes = Buffer.from('0123456789abcdef\xff\x00!', 'latin1');
    expect(hexDump(bytes).split('\n')).toEqual([
      '00000000  30 31 32 33 34 35 36 37 38 39 61 62 63 64 65 66  0123456789abcdef',
      '00000010  ff 00 21                                         ..!',
    ]);
  });
});
