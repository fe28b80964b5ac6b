// Installed from git, the root package holds the others as folders, whose dependencies npm does not see when it plans the install. So the root repeats them. This checks
// that it repeats exactly those, and that all packages have one version.
import assert from 'node:assert/strict';
import { manifest, projects } from './build/tree.mjs';

const root = manifest('.');
const folders = Object.values(root.dependencies).flatMap((spec) => /^file:(.*)/.exec(spec)?.[1] ?? []);
const packages = folders.map(manifest);
// The next install in the application does read the folders. It would fetch their development dependencies, among them a second Nest.
for (const { name, devDependencies } of packages)
  assert.equal(devDependencies, undefined, `move the devDependencies of ${name} to the root`);

const dependencies = packages.flatMap((one) => Object.entries(one.dependencies ?? {}));
const peers = packages
  .flatMap((one) => Object.entries(one.peerDependencies ?? {}).filter(([name]) => one.peerDependenciesMeta?.[name]?.optional !== true))
  .filter(([name]) => !packages.some((one) => one.name === name));
const lines = (entries) => [...new Set(entries.map((entry) => entry.join('@')))].sort();
const repeated = Object.entries(root.dependencies).filter(([, spec]) => !spec.startsWith('file:'));
assert.deepEqual(lines(repeated), lines(dependencies), 'the dependencies of the root are not those of its packages');
assert.deepEqual(lines(Object.entries(root.peerDependencies)), lines(peers), 'the peers of the root are not those of its packages');
// Ranges let users take security fixes. Native packages stay pinned: fs-native-extensions 1.6.0 crashes Node 22.12, and we load inner files of zstd.
const native = ['@cloudpss/zstd', 'fs-native-extensions', 'lz4-napi'];
for (const [name, spec] of dependencies)
  assert.match(spec, native.includes(name) ? /^\d/ : /^\^/, `${name}@${spec}: pin native packages, and only those`);
for (const project of projects()) assert.equal(manifest(project).version, root.version, `${project} has another version than the root`);
console.log(`the root repeats ${repeated.length} dependencies of ${packages.length} packages`);
