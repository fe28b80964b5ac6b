// Packs copies of the packages. A tarball can then have other fields than the manifest in the repository, and packing leaves the work tree unchanged.
import { execFileSync, execSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { manifest } from '../build/tree.mjs';

/** npm packs these files although `files` does not name them. */
export const ALWAYS_PACKED = ['package.json', 'README.md', 'LICENSE'];

/** Builds what is outdated, and calls `use` with a temporary folder for the copies. @returns the result of `use` */
export function withStaging(use) {
  execFileSync(process.execPath, ['scripts/prepare.mjs', 'build'], { stdio: ['ignore', 2, 2] });
  const staging = mkdtempSync(join(tmpdir(), 'staging-'));
  try {
    return use(staging);
  } finally {
    rmSync(staging, { recursive: true });
  }
}

/** Leaves out the scripts, because they work only in the repository. */
const writeManifest = (folder, fields) =>
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify({ ...fields, scripts: undefined }, null, 2)}\n`);

/** Copies each file or folder in which a pattern of the package's `files` begins. npm applies the patterns themselves when it packs the copy. */
export function copyPackage(project, target, fields) {
  const names = manifest(project).files.flatMap((pattern) => (pattern.startsWith('!') ? [] : [pattern.split('/')[0]]));
  for (const name of new Set([...ALWAYS_PACKED, ...names]))
    if (name !== 'docs') cpSync(join(project, name), join(target, name), { recursive: true });
  // The folder `docs` is not in the repository. It holds the pages of the manual that the README names.
  if (names.includes('docs')) execFileSync(process.execPath, [resolve('scripts/release/copy-docs.mjs')], { cwd: target });
  writeManifest(target, fields);
}

/** @param paths the copies, relative to `staging` */
export function packCopies(staging, paths, destination) {
  mkdirSync(destination, { recursive: true });
  // Through a shell, because npm is a batch file on Windows.
  const command = `npm pack ${paths.map((path) => `./${path}`).join(' ')} --loglevel=error --pack-destination "${resolve(destination)}"`;
  execSync(command, { cwd: staging, stdio: ['ignore', 'ignore', 'inherit'] });
}
