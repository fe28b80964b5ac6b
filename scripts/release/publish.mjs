// Publishes the tarballs that release.mjs has written. The name `nest-rocketmq` gets the full package. A version that the registry already has is
// skipped, so an interrupted run can be repeated. npm takes the token from its own settings. With trusted publishing, npm 11.5.1 or later obtains
// one from the identity of the workflow instead.
// Usage: node scripts/release/publish.mjs --registry <URL> [--from artifacts/release]
import { execSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { manifest, projects } from '../build/tree.mjs';
import { fullTarballName } from './full-package.mjs';

function publish({ name, version }, { registry, from }) {
  const tarball = resolve(from, name === 'nest-rocketmq' ? fullTarballName() : `${name}-${version}.tgz`);
  const integrity = `sha512-${createHash('sha512').update(readFileSync(tarball)).digest('base64')}`;
  // Through a shell, because npm is a batch file on Windows.
  const view = `npm view ${name}@${version} dist.integrity --prefer-online --registry "${registry}"`;
  const published = spawnSync(view, { shell: true, encoding: 'utf8' }).stdout.trim();
  if (published === integrity) return `${name}@${version} is already published`;
  if (published !== '') throw new Error(`failed to publish ${name}@${version}: the registry has other content under this version`);
  execSync(`npm publish "${tarball}" --loglevel=error --registry "${registry}"`, { stdio: ['ignore', 'ignore', 'inherit'] });
  return `published ${name}@${version}`;
}

try {
  const { values } = parseArgs({ options: { registry: { type: 'string' }, from: { type: 'string', default: 'artifacts/release' } } });
  // There is no default, so that nothing reaches the public registry by accident.
  if (!URL.canParse(values.registry)) throw new Error('usage: node scripts/release/publish.mjs --registry <URL> [--from <folder>]');
  // nest-cli.json lists a project after those that it imports.
  for (const one of projects().map(manifest)) if (!one.private) console.log(publish(one, values));
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
