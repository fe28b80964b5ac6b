import { join } from 'node:path';
import { MemoryFileSystem } from '../../../testing/memory-file-system.js';
import { resolveClientOptions } from '../config/client-options.js';
import { localOffsetsPath } from './local-offsets.js';

describe('the file of broadcast offsets', () => {
  it.each([
    ['linux', '/o/::1@DEFAULT/a|b'],
    ['win32', '/o/@+003a+003a1+0040^d^e^f^a^u^l^t/@a+007cb'],
  ] as const)('has a name that %s allows', (platform, folder) => {
    expect(localOffsetsPath(new MemoryFileSystem(), '/o', ['::1@DEFAULT', 'a|b'], platform)).toBe(join(folder, 'offsets.json'));
  });

  it('is not that of a group whose name differs in case', () => {
    const files = new MemoryFileSystem('macos');
    files.makeFolderSync('/o/Cache');
    expect(localOffsetsPath(files, '/o', ['Cache'])).toBe(join('/o/Cache/offsets.json'));
    expect(localOffsetsPath(files, '/o', ['cache'])).toBe(join('/o/@cache/offsets.json'));
  });

  it.each([
    [undefined, 'DEFAULT'],
    ['0', 'DEFAULT'],
    ['2', 'DEFAULT-2'],
  ])('belongs to worker %s of pm2', (NODE_APP_INSTANCE, name) => {
    expect(resolveClientOptions({ namesrvAddr: 'a:1', clientIP: '10.0.0.1', env: { NODE_APP_INSTANCE } }).localId).toBe(`10.0.0.1@${name}`);
  });
});
