import { fc, runs } from '../../test/kit/fast-check.js';
import { HeaderTexts } from './header-texts.js';

const latin1 = fc.string({ unit: fc.integer({ min: 0, max: 255 }).map((code) => String.fromCharCode(code)), maxLength: 50 });

describe('HeaderTexts', () => {
  it('gives plain texts as they are, whatever came before', async () => {
    const texts = new HeaderTexts();
    await fc.assert(
      fc.property(fc.stringMatching(/^[ !#-[\]-~]{0,70}$/), (text) => {
        const bytes = Buffer.from(`<${text}>`);
        expect(texts.plain(bytes, 1, bytes.length - 1)).toBe(text);
      }),
      { numRuns: runs(2000) },
    );
  });

  it('reads escapes as JSON does', async () => {
    const texts = new HeaderTexts();
    await fc.assert(
      fc.property(fc.oneof(latin1, fc.string({ unit: 'binary' }), fc.string({ minLength: 5000, maxLength: 5100 })), (text) => {
        for (const json of [JSON.stringify(text), escapedAll(text)]) {
          const bytes = Buffer.from(json);
          expect(texts.escaped(bytes, 1, bytes.length - 1)).toBe(text);
        }
      }),
      { numRuns: runs(1000) },
    );
  });

  it('reads optional escapes', () => {
    const json = Buffer.from('"\\/\\u0041\\u00fF\\b"');
    expect(new HeaderTexts().escaped(json, 1, json.length - 1)).toBe('/Aÿ\b');
  });
});

/** The escapes of fastjson for special characters. */
function escapedAll(text: string): string {
  const units = Array.from({ length: text.length }, (_, i) => text.charCodeAt(i));
  return `"${units.map((unit) => `\\u${unit.toString(16).padStart(4, '0')}`).join('')}"`;
}
