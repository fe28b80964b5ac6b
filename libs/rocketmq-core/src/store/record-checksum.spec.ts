import { jest } from '@jest/globals';
import { crc32 } from '../base/index.js';
import { loadNativeCrc32 } from '../runtime/index.js';
import { createRecordChecksum } from './record-checksum.js';

describe('the checksum of records', () => {
  const bytes = Buffer.alloc(16 * 1024 * 1024, 'some varied content');

  it.each([
    ['with the addon', loadNativeCrc32],
    ['without the addon', () => undefined],
  ])('equals that of zlib %s, which it tries to load once after 16 MiB', (_, loadAddon) => {
    const load = jest.fn(loadAddon);
    const checksum = createRecordChecksum(load);
    const views = [0, 1, 511, 512, 513, 1024, 4099, 70_001].map((size, at) => new Uint8Array(bytes.buffer, at, size));
    expect(views.map(checksum)).toEqual(views.map(crc32));
    expect(load).not.toHaveBeenCalled();
    expect([bytes, ...views].map(checksum)).toEqual([bytes, ...views].map(crc32));
    expect(load).toHaveBeenCalledTimes(1);
  });
});
