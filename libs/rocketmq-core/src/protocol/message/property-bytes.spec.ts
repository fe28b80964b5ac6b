import { fc, runs } from '../../../test/kit/fast-check.js';
import { parseProperties } from './properties.js';
import { KnownProperty, PropertyBytes, PropertyReader } from './property-bytes.js';

const known = Object.values(KnownProperty);
const piece = fc.oneof(
  fc.constantFrom(...known.flatMap(({ name }) => [`\u0002${name}\u0001`, `\u0002${name.slice(0, -1)}?\u0001`])),
  fc.constantFrom('\u0000', '\u0001', '\u0002', '\u0003', '\\', '\\u0002', '"', '\n', '\u007f', 'é', '订单', '😀', 'true'),
  fc.string(),
);
const text = fc.array(piece).map((pieces) => pieces.join(''));
const inAscii = (json: string) => json.replace(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

describe('PropertyReader', () => {
  it.each([
    ['bytes', (one: string) => `"${one}"`, false],
    ['JSON', (one: string) => JSON.stringify(one), true],
    ['JSON in ASCII', (one: string) => inAscii(JSON.stringify(one)), true],
  ])('finds in %s what parseProperties finds, and keeps it while later texts fill the slabs', async (_, quote, isEscaped) => {
    const reader = new PropertyReader(PropertyBytes.of('s\u0001x\u0002'), 200);
    const read = (one: string) => {
      const bytes = Buffer.from(quote(one));
      const found = reader.read(bytes, 1, bytes.length - 1, isEscaped);
      bytes.fill(0);
      return { one, found };
    };
    await fc.assert(
      fc.property(fc.array(text, { maxLength: 4 }), (texts) => {
        for (const { one, found } of texts.map(read)) {
          const parsed = parseProperties(one);
          expect(found.text).toBe(`${one}${one === '' || one.endsWith('\u0002') ? '' : '\u0002'}s\u0001x\u0002`);
          expect([found.scannedText, found.hasZero]).toEqual([one, one.includes('\u0000')]);
          expect(known.map((property) => found.get(property))).toEqual(known.map(({ name }) => parsed.get(name)));
        }
      }),
      { numRuns: runs(150) },
    );
  });

  it.each([false, true])('replaces invalid UTF-8 as a string does (escaped: %s)', (isEscaped) => {
    const found = new PropertyReader().read(Buffer.from('"abcd\xffe"', 'latin1'), 1, 7, isEscaped);
    expect([found.text, found.size]).toEqual(['abcd\ufffde', 8]);
  });
});
