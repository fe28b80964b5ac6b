/** @jest-environment <rootDir>/scripts/jest-environment.mjs */
import { jest } from '@jest/globals';
import fs from 'node:fs';

const renameSync = jest.fn();
jest.unstable_mockModule('node:fs', () => ({ ...fs, renameSync }));
const { NodeFileSystem } = await import('./node-file-system.js');

const failWith = (code: string) => () => {
  throw Object.assign(new Error(code), { code });
};

describe('a file that a virus scanner has open', () => {
  beforeEach(() => {
    renameSync.mockReset();
    jest.spyOn(Atomics, 'wait').mockReturnValue('timed-out');
  });
  afterEach(() => void jest.restoreAllMocks());

  it('is renamed on Windows once it is released', () => {
    renameSync.mockImplementationOnce(failWith('EPERM')).mockImplementationOnce(failWith('EBUSY'));
    new NodeFileSystem('win32').renameSync('a', 'b');
    expect(renameSync).toHaveBeenCalledTimes(3);
  });

  it.each([
    ['win32', 'EPERM', 9],
    ['win32', 'ENOSPC', 1],
    ['linux', 'EPERM', 1],
  ])('fails on %s with a lasting %s after %d attempts', (platform, code, attempts) => {
    renameSync.mockImplementation(failWith(code));
    expect(() => new NodeFileSystem(platform).renameSync('a', 'b')).toThrow(`rename a: ${code}`);
    expect(renameSync).toHaveBeenCalledTimes(attempts);
  });
});
