/** @jest-environment <rootDir>/tools/jest/environment.mjs */
import { jest } from '@jest/globals';
import fs from 'node:fs';

const renameSync = jest.fn();
jest.unstable_mockModule('node:fs', () => ({ ...fs, renameSync }));
const filesOn = async (platform: string) => new (await import('../src/runtime/files/node-file-system.js')).NodeFileSystem(platform);

const failWith = (code: string) => () => {
  throw Object.assign(new Error(code), { code });
};

describe('a file that a virus scanner has open', () => {
  beforeEach(() => {
    renameSync.mockReset();
    jest.spyOn(Atomics, 'wait').mockReturnValue('timed-out');
  });
  afterEach(() => void jest.restoreAllMocks());

  it('is renamed on Windows once it is released', async () => {
    renameSync.mockImplementationOnce(failWith('EPERM')).mockImplementationOnce(failWith('EBUSY'));
    (await filesOn('win32')).renameSync('a', 'b');
    expect(renameSync).toHaveBeenCalledTimes(3);
  });

  it.each([
    ['win32', 'EPERM', 9],
    ['win32', 'ENOSPC', 1],
    ['linux', 'EPERM', 1],
  ])('fails on %s with a lasting %s after %d attempts', async (platform, code, attempts) => {
    const files = await filesOn(platform);
    renameSync.mockImplementation(failWith(code));
    expect(() => files.renameSync('a', 'b')).toThrow(`rename a: ${code}`);
    expect(renameSync).toHaveBeenCalledTimes(attempts);
  });
});
