import { fc, runs } from '../../test/kit/fast-check.js';
import type { FrameHeader } from './frame-header.js';
import { defaultFrameLimits } from './frame-limits.js';
import { parseJsonHeader, printJsonHeader } from './header-json.js';
import { HeaderMemory } from './header-memory.js';
import { scanJsonHeader } from './header-scan.js';
import { ScannedExt } from './scanned-ext.js';

function scan(text: string | Buffer, limits = defaultFrameLimits): FrameHeader | undefined {
  const bytes = Buffer.concat([Buffer.from('before'), Buffer.from(text), Buffer.from('after')]);
  return scanJsonHeader(bytes, { from: 6, to: bytes.length - 5 }, limits);
}

// The parser does not keep the order of names that look like numbers.
const plain = (header: FrameHeader | undefined) => header && { ...header, ext: header.ext && [...header.ext].sort() };
const typical =
  '{"code":310,"extFields":{"a":"group","b":"topic","e":"2","i":"KEYS\\u0001k\\u0002"},"flag":0,"language":"JAVA","opaque":-7,"remark":"r","serializeTypeCurrentRPC":"JSON","version":515}';

const int32 = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 });
const text = fc.oneof(fc.string({ unit: 'binary', maxLength: 20 }), fc.string({ maxLength: 20 }));
const name = fc.oneof(fc.string({ minLength: 1, maxLength: 3 }), fc.constantFrom('a', 'b', 'topic', '__proto__', 'constructor', 'é'));
const headers = fc.record({
  code: int32,
  language: fc.constantFrom('JAVA', 'NODE_JS', undefined),
  version: int32,
  opaque: int32,
  flag: int32,
  remark: fc.option(text, { nil: undefined }),
  ext: fc.option(
    fc.array(fc.tuple(name, text), { maxLength: 8 }).map((pairs) => new Map(pairs)),
    { nil: undefined },
  ),
});

describe('scanJsonHeader', () => {
  it('reads what Java writes', () => {
    const header = scan(typical);
    expect(plain(header)).toEqual(plain(parseJsonHeader(typical, defaultFrameLimits)));
    expect(header?.ext).toBeInstanceOf(ScannedExt);
  });

  it('says of every header what the parser says, or nothing', async () => {
    await fc.assert(
      fc.property(headers, (header) => {
        const printed = printJsonHeader(header);
        const scanned = plain(scan(printed));
        if (scanned !== undefined) expect(scanned).toEqual(plain(parseJsonHeader(printed, defaultFrameLimits)));
      }),
      { numRuns: runs(2000) },
    );
  });

  it('never says more than the parser of damaged headers', async () => {
    const bytes = Buffer.from(typical);
    await fc.assert(
      fc.property(fc.nat(bytes.length - 1), fc.integer({ min: 0, max: 255 }), (at, byte) => {
        const damaged = Buffer.from(bytes);
        damaged[at] = byte;
        const scanned = plain(scan(damaged));
        if (scanned !== undefined) expect(scanned).toEqual(plain(parseJsonHeader(damaged.toString('utf8'), defaultFrameLimits)));
      }),
      { numRuns: runs(5000) },
    );
  });

  it.each([
    ['spaces', '{"code": 1}'],
    ['an unknown name', '{"cole":1}'],
    ['a number as an ext value', '{"extFields":{"a":1}}'],
    ['null', '{"remark":null}'],
    ['a fraction', '{"code":1.5}'],
    ['a leading zero', '{"code":01}'],
    ['a number beyond int32', '{"code":2147483648}'],
    ['a name twice', '{"extFields":{"ab":"1","ab":"2"}}'],
    ['an invalid escape', '{"extFields":{"a":"\\x"}}'],
    ['half an escape', '{"extFields":{"a":"\\u00g0"}}'],
    ['a control character', '{"extFields":{"a":"\u0001"}}'],
    ['something behind it', '{"code":1} '],
    ['no end', '{"code":1'],
    ['nothing', ''],
  ])('leaves %s to the parser', (_, header) => {
    expect(scan(header)).toBeUndefined();
  });

  it('leaves more fields than are allowed to the parser', () => {
    expect(scan('{"extFields":{"a":"1","b":"2"}}', { ...defaultFrameLimits, extFieldsMax: 1 })).toBeUndefined();
  });
});

