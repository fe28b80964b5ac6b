// Is loaded before attw, which scans all file names of a package each time that it looks for a folder. With the thousands of files in the full
// package, those scans take most of its time.
import assert from 'node:assert/strict';
import { Package } from '@arethetypeswrong/core';

const { directoryExists } = Package.prototype;
assert.ok(directoryExists, 'attw no longer has the method whose results this module caches');

Package.prototype.directoryExists = function (path) {
  this.knownFolders ??= new Map();
  if (!this.knownFolders.has(path)) this.knownFolders.set(path, directoryExists.call(this, path));
  return this.knownFolders.get(path);
};
