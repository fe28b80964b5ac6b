import { cloudEventsCodec } from './cloud-events-codec.js';
import { jsonCodec, longAsTextCodec, springCodec } from './codec.js';

describe.each(Object.entries({ jsonCodec, longAsTextCodec, springCodec }))('%s', (_, codec) => {
  it.each([
    ['GBK', '{"name":"\xd5\xc5\xc8\xfd"}'],
    ['Latin-1', '["caf\xe9"]'],
    ['Latin-1 behind a byte order mark', '\xef\xbb\xbf["caf\xe9"]'],
  ])('refuses JSON in %s instead of replacing its characters', (__, bytes) => {
    expect(() => codec.decode(Buffer.from(bytes, 'latin1'))).toThrow('UTF-8');
  });

  it('reads a replacement character that was sent as such', () => {
    expect(codec.decode(Buffer.from('["\uFFFD"]'))).toEqual(['\uFFFD']);
  });
});

const cloudEvents = cloudEventsCodec({ source: 'shop' });
const attributes = new Map(['id', 'source', 'type', 'specversion'].map((name) => [`CE_${name}`, '1.0']));

describe.each<[string, (body: string) => unknown]>([
  ['jsonCodec', (body) => jsonCodec.decode(Buffer.from(body))],
  ['cloudEventsCodec', (body) => cloudEvents.decode(Buffer.from(body), { topic: 't', tags: undefined, properties: attributes })],
])('%s', (_, decode) => {
  it('reads an integer as a string if its digits would change, wherever it begins', () => {
    for (let padding = 0; padding < 40; padding += 1)
      expect(decode(`${' '.repeat(padding)}{"a":[{"id":-9007199254740993}],"n":7}`)).toEqual({ a: [{ id: '-9007199254740993' }], n: 7 });
    expect(decode('1234567890123456789')).toBe('1234567890123456789');
  });

  it('keeps the numbers whose digits have exactly their value, and the digits in strings', () => {
    const payload = [2 ** 53, -1e20, 1e21, 1 / 3, 1_700_000_000_000_000, 'a":1234567890123456789'];
    expect(decode(JSON.stringify(payload))).toEqual(payload);
    // JavaScript prints 2⁶³ with these digits.
    expect(decode('[9223372036854776000]')).toEqual(['9223372036854776000']);
  });

  it.each([
    ['{"pin":S3CRET}', 'the body is not valid JSON'],
    ['{"pin":"S3CRET" 1}', 'the body is not valid JSON at position 16'],
    ['[JSON at position 4711]', 'the body is not valid JSON'],
  ])('does not quote the body %s in its error', (body, message) => {
    expect(() => decode(body)).toThrow(new SyntaxError(message));
  });
});

describe('longAsTextCodec', () => {
  it.each([
    ['{"id":1234567890123456789,"count":2}', { id: '1234567890123456789', count: 2 }],
    ['\uFEFF[9007199254740991,-9007199254740993]', [9007199254740991, '-9007199254740993']],
    ['["a\\" 1234567890123456789",0.50000000000000000000,1e20]', ['a" 1234567890123456789', 0.5, 1e20]],
    ['1234567890123456789', '1234567890123456789'],
    ['order 1234567890123456789', 'order 1234567890123456789'],
  ])('reads %s', (body, payload) => {
    expect(longAsTextCodec.decode(Buffer.from(body))).toEqual(payload);
  });
});

describe('the payloads of rocketmq-spring', () => {
  const ID = '1234567890123456789';
  const marked = (contentType: string) => ({ topic: 't', tags: undefined, properties: new Map([['contentType', contentType]]) });
  const [text, json] = [marked('text/plain;charset=UTF-8'), marked('application/json')];

  it.each(Object.entries({ jsonCodec, longAsTextCodec, springCodec }))('%s keeps a String, unless it is a JSON object', (_, codec) => {
    const strings = [ID, '[INFO] started', '1.10', 'true', 'null', '"quoted"'];
    expect([...strings, '{"n":1}'].map((body) => codec.decode(Buffer.from(body), text))).toEqual([...strings, { n: 1 }]);
  });

  it.each([text, json, undefined])('springCodec keeps every digit of a long', (message) => {
    expect(springCodec.decode(Buffer.from(`{"id":${ID},"n":1}`), message)).toEqual({ id: ID, n: 1 });
  });

  it('jsonCodec reads a number of Spring as a number', () => {
    expect(jsonCodec.decode(Buffer.from('42'), json)).toBe(42);
  });
});
