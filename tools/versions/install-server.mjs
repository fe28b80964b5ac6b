// Installs a database server from conda-forge into .cache, and prints the folder of its programs.
// Usage: node tools/versions/install-server.mjs <postgres|mysql|mongodb> [version]      The default is the version in versions.json.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { condaPackage } from '../installs/systems/runtimes.mjs';

const PACKAGES = { postgres: 'postgresql', mysql: 'mysql-server', mongodb: 'mongodb' };
const defaults = JSON.parse(readFileSync(join(import.meta.dirname, 'versions.json'), 'utf8'));
const [server, version = defaults[server]] = process.argv.slice(2);
assert(
  Object.hasOwn(PACKAGES, server) && /^[\d.]+$/.test(version),
  'usage: node tools/versions/install-server.mjs <postgres|mysql|mongodb> [version]',
);
console.log(join(condaPackage(PACKAGES[server], version), 'bin'));