describe('headers of one connection', () => {
  const reading = (memory: HeaderMemory, bytes: Buffer) =>
    plain(scanJsonHeader(bytes, { from: 0, to: bytes.length }, defaultFrameLimits, memory));
  const parsed = (bytes: Buffer) => plain(parseJsonHeader(bytes.toString('utf8'), defaultFrameLimits));
  const repeated = typical.replace('"opaque":-7,"remark":"r"', '"opaque":107');
  const learned = (text = repeated) => {
    const memory = new HeaderMemory();
    for (let i = 0; i < 3; i += 1) reading(memory, Buffer.from(text));
    return memory;
  };
  const many = `{"extFields":{${Array.from({ length: 32 }, (_, i) => `"n${i}":"1"`).join()}}}`;
  const known = (memory: HeaderMemory, text: string, before = 'xy') => {
    const bytes = Buffer.from(before + text);
    return memory.stencils.find(bytes, before.length, bytes.length, memory.texts);
  };

  it('are known again with other values of the same length, wherever they lie', () => {
    const next = repeated.replace('"2"', '"3"').replace('KEYS\\u0001k', 'KEYS\\u0001q').replace('107', '999');
    expect(plain(known(learned(), next))).toEqual(plain(parseJsonHeader(next, defaultFrameLimits)));
  });

  it.each([
    ['of another length', repeated.replace('107', '1070')],
    ['with an escape in a value', repeated.replace('topic', 'to\\nc')],
    ['with another escape', repeated.replace('\\u0001', '\\u0003')],
    ['with a character beyond ASCII', repeated.replace('topic', 'topé')],
  ])('are known %s', (_, header) => {
    expect(plain(known(learned(), header))).toEqual(parsed(Buffer.from(header)));
  });

  it.each(['before', 'after'])('are known with any values and any opaque %s the fields', async (place) => {
    const values = fc.record({ opaque: fc.nat(), extFields: fc.record({ a: text, b: fc.constantFrom('', 'T', 'TT'), c: text }) });
    await fc.assert(
      fc.property(fc.array(values, { minLength: 2, maxLength: 5 }), (row) => {
        const [first, ...others] = row.map(({ opaque, extFields }) =>
          JSON.stringify(place === 'before' ? { opaque, extFields } : { extFields, opaque }),
        );
        const memory = learned(first);
        const found = others.map((header) => known(memory, header));
        expect(found.map(plain)).toEqual(others.map((header) => parsed(Buffer.from(header))));
      }),
      { numRuns: runs(500) },
    );
  });

  it('never say more than the parser when a part is missing', () => {
    const memory = learned();
    for (let from = 0; from < repeated.length; from += 1) {
      for (let to = from + 1; to <= repeated.length; to += 1) {
        const header = repeated.slice(0, from) + repeated.slice(to);
        const found = plain(known(memory, header));
        if (found !== undefined) expect(found).toEqual(parsed(Buffer.from(header)));
      }
    }
  });

  it.each([
    ['before it has come twice', () => new HeaderMemory(), repeated],
    ['with another code', learned, repeated.replace('310', '311')],
    ['with another name', learned, repeated.replace('"e"', '"f"')],
    ['with a quote in a value', learned, repeated.replace('topic', 'to"ic')],
    ['with an opaque that is no number', learned, repeated.replace('107', '1.7')],
    ['with an opaque that begins with 0', learned, repeated.replace('107', '007')],
    ['with an opaque beyond int32', () => learned(repeated.replace('107', '1000000000')), repeated.replace('107', '3000000000')],
    ['with a negative opaque', () => learned(repeated.replace('107', '-10')), repeated.replace('107', '-10')],
    ['with more fields than a number has bits', () => learned(many), many],
    ['with another remark', () => learned(typical.replace('-7', '7')), typical.replace('-7', '7').replace('"r"', '"s"')],
    ['without digits in the opaque', learned, repeated.replace('107', '')],
    ['of a kilobyte', () => learned(repeated.replace('group', 'g'.repeat(1000))), repeated.replace('group', 'g'.repeat(1000))],
  ])('are not known %s', (_, memory, header) => {
    expect(known(memory(), header)).toBeUndefined();
  });

  it('never say more than the parser when they are damaged', () => {
    const memory = learned();
    const bytes = Buffer.from(repeated);
    for (let at = 0; at < bytes.length; at += 1) {
      for (let byte = 0; byte < 256; byte += 1) {
        const damaged = Buffer.from(bytes);
        damaged[at] = byte;
        const found = plain(memory.stencils.find(damaged, 0, damaged.length, memory.texts));
        if (found !== undefined) expect(found).toEqual(parsed(damaged));
      }
    }
  });

  it('say of every header what the parser says, or nothing', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(headers, fc.integer({ min: 1, max: 4 }), fc.nat(), fc.nat(255)), { maxLength: 6 }), (row) => {
        const memory = new HeaderMemory();
        for (const [header, times, at, byte] of row) {
          const printed = Buffer.from(printJsonHeader(header));
          for (let i = 0; i < times; i += 1) {
            const found = reading(memory, Buffer.from(printed));
            if (found !== undefined) expect(found).toEqual(parsed(printed));
          }
          printed[at % printed.length] = byte;
          const found = reading(memory, printed);
          if (found !== undefined) expect(found).toEqual(parsed(printed));
        }
      }),
      { numRuns: runs(1000) },
    );
  });
});

describe('ScannedExt', () => {
  const ext = () => scan(typical)?.ext as ScannedExt;

  it('finds fields in any order, and again', () => {
    const fields = ext();
    expect(['i', 'a', 'e', 'b', 'e', 'z', 'a'].map((one) => fields.get(one))).toEqual([
      'KEYS\u0001k\u0002',
      'group',
      '2',
      'topic',
      '2',
      undefined,
      'group',
    ]);
  });

  it('needs the received bytes no more once it is detached', () => {
    const bytes = Buffer.from(typical);
    const fields = scanJsonHeader(bytes, { from: 0, to: bytes.length }, defaultFrameLimits)?.ext as ScannedExt;
    fields.detach();
    bytes.fill(0);
    expect(Object.fromEntries(fields)).toEqual({ a: 'group', b: 'topic', e: '2', i: 'KEYS\u0001k\u0002' });
    expect([fields.get('b'), fields.has('z'), fields.size]).toEqual(['topic', false, 4]);
  });
});
