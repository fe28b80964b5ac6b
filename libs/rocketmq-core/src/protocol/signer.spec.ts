import { fc, runs } from '../../test/kit/fast-check.js';
import { boolean, defineCommand, encodeRequest, offset, optional, string } from './command.js';
import { defaultFrameLimits } from './frame-limits.js';
import { decodeFrame, encodeFrame } from './frame.js';
import { HeaderMemory } from './header-memory.js';
import { ScannedExt } from './scanned-ext.js';
import { ACCESS_KEY, SECURITY_TOKEN, SIGNATURE, signatureOf } from './signature.js';
import { Signer } from './signer.js';

const text = fc.oneof(fc.string(), fc.string({ unit: 'binary-ascii' }), fc.string({ unit: 'binary' }));
const requests = fc.record({
  fields: fc.array(fc.tuple(fc.constantFrom('a', 'b', 'B', 'topic', SIGNATURE), text)),
  sizes: fc.array(fc.oneof(fc.nat(100), fc.integer({ min: 16_200, max: 16_400 })), { maxLength: 2 }),
  key: fc.oneof(text, fc.string({ minLength: 63, maxLength: 66 })),
});

const frame = {
  code: 1,
  language: 'JAVA',
  version: 1,
  opaque: 1,
  flag: 0,
  remark: undefined,
  body: undefined,
  serialization: 'JSON',
} as const;

describe('Signer', () => {
  it('equals the HMAC of Node for any sequence of sent and received requests', async () => {
    const [signer, memory] = [new Signer(), new HeaderMemory()];
    let withPattern = 0;
    const property = fc.property(requests, ({ fields, sizes, key }) => {
      const body = sizes.map((size) => Buffer.alloc(size, size));
      // From the third of several similar headers on, the receiver reads them by a pattern.
      for (const serial of '1234') {
        const ext = new Map<string, string>([...fields, ['serial', serial]]);
        const received = decodeFrame(Buffer.concat(encodeFrame({ ...frame, ext })), defaultFrameLimits, memory).ext ?? ext;
        if (received instanceof ScannedExt && received.pattern !== undefined) withPattern += 1;
        for (const one of [ext, received]) expect(signer.sign(one, body, key)).toBe(signatureOf(ext, body, key));
      }
    });
    await fc.assert(property, { numRuns: runs(300) });
    expect(withPattern).toBeGreaterThan(runs(300));
  });

  it.each([10, 20_000])('accepts only the whole signature of %i bytes, also right after it has seen that', (size) => {
    const [signer, body] = [new Signer(), [Buffer.alloc(size)]];
    const fields = new Map([['topic', 'T']]);
    const right = signatureOf(fields, body, 'key');
    const verdicts = (signature: string | undefined) => {
      const ext = signature === undefined ? fields : new Map(fields).set(SIGNATURE, signature);
      const received = decodeFrame(Buffer.concat(encodeFrame({ ...frame, ext })), defaultFrameLimits, new HeaderMemory()).ext ?? ext;
      return [ext, received].map((one) => signer.verify(one, body, 'key'));
    };
    const start = right.slice(0, -1);
    // The low byte of U+013D is the `=` that ends every signature.
    for (const wrong of [undefined, '', start, `${right}=`, `${start}A`, `${start}\u013d`, `${start}\n`]) {
      expect([...verdicts(right), ...verdicts(wrong)]).toEqual([true, true, false, false]);
    }
  });

  it('accepts a signature that the sender has written with a JSON escape', () => {
    const signature = signatureOf(new Map(), [], 'key');
    const bytes = Buffer.concat(encodeFrame({ ...frame, ext: new Map([[SIGNATURE, signature.replace('=', '######')]]) }));
    bytes.write('\\u003d', bytes.indexOf('######'));
    const { ext = new Map<string, string>() } = decodeFrame(bytes, defaultFrameLimits, new HeaderMemory());
    expect(new Signer().verify(ext, [], 'key')).toBe(true);
  });

  it('signs a header as it signs the encoded fields, at any position of the keys in the sort order', async () => {
    const request = { topic: optional(string), AAA: optional(offset), Middle: optional(boolean), a: optional(string) };
    const Ask = defineCommand({ code: 1, name: 'Ask', access: 'any', request, response: {} });
    const headers = fc.record({ topic: text, AAA: fc.maxSafeInteger(), Middle: fc.boolean(), a: text }, { requiredKeys: [] });
    const allKeys = fc.record({ accessKey: text, secretKey: text, securityToken: fc.option(text, { nil: undefined }) });
    const signer = new Signer();
    const property = fc.property(headers, allKeys, fc.constantFrom(0, 1024, 20_000), (header, keys, size) => {
      const body = [Buffer.alloc(size, 7)];
      const ext = encodeRequest(Ask, header).set(ACCESS_KEY, keys.accessKey);
      if (keys.securityToken !== undefined) ext.set(SECURITY_TOKEN, keys.securityToken);
      expect(signer.signHeader(Ask, header, body, keys)).toBe(size > 1024 ? undefined : signatureOf(ext, body, keys.secretKey));
    });
    await fc.assert(property, { numRuns: runs(300) });
  });
});
