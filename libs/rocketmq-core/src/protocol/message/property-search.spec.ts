import { fc, runs } from '../../../test/kit/fast-check.js';
import { NAME_END, parseProperties, VALUE_END } from './properties.js';
import { PropertySearch } from './property-search.js';

const names = ['a', 'b', 'ab', 'aab', 'é', 'a'.repeat(300)];
const texts = [...names, NAME_END, VALUE_END, '订单', ...names.map((name) => VALUE_END + name + NAME_END)];
// The last two are invalid UTF-8.
const pieces = [...texts.map((text) => Buffer.from(text)), Buffer.from([0xe8, 0xae]), Buffer.from([0xff])];
const anyBytes = (maxLength: number) => fc.array(fc.constantFrom(...pieces), { maxLength }).map((some) => Buffer.concat(some));

describe('PropertySearch', () => {
  it('finds the value that parsing the decoded text gives, whatever surrounds the text', async () => {
    const searches = names.map((name) => new PropertySearch(name));
    await fc.assert(
      fc.property(anyBytes(2), anyBytes(20), anyBytes(2), (before, text, after) => {
        const bytes = Buffer.concat([before, text, after]);
        const properties = parseProperties(text.toString());
        const found = searches.map((search) => search.find(bytes, before.length, before.length + text.length));
        expect(found).toEqual(names.map((name) => properties.get(name)));
      }),
      { numRuns: runs(2000) },
    );
  });

  it.each([
    ['a\u0001x', 'x'],
    ['a\u0001first\u0002a\u0001last\u0002', 'last'],
    ['a\u0001first\u0002a\u0001\u0002a\u0001', 'first'],
    ['ba\u0001x\u0002b\u0001a\u0001x\u0002', undefined],
  ])('finds in %j the value %j', (text, value) => {
    expect(new PropertySearch('a').find(Buffer.from(text), 0, text.length)).toBe(value);
  });
});
