import { fc, runs } from '../../../test/kit/fast-check.js';
import { NO_ROOM } from '../plain-bytes.js';
import { offsetMessageId } from './message-id.js';
import { offsetIdsSize, writeOffsetIds } from './send-answer-header.js';

describe('writeOffsetIds', () => {
  it.each([4, 16])('makes the ids of a host with an address of %d bytes', async (size) => {
    const host = { ip: Buffer.alloc(size, 0xa1), port: 10911 };
    await fc.assert(
      fc.property(fc.array(fc.oneof(fc.nat(), fc.maxSafeNat()), { minLength: 1 }), (offsets) => {
        const target = Buffer.alloc(1 + offsetIdsSize(host, offsets.length));
        expect(writeOffsetIds(target, 2, host, offsets)).toBe(NO_ROOM);
        expect(writeOffsetIds(target, 1, host, offsets)).toBe(target.length);
        expect(target.toString('latin1', 1)).toBe(offsets.map((offset) => offsetMessageId(host, offset)).join());
      }),
      { numRuns: runs(300) },
    );
  });
});
