// The lock file names no registry, so npm would download the metadata of every package only to learn the address of its tarball. This module is
// loaded into npm, and adds the conventional addresses to the lock file as npm reads it. npm still verifies each tarball against its locked hash.
// A temporary npm-shrinkwrap.json could not do this, because npm 12 ignores it. A release of npm that reads the file differently is merely slower.
import files from 'node:fs/promises';
import { resolve } from 'node:path';

function withAddresses(text, registries) {
  const lock = JSON.parse(text);
  for (const [path, entry] of Object.entries(lock.packages)) {
    if (entry.integrity === undefined) continue;
    // Only an alias has a name that differs from its folder.
    const name = entry.name ?? path.split('node_modules/').at(-1);
    const parts = name.split('/');
    const registry = registries[`${parts[0]}:registry`] ?? registries.registry;
    // npm hides or masks the address of a registry if it contains a password.
    if (registry === undefined || registry.includes('***')) continue;
    entry.resolved ??= `${registry.replace(/\/+$/, '')}/${name}/-/${parts.at(-1)}-${entry.version}.tgz`;
  }
  return JSON.stringify(lock);
}

const { readFile } = files;
files.readFile = async (path, options) => {
  const content = await readFile(path, options);
  const isLockFile = typeof content === 'string' && resolve(String(path)) === resolve('package-lock.json');
  return isLockFile ? withAddresses(content, JSON.parse(process.env.TARBALL_REGISTRIES)) : content;
};
