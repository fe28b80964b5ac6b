import { checksumState, withChecksum } from './json-checksum.js';

const sealed = (...pieces: string[]) => Buffer.concat([...withChecksum(pieces.map((piece) => Buffer.from(piece)))]);

describe('the checksum of a JSON file', () => {
  it.each([[['{"a":"订单"}']], [['{\n"a":', '', '"订单"', '\n}']], [['{"a":"订单"', '}', '']]])('leaves %j valid JSON', (pieces) => {
    expect(checksumState(sealed(...pieces))).toBe('right');
    expect(JSON.parse(sealed(...pieces).toString())).toMatchObject({ a: '订单' });
  });

  it('notices each changed bit of the content', () => {
    const bytes = sealed('{"offset":10}');
    for (let bit = 0; bit < 8 * bytes.indexOf('\n'); bit += 1)
      expect(checksumState(Buffer.from(bytes.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit % 8)) : byte))))).toBe('wrong');
  });
});
